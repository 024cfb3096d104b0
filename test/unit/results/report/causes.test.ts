import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import type { CampaignRun } from '../../../../src/results/store/campaign-record.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { causesOf, changesSince, describeChanges } from '../../../../src/results/verdict/causes.js';
import { readAsFormat1, sampleCampaign } from './sample-campaign.js';
import { writeSampleRun } from './sample-run.js';

let folder: string;
let sample: RunRecord;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'assay-causes-'));
  sample = writeSampleRun(folder, { verdict: 'invalid', seconds: 3, rate: 50 }).record;
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A campaign with one run for each cause. The cause "valid" gives a valid run. Later runs take longer. */
function campaignOf(...causes: readonly (string | undefined)[]) {
  const campaign = sampleCampaign(causes.map(() => sample));
  const runs = campaign.runs.map((run, index): CampaignRun => {
    const cause = causes[index];
    if (cause === 'valid') return { ...run, verdict: 'valid' };
    return { ...run, wallMs: 1000 + index, runId: `run-${index}`, cause };
  });
  return { ...campaign, runs };
}

describe('the causes of a campaign', () => {
  it('are told once each, the most frequent first, with the shortest run', () => {
    const { runs } = campaignOf('VoteOnce', 'valid', 'CommitQuorum', 'CommitQuorum');
    expect(causesOf(runs).map(({ name, runs: alike, shortest }) => [name, alike.length, shortest.runId])).toEqual([
      ['CommitQuorum', 2, 'run-2'],
      ['VoteOnce', 1, 'run-0'],
    ]);
  });

  it('are shown by the simulated run with the fewest faults, however long it took', () => {
    const runs = campaignOf('VoteOnce', 'VoteOnce', 'VoteOnce').runs.map((run, index) => ({
      ...run,
      backend: index === 2 ? 'docker' : 'sim',
      counts: { ...run.counts, faults: { kill: { injected: 9 - index, confirmed: 1 } } },
    }));
    expect(causesOf(runs)[0]?.shortest.runId).toBe('run-1');
  });

  it('are named by the checker in records that older versions wrote', () => {
    expect(causesOf(readAsFormat1(campaignOf(undefined)).runs).map(({ name }) => name)).toEqual(['linearizability']);
  });

  it('are compared with those of the campaign before', () => {
    const earlier = { ...campaignOf('VoteOnce', 'stale-read'), id: 'before' };
    const since = changesSince(earlier, campaignOf('stale-read', 'CommitQuorum').runs);
    expect(describeChanges(since)).toBe(
      'Compared with before: CommitQuorum is new; stale-read is still there; VoteOnce is not found again.',
    );
    expect(describeChanges(changesSince(campaignOf('valid'), campaignOf('valid').runs))).toBeUndefined();
    expect(renderCampaignHtml({ ...campaignOf('stale-read'), since })).toContain('VoteOnce is not found again');
  });
});
