import type { ByteSource } from '../../results/store/sources/source.js';

/** Jepsen's log and results describe their test within this many characters. */
const CHARACTERS = 200_000;

/** The text at the beginning of a file that may be large. */
export async function readFileStart(file: ByteSource): Promise<string> {
  const decoder = new TextDecoder();
  let text = '';
  for await (const piece of file.bytes()) {
    text += decoder.decode(piece, { stream: true });
    if (text.length >= CHARACTERS) break;
  }
  return text;
}
