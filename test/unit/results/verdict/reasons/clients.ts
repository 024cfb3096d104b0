import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { linearizability } from '../../../../../src/checkers/history/linearizability/checker.js';
import { availability } from '../../../../../src/checkers/liveness/availability.js';
import { ClientErrorTracker } from '../../../../../src/checkers/liveness/client-errors.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { Value } from '../../../../../src/core/history/events.js';
import { applyReasons } from '../../../../../src/results/verdict/apply-reasons.js';
import type { ReasonCase } from '../../../../support/reason-case.js';
import { done, info, invoke, ok, phase } from '../../../checkers/events.js';

/** After the faults, the reads end with these errors in turn. */
export async function failingReads(errors: readonly string[], servesWrites = true): Promise<CheckResult[]> {
  const load = [100, 300, 600, 800].flatMap((ms, turn) => [
    invoke(ms, turn, 'read'),
    info(ms + 1, turn, 'read', { error: errors[turn % errors.length] as string }),
    ...(servesWrites ? done(ms + 2, ms + 3, 9, 'write', { value: 1 }) : []),
  ]);
  const events = [phase(0, 'recovery'), ...load, phase(1000, 'final')];
  const clientErrors = new ClientErrorTracker();
  for (const event of events) clientErrors.observe(event);
  return applyReasons(await checkEvents([events], [availability({ recoveryMs: 1000 })], 1000), { clientErrors });
}

/** A client writes 7, and then reads these values. */
async function reading(...values: Value[]): Promise<CheckResult[]> {
  const reads = values.flatMap((value, turn) => [
    invoke(2 + 2 * turn, 0, 'read'),
    ok(3 + 2 * turn, 0, 'read', { value }),
  ]);
  const events = [...done(0, 1, 0, 'write', { value: 7 }), ...reads];
  const clientErrors = new ClientErrorTracker();
  for (const event of events) clientErrors.observe(event);
  return applyReasons(await checkEvents([events], [linearizability({ model: 'cas-register' })], 1000), {
    clientErrors,
  });
}

export const OF_CLIENTS = {
  'unparsed-reads': { hit: () => reading('7\n', '7\n'), nearMiss: () => reading(7, '7') },
  'client-threw': {
    hit: () => failingReads(['TypeError("no text")']),
    nearMiss: () => failingReads(['status 500: TypeError("no text")']),
  },
} satisfies Record<string, ReasonCase>;
