import { tryOrUndefined } from '../kernel/thrown.js';
import { BEFORE_BLOCK, findSecrets, isBelow, replaceSpans, type Span } from './find-secrets.js';
import { mapSettings, secretSpansOf } from './plain-data.js';
import { defaultOf, hasRandomRun, mayNameSecret, type Origin } from './settings.js';

const HIDDEN = '***';

/** A word such as `postgres`, or a short number, also stands in logs for other reasons. It is hidden only beside its name. */
const COMMON = /^(.{0,5}|[a-z]{0,9}|\d{0,9}|[\d.:]{7,21}|\W*|-----.*)$/s;

/** The secrets that this thread has met. A server may print one without its name. */
const known = new Set<string>();
let knownPattern: RegExp | undefined;

/** From now on, {@link hideSecrets} hides these values wherever they stand. */
export function rememberSecrets(secrets: Iterable<string>): void {
  const { size } = known;
  for (const secret of secrets)
    for (const line of secret.split(/\r?\n/).map((each) => each.trim()))
      if (!COMMON.test(line)) for (const each of spellingsOf(line)) if (!COMMON.test(each)) known.add(each);
  if (known.size === size) return;
  const longestFirst = [...known].sort((one, other) => other.length - one.length);
  knownPattern = new RegExp(longestFirst.map((each) => each.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('|'), 'g');
}

/** How a program may print a secret: escaped, encoded or decoded, or only one part of a list or of `user:password`. */
function spellingsOf(secret: string): string[] {
  const decoded = tryOrUndefined(() => atob(secret)) ?? '';
  return [
    secret,
    defaultOf(secret) ?? '',
    JSON.stringify(secret).slice(1, -1),
    tryOrUndefined(() => encodeURIComponent(secret)) ?? '',
    tryOrUndefined(() => decodeURIComponent(secret)) ?? '',
    tryOrUndefined(() => btoa(secret)) ?? '',
    /^[ -~]+\n?$/.test(decoded) ? decoded.trim() : '',
    ...secret.split(/[^\w+/-]/).filter(hasRandomRun),
    ...secret.split(',').filter((part) => /^(?=.*\d)(?=.*[a-z])[^\s=]{8,}$/i.test(part)),
  ];
}

/** Whether the text has a value that {@link rememberSecrets} was given. */
export function hasKnownSecret(text: string): boolean {
  return knownPattern !== undefined && text.search(knownPattern) >= 0;
}

/** Replaces only the values that {@link rememberSecrets} was given, also where a quotation is cut off within one. */
function hideKnownSecrets(text: string): string {
  if (!knownPattern) return text;
  const rest = text.replace(knownPattern, HIDDEN);
  const cut = [...rest.matchAll(/…|\.{3}/g)].flatMap(({ index }) => startsOfSecretsBefore(rest, index));
  return replaceSpans(rest, cut, () => HIDDEN);
}

/** Fewer characters give little away, and may be those of any word. */
const LEAST_START = 4;

function startsOfSecretsBefore(text: string, end: number): Span[] {
  return [...known].flatMap((secret): Span[] => {
    const from = Math.max(0, end - secret.length);
    const before = text.slice(from, end);
    const at = before.indexOf(secret.slice(0, LEAST_START));
    return at >= 0 && secret.startsWith(before.slice(at)) ? [[from + at, end]] : [];
  });
}

/**
 * Replaces the secrets in a text that people read.
 *
 * @example hideSecrets('connecting to postgres://app:hunter2@db'); // connecting to postgres://app:***@db
 */
export function hideSecrets(text: string): string {
  const rest = hideKnownSecrets(text);
  return replaceSpans(rest, findSecrets(rest, 'output'), () => HIDDEN);
}

/** Copies plain data, such as a finding or a command line, without its secrets. */
export function hideSecretsIn<Data>(data: Data, origin: Origin = 'output'): Data {
  return mapSettings(data, (setting) => {
    const value = hideKnownSecrets(setting.value);
    return replaceSpans(value, secretSpansOf({ ...setting, value }, origin), () => HIDDEN);
  });
}

/** A secret's value is looked for in this many lines below its name. */
const MOST_LINES = 100;

/** Hides the secrets in the lines of a log, one after the other. A key or a block of configuration spans several. */
export class LogHider {
  private isInKey = false;
  /** The lines since one that ends with a secret's name, or with a bracket after that. */
  private block: string[] = [];

  hide(line: string): string {
    this.isInKey &&= /[A-Za-z\d+/=]{16}|^\s*[A-Za-z\d+/=]*\s*$|^[\w-]+: /.test(line);
    if (this.isInKey) return line.replace(/[A-Za-z\d+/=]{16,}|[A-Za-z\d+/=]+\s*$/g, HIDDEN);
    this.isInKey = line.includes('PRIVATE KEY') && line.includes('-----BEGIN') && !line.includes('-----END');
    const [first] = this.block;
    if (first !== undefined && this.block.length < MOST_LINES && isBelow(line, first.search(/\S/))) {
      const start = this.block.join('\n').length + 1;
      this.block.push(hideKnownSecrets(line));
      const spans = findSecrets(this.block.join('\n'), 'output').filter(([from]) => from >= start);
      return replaceSpans(this.block.join('\n'), spans, () => HIDDEN).slice(start);
    }
    const isOpen = mayNameSecret(line) && (line.search(BEFORE_BLOCK) >= 0 || /[[{]\s*$|- name: \S+$/.test(line));
    this.block = isOpen ? [line] : [];
    return hideSecrets(line);
  }
}
