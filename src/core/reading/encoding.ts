import { isUtf8 } from 'node:buffer';
import { AssayError } from '../kernel/errors.js';

const CARRIAGE_RETURN = 0x0d;
const NEWLINE = 0x0a;

/**
 * Converts a text to UTF-8 without a byte order mark. Reads UTF-8 and UTF-16, with or without a mark: the `>` of
 * Windows PowerShell 5 writes UTF-16. If lines end with a carriage return alone, as on an old Mac, they get newlines.
 *
 * @throws AssayError `bad-file` for UTF-32, which no tool writes by default
 */
export async function* asUtf8(bytes: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Uint8Array> {
  let convert: ((piece: Uint8Array, last: boolean) => Uint8Array) | undefined;
  let begun: Uint8Array = new Uint8Array(0);
  for await (let piece of bytes) {
    if (convert === undefined) {
      piece = begun.length === 0 ? piece : Buffer.concat([begun, piece]);
      begun = piece;
      if (piece.length < 4) continue;
      const found = encodingOf(piece, file);
      convert = converter(found.name, piece.subarray(found.mark));
      piece = piece.subarray(found.mark);
    }
    const converted = convert(piece, false);
    if (converted.length > 0) yield converted;
  }
  // If the text was too short to detect an encoding, pass it on unchanged.
  if (convert === undefined) yield begun;
  else yield convert(new Uint8Array(0), true);
}

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

function encodingOf(start: Uint8Array, file: string): { readonly name: Encoding; readonly mark: number } {
  const [first, second, third, fourth] = start;
  if (first === 0xef && second === 0xbb && third === 0xbf) return { name: 'utf-8', mark: 3 };
  const little = first === 0xff && second === 0xfe;
  if ((little && third === 0 && fourth === 0) || (first === 0 && second === 0 && third === 0xfe)) {
    throw new AssayError('bad-file', `${file} is written in UTF-32`, 'Write it as UTF-8: iconv -f UTF-32 -t UTF-8');
  }
  if (little) return { name: 'utf-16le', mark: 2 };
  if (first === 0xfe && second === 0xff) return { name: 'utf-16be', mark: 2 };
  // Detect UTF-16 without a mark: histories begin with ASCII characters, in which every second byte is then zero.
  if (first !== 0 && second === 0 && third !== 0 && fourth === 0) return { name: 'utf-16le', mark: 0 };
  if (first === 0 && second !== 0 && third === 0 && fourth !== 0) return { name: 'utf-16be', mark: 0 };
  return { name: 'utf-8', mark: 0 };
}

function converter(encoding: Encoding, start: Uint8Array): (piece: Uint8Array, last: boolean) => Uint8Array {
  const decoder = encoding === 'utf-8' ? undefined : new TextDecoder(encoding);
  const encoder = new TextEncoder();
  const recode = (piece: Uint8Array, last: boolean) =>
    decoder === undefined ? piece : encoder.encode(decoder.decode(piece, { stream: !last }));
  const sample = new TextDecoder(encoding).decode(start);
  if (!sample.includes('\r') || sample.includes('\n')) return recode;
  return (piece, last) => recode(piece, last).map((byte) => (byte === CARRIAGE_RETURN ? NEWLINE : byte));
}

/**
 * Replaces each invalid UTF-8 byte with U+FFFD and its two hexadecimal digits. Such bytes come from a legacy code page
 * or from damage. The digits keep distinct values distinct, whatever the code page was.
 */
export function escapeInvalidBytes(bytes: Uint8Array): Uint8Array {
  if (isUtf8(bytes)) return bytes;
  const escaped = Buffer.allocUnsafe(bytes.length * (REPLACEMENT.length + 2));
  let end = 0;
  for (let at = 0; at < bytes.length; ) {
    const first = bytes[at] as number;
    const length = lengthOfLetter(first);
    if (length > 0 && (length === 1 || isUtf8(bytes.subarray(at, at + length)))) {
      for (const last = at + length; at < last; ) escaped[end++] = bytes[at++] as number;
      continue;
    }
    for (const byte of REPLACEMENT) escaped[end++] = byte;
    escaped[end++] = DIGITS.charCodeAt(first >> 4);
    escaped[end++] = DIGITS.charCodeAt(first & 0xf);
    at++;
  }
  return escaped.subarray(0, end);
}

/** U+FFFD in UTF-8. */
const REPLACEMENT = [0xef, 0xbf, 0xbd];
const DIGITS = '0123456789ABCDEF';

/** Number of bytes of the UTF-8 character that begins with `first`. 0 if no character does. */
function lengthOfLetter(first: number): number {
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  return first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}
