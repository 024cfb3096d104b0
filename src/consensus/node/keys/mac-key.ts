import { hash } from 'node:crypto';

const KEY_BYTES = 32;
const DIGEST_CHARACTERS = 43;
/** Length of a MAC: 132 bits. */
const TAG_CHARACTERS = 22;
/** Number of cached MACs, a power of two. */
const SLOTS = 16;

/**
 * A key for message authentication codes (MACs) from one principal to one other. The MAC of a digest d is SHA-256(k ‖
 * d), truncated. All inputs have the same length, and for such inputs a hash with a secret prefix is a pseudorandom
 * function (Bellare, Canetti, Krawczyk, FOCS '96: the cascade). HMAC would cost a second hash, only to support inputs
 * of any length. Recent MACs are cached, which helps a verifier in the same process and resent messages.
 */
export class MacKey {
  private readonly input = Buffer.alloc(KEY_BYTES + DIGEST_CHARACTERS);
  private readonly digests: string[] = new Array<string>(SLOTS).fill('');
  private readonly tags: string[] = new Array<string>(SLOTS).fill('');

  /** `key` is a SHA-256 in base64url. */
  constructor(key: string) {
    this.input.write(key, 0, KEY_BYTES, 'base64url');
  }

  /** Returns the MAC, 22 base64url characters. `digest` is a SHA-256 in base64url. */
  tag(digest: string): string {
    const slot = digest.charCodeAt(0) & (SLOTS - 1);
    if (this.digests[slot] === digest) return this.tags[slot] as string;
    this.input.write(digest, KEY_BYTES, 'latin1');
    const tag = hash('sha256', this.input, 'base64url').slice(0, TAG_CHARACTERS);
    this.digests[slot] = digest;
    this.tags[slot] = tag;
    return tag;
  }
}
