import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Verdict } from '../../../../src/core/contracts/checker.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import { campaignJunit, runJunit } from '../../../../src/results/report/junit.js';
import { type CampaignRecord, campaignRecordSchema } from '../../../../src/results/store/campaign-record.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { RUN_DEFAULTS } from '../../../../src/run/plan/defaults.js';
import pbft from '../../../../src/systems/pbft.js';
import { sampleCampaign } from './sample-campaign.js';
import { writeSampleRun } from './sample-run.js';

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'assay-campaign-'));
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

function run(verdict: Verdict, text = ''): RunRecord {
  const folder = mkdtempSync(join(root, 'run-'));
  return writeSampleRun(folder, { verdict, seconds: 3, rate: 50, text }).record;
}

/** The elements of an XML text, checked for balance: [name, attributes] in order. */
function elementsOf(xml: string): [string, string][] {
  const open: string[] = [];
  const elements: [string, string][] = [];
  for (const [, slash, name = '', attributes = '', empty] of xml.matchAll(
    /<(\/)?([a-z-]+)((?:\s[a-z]+="[^"<]*")*)\s*(\/)?>/g,
  )) {
    if (slash) {
      expect(open.pop()).toBe(name);
      continue;
    }
    elements.push([name, attributes]);
    if (!empty) open.push(name);
  }
  expect(open).toEqual([]);
  return elements;
}

const REACH: NonNullable<CampaignRecord['reach']> = {
  runs: 1,
  classes: [
    {
      kind: 'state',
      name: 'split <vote>',
      statement: 'No candidate had a majority.',
      source: '§5.2',
      rarity: 'rare',
      by: 'kill:target=leader,packet:kind=delay',
      times: 0,
      runs: 0,
    },
    { kind: 'action', name: 'Restart', statement: 'A server restarts.', source: 'Figure 2', times: 4, runs: 1 },
  ],
};

/** A valid campaign of one run, in which a node restarted and no vote was split, and the link to the run's report. */
function withReach(): CampaignRecord & { href: string } {
  const campaign = sampleCampaign([run('valid')]);
  const [first] = campaign.runs;
  if (first === undefined) throw new Error('no run');
  const classes = REACH.classes.map((each) => (each.times > 0 ? { ...each, example: first.runId } : each));
  const evidence = { verdict: 'valid', summary: 'Never: split vote.' } as const;
  return { ...campaign, reach: { runs: 1, classes }, evidence, href: `../${first.runId}/report.html` };
}

const count = (xml: string, name: string) => elementsOf(xml).filter(([element]) => element === name).length;

describe('JUnit', () => {
  it('lists a run’s traitors as properties, with behaviour, times and misdeeds', () => {
    const record = run('valid');
    const traitor = {
      node: 'n3',
      behaviour: 'equivocate',
      against: ['n1', 'n2'],
      fromUs: 3_200_000,
      toUs: null,
    } as const;
    const traitors = [{ ...traitor, confirmed: true, misdeeds: 41 }];
    const xml = runJunit({ ...record, counts: { ...record.counts, treasons: traitors } });
    expect(elementsOf(xml).filter(([name]) => name === 'property')).toHaveLength(1);
    expect(xml).toContain('<property name="traitor n3" value="equivocate against n1 n2 from 3.20 s on, 41 misdeeds"/>');
  });

  it('has a test case for each check, and all pass if the run is valid', () => {
    const xml = runJunit(run('valid'));
    expect([count(xml, 'testcase'), count(xml, 'failure'), count(xml, 'error')]).toEqual([3, 0, 0]);
    expect(xml).toContain('<testsuites name="assay" tests="3" failures="0" errors="0">');
  });

  it('names test cases by the run’s options and seed, so that no two runs share a name', () => {
    const record = run('valid');
    const namesWith = (options: Partial<RunRecord['options']>) => {
      const xml = runJunit({ ...record, id: 'another', options: { ...record.options, ...options } }, RUN_DEFAULTS);
      return [...xml.matchAll(/<testcase name="([^"]+)"/g)].map(([, name]) => name);
    };
    const others: Partial<RunRecord['options']>[] = [
      { seed: 8 },
      { nodes: 7 },
      { timeLimitMs: 1234 },
      { rate: 17 },
      { concurrency: 3 },
      { recoveryMs: 99 },
      { operationTimeoutMs: 99 },
      { checkBudgetMs: 99 },
      { systemOptions: { reads: 'lease' } },
      { workloadOptions: { keys: 2 } },
      { nemeses: [{ name: 'partition', options: { shape: 'bridge' } }] },
    ];
    const all = [{}, ...others].flatMap(namesWith);
    expect(new Set(all).size).toBe(all.length);
    const options = { ...RUN_DEFAULTS, systemOptions: {}, nodes: 3, timeLimitMs: 10_000, seed: 42, nemeses: [] };
    expect(namesWith(options)[0]).toMatch(/^register without faults; 3 nodes, 10 s, seed 42: \S+$/);
    const fault = { kind: 'kill', nodes: ['n1'] } as const;
    const schedule = { faults: [{ fromUs: 0, untilUs: 1, nemesis: 'kill', fault }] };
    expect(namesWith({ ...options, schedule })[0]).toMatch(/^register under a schedule of 1 fault; /);
  });

  it('reports an invalid check as a failure with its story and the replay command', () => {
    const xml = runJunit(run('invalid'));
    expect([count(xml, 'failure'), count(xml, 'error')]).toEqual([1, 0]);
    expect(xml).toContain('Process 1 wrote 41 to k9');
    expect(xml).toContain('replay: npx --no assay run raft');
  });

  it('reports an unknown check as an error, not as a pass', () => {
    const xml = runJunit(run('unknown'));
    expect([count(xml, 'failure'), count(xml, 'error')]).toEqual([0, 1]);
  });

  it('adds an error if the harness failed and no check reports that', () => {
    const xml = runJunit({
      ...run('valid'),
      verdict: 'unknown',
      error: { code: 'engine-lost', message: 'the engine died' },
    });
    expect(count(xml, 'error')).toBe(1);
    expect(xml).toContain('message="the engine died"');
  });

  it('is well-formed XML whatever characters a message contains', () => {
    const xml = runJunit(run('invalid', '"]]><x a=\'\u0000\u001b\ud800&'));
    expect(count(xml, 'failure')).toBe(1);
    expect(xml).not.toMatch(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd]/);
  });

  it('lists what a campaign reached as properties, and reports an error if that is too little', () => {
    const enough = campaignJunit(
      sampleCampaign([run('valid')], { reach: REACH, evidence: { verdict: 'valid', summary: 'Enough.' } }),
    );
    expect([count(enough, 'testsuite'), count(enough, 'property'), count(enough, 'error')]).toEqual([2, 6, 0]);
    expect(enough).toContain('<property name="state: split &lt;vote>" value="0 times in 0 runs"/>');
    const tooLittle = { verdict: 'unknown', summary: 'No split vote.', wayOut: 'Try kill.' } as const;
    const unknown = campaignJunit(
      sampleCampaign([run('valid')], { verdict: 'unknown', reach: REACH, evidence: tooLittle }),
    );
    expect([count(unknown, 'failure'), count(unknown, 'error')]).toEqual([0, 1]);
    expect(unknown).toContain('message="No split vote.">Try kill.\nreplay: npx --no assay certify raft');
  });

  it('has a suite for each run of a campaign, and an error if the campaign was stopped', () => {
    const whole = campaignJunit(sampleCampaign([run('valid'), run('invalid')]));
    expect([count(whole, 'testsuite'), count(whole, 'testcase'), count(whole, 'failure')]).toEqual([3, 6, 1]);
    const cut = campaignJunit(sampleCampaign([run('valid')], { finished: false, verdict: 'unknown' }));
    expect([count(cut, 'testsuite'), count(cut, 'error')]).toEqual([2, 1]);
  });
});

describe('the page of a campaign', () => {
  it('shows one verdict, names the run that decided it, and links to every report', () => {
    const campaign = sampleCampaign([run('valid'), run('invalid')]);
    expect(campaignRecordSchema.parse(campaign)).toEqual(campaign);
    const page = renderCampaignHtml(campaign);
    expect(page).toContain('<span>Invalid</span>');
    expect(page).toContain('1 of 2 runs found a violation. The first run with a violation: register × kill (sim).');
    for (const { runId } of campaign.runs) expect(page).toContain(`href="../${runId}/report.html"`);
    expect(page).toContain('script-src &#39;none&#39;');
  });

  it('counts leader changes under the name that the system gives them', () => {
    const ofLeaders = sampleCampaign([run('valid')]);
    expect(renderCampaignHtml(ofLeaders)).toContain('leader changes');
    const { words } = pbft;
    const ofViews = campaignRecordSchema.parse({ ...ofLeaders, system: 'pbft', words });
    expect(renderCampaignHtml(ofViews)).toContain('view changes');
    expect(renderCampaignHtml(ofViews)).not.toContain('leader changes');
  });

  it('calls a stopped campaign unfinished, not valid', () => {
    const page = renderCampaignHtml(sampleCampaign([run('valid')], { finished: false, verdict: 'unknown' }));
    expect(page).toContain('<span>Unfinished</span>');
    expect(page).not.toContain('<span>Valid</span>');
  });

  it('lists unreached classes first, marks required ones, and links each reached class to a run', () => {
    const { href, ...campaign } = withReach();
    const page = renderCampaignHtml(campaign);
    expect(page).toContain('<details class="more reach" open><summary>1 of 2 were never reached</summary>');
    expect(page).toMatch(/<tr class="notable">\s*<th scope="row">split &lt;vote&gt;<\/th>/);
    expect(page).toContain('<code>kill:target=leader,<wbr>packet:kind=delay</code>');
    expect(page).toContain('<summary>1 of 1 actions were reached</summary>');
    expect(page).toContain(`<a href="${href}" title="Opens the first of these runs">1</a>`);
    expect(page.indexOf('never reached')).toBeLessThan(page.indexOf('actions were reached'));
    expect(campaignRecordSchema.parse(campaign)).toEqual(campaign);
  });

  it('names what a valid campaign did not reach, and says if only that makes a campaign unknown', () => {
    const { href: _, ...campaign } = withReach();
    expect(renderCampaignHtml(campaign)).toContain(
      'No violation in 1 run.</p>\n<p class="lead">Each run tested enough to count as valid.</p>',
    );
    expect(renderCampaignHtml(campaign)).toContain('<div id="limits-details"><ul><li>Never: split vote.');
    const unknown = renderCampaignHtml({
      ...campaign,
      verdict: 'unknown',
      evidence: { verdict: 'unknown', summary: 'Never: split vote.', wayOut: 'Try another seed.' },
    });
    expect(unknown).toContain(
      'No violation in 1 run, but the runs tested too little for a valid verdict.</p>\n<p class="lead">Never: split vote.</p>\n<p class="lead">Try another seed.',
    );
  });

  it('has no section on reached classes for a system without traces', () => {
    expect(renderCampaignHtml(sampleCampaign([run('valid')]))).not.toContain('id="reach"');
  });

  it('names what could not be tested, escaped as text', () => {
    const page = renderCampaignHtml(sampleCampaign([run('valid')], { leftOut: ['clock: <etcd> is static'] }));
    expect(page).toContain('<li>clock: &lt;etcd&gt; is static</li>');
  });
});
