import { shortened } from '../../../spec/pbft/words.js';

/** A SHA-256 digest in base64url. */
const DIGEST = /(?<![\w-])[\w-]{43}(?![\w-])/g;

/** Shortens the digests in a sentence to their first characters. */
export function withShortDigests(sentence: string): string {
  return sentence.replace(DIGEST, shortened);
}
