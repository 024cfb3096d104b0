import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { bytesOfText } from './sha256.js';

/** Bytes before the 32 bytes of a private key in PKCS #8 (RFC 8410 §7), and of a public key in SPKI (§4). */
const PRIVATE_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');
const PUBLIC_PREFIX = Buffer.from('302a300506032b6570032100', 'hex');

const PUBLIC_KEY_BYTES = 32;
const SIGNATURE_BYTES = 64;

/** A private key, and its public key as text. */
export interface KeyPair {
  readonly privateKey: KeyObject;
  readonly publicKey: string;
}

/** The key pair of a seed: 32 bytes in base64url (RFC 8032 §5.1.5). */
export function keyPairOf(seed: string): KeyPair {
  const privateKey = privateKeyOf(seed);
  return { privateKey, publicKey: createPublicKey(privateKey).export({ format: 'jwk' }).x as string };
}

/**
 * Imports the key as a JWK: OpenSSL decodes PKCS #8 many times more slowly, and a run creates keys for every client
 * session.
 */
function privateKeyOf(seed: string): KeyObject {
  try {
    return createPrivateKey({ key: { kty: 'OKP', crv: 'Ed25519', d: seed, x: '' }, format: 'jwk' });
  } catch {
    // Fall back to PKCS #8: a runtime may reject a JWK without the public key `x`, which is not known yet.
    const der = Buffer.concat([PRIVATE_PREFIX, Buffer.from(seed, 'base64url')]);
    return createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  }
}

/** Parses a public key; undefined if the text is not one. */
export function publicKeyOf(text: string): KeyObject | undefined {
  const bytes = bytesOf(text, PUBLIC_KEY_BYTES);
  if (bytes === undefined) return undefined;
  return createPublicKey({ key: Buffer.concat([PUBLIC_PREFIX, bytes]), format: 'der', type: 'spki' });
}

export function signText(key: KeyObject, text: string): string {
  return sign(null, bytesOfText(text), key).toString('base64url');
}

/** Returns false also if the signature is malformed, or is not encoded as {@link signText} encodes it. */
export function verifyText(key: KeyObject, text: string, signature: string): boolean {
  const bytes = bytesOf(signature, SIGNATURE_BYTES);
  return bytes !== undefined && verify(null, bytesOfText(text), key, bytes);
}

/**
 * Decodes base64url. Rejects the non-canonical encodings that Node accepts, because re-encoding could make a replayed
 * signature look new.
 */
function bytesOf(text: string, length: number): Buffer | undefined {
  const bytes = Buffer.from(text, 'base64url');
  return bytes.length === length && bytes.toString('base64url') === text ? bytes : undefined;
}
