import { NEVER } from '../../model.js';
import { FAILED_CAS, NO_OP, type RegisterHistory, WRITE } from '../register-history.js';

/** A visible change of a register: the operation that makes it, just before the return with this rank. */
export interface Transition {
  readonly move: number;
  readonly rank: number;
}

/**
 * Builds a linearization from the given changes, which must leave room for every returned operation. A read is placed
 * while the register holds its value. A write that is never read is placed while the register holds its value, or right
 * before another write. A failed compare-and-set is placed while the register holds another value. Each is placed as
 * early as its interval allows.
 */
export function linearizationOf(history: RegisterHistory, changes: readonly Transition[]): number[] {
  const { size, kinds, values, callRank, returnRank } = history;
  // Gap g is before changes[g]. In it, the register holds held[g].
  const held = [0, ...changes.map(({ move }) => values[move] as number)];
  const inGap: number[][] = Array.from(held, () => []);
  const endsGap: number[][] = Array.from(held, () => []);
  const isChange = new Uint8Array(size);
  for (const { move } of changes) isChange[move] = 1;

  const byCall: number[] = [];
  for (let op = 0; op < size; op++) {
    if (isChange[op] === 0 && kinds[op] !== NO_OP && returnRank[op] !== NEVER) byCall.push(op);
  }
  byCall.sort((left, right) => (callRank[left] as number) - (callRank[right] as number));
  let first = 0;
  for (const op of byCall) {
    const call = callRank[op] as number;
    const returned = returnRank[op] as number;
    // Advance `first` to the gap in which the operation was called.
    while (first < changes.length && (changes[first] as Transition).rank < call) first++;
    for (let gap = first; ; gap++) {
      const here = held[gap] === values[op];
      if (kinds[op] === FAILED_CAS ? !here : here) {
        inGap[gap]?.push(op);
        break;
      }
      const change = changes[gap];
      if (change === undefined || change.rank > returned) {
        throw new Error(`register sweep: operation ${op} has no place among the changes found`);
      }
      if (kinds[op] === WRITE && kinds[change.move] === WRITE) {
        endsGap[gap]?.push(op);
        break;
      }
    }
  }

  const order: number[] = [];
  held.forEach((_, gap) => {
    for (const op of inGap[gap] as number[]) order.push(op);
    for (const op of endsGap[gap] as number[]) order.push(op);
    const change = changes[gap];
    if (change) order.push(change.move);
  });
  return order;
}
