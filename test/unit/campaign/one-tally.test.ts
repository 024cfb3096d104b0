import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { verifyCertificate } from '../../../src/campaign/certificate/verify-certificate.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import type { CheckResult } from '../../../src/core/contracts/checker.js';
import { renderListPage } from '../../../src/results/report/list-html.js';
import { listResults } from '../../../src/results/report/list-results.js';
import { withPlugins } from '../../../src/run/catalogue/catalogue.js';
import { linesOf, withChecks } from '../../support/hunt-checks.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const QUIET: CheckResult = { checker: 'own', verdict: 'valid', summary: 'It held.', anomalies: [], facts: {} };
const PANIC = { kind: 'panic', title: 'n1 panicked', story: ['It wrote. This is the violation.'], operations: [] };

/** The checks of a certification's first runs, which are randomized. Only the first of them gets a folder, as an example. */
const FIRST_RUNS: readonly CheckResult[] = [
  { ...QUIET, marked: [{ ...PANIC, reason: 'bad-disk', times: 3 }] },
  { ...QUIET, caveat: 'not-judged' },
  { ...QUIET, verdict: 'unknown', reason: 'thin-evidence' },
];

const textOf = (page: string) => page.replace(/<style>.*?<\/style>|<[^>]*>/gs, ' ').replace(/\s+/g, ' ');
const all = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, found = '']) => found);

it('the terminal, the JSON, the certificate, the campaign, the list and `verify` agree, and their links arrive', async () => {
  const environment = await smallEnvironment();
  const { store, signal } = environment;
  const few = withPlugins(environment.catalogue, ({ name }) => name !== 'pause');
  const verdicts: string[] = [];
  const catalogue = withChecks(few, () => [FIRST_RUNS[verdicts.length] ?? QUIET]);
  const onCounted = (_: unknown, { verdict }: { verdict: string }) => void verdicts.push(verdict);
  const campaign = await certify({ ...SMALL, variedRuns: 3 }, { ...environment, catalogue, onCounted, jobs: 1 });
  const { id } = campaign.record;
  const read = (...path: string[]) => readFileSync(join(store.path, ...path), 'utf8');
  const pages = {
    campaign: read(id, 'campaign.html'),
    certificate: read(id, 'certificate.html'),
    list: renderListPage('results', await listResults(store), '', false),
  };
  const file = join(campaign.folder, 'certificate.json');
  const { certificate, proved } = await verifyCertificate(file, { catalogue, signal, budgetMs: 1000, depth: 'files' });
  const terminal = [false, true].flatMap((verbose) => linesOf(campaign, verbose)).join(' ');
  const texts = { terminal, text: read(id, 'certificate.txt'), ...pages };
  const says = (pattern: RegExp) =>
    Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, [...new Set(all(textOf(text), pattern))]]));

  const ended = verdicts.length;
  const unknown = verdicts.filter((verdict) => verdict === 'unknown').length;
  expect(certificate.totals).toMatchObject({ runs: ended, valid: ended - unknown, unknown });
  for (const [name, found] of Object.entries(says(/(?:No violation in |certification \(|quick )(\d+) runs\b/g)))
    expect(found, name).toEqual([String(ended)]);
  for (const page of Object.values(pages))
    expect(all(textOf(page), /(\d+) valid, (?:0 invalid, )?\d+ unknown/g)).toContain(String(ended - unknown));

  const onDisk = store.names().filter((name) => name !== id);
  expect(onDisk).toHaveLength(ended - 2);
  const stored = [String(onDisk.length)];
  expect(says(/(\d+) with a report/g)).toMatchObject({ campaign: stored, certificate: stored, list: stored });
  expect(proved).toContain(`The stored files of ${stored} runs are unchanged.`);
  for (const page of [pages.campaign, pages.certificate])
    expect(all(page.split('id="runs"')[1] ?? '', /href="\.\.\/(.*?)\//g).sort()).toEqual(onDisk.toSorted());

  // The second run skipped the check, and an inconclusive run confirms nothing.
  const unchecked = verdicts.filter((verdict, at) => at === 1 || verdict === 'unknown').length;
  const own = JSON.parse(read(id, 'campaign.json')).properties.find(({ name }: { name: string }) => name === 'own');
  expect(own.runs).toEqual({ held: ended - unchecked, unchecked });
  const once = [String(unchecked)];
  const skipped = { terminal: once, text: once, campaign: once, certificate: once };
  expect(says(/\bown(?:, [^;.\d]+)? in (\d+) of/g)).toMatchObject(skipped);
  expect(says(/(\d+) findings to review/g)).toMatchObject({ terminal: ['3'], campaign: ['3'], certificate: ['3'] });

  const reports = onDisk.map((run) => [run, read(run, 'report.html')] as const);
  for (const [folder, page] of [[id, pages.campaign], [id, pages.certificate], ['', pages.list], ...reports]) {
    for (const link of all(page.replace(/<script.*<\/script>/s, ''), /<a href="([^#"][^"]*)"/g)) {
      const [path = '', anchor] = link.split('#');
      expect(existsSync(join(store.path, folder, path)), link).toBe(true);
      if (anchor) expect(read(folder, path).includes(` id="${anchor}"`), link).toBe(true);
    }
  }
  expect(all(pages.certificate, /report\.html#(finding)/g)).toHaveLength(1);
  expect(all(pages.campaign, /href="(certificate\.html)"/g)).toHaveLength(1);
  for (const [, report] of reports) {
    expect(all(report, /href="\.\.\/(.*?)\/campaign\.html"/g)).toEqual([id]);
    expect(report.includes('This is the violation')).toBe(false);
  }
});
