import { isAscii } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { decompressed } from './decompress.js';
import { unreadableFileError } from './read-error.js';

const CHUNK = 256 * 1024;
/**
 * Bytes that are decoded at a time. For each string above 128 KiB, V8 asks the system for new memory, which takes
 * longer than the decoding.
 */
const MAX_DECODED = 64 * 1024;

/**
 * Streams the bytes of a file, so that its size does not matter. A compressed file is recognized by its first bytes,
 * not by its name, and is decompressed.
 *
 * @throws AssayError `not-found` or `bad-file`, naming the file
 */
export async function* readBytes(file: string): AsyncGenerator<Uint8Array> {
  try {
    yield* decompressed(createReadStream(file, { highWaterMark: CHUNK }), file);
  } catch (error) {
    throw unreadableFileError(file, error);
  }
}

/** Decodes bytes that come in pieces. Invalid UTF-8 becomes U+FFFD. */
export async function* decoded(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  // StringDecoder is several times as fast as a streaming TextDecoder. It keeps a byte order mark, so that is stripped
  // below.
  const decoder = new StringDecoder('utf8');
  let isFirst = true;
  let mayBeInCharacter = false;
  for await (const piece of inPieces(bytes)) {
    const whole = !mayBeInCharacter && isAscii(piece) ? asciiText(piece) : decoder.write(piece);
    mayBeInCharacter = (piece.at(-1) as number) >= 0x80;
    const text = isFirst ? whole.replace(/^\uFEFF/, '') : whole;
    isFirst &&= whole === '';
    if (text !== '') yield text;
  }
  const rest = decoder.end();
  if (rest !== '') yield rest;
}

async function* inPieces(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of bytes) {
    for (let at = 0; at < chunk.length; at += MAX_DECODED) yield chunk.subarray(at, at + MAX_DECODED);
  }
}

/** Converts ASCII bytes to a string by a plain copy, which is many times as fast as decoding UTF-8. */
function asciiText({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString('latin1');
}
