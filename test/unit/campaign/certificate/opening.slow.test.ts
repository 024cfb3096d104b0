import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { renderCertificateText } from '../../../../src/campaign/certificate/render-certificate.js';
import { certificateSchema } from '../../../../src/campaign/certificate/schema.js';
import { certificateText, seal } from '../../../../src/campaign/certificate/seal.js';
import { verifyCertificate } from '../../../../src/campaign/certificate/verify-certificate.js';
import { certify } from '../../../../src/campaign/strategies/certify/certify.js';
import type { CertifyOptions } from '../../../../src/campaign/strategies/certify/options.js';
import type { Catalogue } from '../../../../src/run/catalogue/catalogue.js';
import { linesOf } from '../../../support/hunt-checks.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../../../support/small-campaign.js';

async function certified(options: Partial<CertifyOptions>, plugins: Partial<Catalogue> = {}) {
  const environment = await smallEnvironment({ catalogue: { ...(await smallCatalogue()), ...plugins } });
  const campaign = await certify({ ...SMALL, ...options }, environment);
  const read = (name: string) => readFileSync(join(campaign.folder, name), 'utf8');
  const [text = ''] = read('certificate.txt').split('\nCampaign ');
  const [page = ''] = read('certificate.html').split('<section id="left-out">');
  return { campaign, environment, text, page, json: certificateSchema.parse(JSON.parse(read('certificate.json'))) };
}

const RAFT = ['Election Safety', 'Leader Append-Only', 'Log Matching', 'Leader Completeness', 'State Machine Safety'];

it('a valid certificate opens with what holds, the faults, the build, the gaps and advice', async () => {
  const unavailable = [{ backend: 'docker', reason: 'no Docker engine answers at unix:///x.sock: refused' }];
  const { campaign, text, page, json } = await certified({ unavailable, systemOptions: { reads: 'log' } });
  const screen = linesOf(campaign).join('\n');
  expect(screen).toMatch(/^valid: raft passed the quick certification \(4 runs, \d+ faults, /);
  expect(screen).toContain('Faults: crashes and pauses.\n');
  expect(screen).toContain('Not tested: Docker (no Docker engine answers)\n');
  const sentences = screen.split('\n').filter((line) => !line.includes(campaign.record.id));
  expect(sentences.filter((line) => line.length > 80)).toEqual([]);
  expect(screen.split('\n').length).toBeLessThanOrEqual(24);
  const glossary = readFileSync('src/manual/28-glossary.md', 'utf8').matchAll(/\*\*([\w ]+)\*\*/g);
  // An option or a command may have such a word.
  const words = sentences.join(' ').replace(/--\S+|assay docs \w+/g, '');
  const jargon = [...glossary].map(([, word]) => word).filter((word) => new RegExp(`\\b${word}s?\\b`).test(words));
  expect(jargon.filter((word) => word !== 'run' && word !== 'violation')).toEqual([]);
  for (const name of ['Linearizability', ...RAFT, 'No crashes', 'Recovery after faults']) {
    for (const form of [screen, text]) expect(form).toMatch(new RegExp(`✓ ${name} +[1-9]`));
    expect(page).toMatch(new RegExp(`Holds</span></td><th scope="row"><a href="#[^"]+">${name}<`));
    expect(json.properties?.find((row) => row.name === name)?.status).toBe('holds');
  }
  expect(text).toMatch(/^Effects of faults: .*\d+ timers? skewed by .*, as expected\.$/m);
  const gaps = renderCertificateText({
    ...json,
    notTested: ['remove-member on sim (the adapter cannot)'],
    properties: json.properties?.map((row) => (row.name === 'Log Matching' ? { ...row, status: 'partly' } : row)),
  });
  expect(gaps).toMatch(/^Checked in part: Log Matching.*\nNot tested: .*Membership changes\./m);
  for (const form of [text, page]) {
    for (const answer of [
      'Before you ship, run the longer',
      'raft (reads=log)',
      'crashes and pauses',
      'Docker',
      'quick, in the simulator',
      'properties: Linearizability',
    ])
      expect(form).toContain(answer);
  }
});

it('an invalid certificate names the broken property, and verify notices if its row is changed', async () => {
  // The bug shows without a fault, so one run will do.
  const stale = { systemOptions: { reads: 'follower' }, rate: 100 };
  const { campaign, environment, text, json } = await certified(stale, { nemeses: new Map() });
  expect(text).toContain('Do not ship this build: it violates “Linearizability”');
  expect(text).toMatch(/✗ Linearizability +broken in \d runs?: stale-read/);

  const file = join(campaign.folder, 'certificate.json');
  const verify = () =>
    verifyCertificate(file, {
      catalogue: environment.catalogue,
      signal: environment.signal,
      depth: 'files',
      budgetMs: 60_000,
    });
  expect((await verify()).changes).toEqual([]);
  const { digest: _, signature: __, ...content } = json;
  const { properties: rows = [] } = content;
  const ticked = rows.map((row) => ({ ...row, status: 'holds' as const }));
  for (const properties of [ticked, rows.filter(({ status }) => status !== 'broken')]) {
    writeFileSync(file, certificateText(seal({ ...content, properties })));
    expect((await verify()).changes).toContain(
      'properties: the certificate and campaign.json differ on Linearizability.',
    );
  }
});
