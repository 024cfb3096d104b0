// Text is UTF-8, or UTF-16 after a byte order mark, as the `>` of Windows PowerShell 5 writes it. Other bytes are an
// error: a decoder would replace them all by U+FFFD, and different values would then be equal.
import { isUtf8 } from 'node:buffer';
import { AssayError } from '../kernel/errors.js';
import { begun } from './decompress.js';
import { NEWLINE, newlinesIn, wholeLines } from './whole-lines.js';

const CARRIAGE_RETURN = 0x0d;
const UTF8 = 'utf-8';
const MARKS: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' };

export function encodingOf(bytes: Uint8Array): string {
  return MARKS[Buffer.from(bytes.subarray(0, 2)).toString('hex')] ?? UTF8;
}

/** The text of a whole file, without its byte order mark. @throws AssayError `bad-file` */
export function textOf(bytes: Uint8Array, file: string): string {
  return decoderOf(bytes, file)(bytes);
}

/** Like {@link textOf}, for a text from which no value is taken. Other bytes become U+FFFD. */
export function lossyTextOf(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/**
 * A history or trace as UTF-8 without a byte order mark, in the pieces of {@link wholeLines}. Its last character may be
 * incomplete, because its writer may have been killed.
 *
 * @throws AssayError `bad-file`
 */
export async function* asUtf8(bytes: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Uint8Array> {
  const { first, whole } = await begun(bytes);
  const decode = decoderOf(first, file);
  const isRecoded = encodingOf(first) !== UTF8;
  async function* recoded(): AsyncGenerator<Uint8Array> {
    for await (const piece of whole) yield Buffer.from(decode(piece, { stream: true }));
  }
  let line = 1;
  for await (const piece of wholeLines(isRecoded ? recoded() : whole)) {
    // The readers take bytes, and `isUtf8` is many times as fast as the decoder.
    if (!isUtf8(piece)) decode(piece, { stream: true, line });
    if (line === 1 && !piece.includes(NEWLINE) && piece.subarray(0, -1).includes(CARRIAGE_RETURN)) {
      const wayOut = `Convert them to newlines: tr '\\r' '\\n' < ${file}`;
      throw new AssayError('bad-file', `the lines of ${file} end with a carriage return alone`, wayOut);
    }
    yield line === 1 && piece[0] === 0xef && piece[1] === 0xbb && piece[2] === 0xbf ? piece.subarray(3) : piece;
    line += newlinesIn(piece);
  }
}

/** `line` is the number of the line with which the bytes begin. */
type Decode = (bytes: Uint8Array, options?: { readonly stream?: boolean; readonly line?: number }) => string;

function decoderOf(start: Uint8Array, file: string): Decode {
  // Such bytes are valid, so the decoder would accept them.
  if (lossyTextOf(start.subarray(0, 4)).includes('\0')) {
    throw new AssayError(
      'bad-file',
      `${file} has zero bytes at its start: it is not text, or it is UTF-32, or UTF-16 without a byte order mark`,
      `If it is text, convert it from its encoding, for example: iconv -f UTF-16LE -t UTF-8 ${file}`,
    );
  }
  const decoder = new TextDecoder(encodingOf(start), { fatal: true });
  return (bytes, { stream = false, line = 1 } = {}) => {
    try {
      return decoder.decode(bytes, { stream });
    } catch (cause) {
      if (decoder.encoding !== UTF8) {
        const message = `${file} has the byte order mark of UTF-16, but is not valid UTF-16`;
        throw new AssayError('bad-file', message, 'Write it again, as UTF-8.', { cause });
      }
      const replaced = Buffer.from(Buffer.from(bytes).toString());
      const invalid = replaced.findIndex((byte, at) => byte !== bytes[at]);
      throw new AssayError(
        'bad-file',
        `${file}, line ${line + newlinesIn(replaced.subarray(0, invalid))} has bytes that are not UTF-8`,
        `Correct that line, or convert the file from its encoding, for example: iconv -f LATIN1 -t UTF-8 ${file}`,
        { cause },
      );
    }
  };
}
