import { isObject } from './is-object.js';

/** Maximum length of a quoted line, in characters. */
const LONGEST_QUOTE = 200;
/** Only this much of a line is searched for fields and JSON, because the search takes quadratic time at worst. */
const LONGEST_PLAIN = 2000;

type Field = readonly [name: string, value: string];

/** A line of a log in parts, without its time. */
export interface LogEntry {
  /** `trace`, `debug`, `info`, `warn`, `error`, `fatal` or `panic`. */
  readonly level?: string;
  readonly message: string;
  /** A value that was no string is in JSON. */
  readonly fields: readonly Field[];
  /** "server.go:816" */
  readonly caller?: string;
}

const LEVELS: Readonly<Record<string, RegExp>> = {
  trace: /^(trace|trc)$/i,
  debug: /^(d\d?|debug|dbg)$/i,
  info: /^(i|info?|notice)$/i,
  warn: /^(w|warn(ing)?|wrn)$/i,
  error: /^(e|err(or)?|severe)$/i,
  fatal: /^(f|fatal|ftl|crit(ical)?)$/i,
  panic: /^d?panic$/i,
};
const NAMES = {
  time: /^@?(t|ts|time|timestamp)$/,
  level: /^@?(level|lvl|severity|s)$/,
  message: /^@?(msg|message)$/,
  caller: /^@?caller$/,
  error: /err|reason|cause/i,
  /** The same in every line of a node, or too long for a sentence. */
  routine: /^@?(local[-_.].*|logger|pid|hostname|stack(trace)?)$/,
} as const;

/** Reports print a caller as it is. */
const CALLER = /^\P{Cc}{1,200}$/u;
const GLOG = /^([IWEF])\d{4,8} [\d:.]+ +\d+ (\S{1,200}:\d+)\] (.*)$/;
/** The parts that may precede a message: a time, a level, or something in brackets, such as the name of a thread. */
const HEAD =
  /(?:(?<time>\[?(?:[a-z]*\d{4}[-/]\d\d[-/]\d\d[T _]|\d+:[A-Z] \d\d \w{3} \d{4} )?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?\]?)|\[(?<bracketed>[A-Za-z]{3,8}) *\]|(?<word>[A-Z]{3,8})\b:?|\[[^\]]*\]|\[\S*\]|[-|])\s+/gy;
const PAIR = /([\w.@-]+)=(?:"((?:[^"\\]|\\.)*)"|([^\s"]*))/g;
const LAST_PAIRS = /(?:(?:^| )[\w.@-]+=(?:"(?:[^"\\]|\\.)*"|[^\s"]*))+$/;

/** Reads a line in JSON, logfmt or glog, or a plain one that may begin with a time and a level and end with `name=value`. */
export function readLogLine(line: string): LogEntry {
  const plain = line
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(/\p{Cc}/gu, ' ')
    .trim();
  const structured = entryOf(fieldsOfJson(plain));
  if (structured) return structured;
  const { text, ...head } = headOf(plain);
  const start = text.length > LONGEST_PLAIN ? -1 : text.search(LAST_PAIRS);
  if (start < 0) return { ...head, message: text, fields: [] };
  const fields = [...text.slice(start).matchAll(PAIR)].map(
    ([, name = '', quoted, bare = '']): Field => [name, quoted?.replace(/\\(["\\])/g, '$1') ?? bare],
  );
  const logfmt = start === 0 && entryOf(fields);
  return { ...head, ...(logfmt || { message: text.slice(0, start).trim(), fields }) };
}

function fieldsOfJson(line: string): Field[] {
  if (!line.startsWith('{')) return [];
  try {
    let all = JSON.parse(line) as Record<string, unknown>;
    if (all.fields !== undefined) {
      // Rust's `tracing` has the message among the fields.
      const { fields, ...outer } = all;
      all = { ...outer, ...(isObject(fields) ? fields : { fields }) };
    }
    return Object.keys(all).map((name) => {
      const value = all[name];
      return [name, typeof value === 'string' ? value : JSON.stringify(value)];
    });
  } catch {
    return [];
  }
}

/** Undefined unless one of the fields is a message. */
function entryOf(all: readonly Field[]): LogEntry | undefined {
  const message = all.find(([name]) => NAMES.message.test(name));
  if (message === undefined) return undefined;
  const leveled = all.find(([name, value]) => NAMES.level.test(name) && levelOf(value));
  const caller = all.find(([name, value]) => NAMES.caller.test(name) && CALLER.test(value));
  const level = levelOf(leveled?.[1]);
  const fields = all.filter((field) => ![message, leveled, caller].includes(field) && !NAMES.time.test(field[0]));
  return { ...(level && { level }), message: message[1], fields, ...(caller && { caller: caller[1] }) };
}

/** Takes off what precedes the message, up to the last time or level. */
function headOf(line: string): Pick<LogEntry, 'level' | 'caller'> & { readonly text: string } {
  const [, letter, caller, rest] = GLOG.exec(line) ?? [];
  let level = levelOf(letter);
  if (level && caller) return { level, caller, text: rest ?? '' };
  let end = 0;
  for (const { 0: part, index, groups: { time, bracketed, word } = {} } of line.matchAll(HEAD)) {
    const named = level ? undefined : levelOf(bracketed ?? word);
    if (word && !named) break;
    level ??= named;
    if (time || named) end = index + part.length;
  }
  return { ...(level && { level }), text: line.slice(end) };
}

function levelOf(word = ''): string | undefined {
  return Object.keys(LEVELS).find((level) => LEVELS[level]?.test(word));
}

/** Renders a JSON log line as text, with all but its time: "warn: no leader term=3". Undefined unless it has a message. */
export function structuredLine(line: string): string | undefined {
  const entry = entryOf(fieldsOfJson(line));
  if (entry === undefined) return undefined;
  const { level, message, fields, caller } = entry;
  const all: readonly Field[] = caller ? [...fields, ['caller', caller]] : fields;
  return [level ? `${level}: ${message}` : message, ...all.map(pairOf)].join(' ');
}

/**
 * What a line of a log says, in about `most` characters: "warn: no leader term=3". The message comes first, and then as
 * many fields as fit, errors and short ones before others. Time, colours, base64 and a harmless level are left out.
 */
export function summarizeLogLine(line: string, most = LONGEST_QUOTE): string {
  const { level = '', message, fields } = readLogLine(line);
  const said = tidy(/^(trace|debug|info|)$/.test(level) ? message : `${level}: ${message}`);
  const pairs = fields
    .filter(([name, value]) => value !== '' && !NAMES.routine.test(name) && !isBase64(value))
    .map((field) => ({ isError: NAMES.error.test(field[0]), text: tidy(pairOf(field)) }));
  const ranked = pairs.toSorted(
    (left, right) => Number(right.isError) - Number(left.isError) || left.text.length - right.text.length,
  );
  let { length } = said;
  // The first one is cut if need be, so that a long error is not lost.
  const fitting = ranked.filter(({ text }, index) => {
    length += 1 + text.length;
    return length <= most || index === 0;
  });
  const kept = pairs.filter((pair) => fitting.includes(pair)).map(({ text }) => text);
  const text = [said, ...kept].join(' ').trim();
  if (text.length > most) return `${text.slice(0, most)}…`;
  return kept.length < pairs.length ? `${text} …` : text;
}

function tidy(text: string): string {
  const readable = text.replace(/[A-Za-z\d+/]{20,}={0,2}/g, (word) => (isBase64(word) ? '…' : word));
  return withoutJson(readable.slice(0, LONGEST_PLAIN))
    .replace(/\p{Cc}+/gu, ' ')
    .trim();
}

/** {@link summarizeLogLine} in quotation marks. */
export function quoteLogLine(line: string): string {
  return `“${summarizeLogLine(line)}”`;
}

function pairOf([name, value]: Field): string {
  return `${name}=${/^[[{]|^\S+$/.test(value) ? value : `"${value}"`}`;
}

const STACK_LINES: readonly RegExp[] = [
  // Frames and source lines of Go, Java, JavaScript and Python are indented. So is Consul's log, but with a date.
  /^(\t| {4}| {2}File ")(?!\[?\d{4}[-/]\d\d[-/]\d\d[T _]\d\d:)/,
  /^(goroutine \d+ .*:|created by \S.*|[\w./%-][\w/%-]*\.\S+\([^()]*\)|Traceback \(most recent call last\):)$/,
];

export function isStackLine(line: string): boolean {
  return STACK_LINES.some((pattern) => pattern.test(line));
}

/** Whether a text is bytes in base64. A name or a path has the same letters, but in words. */
export function isBase64(text: string): boolean {
  if (!/^[A-Za-z\d+/]+={0,2}$/.test(text)) return false;
  if (text.endsWith('=') && text.length % 4 === 0 && /[A-Z]/.test(text)) return true;
  const inWords = text.match(/[a-z]{3,}/g)?.join('').length ?? 0;
  const isMixed = /[a-z]/.test(text) && /[A-Z]/.test(text);
  return text.length >= 16 && (text.includes('AAAA') || (isMixed && inWords < 0.35 * text.length));
}

/**
 * Tidies a sentence that quotes a node, for use as a headline. A JSON object becomes `(code=11, text=no leader)`, even
 * if it was cut off, and consecutive colons collapse into one.
 */
export function withoutJson(sentence: string): string {
  let done = '';
  let rest = sentence;
  for (let start = rest.search(OBJECT); start >= 0; start = rest.search(OBJECT)) {
    const [words, length] = objectInWords(rest.slice(start));
    done += rest.slice(0, start) + words;
    rest = rest.slice(start + length);
  }
  return (done + rest).replace(/:(?: +:+)+ ?/g, ': ');
}

const OBJECT = /\{\s*"[^"]*"\s*:/;
/** Matches a JSON string, a punctuation mark with the spaces after it, or anything else. */
const TOKEN = /"((?:[^"\\]|\\.)*)"|([{}:,])\s*|[^"{}:,]+|"/gsy;
const SIGNS: Readonly<Record<string, string>> = { '{': '(', '}': ')', ':': '=', ',': ', ' };

/** Renders the JSON object at the start of `text` in words, and returns its original length too. */
function objectInWords(text: string): [words: string, length: number] {
  let words = '';
  let depth = 0;
  for (const { 0: token, 1: quoted, 2: sign, index } of text.matchAll(TOKEN)) {
    if (sign === '{') depth++;
    if (sign === '}' && --depth === 0) return [`${words})`, index + 1];
    words += sign ? SIGNS[sign] : quoted === undefined ? token.replace(/^"$/, '') : plainText(quoted);
    // Stop at an ellipsis, which shows that the rest of the object was cut off.
    const cut = quoted === undefined ? token.indexOf('…') : -1;
    if (cut >= 0) return [`${words.slice(0, words.length - token.length + cut + 1)})`, index + cut + 1];
  }
  return [words, text.length];
}

/** A string keeps its quotation marks only if it is empty or would look like a number. */
function plainText(quoted: string): string {
  return /^[\d.-]*$/.test(quoted) ? `"${quoted}"` : withoutJson(quoted.replaceAll('\\"', '"'));
}
