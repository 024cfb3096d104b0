import { isPlaceholder, isSecretBelow, isSecretSetting, mayNameSecret, type Origin } from './settings.js';

/** Where a text has a secret. */
export type Span = readonly [start: number, end: number];

/** In source code, only a quoted value is a secret: `password = read()` is none. */
type TextKind = Exclude<Origin, 'given'> | 'code';

/** How the tokens of some services begin, after the rules of gitleaks and secretlint. At least 20 characters follow. */
const PREFIXES = [
  'gh[pousr]_|github_pat_|gl(?:pat|cbt|dt|rt|ptt|oas|soat|agent)-|glsa_|glc_|dckr_pat_',
  'xox[abeprs]-|xapp-\\d-|[sr]k_(?:live|test|prod)_|shp(?:at|ca|pa|ss)_|lin_api_|SG\\.|ops_eyJ',
  'hv[bs]\\.|do[opr]_v1_|dp\\.pt\\.|pscale_(?:tkn|pw|oauth)_|sntry[su]_|pypi-AgE|rubygems_|AGE-SECRET-KEY-1',
].join('|');

/** Tokens of a fixed form. The last is the seed of an NKey of NATS. */
const TOKENS = `(?:${PREFIXES})(?=[\\w.-]{0,99}[A-Z\\d])[\\w.-]{19,}[\\w-]|A[KS]IA[A-Z\\d]{16}\\b|AIza[\\w-]{35}|sk-[\\w-]{32,}|npm_[A-Za-z\\d]{36}|hf_[A-Za-z]{34}\\b|S[UAO]A[A-Z2-7]{55}\\b`;

/** No text without one of these, or without a secret's name, has a secret. Most lines of a log end here. */
const HINT = new RegExp(
  `-u |-user|user[ _]|hooks|[:/][^\\s@]{1,200}@|eyJ|LS0tLS1|\\$[\\dy]|identified |-cli |mysql|mariadb|\\b(?:${TOKENS})`,
  'i',
);

/** A header alone, as in a program that parses keys, is no key. Line ends may be escaped, as in JSON. */
const PRIVATE_KEY =
  /-----BEGIN [A-Z\d ]{0,20}PRIVATE KEY(?: BLOCK)?-----(?:\s|\\[nr]|[\w-]+: [^\n\\]{1,100}){0,99}([A-Za-z\d+/]{40}(?:[A-Za-z\d+/=\s]|\\[nr]){0,20000})/dg;

/** Between a header and its end, a body of any length is a key. */
const SHORT_PRIVATE_KEY = /PRIVATE KEY-----(?:\r?\n|\\n)([\w+/=-][\w+/=\s-]{3,200}?)(?:\r?\n|\\n)-----END/dg;

/** Secrets that their form gives away. The first group is the secret. */
const FORMS: readonly RegExp[] = [
  PRIVATE_KEY,
  SHORT_PRIVATE_KEY,
  // The same in base64, as in a kubeconfig: "PRIVATE KEY-----" at each of the three offsets.
  /(LS0tLS1CRUdJT[A-Za-z\d+/]{0,20}?(?:UFJJVkFURSBLRV|BSSVZBVEUgS0VZ|QUklWQVRFIEtFW)[A-Za-z\d+/=]{40,})/dg,
  new RegExp(`\\b(${TOKENS})`, 'dg'),
  /(?<![\w-])(eyJ[\w-]{10,}\.eyJ[\w-]{10,}\.[\w-]{10,})/dg,
  /\b(?:Bearer|[Aa]uthorization\W{1,5}Basic) ((?=[a-z]*[^a-z\s])[\w.+/=~-]{8,})/dg,
  /:\/\/[^\s/:@"']{0,200}:([^\s/"']{1,200})@[\w[]/dg,
  // Such a password may have a slash. A port before a path is none.
  /:\/\/[\w.-]{0,200}:(?!\d+[/,;?])([^\s"'@]{1,200})@[\w[]/dg,
  /(?:https?:\/\/(?=[\w-]{16})|nats:\/\/)([\w-]{6,200})@[\w[]/dg,
  // Without a scheme: the DSN of Go's MySQL driver, the same with a plain address, and Oracle's.
  /(?<![\w.-])[\w.-]{1,80}:(?!\/\/)([^\s"':][^\s"']{0,200}?)@(?:(?:tcp[46]?|unix)\(|\/\w)/dg,
  /(?<![^\s"'=,])(?!jdbc:)[a-z][\w.-]{0,80}:(?!\/\/|\d+@)(?=[a-z]*[^a-z@])([^\s"',]{6,200})@(?!sha\d+:)(?:[a-z][\w.-]*|[\d.]{7,15})(?::\d|\/\w)/dg,
  /\boracle:\w+:\w+\/([^\s"'@]{1,200})@/dg,
  // ODBC has the name of the shell's working folder.
  /;\s?PWD=(?!\/)([^\s;"']{1,200})/dg,
  /\b(?:identified (?:with \w+ )?by|(?:user|role) \S{1,80} (?:[a-z]{1,20} ){0,5}password) \\?'([^'\\\n]{1,200})/dgi,
  // Clients that take a password after a letter, and commands of Redis.
  /\b(?:(?:redis|valkey)-cli (?:\S{1,200} ){0,20}?-a |sshpass -p ?|(?:mysql|mariadb)[a-z-]{0,10} (?:-\S{1,200} (?:\w[\w.-]{0,79} )?){0,20}?-p(?![a-z-]+=))["']?([^\s"']{1,200})/dg,
  /\b(?:set (?:requirepass|masterauth|primaryauth)|sentinel auth-pass \S{1,80}) ["']?([^\s"']{1,200})/dgi,
  // A hash of a password, as in /etc/shadow.
  /:(\$(?:[156y]|2[aby]|apr1)\$[\w./$=]{20,})/dg,
  /(?<!\S)(?:-u|--user)[ =][\w.-]+:((?!\d+\b)(?=[a-z]*[^a-z\s"'])[^\s"']{6,})/dg,
  // A user of Redis. Only its rules may come before a password, or else `>` is a shell's.
  / >(?<=\b(?:set)?user \S{1,80} (?:(?:on|off|(?:all|reset|no|clear|sanitize|skip)[a-z-]{0,20}|[~%&+#<>(]\S{1,200}|-[@a-z]\S{2,80}) ){0,20}>)(?!\/dev\/|=)([^\s"']{4,200})/dgi,
  // A user in a JAAS file of ZooKeeper or Kafka.
  /\buser_(?!(?:id|name|agent)\b)\w{1,80}="([^"\n]{1,200})"(?:(?=;|\s+user_)|(?<=LoginModule.{0,4000}))/dgs,
  /(?:hooks\.slack\.com\/services|discord(?:app)?\.com\/api\/webhooks)\/([\w/-]{8,200})/dg,
];

const NAME = '(?<![\\w./-])(?<name>[\\w.-]{2,80})';
const QUOTED = `\\\\?(?<quote>["'])(?<quoted>[^\\n]{1,4000}?)\\\\?\\k<quote>`;

/** Ways to give a name a value. They only look ahead for it, because it may hold another setting. */
const SETTINGS: readonly RegExp[] = [
  `${NAME}(?=\\\\?["']?[ \\t]*(?::=|=>|[:=])[ \\t]*${QUOTED})`,
  `${NAME}(?==(?<bare>[^\\s"'=][^\\s"']{0,4000}?)(?:[;&,][\\w.-]+=|[;,]?(?:[\\s"']|$)))`,
  `(?<![\\w.-])(?<name>--?[a-zA-Z][\\w.-]{1,80})(?= +(?:${QUOTED}|(?<bare>[^\\s"'\`-][^\\s"'\`]*)))`,
  // A whole line of a configuration file.
  `^[ \\t-]{0,80}${NAME}[ \\t]*(?:[:=][ \\t]*|[ \\t])(?:${QUOTED}|(?<bare>[^\\s"'{[|>]\\S*?))[;,]?[ \\t]*(?:#.*)?\\r?$`,
  // Within a sentence, as in "wrong password: try again", a plain word is no value.
  `${NAME}(?=: ?(?<bare>(?=[a-zA-Z]*[\\d_!@#$%+-])[^\\s"',;)}\\]]{6,}))`,
  // A field between braces.
  `(?<=[{,] ?)${NAME}(?=: ?(?<bare>[^\\s"',{}[\\]]{1,200}) ?[,}])`,
  // A number in JSON.
  `${NAME}(?=\\\\?["'][ \\t]*:[ \\t]*(?<bare>\\d{4,80})\\b)`,
  // Name and value in fields of their own, as in Kubernetes and in XML.
  `\\b(?:name|key)\\W{1,4}(?<name>[\\w.-]{2,80})(?=(?:</name>)?[\\s"',<]{1,80}value["']?[:=> ]{1,3}(?:${QUOTED}|(?<bare>[^\\s"'<>:=][^\\s"'<]{0,4000})))`,
  '<(?<name>[\\w.-]{2,80})>(?<bare>[^<\\s][^<\\n]{0,4000})</',
].map((source) => new RegExp(source, 'dgm'));

/** A name before a list or a mapping in brackets. Go prints a type before them. */
const BEFORE_BRACKET = new RegExp(`${NAME}\\\\?["']?[ \\t]*[:=][ \\t]*(?:map|\\[\\]string)?(?=[[{](?!\\{))`, 'g');
const IN_BRACKETS =
  /(?<open>[[{])|(?<close>[\]}])|\\?(["'])(?<quoted>[^\n]*?)\\?\3(?<ofQuoted>\s*[:=])?|(?<bare>[^\s,:="'[\]{}\\]+)(?<ofBare>[ \t]*[:=](?![=,\s]*[\]}]))?/dg;

/** A name that ends its line, as above a block of YAML. */
export const BEFORE_BLOCK = new RegExp(`^(?<indent>[ \\t-]{0,80})${NAME}:[ \\t]*(?<isText>[|>][+-]?)?\\r?$`, 'gm');

/** Nested values are looked for this far. */
const MOST_NESTED = 8000;

/**
 * The secrets in a text. They may overlap.
 *
 * @param isParsed whether the caller also parses the text, and so knows better what stands below a name
 */
export function findSecrets(text: string, kind: TextKind, isParsed = false): Span[] {
  if (!mayNameSecret(text) && !HINT.test(text)) return [];
  const spans: Span[] = [];
  for (const form of FORMS)
    for (const { 1: value = '', indices } of text.matchAll(form))
      if (indices?.[1] && !isPlaceholder(value)) spans.push(indices[1]);
  if (!mayNameSecret(text)) return spans;
  for (const pattern of kind === 'code' ? SETTINGS.slice(0, 1) : SETTINGS) {
    for (const { groups: { name = '', quoted, bare = '' } = {}, indices } of text.matchAll(pattern)) {
      const span = indices?.groups?.quoted ?? indices?.groups?.bare;
      const value = quoted ?? bare;
      // Code also has such names for its messages and fields.
      if (kind === 'code' && !/^(?=.*[\d!@#%+-])\S{6,}$/.test(value)) continue;
      if (span && isSecretSetting(name, value, kind === 'code' ? 'output' : kind)) spans.push(span);
    }
  }
  return kind === 'code' || isParsed ? spans : [...spans, ...nestedSecrets(text, kind)];
}

/** The values in brackets or in a block below a secret's name, in a text that no parser can read, such as a log. */
function* nestedSecrets(text: string, origin: Origin): Generator<Span> {
  for (const pattern of [BEFORE_BRACKET, BEFORE_BLOCK]) {
    for (const { 0: head, index, groups: { name = '', indent, isText } = {} } of text.matchAll(pattern)) {
      if (!mayNameSecret(name)) continue;
      const from = index + head.length;
      const rest = text.slice(from, from + MOST_NESTED);
      const values = indent === undefined ? valuesInBrackets(rest) : valuesInBlock(rest, indent.length, !!isText);
      for (const [start, end] of values)
        if (isSecretBelow(name, '', rest.slice(start, end), origin)) yield [from + start, from + end];
    }
  }
}

function* valuesInBrackets(text: string): Generator<Span> {
  let depth = 0;
  for (const { groups: { open, close, ofQuoted, ofBare } = {}, indices } of text.matchAll(IN_BRACKETS)) {
    depth += open ? 1 : close ? -1 : 0;
    if (depth === 0) return;
    const span = indices?.groups?.quoted ?? indices?.groups?.bare;
    if (span && !ofQuoted && !ofBare) yield span;
  }
}

function* valuesInBlock(text: string, depth: number, isText: boolean): Generator<Span> {
  for (const { 0: line, index } of text.matchAll(/[^\r\n]+/g)) {
    if (!isBelow(line, depth)) return;
    const before = (isText ? /^\s*/ : /^[\s-]*(#.*|[\w.-]+:(\s+|$))?/).exec(line)?.[0] ?? '';
    yield [index + before.length, index + line.length];
  }
}

/** Whether a line belongs to the block of a name that is indented this far. A list need not be indented further. */
export function isBelow(line: string, depth: number): boolean {
  return line.trim() === '' || (/^\s*(- )?/.exec(line)?.[0].length ?? 0) > depth;
}

export function hasPrivateKey(text: string): boolean {
  return text.search(PRIVATE_KEY) >= 0 || text.search(SHORT_PRIVATE_KEY) >= 0;
}

/** Replaces parts of a text. Those that overlap count as one. */
export function replaceSpans(text: string, spans: readonly Span[], replacementOf: (secret: string) => string): string {
  const merged: [number, number][] = [];
  for (const [start, end] of spans.toSorted(([one], [other]) => one - other)) {
    const last = merged.at(-1);
    if (last && start <= last[1]) last[1] = Math.max(last[1], end);
    else merged.push([start, end]);
  }
  let [result, at] = ['', 0];
  for (const [start, end] of merged) {
    result += text.slice(at, start) + replacementOf(text.slice(start, end));
    at = end;
  }
  return result + text.slice(at);
}
