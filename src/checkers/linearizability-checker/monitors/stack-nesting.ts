import { DEADLINE_CHECK_MASK } from '../budget/deadline.js';
import { NEVER } from '../model.js';
import { type ContainerHistory, ContainerOperationKind, type MatchedContainer, removalCallRank } from './container.js';
import type { PlacedEmptyRemoval } from './empty-answers.js';
import { IntervalCountTree } from './interval-count-tree.js';
import { MaximumTree } from './maximum-tree.js';

/** The end of the interval of a value that is never removed: after every event, but before {@link NEVER}. */
const AT_THE_END = NEVER - 1;

/** The intervals during which a stack's values are surely inside. */
interface Intervals {
  /**
   * The values' insertions, sorted by return, which is where each interval starts. Other arrays refer to positions in
   * this one.
   */
  readonly values: Int32Array;
  readonly byCall: Int32Array;
  /**
   * The intervals end at the calls of the removals. For each end: its rank, and how many intervals started before it.
   * Both arrays have a final sentinel entry.
   */
  readonly endTimes: Int32Array;
  readonly startedBefore: Int32Array;
  /** For each end: the number of intervals still open right after it. */
  readonly covered: Int32Array;
  /**
   * For each value, as indices into `endTimes`: the first end after the value's interval starts, and the end of its own
   * interval.
   */
  readonly firstEnd: Int32Array;
  readonly ownEnd: Int32Array;
  /** Insertions of values whose removal was called before the insertion returned, in the order of time. */
  readonly brief: readonly number[];
}

/**
 * Returns a linearization of a stack's operations, or insertions whose values cannot be nested in one another. O(n log
 * n), after Lee & Mathur (arXiv 2410.04581).
 *
 * A value is surely inside from the return of its push to the call of its pop. A value without such an interval can be
 * pushed and popped at one moment and does not affect the others. At a moment when no value is surely inside, the stack
 * can be assumed to be empty (see {@link placeEmptyAnswers}), so the history splits there into two independent parts.
 *
 * Throughout a part, one value must stay at the bottom: it was pushed before any other push had to return, and popped
 * after all other pops were called. If several values qualify, any of them will do, because in every linearization its
 * stay can be extended to enclose the rest. If none does, there is no linearization. Otherwise the bottom value is
 * removed, and the rest of the part splits at the moments that only this value covered.
 *
 * The earliest part is always handled first. So the candidates for the bottom are always the values whose push was in
 * flight when the interval of the first remaining value began.
 */
export function linearizeByNesting(
  history: ContainerHistory,
  container: MatchedContainer,
  answers: readonly PlacedEmptyRemoval[],
): number[] | { readonly crossing: readonly number[] } {
  const { callRank, returnRank } = history;
  const { partner } = container;
  const intervals = intervalsOf(history, container);
  const { values, byCall, endTimes, startedBefore, covered, firstEnd, ownEnd, brief } = intervals;
  const positionOf = new Int32Array(history.size);
  for (let position = 0; position < values.length; position++) positionOf[values[position] as number] = position;
  const removalReturn = (op: number) => {
    const removal = partner[op] as number;
    return removal < 0 ? NEVER : (returnRank[removal] as number);
  };

  const order: number[] = [];
  let nextBrief = 0;
  const emit = (op: number, time: number) => {
    emitBrief(time);
    order.push(op);
  };
  const emitBrief = (until: number) => {
    for (; nextBrief < brief.length; nextBrief++) {
      const op = brief[nextBrief] as number;
      const removal = partner[op] as number;
      if (Math.max(callRank[op] as number, callRank[removal] as number) >= until) return;
      order.push(op, removal);
    }
  };
  /** Bottom values whose part is not finished, and the ranks at which these parts end. */
  const open: number[] = [];
  const openUntil: number[] = [];
  let nextAnswer = 0;
  const advance = (time: number) => {
    while (open.length > 0 && (openUntil[open.length - 1] as number) <= time) {
      openUntil.pop();
      const removal = partner[open.pop() as number] as number;
      emit(removal, callRank[removal] as number);
    }
    // Emit the pops that found the stack empty before `time`. They lie between parts, because during a part some value
    // is surely inside.
    for (; nextAnswer < answers.length; nextAnswer++) {
      const { op, gap } = answers[nextAnswer] as PlacedEmptyRemoval;
      if (gap >= time) return;
      emit(op, gap);
    }
  };

  const coverage = new IntervalCountTree(covered);
  const removable = new MaximumTree(values.length);
  const taken = new Uint8Array(values.length);
  let first = 0;
  let called = 0;
  for (let step = 0; step < values.length; step++) {
    if ((step & 1023) === 0) history.pulse();
    while (taken[first] === 1) first++;
    const start = returnRank[values[first] as number] as number;
    for (; called < byCall.length && (callRank[byCall[called] as number] as number) < start; called++) {
      const op = byCall[called] as number;
      removable.set(positionOf[op] as number, removalReturn(op));
    }
    advance(start);
    const end = coverage.firstUncovered(firstEnd[first] as number);
    const bottom = removable.greatest(first, startedBefore[end] as number);
    if (removable.at(bottom) <= (endTimes[end] as number)) {
      return { crossing: chainOf(history, intervals, taken, first, end) };
    }
    taken[bottom] = 1;
    removable.set(bottom, 0);
    coverage.lower(firstEnd[bottom] as number, ownEnd[bottom] as number);
    const op = values[bottom] as number;
    emit(op, callRank[op] as number);
    open.push(op);
    openUntil.push(endTimes[end] as number);
  }
  advance(AT_THE_END - 1);
  emitBrief(NEVER);
  return order;
}

function intervalsOf(history: ContainerHistory, container: MatchedContainer): Intervals {
  const { callRank, returnRank } = history;
  const { kinds, partner, events } = container;
  let count = 0;
  const isBrief = (op: number) => removalCallRank(history, container, op) < (returnRank[op] as number);
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) history.pulse();
    if (kinds[op] === ContainerOperationKind.insertion && !isBrief(op)) count++;
  }

  const values = new Int32Array(count);
  const byCall = new Int32Array(count);
  const firstEnd = new Int32Array(count);
  const ownEnd = new Int32Array(count).fill(-1);
  const endTimes = new Int32Array(count + 1);
  const startedBefore = new Int32Array(count + 1);
  const covered = new Int32Array(count + 1);
  const positionOf = new Int32Array(history.size);
  const brief: number[] = [];
  let [called, started, ends] = [0, 0, 0];
  for (let index = 0; index < events.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) history.pulse();
    const event = events[index] as number;
    const op = event >> 1;
    if (kinds[op] === ContainerOperationKind.insertion) {
      if (isBrief(op)) {
        if ((event & 1) === 0 && removalCallRank(history, container, op) < (callRank[op] as number)) brief.push(op);
      } else if ((event & 1) === 0) byCall[called++] = op;
      else {
        positionOf[op] = started;
        firstEnd[started] = ends;
        values[started++] = op;
      }
      continue;
    }
    const value = partner[op] as number;
    if ((event & 1) === 1 || value < 0) continue;
    const rank = callRank[op] as number;
    if ((returnRank[value] as number) < rank) {
      const end = ends++;
      ownEnd[positionOf[value] as number] = end;
      endTimes[end] = rank;
      startedBefore[end] = started;
      covered[end] = started - ends;
    } else if ((callRank[value] as number) < rank) brief.push(value);
  }
  endTimes[ends] = AT_THE_END;
  startedBefore[ends] = started;
  for (let position = 0; position < count; position++) if (ownEnd[position] === -1) ownEnd[position] = ends;
  return {
    values,
    byCall,
    endTimes,
    startedBefore,
    covered: covered.subarray(0, ends + 1),
    firstEnd,
    ownEnd,
    brief,
  };
}

/** A small set of the remaining values whose intervals together cover the part that starts with `first`. */
function chainOf(
  { returnRank }: ContainerHistory,
  { values, endTimes, startedBefore, ownEnd }: Intervals,
  taken: Uint8Array,
  first: number,
  end: number,
): number[] {
  const chain = [values[first] as number];
  let reached = ownEnd[first] as number;
  let best = first;
  for (let position = first + 1; position < (startedBefore[end] as number) && reached < end; position++) {
    if (taken[position] === 1) continue;
    if ((returnRank[values[position] as number] as number) > (endTimes[reached] as number)) {
      chain.push(values[best] as number);
      reached = ownEnd[best] as number;
    }
    if ((ownEnd[position] as number) > (ownEnd[best] as number)) best = position;
  }
  if (reached < end) chain.push(values[best] as number);
  return chain;
}
