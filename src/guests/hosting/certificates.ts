import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { filesIn, memoizeByFile } from '../../backends/build/file-hashes.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { statOf } from '../../core/reading/files.js';

export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A file or folder with more certificates is a list of public authorities, and says nothing about the cluster. */
const MOST_CERTIFICATES = 60;
const MOST_BYTES = 100_000;
const SYSTEM_FOLDER = /^\/(proc|sys|dev|tmp\/?$|$)/;
const CERTIFICATE_FILE = /\.(pem|crt|cer|cert|der|jks)$/;
const CONFIGURATION = /\.(conf|cnf|cfg|env|ini|json|properties|sh|toml|xml|ya?ml)$/;
const PEM = /-----BEGIN CERTIFICATE-----([^-]+)-/g;
/** Two nested sequences, as a certificate in DER begins. */
const DER = /0\x82..0[\x81\x82]/gs;

/**
 * The certificates in a text, such as an argument or a configuration, and in the files and folders that it names.
 *
 * @param locate where this machine has a path of the text
 */
export function findCertificates(text: string, locate: (path: string) => string, mayFollow = true): Validity[] {
  const words = [text, ...(text.replace(PEM, '').match(/[\w.@+~/-]+/g) ?? [])];
  const paths = new Set(words.filter((word) => /^[^\n]*[./][^\n]*$/.test(word) && !SYSTEM_FOLDER.test(word)));
  const named = [...paths].map(locate).flatMap((path) => {
    if (statOf(path)?.isDirectory()) return unlessPublic(filesIn(path, CERTIFICATE_FILE, 1)).flatMap(inFile);
    if (!mayFollow || !CONFIGURATION.test(path)) return inFile(path);
    return findCertificates(
      smallText(path),
      (inner) => (inner.startsWith('/') ? locate(inner) : join(dirname(path), inner)),
      false,
    );
  });
  return [...inText(text), ...named];
}

const inFile = memoizeByFile((path) => inText(smallText(path)));

function unlessPublic<Item>(certificates: readonly Item[]): readonly Item[] {
  return certificates.length > MOST_CERTIFICATES ? [] : certificates;
}

function smallText(path: string): string {
  const status = statOf(path);
  return (status?.isFile() && status.size <= MOST_BYTES && tryOrUndefined(() => readFileSync(path, 'latin1'))) || '';
}

function inText(text: string): Validity[] {
  const candidates = [
    ...[...text.matchAll(PEM)].map(([, body = '']) => Buffer.from(body.replace(/\\[rn]/g, ''), 'base64')),
    ...[...text.matchAll(DER)].map(({ index }) => Buffer.from(text.slice(index), 'latin1')),
  ];
  return unlessPublic(candidates).flatMap((bytes) => {
    const certificate = tryOrUndefined(() => new X509Certificate(bytes));
    return certificate ? { fromMs: Date.parse(certificate.validFrom), untilMs: Date.parse(certificate.validTo) } : [];
  });
}
