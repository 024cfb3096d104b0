import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { LockInput, LockOutput } from '../models/operations.js';
import { OperationsByOwner } from './operations-by-owner.js';
import { decideTwoState } from './two-state.js';
import { ALWAYS_POSSIBLE, FLIPS_STATE, MAY_SET, REFUSED_UPDATE } from './two-state-kinds.js';

const ALGORITHM = 'reentrant-lock monitor';

/**
 * Decides reentrant locks if no owner has two operations at the same time. An owner's hold count is then known at each
 * of its operations. Only its outermost acquire and release matter to other owners, and these act like a plain mutex.
 *
 * That mutex need not track its owner. Suppose that acquires and releases alternate, both overall and for each owner,
 * and that B is the first to release after an acquire by another owner. B had acquired the lock earlier, and everything
 * was correct until then, so B had already released it: a contradiction.
 *
 * Returns `undefined` if operations of one owner overlap, or if one that never returned is not its owner's last.
 */
export function reentrantLockMonitor(
  history: MonitoredHistory<LockInput, LockOutput>,
  limit: number,
): MonitorResult | undefined {
  const { size, inputs, outputs, callRank, returnRank } = history;
  const lanes = OperationsByOwner.of(history, (op) => (inputs[op] as LockInput).owner);
  if (lanes === undefined) return undefined;
  const kinds = new Uint8Array(size);
  for (const lane of lanes.all()) {
    let count = 0;
    for (const op of lane) {
      const refused = outputs[op] === false;
      const done = returnRank[op] === NEVER ? MAY_SET : FLIPS_STATE;
      kinds[op] = ALWAYS_POSSIBLE;
      if ((inputs[op] as LockInput).f === 'acquire') {
        if (refused ? count > 0 && count < limit : count >= limit && done === FLIPS_STATE) {
          return { verdict: 'illegal', algorithm: ALGORITHM, core: lanes.upTo(op) };
        }
        if (count === 0) kinds[op] = (refused ? REFUSED_UPDATE : done) + 1;
        if (!refused && done === FLIPS_STATE) count++;
      } else {
        if (refused ? count > 0 : count === 0 && done === FLIPS_STATE) {
          return { verdict: 'illegal', algorithm: ALGORITHM, core: lanes.upTo(op) };
        }
        if (count === 1) kinds[op] = done;
        if (!refused && done === FLIPS_STATE) count--;
      }
    }
  }
  const decision = decideTwoState({ ...history, kinds, objects: new Int32Array(size), objectCount: 1 });
  if (decision === undefined || decision.verdict === 'legal') return decision && { ...decision, algorithm: ALGORITHM };
  // The contradiction includes every operation called before the failure: if one were left out, its owner's hold count
  // would be unknown.
  const core: number[] = [];
  for (let op = 0; op < size; op++) {
    if ((callRank[op] as number) < decision.rank && returnRank[op] !== NEVER) core.push(op);
  }
  const { failedAt } = decision;
  return { verdict: 'illegal', algorithm: ALGORITHM, core, ...(failedAt !== undefined && { failedAt }) };
}
