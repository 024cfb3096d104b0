import { hash } from 'node:crypto';

/** A byte that never occurs in UTF-8. */
const NOT_UTF8 = Buffer.from([0xff]);

/** SHA-256 of a text, as 43 base64url characters. */
export function sha256(text: string): string {
  return hash('sha256', text.isWellFormed() ? text : bytesOfText(text), 'base64url');
}

/**
 * Encodes different texts as different bytes: UTF-8 if the text is well-formed. UTF-8 would encode all lone surrogates
 * as U+FFFD, so texts with them become their UTF-16 units after a byte that UTF-8 never uses.
 */
export function bytesOfText(text: string): Buffer {
  return text.isWellFormed() ? Buffer.from(text) : Buffer.concat([NOT_UTF8, Buffer.from(text, 'utf16le')]);
}
