import { isUtf8 } from 'node:buffer';

/*
 * On Linux a name is any bytes. As in Python, a byte that is not part of a UTF-8 character becomes a lone surrogate, so
 * that two names never become one.
 */

const ESCAPES = 0xdc00;
const LONGEST_CHARACTER = 4;

export function textOf(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  let text = '';
  for (let at = 0; at < bytes.length; ) {
    let length = 1;
    while (length <= LONGEST_CHARACTER && !isUtf8(bytes.subarray(at, at + length))) length++;
    if (length > LONGEST_CHARACTER) text += String.fromCharCode(ESCAPES + (bytes[at++] as number));
    else {
      text += bytes.toString('utf8', at, at + length);
      at += length;
    }
  }
  return text;
}

export function bytesOfText(text: string): Buffer {
  if (text.isWellFormed()) return Buffer.from(text);
  return Buffer.concat(
    [...text].map((each) => (each.isWellFormed() ? Buffer.from(each) : Buffer.of(each.charCodeAt(0) - ESCAPES))),
  );
}
