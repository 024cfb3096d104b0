import { describe, expect, it } from 'vitest';
import { crashChecksFirst } from '../../../../src/checkers/nodes/crashes/crashes.js';
import type { CheckResult, Verdict } from '../../../../src/core/contracts/checker.js';
import { narrate } from '../../../../src/run/ending/narrative.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const check = (checker: string, verdict: Verdict): CheckResult => ({
  checker,
  verdict,
  summary: `${checker} is ${verdict}.`,
  anomalies: [],
  facts: {},
});
const counts = { ok: 1, fail: 0, info: 0, shed: 0, okDuringFaults: 0, leaderChanges: 0, faults: {}, traceEvents: 0 };
const options = runOptions({ system: 'raft' });

describe('the verdict paragraph', () => {
  it('names a crash before the violations that may follow from it', () => {
    const names = (checks: CheckResult[]) => crashChecksFirst(checks).map(({ checker }) => checker);
    const stale = check('linearizability', 'invalid');
    expect(names([stale, check('crashes', 'invalid')])).toEqual(['crashes', 'linearizability']);
    expect(names([stale, check('crashes', 'unknown')])).toEqual(['crashes', 'linearizability']);
    expect(names([stale, check('crashes', 'valid')])).toEqual(['linearizability', 'crashes']);
  });

  it('names the cause, what was run, the error of the harness, the other checks, and then a quoted log', () => {
    const error = { code: 'not-ready', message: 'n2 ended\nThe last lines:\n  ready' };
    const inconclusive = check('evidence', 'unknown');
    const told = (verdict: Verdict, checks: CheckResult[]) =>
      narrate({ options, verdict, checks, counts, error }, 60_000_000);
    const ran = expect.stringMatching(/^5 nodes of raft \(sim, seed \d+\) served 1 operation of/);
    expect(told('invalid', [inconclusive, check('crashes', 'invalid')])).toEqual([
      'crashes is invalid.',
      ran,
      'Assay stopped: n2 ended.',
      'evidence is unknown.',
    ]);
    expect(told('unknown', [inconclusive])).toEqual([
      'The run did not finish.',
      'Assay stopped: n2 ended.',
      ran,
      'evidence is unknown.',
      '\nThe last lines:\n  ready',
    ]);
  });
});
