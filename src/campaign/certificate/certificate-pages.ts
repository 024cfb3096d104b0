import { compareUnhashedPage } from './format-1/pages.js';
import type { StoredCertificate } from './format-1/schema.js';
import { renderCertificateHtml, renderCertificateText } from './render-certificate.js';
import { sha256 } from './run-files.js';
import { CERTIFICATE_FILES, type Certificate } from './schema.js';
import { signerOf } from './seal.js';

/** Renderers of a certificate's human-readable pages, by file name. */
export const CERTIFICATE_PAGES: Readonly<Record<string, (certificate: Certificate) => string>> = {
  [CERTIFICATE_FILES.html]: renderCertificateHtml,
  [CERTIFICATE_FILES.text]: renderCertificateText,
};

/**
 * Placeholder for the digest while the pages are hashed. It breaks a cycle: the pages show the digest, and the digest
 * covers the pages' hashes.
 */
const NO_DIGEST = '0'.repeat(64);

/** Computes the field `pages` for a certificate that lacks only that field and its digest. */
export function hashPages(certificate: Certificate): Record<string, string> {
  const draft = { ...certificate, pages: {}, digest: NO_DIGEST };
  return Object.fromEntries(Object.entries(CERTIFICATE_PAGES).map(([name, render]) => [name, sha256(render(draft))]));
}

/** Compares a page with its certificate. `same words`: its layout could not be compared. */
export function comparePage(
  certificate: StoredCertificate,
  name: string,
  bytes: Buffer,
): 'same' | 'same words' | 'changed' {
  const { pages, digest } = certificate;
  if (pages === undefined) return compareUnhashedPage(certificate, name, bytes);
  // Decode as Latin-1, which round-trips every byte.
  const drafted = Buffer.from(bytes.toString('latin1').replace(digest, NO_DIGEST), 'latin1');
  // Check the signer separately: the digest does not cover the signature, so the page may name a signer that was
  // since removed from the certificate.
  const isOfThis = bytes.includes(digest) && bytes.includes(signerOf(certificate));
  return isOfThis && sha256(drafted) === pages[name] ? 'same' : 'changed';
}
