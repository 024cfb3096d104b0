import { renderCertificateHtml, renderCertificateText, signerOf } from './render-certificate.js';
import { sha256 } from './run-files.js';
import { CERTIFICATE_FILES, type Certificate } from './schema.js';

/** The pages that show a certificate to a reader, by the names of their files. */
export const CERTIFICATE_PAGES: Readonly<Record<string, (certificate: Certificate) => string>> = {
  [CERTIFICATE_FILES.html]: renderCertificateHtml,
  [CERTIFICATE_FILES.text]: renderCertificateText,
};

/** The pages show the digest, which covers the pages' hashes. So they are hashed with this in its place. */
const NO_DIGEST = '0'.repeat(64);

/** The field `pages` of a certificate that is complete but for that field and its digest. */
export function hashPages(certificate: Certificate): Record<string, string> {
  const draft = { ...certificate, pages: {}, digest: NO_DIGEST };
  return Object.fromEntries(Object.entries(CERTIFICATE_PAGES).map(([name, render]) => [name, sha256(render(draft))]));
}

/**
 * Compares a page with its certificate. An earlier Assay's certificate has no hashes of its pages. Their words are then
 * compared with those that follow from the certificate, but the style sheet of the HTML cannot be.
 */
export function comparePage(certificate: Certificate, name: string, bytes: Buffer): 'same' | 'same words' | 'changed' {
  const { pages, digest } = certificate;
  if (pages !== undefined) {
    // Latin-1 keeps every byte.
    const drafted = Buffer.from(bytes.toString('latin1').replace(digest, NO_DIGEST), 'latin1');
    // The digest does not cover the signature, so the page may name a signer whom the certificate no longer has.
    const isOfThis = bytes.includes(digest) && bytes.includes(signerOf(certificate));
    return isOfThis && sha256(drafted) === pages[name] ? 'same' : 'changed';
  }
  const expected = CERTIFICATE_PAGES[name]?.(certificate) ?? '';
  if (bytes.equals(Buffer.from(expected))) return 'same';
  return name === CERTIFICATE_FILES.html && wordsOf(bytes.toString()) === wordsOf(expected) ? 'same words' : 'changed';
}

function wordsOf(page: string): string {
  return page.replace(/<style>[^<]*<\/style>|<[^<>]*>|\s/g, '');
}
