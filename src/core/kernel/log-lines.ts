/** Maximum length of a quoted line, in characters. */
const LONGEST_QUOTE = 200;
const TIME_FIELDS = ['time', 'ts', 't', 'timestamp'];

/**
 * Renders a JSON log line as text: "warn: no leader term=3". Its timestamp is omitted. Undefined unless the line is
 * JSON with a message.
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

/** Formats a log line for use in a sentence: shortened, quoted, and without colours or JSON. */
export function quoteLogLine(line: string): string {
  const plain = line
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(/\p{Cc}/gu, ' ')
    .trim();
  const text = withoutJson(structuredLine(plain) ?? plain);
  return `“${text.length > LONGEST_QUOTE ? `${text.slice(0, LONGEST_QUOTE)}…` : text}”`;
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
