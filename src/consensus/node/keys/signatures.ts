import { hash, type KeyObject } from 'node:crypto';
import { BoundedMap } from './cache.js';
import { type KeyPair, publicKeyOf, signText, verifyText } from './ed25519.js';
import { bytesOfText } from './sha256.js';

/** A signature scheme. It is deterministic, and a signature has 86 base64url characters. */
export interface Signatures {
  sign(pair: KeyPair, text: string): string;
  /** False for malformed keys and signatures as well. */
  verify(publicKey: string, text: string, signature: string): boolean;
}

/** Ed25519 (RFC 8032). */
export function realSignatures(): Signatures {
  const parsed = new BoundedMap<KeyObject>();
  return {
    sign: ({ privateKey }, text) => signText(privateKey, text),
    verify(publicKey, text, signature) {
      const key = parsed.get(publicKey) ?? publicKeyOf(publicKey);
      if (key === undefined) return false;
      parsed.set(publicKey, key);
      return verifyText(key, text, signature);
    },
  };
}

/**
 * A fast stand-in for Ed25519: a keyed hash that takes a twentieth of the time. Only holders of `secret` can sign and
 * verify. The signatures are as long as real ones, so messages and logs keep their sizes.
 */
export function simulatedSignatures(secret: string): Signatures {
  const signatureOf = (publicKey: string, text: string): string => {
    const signed = `${publicKey.length} ${publicKey}${text}${secret}`;
    return hash('sha512', signed.isWellFormed() ? signed : bytesOfText(signed), 'base64url');
  };
  return {
    sign: ({ publicKey }, text) => signatureOf(publicKey, text),
    verify: (publicKey, text, signature) => signatureOf(publicKey, text) === signature,
  };
}
