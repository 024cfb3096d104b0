/** Most characters of a quoted line. */
const LONGEST_QUOTE = 200;
const TIME_FIELDS = ['time', 'ts', 't', 'timestamp'];

/**
 * A logger's line of JSON in words: "warn: no leader term=3". Its own time is left out. Undefined unless the line is JSON with a
 * message.
 */
export function structuredLine(line: string): string | undefined {
  if (!line.startsWith('{')) return undefined;
  try {
    const { level, ...fields } = JSON.parse(line) as Record<string, unknown>;
    const { ['msg' in fields ? 'msg' : 'message']: message, ...rest } = fields;
    if (typeof message !== 'string') return undefined;
    const pairs = Object.entries(rest).flatMap(([name, value]) =>
      TIME_FIELDS.includes(name) ? [] : [`${name}=${JSON.stringify(value)}`],
    );
    return [level === undefined ? message : `${level}: ${message}`, ...pairs].join(' ');
  } catch {
    return undefined;
  }
}

/** A line of a log for a sentence: short, in quotation marks, and without colours or JSON. */
export function quoteLogLine(line: string): string {
  const plain = line
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(/\p{Cc}/gu, ' ')
    .trim();
  const text = withoutJson(structuredLine(plain) ?? plain);
  return `“${text.length > LONGEST_QUOTE ? `${text.slice(0, LONGEST_QUOTE)}…` : text}”`;
}

/**
 * A sentence that quotes a node, fit for a headline. An object of JSON becomes `(code=11, text=no leader)`, also if it was cut off,
 * and colons with nothing between them become one.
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
/** A text, a sign with the spaces after it, or anything else. */
const TOKEN = /"((?:[^"\\]|\\.)*)"|([{}:,])\s*|[^"{}:,]+|"/gsy;
const SIGNS: Readonly<Record<string, string>> = { '{': '(', '}': ')', ':': '=', ',': ', ' };

/** The object with which the text begins, and how many characters it had. */
function objectInWords(text: string): [words: string, length: number] {
  let words = '';
  let depth = 0;
  for (const { 0: token, 1: quoted, 2: sign, index } of text.matchAll(TOKEN)) {
    if (sign === '{') depth++;
    if (sign === '}' && --depth === 0) return [`${words})`, index + 1];
    words += sign ? SIGNS[sign] : quoted === undefined ? token.replace(/^"$/, '') : plainText(quoted);
    // The rest of the object was cut off.
    const cut = quoted === undefined ? token.indexOf('…') : -1;
    if (cut >= 0) return [`${words.slice(0, words.length - token.length + cut + 1)})`, index + cut + 1];
  }
  return [words, text.length];
}

/** A text keeps its quotation marks only if it would look like a number or like nothing. */
function plainText(quoted: string): string {
  return /^[\d.-]*$/.test(quoted) ? `"${quoted}"` : withoutJson(quoted.replaceAll('\\"', '"'));
}
