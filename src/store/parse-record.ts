/** Far more than any record needs, and far less than would overflow the stack of the code that reads it. */
const MAX_DEPTH = 100;

/**
 * Parses the JSON of a record or certificate, which may come from someone else.
 *
 * @throws SyntaxError if it is not JSON, or is nested more than {@link MAX_DEPTH} levels deep
 */
export function parseRecord(text: string): unknown {
  let depth = 0;
  let inString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') inString = !inString;
    else if (inString) at += character === '\\' ? 1 : 0;
    else if (character === ']' || character === '}') depth--;
    else if ((character === '[' || character === '{') && ++depth > MAX_DEPTH) {
      throw new SyntaxError(`its values are nested more than ${MAX_DEPTH} levels deep`);
    }
  }
  return JSON.parse(text);
}
