import { AssayError } from '../../../core/kernel/errors.js';
import { readText } from '../../../core/reading/read-text.js';
import { interpolate, type Variables } from './interpolation.js';

/** What Compose takes for a space around a name. Text from web pages often has the no-break space, U+00A0. */
const SPACE = '[ \\t\\v\\f\\u0085\\u00a0]';
const NAME = '[\\p{L}\\p{N}_.[\\]-]+';
const KEY = new RegExp(
  `(?:export[ \\t]${SPACE}*)?(${NAME}(?:\\u00a0+${NAME})*)${SPACE}*(?:([=:])${SPACE}*|(?=\\n|$))`,
  'uy',
);
const SPACES_AND_COMMENTS = /(?:[\s\u0085]|#[^\n]*)*/y;
const QUOTED = /(["'])((?:\\.|(?!\1)[^\\])*)\1/sy;
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  v: '\v',
  n: '\n',
  r: '\r',
  t: '\t',
  $: '$$',
  '"': '"',
  '\\': '\\',
};

/**
 * Reads `.env`, or a service's `env_file` (Compose specification, "Env_file format"). A value may use the variables above it.
 *
 * @param isRaw whether values are taken literally, including quotes and dollar signs
 * @throws AssayError `bad-file`
 */
export function readEnvFile(path: string, outer: Variables, isRaw = false): Record<string, string> {
  const text = readText(path).replace(/\r\n?/g, '\n');
  const values = new Map<string, string>();
  const variables = { ...outer, get: (name: string) => outer.get(name) ?? values.get(name) };
  const endOfLine = (from: number) => (text.includes('\n', from) ? text.indexOf('\n', from) : text.length);
  const match = (pattern: RegExp, from: number) => Object.assign(pattern, { lastIndex: from }).exec(text) ?? [];
  const nextFrom = (from: number) => from + (match(SPACES_AND_COMMENTS, from)[0]?.length ?? 0);
  for (let at = nextFrom(0); at < text.length; at = nextFrom(at)) {
    const place = `${path}, line ${text.slice(0, at).split('\n').length}`;
    const [key, name, separator] = match(KEY, at);
    if (key === undefined || name === undefined) {
      throw new AssayError('bad-file', `${place} sets no variable`, 'Write NAME=value, or begin a comment with #.');
    }
    if (name.includes('\u00a0')) outer.onWarning(`the variable in ${place}: its name has a no-break space (U+00A0)`);
    at += key.length;
    const rest = text.slice(at, endOfLine(at));
    if (separator === undefined) {
      const inherited = outer.get(name);
      if (inherited === undefined) outer.onInherited?.(name, undefined);
      else values.set(name, inherited);
    } else if (isRaw) {
      values.set(name, rest);
    } else if (/^["']/.test(rest)) {
      const [whole, quote, inner = ''] = match(QUOTED, at);
      if (whole === undefined)
        throw new AssayError('bad-file', `${place}: the quote is never closed`, 'Add the closing quote.');
      const unescaped = inner.replace(/\\(0[0-3][0-7]{2}|.)/gs, (both, sign: string) =>
        sign.length > 1 ? String.fromCharCode(Number.parseInt(sign, 8)) : (ESCAPES[sign] ?? both),
      );
      values.set(name, quote === "'" ? inner.replaceAll("\\'", "'") : interpolate(unescaped, variables, place));
      // Another variable may follow on the same line.
      at += whole.length;
      continue;
    } else {
      values.set(name, interpolate(rest.replace(/ #.*/, '').trimEnd(), variables, place));
    }
    at = endOfLine(at);
  }
  return Object.fromEntries(values);
}
