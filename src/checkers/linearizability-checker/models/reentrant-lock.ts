import type { Model } from '../model.js';
import { reentrantLockMonitor } from '../monitors/reentrant-lock.js';
import type { LockInput, LockOutput, Scalar } from './operations.js';

/** The owner of a lock and its hold count. If the lock is free, the count is 0. */
export interface Holding {
  readonly owner: Scalar;
  readonly count: number;
}

const FREE: Holding = { owner: null, count: 0 };

/**
 * One lock for each key, free at first. Its owner may acquire it again, and must release it once for each acquire.
 *
 * @param limit the maximum hold count. With 1, the lock has an owner but is not reentrant. Default: no limit.
 */
export function reentrantLock(limit = Number.POSITIVE_INFINITY): Model<Holding, LockInput, LockOutput> {
  return {
    name: 'reentrant-lock',
    init: FREE,
    finite: limit < Number.POSITIVE_INFINITY,
    step(state, { f, owner }, output) {
      const { count } = state;
      const own = count > 0 && state.owner === owner;
      const possible = f === 'acquire' ? count === 0 || (own && count < limit) : own;
      if (output === false) return possible ? undefined : state;
      if (!possible) return undefined;
      if (f === 'acquire') return { owner, count: count + 1 };
      return count > 1 ? { owner, count: count - 1 } : FREE;
    },
    hash: ({ owner, count }) => `${count} ${JSON.stringify(owner)}`,
    partition: (input) => input.key ?? '',
    readOnly: (_, output) => output === false,
    describe: ({ f, owner }, output) => `${f}(${JSON.stringify(owner)})${output === false ? ' refused' : ''}`,
    describeState: ({ owner, count }) => (count === 0 ? 'free' : `held ${count} times by ${JSON.stringify(owner)}`),
    monitor: (history) => reentrantLockMonitor(history, limit),
  };
}
