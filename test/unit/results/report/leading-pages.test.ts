import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { certifiedFailuresOf } from '../../../../src/campaign/certificate/describe-campaign.js';
import { VerificationFindings } from '../../../../src/campaign/certificate/findings.js';
import {
  renderCertificateHtml,
  renderCertificateText,
} from '../../../../src/campaign/certificate/render-certificate.js';
import { checkFiles } from '../../../../src/campaign/certificate/verify-files.js';
import { HUNT_RULES } from '../../../../src/campaign/strategies/hunt/hunt-rules.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import { renderSummary } from '../../../../src/results/report/summary-markdown.js';
import type { BugUpdate } from '../../../../src/results/store/bugs.js';
import type { CampaignRecord, CampaignRun } from '../../../../src/results/store/campaign-record.js';
import { KNOWN_FAILURES_FILE, knownFailuresText } from '../../../../src/results/store/known-failures.js';
import { suggestedKnownEntries } from '../../../../src/results/verdict/known.js';
import { describeTested } from '../../../../src/results/words/describe-tested.js';
import { bug, schedule, stateWith } from '../../campaign/bugs/sample-bugs.js';
import { recounted } from './sample-campaign.js';
import { writeSampleCertificate } from './sample-certificate.js';

const root = mkdtempSync(join(tmpdir(), 'assay-leading-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const { folder, campaign, certificate } = await writeSampleCertificate(root);
const failed = campaign.runs[1] as CampaignRun;
const headerOf = (page: string): string => /<header.*<\/header>/s.exec(page)?.[0] ?? '';
const matches = (page: string, pattern: RegExp): string[] => [...page.matchAll(pattern)].map(([, text = '']) => text);

const news = { ...bug('lost-write-1', [schedule(1, ['power'])]), verdict: 'invalid', notes: [], runId: 'shrunk' };
const NIGHT: CampaignRecord = {
  ...campaign,
  id: 'hunt-7',
  profile: 'hunt',
  runs: [],
  search: { systemOptions: {}, operations: 9, faults: 199, faultKinds: { kill: 190, cut: 7 } },
  bugs: stateWith({ folder: 'kept', news: [news as BugUpdate], verdict: 'invalid' }),
};
const CHANGE = { ...NIGHT, search: { ...NIGHT.search, change: { since: 'pull.diff', files: [] } } } as CampaignRecord;

it.each([
  ['a certificate', () => renderCertificateHtml(certificate)],
  ['a certification', () => renderCampaignHtml(campaign)],
  ['the hunt of a change', () => renderCampaignHtml(CHANGE)],
])('the contents of %s list each section, and each link within the page has one target', (_, render) => {
  const page = render();
  const contents = matches(/<nav.*<\/nav>/s.exec(page)?.[0] ?? '', /href="#([\w-]+?)(?:-details)?"/g);
  expect(contents).toEqual(matches(page, /<section id="(.*?)"/g));
  const ids = matches(page, / id="(.*?)"/g);
  for (const link of matches(page, /href="#(.*?)"/g)) expect(ids.filter((id) => id === link)).toEqual([link]);
  expect(headerOf(page)).toContain('href="#findings"');
  expect(page).toMatch(/id="findings".*?href="..\/valid\/report.html#marked-details"/s);
});

describe('a certificate', () => {
  const gapsOf = (fields: object) =>
    /^Not tested: (.*?)\./m.exec(renderCertificateText({ ...certificate, notTested: [], ...fields }))?.[1];
  const on = (...names: string[]) => ({
    backends: names.map((backend) => ({ backend, runs: 1, unknown: 0, operations: 1, faults: 1 })),
    properties: [],
  });

  it('says once that Docker or the simulator was not tested', () => {
    expect([on('sim'), on('docker'), on('process'), on('sim', 'docker')].map(gapsOf)).toEqual([
      'Docker',
      'The simulator',
      'The simulator; Docker',
      'Nothing that this profile covers',
    ]);
    const page = renderCertificateHtml({ ...certificate, notTested: ['Docker (no engine answers)'] });
    expect(matches(page, /<li>(Docker.*?)<\/li>/g)).toEqual(['Docker (no engine answers)']);
  });

  it('puts a new failure before a more frequent one that is known', () => {
    const known = { ...failed, isKnown: true, runId: 'known', cause: 'old' };
    expect(certifiedFailuresOf({ ...campaign, runs: [known, known, failed] })).toMatchObject([
      { runId: 'invalid', runs: 1 },
      { runId: 'known', runs: 2, isKnown: true },
    ]);
  });

  it('says on its first screen that a failure is known, and escapes its words', () => {
    const failures = [{ name: '<i>', runs: 1, runId: '"x', headline: '<img>.', isKnown: true }];
    expect(renderCertificateText({ ...certificate, failures })).toContain('First failure: <i> (known).');
    const page = renderCertificateHtml({ ...certificate, failures });
    expect(headerOf(page)).toContain('<b>&lt;i&gt; (known)</b>');
    expect(page).not.toMatch(/<img>|\/"x/);
  });

  it('names beside its profile the flags with which it may have tested less', () => {
    const profileOf = (flags: string) =>
      /^Profile: (.*)/m.exec(
        renderCertificateText({ ...certificate, ...on('sim'), command: `assay certify raft ${flags}` }),
      )?.[1];
    expect(profileOf('--seed 1')).toBe('quick, in the simulator.');
    expect(profileOf('--plugins none')).toBe('quick, in the simulator. Changed by `--plugins none`.');
    expect(profileOf('--recovery 3600000ms')).toBe('quick, in the simulator. Changed by `--recovery 3600000ms`.');
    expect(profileOf('--assay-rate 1')).toContain('Changed by `--assay-rate 1`.');
    expect(profileOf('--workload set --varied-runs 0 --seed 1')).toBe(
      'quick, in the simulator. Changed by `--workload set` and `--varied-runs 0`.',
    );
  });

  it('does not verify with another profile, or with a failure that is told differently', async () => {
    const changesOf = async (fields: object) => {
      const remarks = new VerificationFindings();
      await checkFiles({ ...certificate, ...fields }, folder.path, remarks);
      return remarks.changes.map((text) => text.split(':')[0]);
    };
    expect(await changesOf({})).toEqual([]);
    expect(await changesOf({ format: 1, profile: undefined, failures: undefined })).toEqual([]);
    expect(await changesOf({ profile: 'thorough' })).toEqual(['profile']);
    for (const lie of [{ headline: 'Harmless.' }, { isKnown: true }, { runId: 'valid' }])
      expect(await changesOf({ failures: certificate.failures?.map((each) => ({ ...each, ...lie })) })).toEqual([
        'failures',
      ]);
  });

  it("counts the campaign's own list of known failures as added only once it was edited", async () => {
    const isAdded = async (text: string) => {
      folder.write(KNOWN_FAILURES_FILE, text);
      const remarks = new VerificationFindings();
      await checkFiles(certificate, folder.path, remarks);
      return remarks.uncovered.join().includes(KNOWN_FAILURES_FILE);
    };
    const offered = suggestedKnownEntries(campaign);
    expect(await isAdded(knownFailuresText([...offered, { rule: 'a', checker: 'b', reason: 'c' }]))).toBe(true);
    expect(await isAdded(knownFailuresText(offered))).toBe(false);
  });
});

describe("a campaign's page", () => {
  it('links its first failure at the top', () => {
    expect(headerOf(renderCampaignHtml(campaign))).toContain('href="../invalid/report.html"');
    expect(headerOf(renderCampaignHtml(NIGHT))).toContain('href="../shrunk/report.html"');
  });

  it('has the whole first sentence of that failure at the top, as the certificate has', () => {
    const headline = `n1 ${'did this and that, '.repeat(12)}because of the reason. More.`;
    const long = { ...campaign, runs: [{ ...failed, headline }] };
    const pages = [
      renderCampaignHtml(long),
      renderCertificateHtml({ ...certificate, failures: certifiedFailuresOf(long) }),
    ];
    for (const page of pages) expect(headerOf(page)).toContain('because of the reason.');
  });

  it('begins with the change of a pull request, and names the folder that has its new bug', () => {
    const page = renderCampaignHtml(CHANGE);
    expect(matches(page, /<section id="(.*?)"/g)[0]).toBe('change');
    expect(renderSummary(CHANGE).split('\n\n')[2]).toContain('changed code');
    expect(page).toContain('stored beside this page, in <code>hunt-7/bugs</code>');
    expect(page).not.toContain('stored in <code>kept');
    expect(renderCampaignHtml(NIGHT)).toContain('stored in <code>kept');
  });

  it('says why a property was broken more often than its only run', () => {
    const bugs = { ...NIGHT.bugs, replays: [{ file: 'schedule', tries: 2 }] };
    const page = renderCampaignHtml(recounted({ ...NIGHT, runs: [failed], bugs } as CampaignRecord));
    expect(page).toMatch(/The only run found a violation.*Assay also made 2 replays of stored bugs/s);
    expect(renderCampaignHtml(NIGHT)).not.toContain('Assay also made');
  });

  it('counts leader changes and faults as its coverage and the terminal do', () => {
    const point = { kind: 'state', name: 'leader change', statement: '', source: '', times: 621, runs: 2 } as const;
    const traced = { ...campaign, reach: { runs: 2, classes: [point] } };
    expect(renderCampaignHtml(traced)).toContain('<dt>leader changes</dt><dd>621</dd>');
    expect(describeTested(traced)).toContain('621 leader changes');
    expect(renderCampaignHtml(NIGHT)).toContain('<dt>faults confirmed</dt><dd>197 of 199</dd>');
    expect(HUNT_RULES.conclude(NIGHT).evidence?.summary).toContain('197 confirmed faults');
  });
});
