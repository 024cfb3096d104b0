const FNV_BASIS = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** 32-bit FNV-1a hash of a string's UTF-16 units, with {@link mix32} at the end. Not cryptographic. */
export function hash32(text: string, basis = FNV_BASIS): number {
  let hash = basis;
  for (let index = 0; index < text.length; index++) {
    hash = Math.imul(hash ^ text.charCodeAt(index), FNV_PRIME);
  }
  return mix32(hash);
}

/** Murmur3's finalizer: maps 32 bits one-to-one to well-distributed ones, as an unsigned number. */
export function mix32(value: number): number {
  let hash = value;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** 53-bit hash as an exact integer, made of two 32-bit hashes with different bases, one of them cut to 21 bits. */
export function hash53(text: string): number {
  let high = 0x9747b28c;
  let low = FNV_BASIS;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    high = Math.imul(high ^ unit, FNV_PRIME);
    low = Math.imul(low ^ unit, FNV_PRIME);
  }
  return (mix32(high) & 0x1fffff) * 0x1_0000_0000 + mix32(low);
}
