import { describe, expect, it } from 'vitest';
import { mergeCoverage, coverageOfRun as reachOfRun } from '../../../../../src/campaign/runs/campaign-coverage.js';
import { campaignEvidence } from '../../../../../src/campaign/strategies/certify/profile-requirements.js';
import type { Rarity, Reached } from '../../../../../src/core/contracts/coverage.js';
import type { CampaignCoverage } from '../../../../../src/results/store/campaign-record.js';

const reached = (name: string, times: number, rarity?: Rarity): Reached => ({
  kind: 'state',
  name,
  statement: `It was in ${name}.`,
  source: '§5.2',
  times,
  ...(rarity !== undefined && { rarity, by: 'kill:target=leader' }),
});

/** The coverage of a campaign. Each argument lists the coverage points that one run reached. */
function reachOf(...runs: Reached[][]): CampaignCoverage | undefined {
  const check = { checker: 'raft-steps', verdict: 'valid' as const, summary: '', anomalies: [], facts: {} };
  return mergeCoverage(runs.map((coverage, index) => reachOfRun([check, { ...check, coverage }], `run-${index + 1}`)));
}

describe('the coverage of a campaign', () => {
  it('names the guards that no traitor reached, without a change of the verdict', () => {
    const guards = [reached('told', 1), reached('never told', 0)].map((each) => ({ ...each, guard: true }));
    expect(campaignEvidence('quick', reachOf([...guards, reached('no guard', 0)]))).toEqual({
      verdict: 'valid',
      summary: expect.stringMatching(/ Defences against traitors that were never triggered: never told\.$/),
    });
  });

  it('counts how often and in how many runs a state was reached, and names the first run', () => {
    const reach = reachOf(
      [reached('split vote', 0, 'rare'), reached('leader change', 2, 'common')],
      [reached('split vote', 3, 'rare'), reached('leader change', 1, 'common')],
      [reached('split vote', 1, 'rare'), reached('leader change', 0, 'common')],
    );
    expect(reach?.runs).toBe(3);
    expect(reach?.classes).toMatchObject([
      { name: 'split vote', times: 4, runs: 2, example: 'run-2', rarity: 'rare' },
      { name: 'leader change', times: 3, runs: 2, example: 'run-1' },
    ]);
  });

  it('is unknown if no run recorded a trace', () => {
    expect(reachOf([], [])).toBeUndefined();
    const { verdict, summary } = campaignEvidence('thorough', undefined);
    expect(verdict).toBe('valid');
    expect(summary).toBe('No run recorded a trace, so Assay does not know which states the nodes reached.');
  });

  it('counts an action and a state of the same name separately', () => {
    const reach = reachOf([reached('Restart', 1), { ...reached('Restart', 2), kind: 'action' }]);
    expect(reach?.classes.map(({ kind, times }) => [kind, times])).toEqual([
      ['state', 1],
      ['action', 2],
    ]);
  });
});

describe('the evidence of a campaign', () => {
  const without = (...missing: string[]) =>
    reachOf([
      reached('leader change', missing.includes('leader change') ? 0 : 1, 'common'),
      reached('two leaders', missing.includes('two leaders') ? 0 : 1, 'uncommon'),
      reached('split vote', missing.includes('split vote') ? 0 : 1, 'rare'),
      reached('grant repeated', 0),
    ]);

  it('is sufficient if the runs reached all that any profile requires', () => {
    expect(campaignEvidence('thorough', without())).toEqual({
      verdict: 'valid',
      summary:
        'The runs reached 3 of 4 actions, outcomes and states, including everything that the strictest profile requires.',
    });
  });

  it('is sufficient if nothing is required, as for a cluster of two', () => {
    expect(campaignEvidence('thorough', reachOf([reached('split vote', 0), reached('leader change', 1)]))).toEqual({
      verdict: 'valid',
      summary: 'The runs reached 1 of 2 actions, outcomes and states.',
    });
  });

  it('is sufficient for a short profile without what only longer ones require, which it names', () => {
    expect(campaignEvidence('quick', without('two leaders', 'split vote'))).toEqual({
      verdict: 'valid',
      summary:
        'The runs reached 1 of 4 actions, outcomes and states. Never reached, and so not tested: ' +
        'two leaders, split vote (profile thorough requires them).',
    });
    expect(campaignEvidence('quick', without('two leaders')).summary).toMatch(
      /two leaders \(profile standard requires it\)/,
    );
  });

  it('is unknown without what its profile requires, and names the nemesis that reaches it', () => {
    expect(campaignEvidence('thorough', without('split vote'))).toEqual({
      verdict: 'unknown',
      summary: 'Inconclusive. Never reached, and so not tested: split vote (profile thorough requires it).',
      wayOut:
        'Certify again with another --seed, to get different runs. ' +
        'To reach split vote in a single run, try `assay run` with --nemesis kill:target=leader.',
    });
  });

  it.each([
    ['quick', 'leader change', 'unknown'],
    ['quick', 'two leaders', 'valid'],
    ['quick', 'split vote', 'valid'],
    ['standard', 'two leaders', 'unknown'],
    ['standard', 'split vote', 'valid'],
    ['thorough', 'two leaders', 'unknown'],
  ] as const)('for profile %s without a %s is %s', (profile, missing, verdict) => {
    expect(campaignEvidence(profile, without(missing)).verdict).toBe(verdict);
  });
});
