import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { certificateText, seal } from '../../../src/campaign/certificate/seal.js';
import { verifyCertificate } from '../../../src/campaign/certificate/verify-certificate.js';
import type { StoredCampaign } from '../../../src/campaign/runs/environment.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { mergeShards } from '../../../src/campaign/strategies/merge-shards.js';
import { printChecks } from '../../../src/cli/output/print-checks.js';
import type { Session } from '../../../src/cli/session.js';
import type { CheckResult } from '../../../src/core/contracts/checker.js';
import { renderVerdict } from '../../../src/results/report/terminal.js';
import { storedRunsOf } from '../../../src/results/store/campaign-record.js';
import { resultsToDelete } from '../../../src/results/store/clean-results.js';
import { readCampaign } from '../../../src/results/store/open-campaign.js';
import { countMarked } from '../../../src/results/verdict/caveats.js';
import { caveatRows, describeMarked } from '../../../src/results/words/describe-caveats.js';
import { withPlugins } from '../../../src/run/catalogue/catalogue.js';
import { huntChecks, linesOf, withChecks } from '../../support/hunt-checks.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const QUIET: CheckResult = { checker: 'own', verdict: 'valid', summary: 'It held.', anomalies: [], facts: {} };

function excusing(...messages: string[]): CheckResult {
  const panic = { reason: 'bad-disk', kind: 'panic', story: ['It wrote.'], operations: [], nodes: ['db-a'] } as const;
  return { ...QUIET, marked: messages.map((message) => ({ ...panic, message, title: `db-a said ${message}` })) };
}

const markedIn = ({ record }: StoredCampaign) => caveatRows(record.caveats).marked;
const countsOf = (campaign: StoredCampaign) =>
  markedIn(campaign).map(({ message, times, runs }) => [message, times, runs]);
const read = (...path: string[]) => readFileSync(join(...path), 'utf8');

it.each([
  ['n1 wrote 4,096 bytes in 1.5s', 'db-a wrote 7 bytes in 20s', 'NODE wrote N bytes in Ns'],
  ['dial 10.0.0.1:80 at 0xc000ab', 'dial [::1]:2380 at 0xFF', 'dial ADDRESS at ADDRESS'],
  ['member 8e9e05c52164694d: /n2/7.wal', 'member fd422379fda50e48: /n3/12.wal', 'member N: /NODE/N.wal'],
])('"%s" and "%s" are one message', (one, other, message) => {
  expect(countMarked([excusing(one, other)])).toMatchObject([{ message, times: 2, runs: 1 }]);
});

it('an inconclusive finding that its summary tells is not told again', () => {
  const inconclusive = {
    ...excusing('torn', 'full'),
    verdict: 'unknown',
    summary: 'It was cut off: db-a said torn.',
  } as const;
  expect(describeMarked(inconclusive)).toEqual([expect.stringContaining('db-a said full')]);
});

it('a warning that the summary tells gets only its reason', () => {
  const warned = { ...excusing('torn 1', 'torn 2', 'cut', 'full'), summary: 'db-a said torn 1; db-a said cut.' };
  const lines: string[] = [];
  printChecks([warned], { print: (line = '') => void lines.push(line) } as Session);
  expect(lines.slice(1, 3)).toEqual([
    expect.stringMatching(/because .*: the 2 findings above \(and 1 more\)\.$/),
    expect.stringMatching(/because .*: db-a said full\.$/),
  ]);
});

describe('a hunt', () => {
  it('counts what its runs excused, also the unknown ones, and stores one run of each message', async () => {
    const { store } = await smallEnvironment();
    const unknown = { ...excusing('no space 3'), verdict: 'unknown' } as const;
    const hunted = await huntChecks([[excusing('no space 1', 'no space 2')], [unknown], [excusing('torn')]], { store });
    expect(countsOf(hunted)).toEqual([
      ['no space N', 3, 2],
      ['torn', 1, 1],
    ]);
    expect(hunted.lines.join(' ')).toContain('4 findings to review');
    expect(hunted.verboseLines).toContain(
      "to review: 4 findings, because a fault had broken the node's disk (3 of them “no space N”)",
    );
    expect(JSON.parse(read(hunted.folder, 'campaign.json')).caveats).toEqual(hunted.record.caveats);
    const [first = '', second = ''] = storedRunsOf(hunted.record);
    expect(store.names().toSorted()).toEqual([hunted.record.id, first, second].sort());
    expect(resultsToDelete(store, { newest: 1 }, Date.now())).toEqual([]);
    expect(read(hunted.folder, 'campaign.html')).toMatch(new RegExp(`<code>torn</code>.*${second}/report.html`));

    const record = await store.open(second).readRecord();
    const listed: string[] = [];
    printChecks([excusing('torn')], { print: (line = '') => void listed.push(line) } as Session);
    for (const text of [
      renderVerdict(record, { columns: 300 }),
      read(store.path, second, 'report.html'),
      listed.join(),
    ])
      expect(text).toMatch(/Not counted as a violation because [^:]+: db-a said torn/);
  });

  it('leaves `latest` at its failure, though an example came later', async () => {
    const { store } = await smallEnvironment();
    const { record } = await huntChecks([[{ ...QUIET, verdict: 'invalid' }], [excusing('torn')]], { store });
    expect(store.open('latest').id).toBe(record.failures?.[0]?.smallest?.runId);
  });

  it('counts endless messages together, and stores no more runs for them', async () => {
    const hunted = await huntChecks([[excusing(...'abcdefghijklmnopqrstuv')], [excusing('w')]]);
    expect(markedIn(hunted)).toHaveLength(21);
    expect(markedIn(hunted)[0]).toMatchObject({ message: undefined, times: 3 });
    expect(storedRunsOf(hunted.record)).toHaveLength(1);
  });

  it('keeps the counts and their runs when a shard is resumed, and when shards are merged', async () => {
    const [{ store }, { store: whole }] = [await smallEnvironment(), await smallEnvironment()];
    const { folder } = await huntChecks([[excusing('full')]], { store, shard: { index: 1, of: 2 } });
    await huntChecks([[excusing('full')]], { store, earlier: readCampaign(join(folder, 'campaign.json')) });
    await huntChecks([[excusing('full', 'torn')]], { store, shard: { index: 2, of: 2 } });
    const merged = await mergeShards([store.path], whole);
    expect(countsOf(merged)).toEqual([
      ['full', 3, 3],
      ['torn', 1, 1],
    ]);
    for (const { example } of markedIn(merged)) expect(existsSync(join(whole.path, `${example.runId}`))).toBe(true);
  });

  it('names the checks that warned, or judged only some runs', async () => {
    const { lines, verboseLines } = await huntChecks([
      [{ ...QUIET, caveat: 'warning' }],
      [{ ...QUIET, caveat: 'not-judged' }],
    ]);
    expect(lines).toContain('warning: own, in 1 run: It held.');
    expect(verboseLines).toContain('warning: own in 1 of 2 runs. The first: It held.');
    expect(verboseLines).toContainEqual(expect.stringMatching(/^not checked, or only in part: .*own in 1 of 2 runs/));
  });

  it('stores one run of each warning', async () => {
    const warned = [{ ...QUIET, caveat: 'warning' } as const];
    const { record, verboseLines } = await huntChecks([warned, warned]);
    expect(storedRunsOf(record)).toHaveLength(1);
    expect(verboseLines).toContainEqual(expect.stringContaining(`${storedRunsOf(record)[0]}/report.html`));
  });

  it('stores only the full repeat of an example that was cut off', async () => {
    const { store } = await smallEnvironment();
    const { record } = await huntChecks([[excusing('torn')]], { store }, { patienceMs: 0, keeps: { unless: [] } });
    expect(store.names().toSorted()).toEqual([record.id, storedRunsOf(record)[0]].sort());
  });

  it('does not tell a failure twice if its name has control codes', async () => {
    const anomaly = { kind: 'odd', place: 'a \x1b[31mred one', title: 'it is odd', story: [], operations: [] };
    const { lines } = await huntChecks([[{ ...QUIET, verdict: 'invalid', anomalies: [anomaly] }]]);
    expect(lines.join('\n')).not.toContain('The runs also had');
  });

  it('names the checks that --without-traces leaves out', async () => {
    const { lines } = await huntChecks([[QUIET]], {}, { traces: false });
    expect(lines).toContainEqual(expect.stringMatching(/^ {2}– own +not checked: --without-traces/));
  });
});

it('a certificate has what all runs excused, and `verify` notices a change to the table or its runs', async () => {
  const environment = await smallEnvironment();
  const few = withPlugins(environment.catalogue, ({ name }) => name !== 'pause');
  const catalogue = withChecks(few, () => [excusing('torn')]);
  const campaign = await certify({ ...SMALL, variedRuns: 1 }, { ...environment, catalogue });
  const { record, folder } = campaign;
  const runs = record.runs.length + (record.replaced?.length ?? 0) + 1;
  expect(linesOf(campaign, true)).toContain(
    `to review: ${runs} findings, because a fault had broken the node's disk (“torn”)`,
  );
  for (const page of ['certificate.txt', 'certificate.html'])
    expect(read(folder, page)).toContain(`own, ${runs} times in ${runs} runs: `);

  const file = join(folder, 'certificate.json');
  const verify = () =>
    verifyCertificate(file, { catalogue, signal: environment.signal, budgetMs: 1000, depth: 'files' });
  const { intact, proved, certificate } = await verify();
  expect(intact).toBe('valid');
  expect(proved).toContain('campaign.json, campaign.html, junit.xml and summary.md are unchanged.');
  const { digest: _, excused: __, ...content } = { ...certificate, format: 1 as const };
  const example = `${certificate.examples?.[0]?.id}/run.json`;
  appendFileSync(join(environment.store.path, example), ' ');
  writeFileSync(file, certificateText(seal(content)));
  expect((await verify()).changes).toEqual(
    expect.arrayContaining([expect.stringMatching(/^excused: the certificate has nothing/), `${example} was changed.`]),
  );
});
