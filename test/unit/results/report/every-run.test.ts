import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { issueCertificate } from '../../../../src/campaign/certificate/issue-certificate.js';
import { certificateText, seal } from '../../../../src/campaign/certificate/seal.js';
import { verifyCertificate } from '../../../../src/campaign/certificate/verify-certificate.js';
import type { Verdict } from '../../../../src/core/contracts/checker.js';
import { renderBriefHtml } from '../../../../src/results/report/brief-html.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import { campaignJunit, runJunit } from '../../../../src/results/report/junit.js';
import { renderListPage } from '../../../../src/results/report/list-html.js';
import { listResults } from '../../../../src/results/report/list-results.js';
import { renderVerdict } from '../../../../src/results/report/terminal.js';
import { type CampaignRecord, type TallyRow, UNKNOWN_REASONS } from '../../../../src/results/store/campaign-record.js';
import { deleteWithRuns } from '../../../../src/results/store/clean-results.js';
import { ResultsStore } from '../../../../src/results/store/results.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { overallVerdict } from '../../../../src/results/verdict/judge.js';
import { sumOf, tallyRowOf } from '../../../../src/results/verdict/tally.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { sampleCampaign, sampleHunt } from './sample-campaign.js';
import { writeSampleRun } from './sample-run.js';

let root: string;
let samples: Record<Verdict, RunRecord>;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'assay-every-run-'));
  const run = (verdict: Verdict) =>
    writeSampleRun(mkdtempSync(join(root, 'run-')), { verdict, seconds: 3, rate: 50 }).record;
  samples = { valid: run('valid'), invalid: run('invalid'), unknown: run('unknown') };
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

function unknown(
  runs: number,
  role: TallyRow['role'],
  reason: TallyRow['reason'],
  more: Partial<TallyRow> = {},
): TallyRow {
  const first = { title: `the first ${role} run`, summary: `It had ${reason}.`, replay: `again-${role}-${reason}` };
  return { verdict: 'unknown', role, runs, reason, first, ...more };
}

/** One listed run that repeats another one, and ten varied runs. */
function certification(...more: TallyRow[]): CampaignRecord {
  const tally: TallyRow[] = [
    { verdict: 'valid', role: 'required', runs: 1 },
    unknown(1, 'replaced', 'thin-evidence', { runIds: ['replaced'] }),
    { verdict: 'valid', role: 'drawn', runs: 7 },
    unknown(3, 'drawn', 'excused', { checker: 'availability' }),
    ...more,
  ];
  const { verdict, evidence } = overallVerdict(tally, {
    finished: true,
    evidence: { verdict: 'valid', summary: 'Enough.' },
  });
  return sampleCampaign([samples.valid], { tally, verdict, evidence });
}

const wordsOf = (page: string) => page.replace(/<style>[^<]*|<[^>]*>/g, ' ').replace(/\s+/g, ' ');

/** A results folder with the campaign's record. */
function stored(campaign: CampaignRecord) {
  const store = new ResultsStore(mkdtempSync(join(root, 'results-')));
  const folder = store.create(campaign.id);
  folder.write('campaign.json', JSON.stringify(campaign));
  return { store, folder };
}

describe('repeated, varied and excused runs', () => {
  it('are counted on the page, with their reasons, a replay command and their effect on the verdict', () => {
    const page = renderCampaignHtml(certification());
    expect(page).toContain('href="../replaced/report.html"');
    const words = wordsOf(page);
    expect(words).toContain('No violation in 12 runs, of which 4 were inconclusive.');
    expect(words).toContain('runs 12 valid 8 invalid 0 unknown 4');
    expect(words).toMatch(
      /3 runs with slow service under .* It had excused\. repeat this run again-drawn-excused tolerated among randomized runs/,
    );
    expect(words).toMatch(/1 run with too little evidence .* again-replaced-thin-evidence repeated/);
  });

  it('are counted in JUnit and in the list', async () => {
    const xml = campaignJunit(certification());
    expect(xml).toContain('failures="0" errors="0"');
    expect(xml).toContain('<property name="runs" value="12"/>');
    expect(xml).toContain('<property name="unknown: excused" value="3"/>');
    expect(xml).toContain(
      '<skipped message="1 run with too little evidence. The first such run: the first replaced run',
    );
    const list = renderListPage('results', await listResults(stored(certification()).store), '');
    expect(list).toContain('12 runs: 8 valid, 4 unknown');
  });

  it('are counted in the certificate, and a certificate that hides them does not verify', async () => {
    const campaign = certification();
    const { store, folder } = stored(campaign);
    const certificate = await issueCertificate(folder, campaign, store.path);
    if (certificate === undefined) throw new Error('no certificate');
    expect(certificate.totals).toMatchObject({ runs: 12, valid: 8, invalid: 0, unknown: 4 });
    expect(certificate.statement).toMatch(/^No violation in 12 runs of raft on sim \(4 inconclusive\)/);
    for (const name of ['certificate.txt', 'certificate.html']) {
      const words = wordsOf(readFileSync(folder.file(name), 'utf8'));
      expect(words).toContain('8 valid, 0 invalid, 4 unknown');
      expect(words).toContain('1 run with too little evidence: repeated');
      folder.remove(name);
    }

    const options = { catalogue: await loadCatalogue(root), signal: new AbortController().signal, budgetMs: 1 };
    const changes = async () => (await verifyCertificate(folder.file('certificate.json'), options)).changes;
    expect(await changes()).toEqual([]);
    const { digest: _, tally: __, ...content } = certificate;
    const totals = { ...content.totals, runs: 8, unknown: 0 };
    folder.write('certificate.json', certificateText(seal({ ...content, format: 1 as const, totals })));
    expect(await changes()).toEqual([expect.stringMatching(/^totals: /), expect.stringMatching(/^tally: /)]);
  });
});

describe('a certification', () => {
  it('names a varied run without a folder that leaves its verdict open', () => {
    const campaign = certification(unknown(1, 'drawn', 'harness'));
    expect(wordsOf(renderCampaignHtml(campaign))).toContain(
      '1 of 13 runs prevents a valid verdict: 1 that Assay could not finish. The first inconclusive run: the first drawn run. It had harness.',
    );
    expect(campaignJunit(campaign)).toContain('name="runs not finished by the harness');
    expect(campaignJunit(campaign)).toMatch(
      /<error type="unknown" message="1 run that Assay could not finish[^>]*>replay: again-drawn-harness</,
    );
  });

  it('is invalid, not unfinished, if it ended at its first violation', () => {
    const campaign = sampleCampaign([samples.invalid], { finished: false, progress: { done: 1, of: 144 } });
    expect(wordsOf(renderCampaignHtml(campaign))).toMatch(
      / Invalid Not linearizable.* was stopped with 143 runs remaining\./,
    );
    expect(campaignJunit(campaign)).toMatch(/<testsuites [^>]* failures="1" errors="0"/);
  });
});

it('JUnit fails exactly if the verdict is not valid', () => {
  const runs = fc.record({
    verdict: fc.constantFrom<Verdict>('valid', 'valid', 'valid', 'unknown', 'unknown', 'invalid'),
    role: fc.constantFrom<TallyRow['role']>('required', 'drawn', 'drawn', 'replaced'),
    reason: fc.constantFrom(...UNKNOWN_REASONS),
    isListed: fc.boolean(),
  });
  const evidences = fc.constantFrom(
    undefined,
    ...(['valid', 'unknown'] as const).map((verdict) => ({ verdict, summary: '' })),
  );
  const profiles = fc.constantFrom('quick', 'prove-fix', 'hunt');
  fc.assert(
    fc.property(
      fc.array(runs, { maxLength: 4 }),
      evidences,
      profiles,
      fc.boolean(),
      (made, given, profile, finished) => {
        const all = made.map((run, index) => ({
          ...run,
          runId: `run-${index}`,
          title: '',
          doubt: { ...run, summary: '' },
        }));
        const tally = sumOf(all.map((run) => tallyRowOf(run, run.role)));
        const listed = all.filter(({ isListed, role }) => isListed && role !== 'replaced');
        const records = listed.map(({ verdict, runId }) => ({ ...samples[verdict], id: runId }));
        const judged = overallVerdict(tally, { finished, evidence: given, leastValid: profile === 'hunt' ? 0.5 : 0 });
        const xml = campaignJunit(sampleCampaign(records, { ...judged, tally, profile, finished }));
        expect(xml.includes('<failure')).toBe(judged.verdict === 'invalid');
        expect(/<failure|<error/.test(xml)).toBe(judged.verdict !== 'valid');
      },
    ),
    { seed: 1, numRuns: 500 },
  );
});

it('a violation that did not occur again is said to be one in every report', async () => {
  const run = { ...samples.invalid, reproduced: false };
  const campaign = sampleCampaign([run]);
  const { store, folder } = stored(campaign);
  const certificate = await issueCertificate(folder, campaign, store.path);
  const hunt = sampleHunt(run);
  const ofRun = [renderBriefHtml(run), runJunit(run), renderVerdict(run)];
  const ofCampaigns = [campaign, hunt].flatMap((each) => [renderCampaignHtml(each), campaignJunit(each)]);
  const times = (text: string) => wordsOf(text).split('in only one of two runs with the same seed').length - 1;
  expect(ofRun.map(times)).toEqual([1, 1, 1]);
  expect(ofCampaigns.map(times)).not.toContain(0);
  expect(certificate?.caveats).toContain('In 1 run, the violation did not occur again with the same seed.');
  expect(renderVerdict({ ...run, reproduced: true })).toContain('This happened again with the same seed.');
});

it('a certificate says if no log was rotated', async () => {
  const campaign = { ...certification(), fileOperations: { 'sync:/data/log': { seen: 9, crashes: 1 } } };
  const { store, folder } = stored(campaign);
  const certificate = await issueCertificate(folder, campaign, store.path);
  expect(certificate?.caveats).toContainEqual(expect.stringMatching(/no log rotation .* smaller limits/));
});

describe('a hunt', () => {
  it('has a page that opens at its failures, and a failure with the story in JUnit', () => {
    const hunt = sampleHunt(samples.invalid);
    const page = renderCampaignHtml(hunt);
    expect([...page.matchAll(/<section id="(\w+)"/g)].map(([, id]) => id)).toEqual([
      'properties',
      'failures',
      'tally',
      'definitions',
    ]);
    expect(page).toContain('<li>n1 voted twice.</li>');
    for (const id of ['story', 'smallest', 'inconclusive']) expect(page).toContain(`href="../${id}/report.html"`);
    expect(wordsOf(page)).toContain('4 of 60 runs found a violation. The first run with a violation: run 2.');
    expect(campaignJunit(hunt)).toMatch(/<failure [^>]*> {2}n1 voted twice\.\n.*replay: npx --no assay replay story</s);
  });

  it('is listed with a link to its page, and deleted with its runs', async () => {
    const hunt = sampleHunt(samples.invalid);
    const { store } = stored(hunt);
    for (const id of ['story', 'smallest', 'inconclusive', 'other']) {
      mkdirSync(join(store.path, id));
      writeFileSync(join(store.path, id, 'run.json'), JSON.stringify({ ...samples.invalid, id }));
    }
    const list = renderListPage('results', await listResults(store), '');
    expect(list).toContain(`<a href="${hunt.id}/campaign.html">Hunt: raft on sim</a>`);
    expect(list).toContain('<a href="story/report.html#violation-VoteOnce">VoteOnce</a>');
    deleteWithRuns(store, hunt.id, Date.now());
    expect(store.names()).toEqual(['other']);
  });
});
