import type { MacKey } from './mac-key.js';
import { sha256 } from './sha256.js';

/** Default number of slots, a power of two. */
const DEFAULT_SLOTS = 1 << 14;

/** A text with more characters than this is cached as its digest. */
const LONG_CHARACTERS = 1000;

/** Capacity of a {@link BoundedMap}. */
const MAX_ENTRIES = 4096;

/** A map that is cleared when it is full: for values that are rarely created and often used. */
export class BoundedMap<Value> extends Map<string, Value> {
  override set(key: string, value: Value): this {
    if (this.size >= MAX_ENTRIES) this.clear();
    return super.set(key, value);
  }
}

/** The result of verifying a signature for a text and a signer. */
interface Judged {
  readonly signature: string;
  readonly publicKey: string;
  readonly length: number;
  /** The text, or its digest if it is long. */
  readonly text: string;
  readonly isGenuine: boolean;
}

/**
 * Caches the results of keyring operations. Each result depends only on its cache key, which includes the cryptographic
 * keys, so the keyrings of one process can share a cache without changing their answers. In the simulator, signer and
 * verifier share the cache, so verifying is a look-up. The cache is direct-mapped: an entry stays until another entry
 * needs its slot.
 */
export class KeyCache {
  /** MAC keys, by the digest of secret and author. */
  readonly macKeys = new BoundedMap<MacKey>();
  private readonly judged: (Judged | undefined)[];
  private readonly digests: ({ readonly text: string; readonly digest: string } | undefined)[];

  /** @param slots number of slots, a power of two */
  constructor(private readonly slots = DEFAULT_SLOTS) {
    this.judged = new Array<undefined>(slots).fill(undefined);
    this.digests = new Array<undefined>(slots).fill(undefined);
  }

  /** SHA-256 of a text. */
  digest(text: string): string {
    if (text.length > LONG_CHARACTERS) return sha256(text);
    const slot = this.slotOf(text);
    const known = this.digests[slot];
    if (known !== undefined && known.text === text) return known.digest;
    const digest = sha256(text);
    this.digests[slot] = { text, digest };
    return digest;
  }

  /** Whether the signature is valid for this signer and text; undefined if that is not cached. */
  judgement(publicKey: string, text: string, signature: string): boolean | undefined {
    const known = this.judged[this.slotOf(signature)];
    const isKnown =
      known !== undefined &&
      known.signature === signature &&
      known.publicKey === publicKey &&
      known.length === text.length &&
      known.text === shortened(text);
    return isKnown ? known.isGenuine : undefined;
  }

  /**
   * Stores whether a signature is valid. A signer stores its new signatures as valid without verifying them, because
   * they always are.
   */
  judge(publicKey: string, text: string, signature: string, isGenuine: boolean): void {
    const slot = this.slotOf(signature);
    // A forged message that reuses a genuine signature must not evict the genuine entry, or one traitor could slow down
    // all other nodes.
    if (!isGenuine && this.judged[slot]?.signature === signature) return;
    this.judged[slot] = { signature, publicKey, length: text.length, text: shortened(text), isGenuine };
  }

  /** The slot of a text, computed from some of its characters. */
  private slotOf(text: string): number {
    const { length } = text;
    let hash = length;
    const step = (length >>> 4) + 1;
    for (let index = length - 1; index >= 0; index -= step) hash = Math.imul(hash, 31) + text.charCodeAt(index);
    return (hash ^ (hash >>> 14)) & (this.slots - 1);
  }
}

function shortened(text: string): string {
  return text.length > LONG_CHARACTERS ? sha256(text) : text;
}
