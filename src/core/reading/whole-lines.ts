export const NEWLINE = 0x0a;
/** Bytes of a line that are held in memory. A longer line, such as an array of all operations, spans several pieces. */
const LONGEST = 8 * 1024 * 1024;

/** Splits the same bytes into chunks that end at a line end or, within a very long line, between two characters. */
export async function* wholeLines(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let begun: Uint8Array[] = [];
  let length = 0;
  for await (const piece of bytes) {
    let end = piece.lastIndexOf(NEWLINE) + 1;
    if (end === 0 && length + piece.length > LONGEST) end = endOfLetter(piece);
    if (end === 0) {
      begun.push(piece);
      length += piece.length;
      continue;
    }
    const whole = piece.subarray(0, end);
    yield begun.length === 0 ? whole : Buffer.concat([...begun, whole]);
    // Copy the rest, because a view would keep the whole piece in memory.
    begun = end === piece.length ? [] : [new Uint8Array(piece.subarray(end))];
    length = piece.length - end;
  }
  if (length > 0) yield begun.length === 1 ? (begun[0] as Uint8Array) : Buffer.concat(begun);
}

export function newlinesIn(bytes: Uint8Array): number {
  let lines = 0;
  for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, at + 1)) lines++;
  return lines;
}

/** Offset of the last character, which may be incomplete. */
function endOfLetter(piece: Uint8Array): number {
  let end = piece.length - 1;
  while (end > 0 && ((piece[end] as number) & 0xc0) === 0x80) end--;
  return end;
}
