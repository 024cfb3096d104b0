import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from './budget/deadline.js';
import { NEVER, type RankedHistory } from './model.js';

/** Calls and returns in the order of time. The call of operation `op` is `2 * op`, its return `2 * op + 1`. */
export function eventsInOrder(
  history: Pick<RankedHistory<unknown, unknown>, 'size' | 'callRank' | 'returnRank'>,
  pulse: DeadlineCheck = noDeadline,
): Int32Array {
  const { size, callRank, returnRank } = history;
  let count = 0;
  let lastRank = -1;
  for (let op = 0; op < size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const returned = returnRank[op] as number;
    lastRank = Math.max(lastRank, callRank[op] as number, returned === NEVER ? -1 : returned);
    count += returned === NEVER ? 1 : 2;
  }
  const events = new Int32Array(count);
  // Bucket sort by rank, unless the ranks are sparse (after operations were removed): one slot for each rank would then
  // waste memory.
  const dense = lastRank < 4 * count + 1024;
  const byRank = dense ? new Int32Array(lastRank + 1).fill(-1) : undefined;
  let next = 0;
  const put = (rank: number, event: number) => {
    if (byRank) byRank[rank] = event;
    else events[next++] = event;
  };
  for (let op = 0; op < size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    put(callRank[op] as number, 2 * op);
    if (returnRank[op] !== NEVER) put(returnRank[op] as number, 2 * op + 1);
  }
  if (byRank) {
    for (let rank = 0; rank <= lastRank; rank++) {
      if ((rank & DEADLINE_CHECK_MASK) === 0) pulse();
      if (byRank[rank] !== -1) events[next++] = byRank[rank] as number;
    }
    return events;
  }
  const rankOf = (event: number) => (event & 1 ? returnRank : callRank)[event >> 1] as number;
  return events.sort((left, right) => rankOf(left) - rankOf(right));
}
