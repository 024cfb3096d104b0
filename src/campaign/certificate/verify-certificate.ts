import type { KeyObject } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Verdict } from '../../core/contracts/checker.js';
import { count } from '../../core/kernel/count.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { VerificationFindings } from './findings.js';
import { checkOneBuild } from './format-1/builds.js';
import type { StoredCertificate } from './format-1/schema.js';
import { fingerprint } from './keys.js';
import { openSeal } from './seal.js';
import { checkFiles, checkPages } from './verify-files.js';
import { checkVerdicts, type JudgingOptions } from './verify-verdicts.js';

export interface VerifyOptions extends JudgingOptions {
  /** The key that must have signed the certificate. */
  readonly publicKey?: KeyObject | undefined;
  /** What to check besides the certificate itself. Default: `histories`. */
  readonly depth?: VerifyDepth;
}

/**
 * `seal`: only the certificate and its pages; `files`: also the hashes of the stored results; `histories`: also judges them
 * again; `replay`: also repeats the simulated runs, which restores deleted traces.
 */
export type VerifyDepth = 'seal' | 'files' | 'histories' | 'replay';

export interface Verification extends VerificationFindings {
  /** `invalid`: something was changed. `unknown`: something could not be checked. `valid`: all is as certified. */
  readonly intact: Verdict;
  /** Whether the given public key has signed the certificate as it is now. If not, anyone could have written it. */
  readonly isIssuerVerified: boolean;
  readonly certificate: StoredCertificate;
  /** Ids of the runs that were not judged again, because the catalogue lacks one of their plugins. */
  readonly withoutPlugins: readonly string[];
}

/**
 * Checks a certificate, the results that it describes, and their verdicts. The only plugins that it runs are those in
 * the catalogue.
 *
 * @param file `certificate.json` in the campaign's folder, next to the folders of the runs
 * @throws AssayError if the file cannot be read as a certificate
 */
export async function verifyCertificate(file: string, options: VerifyOptions): Promise<Verification> {
  const { certificate, changes: ofSeal, signer } = openSeal(file, readBytes(file));
  const { depth = 'histories' } = options;
  const folder = dirname(resolve(file));
  const remarks = new VerificationFindings();
  remarks.changes.push(...ofSeal);
  checkSigner(certificate, signer, options.publicKey, remarks);
  const isGenuine = remarks.changes.length === 0;
  checkPages(certificate, folder, remarks);
  const isIssuerVerified = options.publicKey !== undefined && remarks.changes.length === 0;
  if (signer && isIssuerVerified)
    remarks.proved.unshift(`The owner of the key ${fingerprint(signer)} signed exactly this certificate.`);
  const whole = depth === 'seal' ? [] : await checkFiles(certificate, folder, remarks);
  await checkOneBuild(
    certificate,
    dirname(folder),
    whole.map(({ id }) => id),
    remarks,
  );
  const withoutPlugins =
    depth === 'files'
      ? []
      : await checkVerdicts(whole, dirname(folder), { ...options, repeats: depth === 'replay' }, remarks);
  const others = [certificate.replaced ?? [], certificate.examples ?? []].flat().length;
  if (others > 0 && (depth === 'histories' || depth === 'replay')) {
    remarks.leftOut.push(
      `${count(others, 'history was', 'histories were')} not checked again, because such a run is only an example, or was repeated.`,
    );
  }
  const intact = remarks.changes.length > 0 ? 'invalid' : remarks.unchecked.length > 0 ? 'unknown' : 'valid';
  // It proves nothing that results match a forged certificate.
  return { intact, isIssuerVerified, certificate, ...remarks, proved: isGenuine ? remarks.proved : [], withoutPlugins };
}

/** Size limit for `certificate.json`. It is enough for 50,000 runs. */
const MAX_MEGABYTES = 64;

function readBytes(file: string): Buffer {
  try {
    if (statSync(file).size <= MAX_MEGABYTES * 1e6) return readFileSync(file);
  } catch (error) {
    throw new AssayError(
      'not-found',
      existsSync(file) ? `cannot read ${file}: ${messageOf(error)}` : `there is no ${file}`,
      'Every finished certification has a certificate.json; `assay certify --resume` finishes one that was stopped.',
      { cause: error },
    );
  }
  throw new AssayError(
    'bad-file',
    `${file} is not a certificate: it has more than ${MAX_MEGABYTES} MB`,
    'Get the certificate from its issuer again.',
  );
}

function checkSigner(
  certificate: StoredCertificate,
  signer: KeyObject | undefined,
  expected: KeyObject | undefined,
  { changes, leftOut }: VerificationFindings,
): void {
  if (expected !== undefined) {
    if (certificate.signature === undefined) {
      changes.push(`The certificate is not signed, but ${fingerprint(expected)} should have signed it.`);
    } else if (signer && !signer.equals(expected)) {
      changes.push(`${fingerprint(signer)} signed the certificate, not the expected ${fingerprint(expected)}.`);
    }
  } else if (signer) {
    leftOut.push(
      `The certificate is signed by ${fingerprint(signer)}, the key named in the certificate itself. To check who signed it, pass a key that you trust with --public-key.`,
    );
  } else if (certificate.signature === undefined) {
    leftOut.push(
      'The certificate is not signed, so anyone could have created or changed it together with the results.',
    );
  }
}
