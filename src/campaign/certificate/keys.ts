import { createHash, createPrivateKey, createPublicKey, type JsonWebKeyInput, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { AssayError, messageOf } from '../../core/kernel/errors.js';

const KEY_TYPE = 'ssh-ed25519';

/**
 * Reads an Ed25519 private key as `openssl genpkey -algorithm ed25519` or `ssh-keygen -t ed25519` writes it.
 *
 * @throws AssayError `bad-file` for another kind of key, or an encrypted one
 */
export function readPrivateKey(file: string): KeyObject {
  return readKey(file, 'private', (text) => {
    const [, openSsh] = /-----BEGIN OPENSSH PRIVATE KEY-----([\s\S]*?)-----END/.exec(text) ?? [];
    if (openSsh !== undefined) return openSshPrivateKey(Buffer.from(openSsh, 'base64'));
    if (text.includes('ENCRYPTED')) throw new Error('it is encrypted');
    return createPrivateKey(text);
  });
}

/**
 * Reads an Ed25519 public key: PEM, as `openssl pkey -pubout` writes it, or a line `ssh-ed25519 AAAA…`.
 *
 * @throws AssayError `bad-file` for another kind of key
 */
export function readPublicKey(file: string): KeyObject {
  return readKey(file, 'public', (text) =>
    text.trimStart().startsWith('ssh-') ? parsePublicLine(text) : createPublicKey(text),
  );
}

/** The public key as OpenSSH writes it: `ssh-ed25519 AAAA…`. */
export function formatPublicKey(key: KeyObject): string {
  return `${KEY_TYPE} ${wireFormat(key).toString('base64')}`;
}

/** The reverse of {@link formatPublicKey}. Ignores a comment after the key. */
export function parsePublicLine(line: string): KeyObject {
  const [, base64 = ''] = /^\s*ssh-ed25519 ([A-Za-z0-9+/]{68})(?:\s|$)/.exec(line) ?? [];
  const reader = new WireReader(Buffer.from(base64, 'base64'));
  if (reader.next().toString() !== KEY_TYPE) throw new Error('it is not an Ed25519 key');
  return createPublicKey(asJwk({ x: reader.next() }));
}

/** `SHA256:…`, as `ssh-keygen -l` prints it. */
export function fingerprint(key: KeyObject): string {
  return `SHA256:${createHash('sha256').update(wireFormat(key)).digest('base64').replace(/=+$/, '')}`;
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new AssayError('not-found', `cannot read the key ${file}: ${messageOf(error)}`, HOW_TO_MAKE_A_KEY);
  }
}

const HOW_TO_MAKE_A_KEY =
  'Generate a key pair: openssl genpkey -algorithm ed25519 -out key.pem && openssl pkey -in key.pem -pubout -out key.pub';

function readKey(file: string, kind: 'private' | 'public', parse: (text: string) => KeyObject): KeyObject {
  const text = textOf(file);
  try {
    const key = parse(text);
    if (key.asymmetricKeyType !== 'ed25519') throw new Error(`it is a key for ${key.asymmetricKeyType}`);
    return key;
  } catch (error) {
    const encrypted = messageOf(error).includes('encrypted');
    throw new AssayError(
      'bad-file',
      `${file} is not a usable Ed25519 ${kind} key: ${messageOf(error)}`,
      encrypted
        ? 'Assay cannot ask for a passphrase. Remove the passphrase from a copy of the key: ssh-keygen -p -f COPY, or openssl pkey -in KEY -out COPY'
        : HOW_TO_MAKE_A_KEY,
      { cause: error },
    );
  }
}

/** An Ed25519 key from its public part `x` and its private part `d`: RFC 8037, section 2. */
function asJwk({ x, d }: { readonly x: Buffer; readonly d?: Buffer }): JsonWebKeyInput {
  const parts = { x: x.toString('base64url'), ...(d && { d: d.toString('base64url') }) };
  return { format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', ...parts } };
}

/** The format is described in OpenSSH's PROTOCOL.key. */
function openSshPrivateKey(bytes: Buffer): KeyObject {
  const magic = 'openssh-key-v1\0';
  if (bytes.subarray(0, magic.length).toString() !== magic) throw new Error('it does not begin like an OpenSSH key');
  const reader = new WireReader(bytes.subarray(magic.length));
  if (reader.next().toString() !== 'none') throw new Error('it is encrypted');
  reader.next(); // name of the key derivation
  reader.next(); // its options
  reader.skip(4); // number of keys
  reader.next(); // the public key
  const secret = new WireReader(reader.next());
  secret.skip(8); // two equal numbers, which show whether the decryption succeeded
  const type = secret.next().toString();
  if (type !== KEY_TYPE) throw new Error(`it is a key for ${type}`);
  return createPrivateKey(asJwk({ x: secret.next(), d: secret.next().subarray(0, 32) }));
}

/** The public key in the format of the SSH protocol: RFC 8709, section 4. */
function wireFormat(key: KeyObject): Buffer {
  const bytes = Buffer.from(key.export({ format: 'jwk' }).x ?? '', 'base64url');
  return Buffer.concat([Buffer.from(KEY_TYPE), bytes].flatMap((part) => [lengthOf(part), part]));
}

function lengthOf(part: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(part.length);
  return length;
}

/** Reads strings of the SSH protocol: four bytes with the length, then the contents. */
class WireReader {
  private offset = 0;

  constructor(private readonly bytes: Buffer) {}

  next(): Buffer {
    const start = this.offset + 4;
    const end = start + (this.bytes.length >= start ? this.bytes.readUInt32BE(this.offset) : 0);
    if (this.bytes.length < start || this.bytes.length < end) throw new Error('it is truncated');
    this.offset = end;
    return this.bytes.subarray(start, end);
  }

  skip(length: number): void {
    this.offset += length;
  }
}
