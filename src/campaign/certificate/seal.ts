import { type KeyObject, sign, verify } from 'node:crypto';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { refuseNewerFormat } from '../../results/store/formats.js';
import { parseRecord } from '../../results/store/parse-record.js';
import { type StoredCertificate, storedCertificateSchema } from './format-1/schema.js';
import { fingerprint, formatPublicKey, parsePublicLine } from './keys.js';
import { sha256 } from './run-files.js';
import type { Certificate } from './schema.js';

/** Adds the digest and, with a key, the signature. */
export function seal<Content extends object>(
  content: Content,
  privateKey?: KeyObject,
): Content & Pick<Certificate, 'digest' | 'signature'> {
  const digest = digestOf(content);
  if (privateKey === undefined) return { ...content, digest };
  const value = sign(null, signedText(digest), privateKey).toString('hex');
  return { ...content, digest, signature: { publicKey: formatPublicKey(privateKey), value } };
}

/** The canonical text of `certificate.json`. The same values in any other formatting count as a change. */
export function certificateText(certificate: StoredCertificate): string {
  return `${JSON.stringify(certificate, null, 2)}\n`;
}

/** The fingerprint of the key that signed the certificate, or "nobody". */
export function signerOf({ signature }: StoredCertificate): string {
  return signature ? fingerprint(parsePublicLine(signature.publicKey)) : 'nobody';
}

export interface CheckedCertificate {
  /** As it was issued, because its digest and its pages cover that. */
  readonly certificate: StoredCertificate;
  /** What is wrong with the certificate itself, each in a sentence. */
  readonly changes: readonly string[];
  /** The key that signed the certificate. Undefined if there is no signature, if it does not verify, or if the certificate was changed. */
  readonly signer: KeyObject | undefined;
}

/**
 * Reads a certificate and checks that none of its bytes was changed.
 *
 * @throws AssayError `bad-file` if it cannot be read as a certificate at all
 */
export function openSeal(file: string, bytes: Buffer): CheckedCertificate {
  const document = parse(file, bytes);
  const { digest, signature, ...content } = document;
  const changes: string[] = [];
  const intact = digestOf(content) === digest;
  if (!intact) {
    changes.push('The certificate was changed after it was written: its contents do not match its digest.');
  } else if (!bytes.equals(Buffer.from(certificateText(document)))) {
    changes.push('The text of the certificate was changed, although its values are the same.');
  }
  const signer = signature && tryOrUndefined(() => parsePublicLine(signature.publicKey));
  const signed = signature && signer && verify(null, signedText(digest), signer, Buffer.from(signature.value, 'hex'));
  if (signature && !signed) changes.push('The signature does not match this certificate and the key in it.');
  return { certificate: document, changes, signer: changes.length === 0 ? signer : undefined };
}

function parse(file: string, bytes: Buffer): StoredCertificate {
  let document: unknown;
  try {
    document = parseRecord(bytes.toString('utf8'));
    storedCertificateSchema.parse(document);
    // Throws if the indented text would be longer than a string can be.
    certificateText(document as StoredCertificate);
    // Return the original, because the schema's output drops unknown fields and the digest must cover them.
    return document as StoredCertificate;
  } catch (error) {
    refuseNewerFormat(file, document, 'certificate');
    throw new AssayError(
      'bad-file',
      `${file} is not a certificate, or is damaged: ${messageOf(error)}`,
      'Get the certificate from its issuer again.',
      { cause: error },
    );
  }
}

function digestOf(content: object): string {
  return sha256(JSON.stringify(content, null, 2));
}

function signedText(digest: string): Buffer {
  return Buffer.from(`assay certificate ${digest}`);
}
