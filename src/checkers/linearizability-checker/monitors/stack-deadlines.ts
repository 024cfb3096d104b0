import { DEADLINE_CHECK_MASK } from '../budget/deadline.js';
import { NEVER } from '../model.js';
import { type ContainerHistory, ContainerOperationKind, type MatchedContainer } from './container.js';

/** The time by which a value must have been removed, although no known operation removed it. */
export interface PopDeadline {
  /** The insertion of the value. */
  readonly value: number;
  /** Rank of the return that proves that the value is gone; {@link NEVER} if there is none. */
  readonly rank: number;
  /** Operations that prove it. */
  readonly witnesses: readonly number[];
}

/**
 * Computes the deadlines of a stack's lost values, in the order in which their pushes returned, in O(n log n). A lost
 * value V must be gone when a pop returns a value that was below it: one certainly pushed before V and certainly popped
 * after V's push. V must also be gone when a pop that was called after V's push returns with the stack empty. The
 * earliest such return is V's deadline.
 */
export function deadlinesOf(history: ContainerHistory, container: MatchedContainer): PopDeadline[] {
  const { callRank, returnRank } = history;
  const { events, kinds, partner } = container;
  // Numbers the removed values in the order of the returns of their insertions.
  const positionOf = new Int32Array(history.size);
  const startedBefore = new Int32Array(history.size);
  let positions = 0;
  for (let index = 0; index < events.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) history.pulse();
    const event = events[index] as number;
    const op = event >> 1;
    if (kinds[op] !== ContainerOperationKind.insertion) continue;
    if ((event & 1) === 0) startedBefore[op] = positions;
    else if ((partner[op] as number) >= 0) positionOf[op] = ++positions;
  }
  // Scan backwards in time. When the scan reaches the return of a lost value's push, the Fenwick tree `earliest` holds
  // exactly the values whose pops are called later.
  const earliest = new Int32Array(positions + 1).fill(-1);
  const removalReturn = (op: number) => (op < 0 ? NEVER : (returnRank[partner[op] as number] as number));
  const deadlines: PopDeadline[] = [];
  let answer = -1;
  for (let index = events.length - 1; index >= 0; index--) {
    if ((index & DEADLINE_CHECK_MASK) === 0) history.pulse();
    const event = events[index] as number;
    const op = event >> 1;
    const kind = kinds[op];
    if ((event & 1) === 0) {
      if (kind === ContainerOperationKind.removal) {
        const value = partner[op] as number;
        if ((returnRank[value] as number) > (callRank[op] as number)) continue;
        for (let position = positionOf[value] as number; position <= positions; position += position & -position) {
          if (removalReturn(value) < removalReturn(earliest[position] as number)) earliest[position] = value;
        }
      } else if (kind === ContainerOperationKind.emptyAnswer) {
        if (answer < 0 || (returnRank[op] as number) < (returnRank[answer] as number)) answer = op;
      }
    } else if (
      kind === ContainerOperationKind.insertion &&
      (partner[op] === -1 || returnRank[partner[op] as number] === NEVER)
    ) {
      let below = -1;
      for (let position = startedBefore[op] as number; position > 0; position -= position & -position) {
        const value = earliest[position] as number;
        if (removalReturn(value) < removalReturn(below)) below = value;
      }
      const byAnswer = answer < 0 ? NEVER : (returnRank[answer] as number);
      const byPop = removalReturn(below);
      if (byAnswer < byPop) deadlines.push({ value: op, rank: byAnswer, witnesses: [answer] });
      else if (byPop === NEVER) deadlines.push({ value: op, rank: NEVER, witnesses: [] });
      else deadlines.push({ value: op, rank: byPop, witnesses: [below, partner[below] as number] });
    }
  }
  return deadlines.reverse();
}
