import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readingOf, sightingsIn } from '../../../src/campaign/keeping.js';
import type { CheckResult } from '../../../src/core/contracts/checker.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import { readKnownFailures } from '../../../src/results/store/known-failures.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { offeredEntries, setAside } from '../../../src/results/verdict/known.js';
import { byCause, sumOfSightings } from '../../../src/results/verdict/sightings.js';
import { Circumstances } from '../../../src/run/judge/circumstances.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { huntedRequest } from '../../support/campaign-runs.js';
import { temporaryFolder } from '../../support/program.js';

const KILL: Fault = { kind: 'kill', nodes: ['n1'] };
const CUT: Fault = { kind: 'cut', links: [{ from: 'n1', to: 'n2' }] };

/** An episode of 10 s: its fault, and the rules that are broken after it. Each rule has a checker of its own. */
type Episode = readonly [Fault, ...rules: string[]];

function runWith(...episodes: Episode[]): RunRecord {
  const circumstances = new Circumstances();
  const checks = episodes.flatMap(([fault, ...rules], id) => {
    const event = { kind: 'fault', id, nemesis: fault.kind, fault, probe: { confirmed: true, detail: '' } } as const;
    circumstances.observe({ ...event, phase: 'inject', timeUs: id * 1e7 });
    circumstances.observe({ ...event, phase: 'heal', timeUs: id * 1e7 + 1e6 });
    return rules.map((kind, place): CheckResult => {
      const anomaly = { kind, title: kind, story: [], operations: [], fromUs: id * 1e7 + 2e6 + place };
      const checker = kind === 'panic' ? 'crashes' : kind;
      return { checker, verdict: 'invalid', summary: '', facts: {}, anomalies: [anomaly] };
    });
  });
  return { verdict: 'invalid', checks: circumstances.addTo(checks) } as RunRecord;
}

/** A hunt with these runs, which has counted each failure. */
function huntOf(...runs: RunRecord[]): CampaignRecord {
  const request = huntedRequest(runOptions({ system: 'raft' }));
  const sightings = sumOfSightings(runs.flatMap((run) => sightingsIn(readingOf(run, request, false), undefined)));
  const failures = sightings.map(({ rule, checker, headline }) => ({ rule, checker, headline, runs: 1 }));
  return { runs: [], sightings, failures } as unknown as CampaignRecord;
}

const groupsOf = (...runs: RunRecord[]) =>
  byCause(huntOf(...runs)).map(({ failure, signs }) => [failure, ...signs].map(({ rule }) => rule));

const FORGETS = runWith([CUT], [KILL, 'TermFell', 'VoteOnce', 'ElectionSafety']);

describe('rules that a hunt has seen broken', () => {
  it('are one failure if they come with the same trigger, and never without the first', () => {
    expect(groupsOf(FORGETS, runWith([KILL, 'TermFell']))).toEqual([['TermFell', 'VoteOnce', 'ElectionSafety']]);
  });

  it('are two as soon as a run has one without the other', () => {
    expect(groupsOf(FORGETS, runWith([KILL, 'TermFell']), runWith([CUT, 'ElectionSafety']))).toEqual([
      ['TermFell', 'VoteOnce'],
      ['ElectionSafety'],
    ]);
  });

  it('are two if their triggers differ, or if the second is a crash', () => {
    const run = runWith([KILL, 'TermFell', 'panic'], [CUT, 'CommitFell']);
    expect(groupsOf(run)).toEqual([['TermFell'], ['panic'], ['CommitFell']]);
  });
});

describe('the known failures that a hunt offers', () => {
  const newIn = (run: RunRecord, hunt: CampaignRecord) =>
    setAside(run.checks, offeredEntries(hunt)).checks.map(({ checker }) => checker);

  it('name the trigger, and need a reason only for the cause', () => {
    const follows = { after: 'TermFell', reason: 'It seems to follow from TermFell.' };
    expect(offeredEntries(huntOf(FORGETS))).toMatchObject([{ with: ['restart'], reason: '' }, follows, follows]);
  });

  it('cover each run of that hunt', () => {
    const runs = [
      FORGETS,
      runWith([CUT, 'CommitFell'], [KILL, 'VoteOnce', 'TermFell'], [CUT, 'panic']),
      runWith([KILL, 'panic', 'CommitFell']),
    ];
    for (const some of [[0], [1], [0, 1], [1, 2], [0, 1, 2]]) {
      const own = runs.filter((_, place) => some.includes(place));
      expect(own.flatMap((run) => newIn(run, huntOf(...own)))).toEqual([]);
    }
  });

  it('hide no violation of the same rules that comes without the trigger', () => {
    const run = runWith([CUT, 'ElectionSafety'], [KILL, 'TermFell'], [CUT, 'TermFell']);
    expect(newIn(run, huntOf(FORGETS))).toEqual(['ElectionSafety', 'TermFell']);
  });

  it('are refused with a trigger that does not exist', () => {
    const file = join(temporaryFolder(), 'known.json');
    writeFileSync(file, '{ "failures": [{ "rule": "a", "checker": "b", "with": ["reboot"], "reason": "c" }] }');
    expect(() => readKnownFailures(file)).toThrow(/failures.0.with.0, in line 1.*restart/s);
  });
});
