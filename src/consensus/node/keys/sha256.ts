import { hash } from 'node:crypto';

/** A byte that never occurs in UTF-8. */
const NOT_UTF8 = Buffer.from([0xff]);

/** SHA-256 of a text, as 43 base64url characters. */
export function sha256(text: string): string {
  return hash('sha256', text.isWellFormed() ? text : bytesOfText(text), 'base64url');
}

/**
 * Encodes a text so that different texts never give the same bytes. A well-formed text becomes UTF-8. UTF-8 would turn
 * every lone surrogate into U+FFFD, so a text with one becomes UTF-16 instead, prefixed by a byte that UTF-8 never
 * uses.
 */
export function bytesOfText(text: string): Buffer {
  return text.isWellFormed() ? Buffer.from(text) : Buffer.concat([NOT_UTF8, Buffer.from(text, 'utf16le')]);
}
