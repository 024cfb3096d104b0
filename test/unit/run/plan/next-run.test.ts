import { expect, it } from 'vitest';
import { CLIENTS_THAT_KEEP_UP, NEEDS_MORE_THAN_TIME_FACT } from '../../../../src/checkers/evidence/evidence.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { nextRun } from '../../../../src/run/plan/next-run.js';
import { runWith } from '../../results/verdict/sample-runs.js';

const OPTIONS = runOptions({ system: 'pbft', backend: 'docker', timeLimitMs: 20_000 });

function unknownRun(check: Partial<CheckResult>, more: Partial<RunRecord> = {}): RunRecord {
  const run = runWith([{ checker: 'evidence', verdict: 'unknown', summary: '', anomalies: [], facts: {}, ...check }]);
  const counts = { ...run.counts, ok: 248, fail: 30, info: 10, shed: 4832, okDuringFaults: 150 };
  return { ...run, verdict: 'unknown', virtualTime: false, counts, ...more };
}

const SWAMPED = { reason: 'thin-evidence', facts: { [NEEDS_MORE_THAN_TIME_FACT]: CLIENTS_THAT_KEEP_UP } } as const;

it('spreads the same operations over twice the time, if the clients could not keep up in real time', () => {
  expect(nextRun(OPTIONS, unknownRun(SWAMPED), [])).toEqual({ ...OPTIONS, timeLimitMs: 40_000, rate: 5120 / 40 });
  expect(nextRun({ ...OPTIONS, timeLimitMs: 80_000 }, unknownRun(SWAMPED), [])).toBeUndefined();
  expect(nextRun(OPTIONS, unknownRun(SWAMPED, { virtualTime: true }), [])).toBeUndefined();
});

it.each([
  ['overloaded', 2],
  ['probe-failed', 1],
  ['node-not-back', 0],
  ['undecided', 0],
] as const)('repeats a run in real time that is unknown as %s %i times', (reason, times) => {
  const run = unknownRun({ reason });
  const repeats = [[], [run], [run, run]].filter((earlier) => nextRun(OPTIONS, run, earlier) === OPTIONS);
  expect(repeats).toHaveLength(times);
});

it('does not repeat a run that would lack the same again', () => {
  const facts = { [NEEDS_MORE_THAN_TIME_FACT]: 'a successful operation' };
  expect(nextRun(OPTIONS, unknownRun({ reason: 'probe-failed', facts }), [])).toBeUndefined();
});

it('repeats neither a failed probe in virtual time, nor a run that may have missed a violation', () => {
  expect(nextRun(OPTIONS, unknownRun({ reason: 'probe-failed' }, { virtualTime: true }), [])).toBeUndefined();
  expect(nextRun(OPTIONS, unknownRun({ reason: 'overloaded', isSafety: true }), [])).toBeUndefined();
});
