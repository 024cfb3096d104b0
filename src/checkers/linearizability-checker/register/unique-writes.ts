import { DEADLINE_CHECK_MASK, type DeadlineCheck } from '../budget/deadline.js';
import { type MonitorResult, NEVER } from '../model.js';
import { placeFailedCas } from './failed-cas-placement.js';
import { CAS, eventsByRank, FAILED_CAS, READ, type RegisterHistory, WRITE } from './register-history.js';
import { type ZoneConflict, ZoneTracker } from './zones.js';

export const UNIQUE_WRITES_ALGORITHM = 'unique-writes monitor';

/**
 * Decides whether a register's history is linearizable, in O(n · c) for c clients. Returns `undefined` if it cannot tell:
 * a value was written again while reads could still return the earlier write, or the failed compare-and-sets do not fit
 * into the linearization that was found, though they might fit into another.
 *
 * @see ZoneTracker
 */
export function uniqueWritesMonitor(history: RegisterHistory, pulse: DeadlineCheck): MonitorResult | undefined {
  const { size, kinds, values, expected, callRank, returnRank, refused, valueCount } = history;
  const events = eventsByRank(history, pulse);
  pulse();
  const earlierRead = new Int32Array(size);
  const tracker = new ZoneTracker({ capacity: valueCount, earlierRead, pulse });
  const returned = new Uint8Array(size);
  const observers: number[] = [];
  let earliestOpen = 0;
  let openRefused = 0;

  for (let rank = 0; rank < events.length; rank++) {
    const event = events[rank] as number;
    if ((rank & DEADLINE_CHECK_MASK) === 0) pulse();
    if (event === 0) continue;
    if (event > 0) {
      const op = event - 1;
      const kind = kinds[op];
      if (kind === WRITE || kind === CAS) {
        const replaces = kind === CAS ? (expected[op] as number) : -1;
        if (!tracker.callWrite(op, values[op] as number, replaces, rank)) return undefined;
      } else openRefused += refused[op] as number;
      continue;
    }
    const op = -1 - event;
    returned[op] = 1;
    openRefused -= refused[op] as number;
    const call = callRank[op] as number;
    const value = values[op] as number;
    let conflict: ZoneConflict | undefined;
    switch (kinds[op]) {
      case READ:
        conflict = tracker.returnRead(op, value, call, rank);
        break;
      case WRITE:
      case CAS:
        conflict = tracker.returnWrite(op, value, call, rank);
        break;
      case FAILED_CAS:
        observers.push(op);
        break;
    }
    if (conflict) {
      return {
        verdict: 'illegal',
        algorithm: UNIQUE_WRITES_ALGORITHM,
        core: conflict.operations,
        // Report `failedAt` only if the history cannot have become illegal at an earlier return. That could happen
        // through a failed compare-and-set, which is checked only at the end, or through a running update that will be
        // refused.
        ...(openRefused === 0 && observers.length === 0 && { failedAt: rank }),
      };
    }
    for (; earliestOpen < rank; earliestOpen++) {
      const open = events[earliestOpen] as number;
      if (open > 0 && returned[open - 1] === 0 && returnRank[open - 1] !== NEVER) break;
    }
    tracker.collect(earliestOpen);
  }

  const order = tracker.linearization(size, pulse);
  if (observers.length === 0) return { verdict: 'legal', algorithm: UNIQUE_WRITES_ALGORITHM, order };
  const complete = placeFailedCas(
    history,
    order,
    observers.map((op) => ({ op, forbidden: values[op] as number })),
    {
      initial: 0,
      // This is also right for a read: its value is the register's value, which it leaves unchanged.
      valueAfter: (op) => values[op] as number,
      pinned: (op) => kinds[op] === CAS,
    },
    pulse,
  );
  return complete && { verdict: 'legal', algorithm: UNIQUE_WRITES_ALGORITHM, order: complete };
}
