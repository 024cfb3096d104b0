import { generateKeyPairSync } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { issueCertificate } from '../../../src/campaign/certificate/issue-certificate.js';
import { certificateText, seal } from '../../../src/campaign/certificate/seal.js';
import { type VerifyOptions, verifyCertificate } from '../../../src/campaign/certificate/verify-certificate.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { renderHtml } from '../../../src/results/report/run-html.js';
import { RunFolder } from '../../../src/results/store/results.js';
import { sized } from '../../support/nightly.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

/** The number of bytes to change in each file, from its first to its last. */
const SAMPLES = sized(3, 8);

it('a certificate shows every change of a byte in the options, histories, verdicts and pages', async () => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const environment = await smallEnvironment({ signKey: privateKey });
  const { record, folder } = await certify({ ...SMALL, rate: 3 }, environment);
  const { catalogue, signal, store } = environment;
  const file = join(folder, 'certificate.json');
  const verify = (options: Partial<VerifyOptions> = {}) =>
    verifyCertificate(file, { catalogue, signal, budgetMs: 60_000, publicKey, ...options });

  const untouched = await verify({ depth: 'replay' });
  expect(untouched).toMatchObject({ intact: 'valid', changes: [], unchecked: [], uncovered: [] });
  expect(untouched.certificate.totals.runs).toBe(4);
  for (const page of ['certificate.json', 'certificate.html', 'certificate.txt'])
    expect(readFileSync(join(folder, page), 'utf8')).toMatch(/--reads.{1,200}follower/s);
  expect(untouched.proved.join(' ')).toMatch(/4 of 4 simulated runs repeated, with the same events/);

  const [run] = untouched.certificate.runs;
  if (run === undefined) throw new Error('no run');
  const evidence = Object.keys(run.files).map((name) => join(store.path, run.id, name));
  expect(evidence.length).toBeGreaterThanOrEqual(2);
  const report = join(store.path, run.id, 'report.html');
  const ofCampaign = readdirSync(folder).filter((name) => name !== 'certificate.json');
  expect(ofCampaign).toEqual([
    'campaign.html',
    'campaign.json',
    'certificate.html',
    'certificate.txt',
    'junit.xml',
    'summary.md',
  ]);
  for (const path of [...evidence, report, ...ofCampaign.map((name) => join(folder, name))]) {
    const bytes = readFileSync(path);
    for (let sample = 0; sample < SAMPLES; sample++) {
      const changed = Buffer.from(bytes);
      const index = Math.floor((sample * (bytes.length - 1)) / (SAMPLES - 1));
      changed[index] = (changed[index] as number) ^ 1;
      writeFileSync(path, changed);
      const { intact, changes } = await verify({ depth: 'files' });
      expect([intact, changes.length > 0], `${path}, byte ${index}`).toEqual(['invalid', true]);
    }
    writeFileSync(path, bytes);
  }

  // Regenerating a report from the certified files, or deleting it, leaves the certificate intact.
  writeFileSync(report, await renderHtml(dirname(report), { aroundUs: 2_000_000 }));
  expect(await verify({ depth: 'files' })).toMatchObject({ intact: 'valid', leftOut: [] });
  rmSync(report);
  expect((await verify({ depth: 'files' })).leftOut).toEqual([expect.stringContaining('1 report was deleted')]);

  // An added page is only listed as uncovered. An added evidence file counts as a change, even if it is a symbolic
  // link.
  const [page, trace] = [join(folder, 'summary.html'), join(store.path, run.id, 'trace.ndjson')];
  writeFileSync(page, 'All is well.');
  symlinkSync(page, trace);
  expect(await verify({ depth: 'files' })).toMatchObject({
    changes: [`${run.id}/trace.ndjson was added.`],
    uncovered: [expect.stringContaining('summary.html')],
  });
  for (const path of [page, trace]) rmSync(path);

  // It counts as a change if a page shows another digest, or a signer although the signature was removed.
  const text = join(folder, 'certificate.txt');
  const honest = readFileSync(text, 'utf8');
  writeFileSync(text, honest.replace(untouched.certificate.digest, '0'.repeat(64)));
  expect((await verify({ depth: 'seal' })).changes).toEqual(['certificate.txt is not the page of this certificate.']);
  writeFileSync(text, honest);
  const { signature: _signature, ...unsigned } = untouched.certificate;
  writeFileSync(file, certificateText(unsigned));
  expect((await verify({ depth: 'seal', publicKey: undefined })).changes).toHaveLength(2);
  writeFileSync(file, certificateText(untouched.certificate));

  // The signature of the original vouches for no edited certificate, and for no edited page.
  expect(untouched.proved[0]).toContain('signed exactly this certificate');
  writeFileSync(file, certificateText({ ...untouched.certificate, statement: 'All is well.' }));
  expect(await verify({ depth: 'files' })).toMatchObject({ intact: 'invalid', isIssuerVerified: false, proved: [] });
  expect((await verify({ depth: 'seal', publicKey: undefined })).leftOut.join()).not.toContain('is signed by');
  writeFileSync(file, certificateText(untouched.certificate));
  writeFileSync(text, `${honest}All is well.`);
  expect((await verify({ depth: 'files' })).proved.join()).not.toContain('signed');
  writeFileSync(text, honest);
  expect(await verify({ depth: 'seal', publicKey: undefined })).toMatchObject({
    intact: 'valid',
    isIssuerVerified: false,
  });

  // Verification fails with another public key. If no key is given, anyone's signature is accepted.
  const stranger = generateKeyPairSync('ed25519').publicKey;
  expect((await verify({ depth: 'seal', publicKey: stranger })).changes.join()).toMatch(/not the expected SHA256/);

  // A forger changes a value that a client read, and issues a new certificate without a signature.
  const history = evidence.find((path) => path.endsWith('history.ndjson.gz')) ?? 'no history';
  const original = gunzipSync(readFileSync(history)).toString();
  const changed = original.replace(/("kind":"ok".*"f":"read".*"value":)(null|\d+)/, '$1987654');
  expect(changed).not.toBe(original);
  writeFileSync(history, gzipSync(changed));
  await issueCertificate(new RunFolder(folder), record, store.path);
  expect((await verify({ depth: 'files' })).changes.join()).toMatch(/^The certificate is not signed/);
  const forged = await verify({ publicKey: undefined });
  expect(forged.changes).toEqual([`${run.id} was certified as valid, but its history is invalid.`]);

  // Without the results, only the certificate itself can be checked.
  renameSync(join(store.path, run.id), join(store.path, 'elsewhere'));
  expect(existsSync(file)).toBe(true);
  expect(await verify({ depth: 'files', publicKey: undefined })).toMatchObject({ intact: 'unknown', changes: [] });

  // Leaving a run out of the certificate is detected, because campaign.json still lists it.
  const { digest: _, signature: __, ...content } = forged.certificate;
  for (const name of ['certificate.html', 'certificate.txt']) rmSync(join(folder, name));
  writeFileSync(file, certificateText(seal({ ...content, runs: content.runs.slice(1) })));
  const { changes } = await verify({ depth: 'files', publicKey: undefined });
  expect(changes).toEqual([`campaign.json has "${run.title}: valid", but the certificate does not.`]);
});
