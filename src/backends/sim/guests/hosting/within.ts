import type { NodeStatus } from '../../../../core/history/events.js';
import { type Micros, usFromMs } from '../../../../core/kernel/units.js';
import type { Clock } from '../../../../core/ports/clock.js';
import { STATUS_TIMEOUT_MS } from '../../../status-within.js';

/** The result of `work`, or of `late` if `limitUs` of virtual time passes first. */
export async function within<T>(clock: Clock, limitUs: Micros, work: Promise<T>, late: () => T): Promise<T> {
  let timer: unknown;
  const limit = new Promise<void>((resolve) => {
    timer = clock.setTimer(limitUs, resolve);
  });
  try {
    return await Promise.race([work, limit.then(late)]);
  } finally {
    clock.clearTimer(timer);
  }
}

/** Applies a timeout, because a client library may wait forever for a paused server. */
export function statusInTime(clock: Clock, status: Promise<NodeStatus>): Promise<NodeStatus> {
  return within(clock, usFromMs(STATUS_TIMEOUT_MS), status, () => ({ up: false }));
}
