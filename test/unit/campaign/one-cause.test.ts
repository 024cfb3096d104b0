import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { assessRun, failureOccurrencesIn } from '../../../src/campaign/runs/run-assessment.js';
import { joinedVariants } from '../../../src/campaign/runs/variants.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { CRASH_RESTART_NEMESIS } from '../../../src/checkers/liveness/health.js';
import type { CheckResult } from '../../../src/core/contracts/checker.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import { type CampaignRecord, type FoundFailure, storedRunsOf } from '../../../src/results/store/campaign-record.js';
import { readKnownFailures } from '../../../src/results/store/known-failures.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { suggestedKnownEntries } from '../../../src/results/verdict/known.js';
import { setAsideKnownFailures } from '../../../src/results/verdict/known-findings.js';
import { byCause, sumOfOccurrences } from '../../../src/results/verdict/occurrences.js';
import { describeAlsoFound, describeVariants } from '../../../src/results/words/describe-also-found.js';
import { AnomalyAnnotator } from '../../../src/run/checks/anomaly-annotator.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { huntedRequest, imaginaryPool } from '../../support/campaign-runs.js';
import { temporaryFolder } from '../../support/program.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const REQUEST = huntedRequest(runOptions({ system: 'raft' }));

const KILL: Fault = { kind: 'kill', nodes: ['n1'] };
const CUT: Fault = { kind: 'cut', links: [{ from: 'n1', to: 'n2' }] };

const FAULT = { kind: 'fault', probe: { confirmed: true, detail: '' } } as const;
const ANOMALY = { title: '', story: [], operations: [] };

/** An episode of 10 s: its faults, and the rules that are broken after it. Each rule has a checker of its own. */
type Episode = readonly [Fault | Fault[], ...rules: string[]];

function runWith(...episodes: Episode[]): RunRecord {
  const circumstances = new AnomalyAnnotator();
  const checks = episodes.flatMap(([faults, ...rules], episode) => {
    for (const [index, fault] of [faults].flat().entries()) {
      const event = { ...FAULT, id: 10 * episode + index, nemesis: fault.kind, fault };
      circumstances.observe({ ...event, phase: 'inject', timeUs: episode * 1e7 });
      circumstances.observe({ ...event, phase: 'heal', timeUs: episode * 1e7 + 1e6 + index });
    }
    return rules.map((kind, index): CheckResult => {
      const anomaly = { ...ANOMALY, kind, fromUs: episode * 1e7 + 2e6 + index };
      const checker = kind === 'panic' ? 'crashes' : kind;
      return { checker, verdict: 'invalid', summary: '', facts: {}, anomalies: [anomaly] };
    });
  });
  return { verdict: 'invalid', checks: circumstances.addTo(checks) } as RunRecord;
}

/** A hunt with these runs, which has counted each failure. */
function huntOf(...runs: RunRecord[]): CampaignRecord {
  const occurrences = sumOfOccurrences(
    runs.flatMap((run) => failureOccurrencesIn(assessRun(run, REQUEST, false), undefined)),
  );
  const failures = occurrences.map(({ rule, checker, headline }) => ({ rule, checker, headline, runs: 1 }));
  return { runs: [], sightings: occurrences, failures } as unknown as CampaignRecord;
}

const groupsOf = (...runs: RunRecord[]) =>
  byCause(huntOf(...runs)).map(({ failure, signs }) => [failure, ...signs].map(({ rule }) => rule));

const FORGETS = runWith([CUT], [KILL, 'TermFell', 'VoteOnce', 'ElectionSafety']);

describe('rules that a hunt has seen broken', () => {
  it('are one failure if they come with the same trigger, and never without the first', () => {
    expect(groupsOf(FORGETS, runWith([KILL, 'TermFell']))).toEqual([['TermFell', 'VoteOnce', 'ElectionSafety']]);
  });

  it('are one without any fault if one node breaks them within a second', () => {
    const groupsAt = (...steps: [node: string, fromUs: number][]) => {
      const checks = steps.map(([node, fromUs], index) => ({
        ...runWith([[], `Rule${index}`]).checks[0],
        anomalies: [{ ...ANOMALY, kind: `Rule${index}`, nodes: [node], fromUs }],
      }));
      return groupsOf({ verdict: 'invalid', checks } as unknown as RunRecord);
    };
    expect(groupsAt(['n1', 0], ['n1', 9], ['n2', 10], ['n1', 2e6])).toEqual([['Rule0', 'Rule1'], ['Rule2'], ['Rule3']]);
  });

  it('are one if each follows the same undone rename of a file that was read, unless a wipe came between', () => {
    const run = (kind: string, use: 'read' | 'stat', fault: Fault = KILL, lossUs = 1) => {
      const circumstances = new AnomalyAnnotator(undefined, true);
      const loss = { path: '/db', step: 'rename', ageUs: 1, isCommitted: false, uses: new Set([use]) } as const;
      circumstances.onDiskLoss(lossUs, 'n1', [{ kind: 'metadata', ...loss }]);
      for (const phase of ['inject', 'heal'] as const)
        circumstances.observe({ ...FAULT, id: 0, nemesis: '', fault, phase, timeUs: 1e6 });
      return {
        verdict: 'invalid',
        checks: circumstances.addTo(runWith([[], kind]).checks as CheckResult[]),
      } as RunRecord;
    };
    const wiped = run('D', 'read', { kind: 'remove-member', nodes: ['n1'], wipe: false });
    expect(groupsOf(run('A', 'read'), run('B', 'read'), run('C', 'stat'), wiped)).toEqual([['A', 'B'], ['C'], ['D']]);
    expect(groupsOf(run('A', 'read'), run('B', 'read'), run('B', 'stat'))).toEqual([['A'], ['B']]);
    const early = ['G1a', 'G-single'].map((kind) => run(kind, 'read', KILL, 9e6));
    expect(groupsOf(run('A', 'read'), ...early)).toEqual([['A', 'G-single'], ['G1a']]);
    expect(wiped.checks[0]?.anomalies[0]?.circumstances?.faults).toMatch(/n1 rejoined with a wiped disk.$/);
  });

  it('are two as soon as a run has one without the other', () => {
    expect(groupsOf(FORGETS, runWith([KILL, 'TermFell']), runWith([CUT, 'ElectionSafety']))).toEqual([
      ['TermFell', 'VoteOnce'],
      ['ElectionSafety'],
    ]);
  });

  it('belong to the failure whose trigger is closest to them', () => {
    const run = runWith([CUT, 'CommitFell'], [KILL, 'TermFell'], [[CUT, KILL], 'ElectionSafety']);
    expect(groupsOf(run)).toEqual([['CommitFell'], ['TermFell', 'ElectionSafety']]);
  });

  it('count in their first run if their trigger is another than that of its first failure', async () => {
    const run = runWith([CUT, 'CommitFell', 'LostWrite'], [KILL, 'TermFell', 'VoteOnce']);
    const reading = assessRun(run, REQUEST, false);
    const seen = {
      failures: reading.failures,
      later: reading.later,
      failureOccurrences: failureOccurrencesIn(reading, undefined),
    };
    const pool = imaginaryPool(
      1,
      () => ({ rule: 'CommitFell', checker: 'CommitFell' }),
      () => seen,
    );
    const { record } = await hunt(
      { system: 'raft', systemOptions: {}, seed: 1 },
      await smallEnvironment({ pool, runs: 1 }),
    );
    expect(record.failures).toMatchObject([
      { rule: 'CommitFell', alsoFound: [{ rule: 'LostWrite' }] },
      { rule: 'TermFell', alsoFound: [{ rule: 'VoteOnce' }] },
    ]);
  });

  it('are two if their triggers differ, or if the second is a crash', () => {
    const run = runWith([KILL, 'TermFell', 'panic'], [CUT, 'CommitFell']);
    expect(groupsOf(run)).toEqual([['TermFell'], ['panic'], ['CommitFell']]);
  });
});

it('a hunt with episodes keeps another run of a failure, but only after another kind of fault', async () => {
  const faults = [KILL, KILL, CUT, CUT];
  const pool = imaginaryPool(
    1,
    () => ({ rule: 'LostWrite', checker: 'LostWrite' }),
    (_, request) => {
      const { number = 0 } = request;
      const reading = assessRun(runWith([faults[number - 1] ?? KILL, 'LostWrite']), request, false);
      const runId = reading.isKept ? `run-${number}` : undefined;
      return {
        runId,
        failureOccurrences: failureOccurrencesIn(reading, undefined),
        yields: { start: { work: 0, reached: [] }, episodes: [] },
      };
    },
  );
  const { record } = await hunt(
    { system: 'raft', systemOptions: {}, seed: 1 },
    await smallEnvironment({ pool, runs: 4 }),
  );
  expect(storedRunsOf(record)).toEqual(['run-1', 'run-3']);
  expect(byCause(record).flatMap(describeVariants)).toEqual([
    { runId: 'run-3', text: 'Another run had LostWrite after cut. That may be a different bug.' },
  ]);
});

it('merged shards keep one run of a failure for each kind of fault', () => {
  const found = (shard: number, closest: string, ...others: string[]) =>
    ({
      closest,
      smallest: { runId: `${closest}-${shard}` },
      variants: others.map((each) => ({ closest: each, runId: `${each}-${shard}` })),
    }) as FoundFailure;
  const joined = joinedVariants(found(1, 'kill', 'cut'), found(2, 'power', 'kill', 'cut', 'pause', 'stall'));
  expect(joined?.map(({ runId }) => runId)).toEqual(['cut-1', 'power-2', 'pause-2']);
  expect(joinedVariants(found(1, 'kill'), found(2, 'kill'))).toBeUndefined();
});

describe('the known failures that a hunt offers', () => {
  const newIn = (run: RunRecord, record: CampaignRecord) =>
    setAsideKnownFailures(run.checks, suggestedKnownEntries(record))
      .checks.filter(({ verdict }) => verdict === 'invalid')
      .map(({ checker }) => checker);

  it('name the trigger, and need a reason only for the cause', () => {
    const follows = { after: 'TermFell', reason: 'This failure seems to follow from TermFell.' };
    expect(suggestedKnownEntries(huntOf(FORGETS, FORGETS, FORGETS))).toMatchObject([
      { with: ['restart'], reason: '' },
      follows,
      follows,
    ]);
  });

  it('leave the reason to the user if one run had two failures after two restarts', () => {
    const run = runWith([KILL, 'TermFell'], [KILL, 'VoteOnce']);
    expect(suggestedKnownEntries(huntOf(run))).toMatchObject([{ reason: '' }, { after: 'TermFell', reason: '' }]);
  });

  it('cover each run of that hunt', () => {
    const runs = [
      FORGETS,
      runWith([CUT, 'CommitFell'], [KILL, 'VoteOnce', 'TermFell'], [CUT, 'panic']),
      runWith([KILL, 'panic', 'CommitFell']),
    ];
    for (const some of [[0], [1], [0, 1], [1, 2], [0, 1, 2]]) {
      const own = runs.filter((_, index) => some.includes(index));
      expect(own.flatMap((run) => newIn(run, huntOf(...own)))).toEqual([]);
    }
  });

  it('hide no violation of the same rules that comes without the trigger', () => {
    const run = runWith([CUT, 'ElectionSafety'], [KILL, 'TermFell'], [CUT, 'TermFell']);
    expect(newIn(run, huntOf(FORGETS))).toEqual(['ElectionSafety', 'TermFell']);
  });

  it('are said to have missed for lack of their trigger only if nothing else can be the reason', () => {
    const failure = { rule: 'TermFell', checker: 'raft', place: 'Restart' } as FoundFailure;
    const saidWith = (entry: object) => {
      const known = { failures: [{ ...failure, with: ['restart'], ...entry }] };
      return describeAlsoFound({ failure, signs: [] }, { known } as unknown as CampaignRecord);
    };
    expect(saidWith({})).toEqual([
      expect.stringContaining('known only with restart, and this occurrence does not meet'),
    ]);
    expect([saidWith({ place: undefined }), saidWith({ after: 'panic' })]).toEqual([[], []]);
  });

  it('name no trigger that shrinking could do without', () => {
    const hunt = huntOf(runWith([KILL, 'TermFell']), runWith([KILL, 'TermFell']));
    const saidWith = (...keptTriggers: string[]) =>
      describeAlsoFound({ failure: { ...(hunt.failures?.[0] as FoundFailure), keptTriggers }, signs: [] }, hunt);
    expect(saidWith('restart')).toEqual(['This failure occurred 2 times, each time with restart.']);
    expect([saidWith(), saidWith('cut')]).toEqual([[], []]);
  });

  it('do not blame a crash on the restarts that it has caused', () => {
    const triggersAfter = (nemesis: string) => {
      const { checks } = runWith([KILL, 'panic']);
      const circumstances = new AnomalyAnnotator();
      circumstances.observe({ ...FAULT, id: 0, nemesis, fault: KILL, phase: 'inject', timeUs: 0 });
      const untold = checks.map((check) => ({ ...check, anomalies: [{ ...ANOMALY, kind: 'panic', fromUs: 1 }] }));
      return circumstances.addTo(untold as CheckResult[])[0]?.anomalies[0]?.circumstances?.triggers;
    };
    expect([triggersAfter('kill'), triggersAfter(CRASH_RESTART_NEMESIS)]).toEqual([['restart', 'kill'], undefined]);
  });

  it('are refused with a trigger that does not exist', () => {
    const file = join(temporaryFolder(), 'known.json');
    writeFileSync(file, '{ "failures": [{ "rule": "a", "checker": "b", "with": ["reboot"], "reason": "c" }] }');
    expect(() => readKnownFailures(file)).toThrow(/failures.0.with.0, in line 1.*restart/s);
  });
});
