/** A 64-bit hash of a value. Two different values have the same fingerprint with a probability of 2^-64. */
export interface Fingerprint {
  readonly high: number;
  readonly low: number;
}

/** Fingerprint of a text: FNV-1a with two offsets, then mixed. */
export function fingerprintOf(text: string): Fingerprint {
  let high = 0x811c_9dc5;
  let low = 0x01a7_3c6f;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    high = Math.imul(high ^ code, 0x0100_0193);
    low = Math.imul(low ^ (code + 0x9e37), 0x0100_0193);
    low ^= high >>> 15;
  }
  return { high: mix(high, text.length), low: mix(low, high) };
}

/** Scrambles 32 bits, in a different way for each key. One-to-one for each key. */
export function mix(bits: number, key: number): number {
  let mixed = Math.imul(bits ^ Math.imul(key + 1, 0x9e37_79b1), 0x85eb_ca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
  return mixed ^ (mixed >>> 16);
}

/**
 * Approximate probability that two of `states` different states have the same fingerprint, of which 63 bits are stored.
 * Symmetry reduction raises it: a state is then represented by the least of its `renamings` fingerprints, and such
 * minima cluster at small values.
 */
export function collisionProbability(states: number, renamings = 1): number {
  const pairs = (states * (states - 1)) / 2;
  return -Math.expm1((-pairs * renamings ** 2) / (2 * renamings - 1) / 2 ** 63);
}
