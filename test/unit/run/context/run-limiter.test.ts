import { expect, it } from 'vitest';
import type { Checker, CheckResult } from '../../../../src/core/contracts/checker.js';
import type { EarlyEnd } from '../../../../src/results/store/run-record.js';
import { applyReasons } from '../../../../src/results/verdict/apply-reasons.js';

const NAMES = ['steady-service', 'healed-majority', 'availability'];

it('a run that ends at a standstill keeps the violations of the checks that judge only its load', () => {
  const checks = NAMES.map(
    (checker): CheckResult => ({ checker, verdict: 'invalid', summary: '', anomalies: [], facts: {} }),
  );
  const checkers = checks.map(
    (check): Checker => ({ name: check.checker, reads: 'history', observe() {}, conclude: () => check }),
  );
  const kept = (reason: EarlyEnd['reason']) =>
    applyReasons(checks, { checkers, cut: { reason, events: 1, atUs: 0 } })
      .filter(({ marked }) => !marked)
      .map(({ checker }) => checker);
  expect(kept('standstill')).toEqual(['cut-off', 'steady-service', 'healed-majority']);
  expect(kept('violation')).toEqual(['cut-off']);
});
