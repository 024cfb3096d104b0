import { DEADLINE_CHECK_MASK } from '../budget/deadline.js';
import { countBelow } from '../count-below.js';
import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { QueueInput, Scalar } from '../models/operations.js';
import {
  ContainerOperationKind,
  containerOf,
  crashedRemovalsBefore,
  type MatchedContainer,
  removalCallRank,
  withLostValue,
  withoutValues,
} from './container.js';
import { type PlacedEmptyRemoval, placeEmptyAnswers } from './empty-answers.js';

const ALGORITHM = 'fifo-queue monitor';

type QueueHistory = MonitoredHistory<QueueInput, Scalar>;

/**
 * Decides FIFO queues with unique values, in linear time once times are ranks. It looks for the four violations of
 * Henzinger, Sezgin & Vafeiadis, "Aspect-oriented linearizability proofs" (CONCUR 2013), which Lee & Mathur (arXiv
 * 2410.04581) find in O(n log n): a value was dequeued before it was enqueued; a value was dequeued twice; two values
 * were dequeued in the wrong order; a dequeue found the queue empty while a value was surely inside. Returns
 * `undefined` if a value is enqueued twice.
 *
 * Value A must come before B if the enqueue of A returned before that of B was called, or the dequeue of A returned
 * before that of B was called. Both are interval orders, so a cycle in their union contains a cycle of two values, with
 * one step from each order. Without such a cycle, any order of the values that respects both gives a linearization.
 *
 * Enqueues that never returned and whose values were never dequeued are assumed to have had no effect. Dequeues that
 * never returned, in the order of their calls, are matched with the values that no other operation dequeued, in the
 * order of the returns of their enqueues. No other matching can do better: of two such values, the one enqueued first
 * must be gone earlier, both for the dequeues of later values and for the dequeues that found the queue empty. So no
 * case is left undecided.
 */
export function queueMonitor(history: QueueHistory): MonitorResult | undefined {
  const container = containerOf(history, 'enqueue', ALGORITHM);
  if (container === undefined || 'verdict' in container) return container;
  return decided(history, container);
}

const isAmbiguous = ({ possiblyRemoved, crashedRemovals }: MatchedContainer) =>
  possiblyRemoved.length > 0 && crashedRemovals.length > 0;

function decided(history: QueueHistory, container: MatchedContainer): MonitorResult | undefined {
  const illegal = (core: readonly number[]): MonitorResult => ({ verdict: 'illegal', algorithm: ALGORITHM, core });

  const { lost, crashedRemovals, partner } = container;
  // Reset the previous matching, because this function calls itself with modified containers. Resetting the lost values
  // is enough: such a container never has fewer of them, so each crashed dequeue that had a partner gets a new one.
  for (const op of lost) partner[op] = -1;
  for (let index = 0; index < Math.min(lost.length, crashedRemovals.length); index++) {
    partner[lost[index] as number] = crashedRemovals[index] as number;
    partner[crashedRemovals[index] as number] = lost[index] as number;
  }
  const answers = placeEmptyAnswers(history, container);
  if ('answer' in answers) {
    if (!isAmbiguous(container)) return illegal(emptyCore(container, answers.answer, answers.inside));
    const without = decided(history, withoutValues(container, container.possiblyRemoved));
    return without?.verdict === 'illegal' ? without : undefined;
  }
  const values = valueOrder(history, container);
  if ('earlier' in values) {
    if (isAmbiguous(container) && container.possiblyRemoved.includes(values.earlier)) {
      return decided(history, withLostValue(history, container, values.earlier));
    }
    return illegal(inversionCore(history, container, values.earlier, values.later));
  }
  return { verdict: 'legal', algorithm: ALGORITHM, order: linearization(history, container, values, answers) };
}

/**
 * Sorts the values, given by their enqueues, so that both the order of enqueues and the order of dequeues are
 * respected. If that is impossible, returns two values on which these orders disagree.
 */
function valueOrder(
  history: QueueHistory,
  container: MatchedContainer,
): Int32Array | { earlier: number; later: number } {
  const { callRank, returnRank } = history;
  const { events, kinds, partner } = container;
  const removalReturn = (op: number) => {
    const removal = partner[op] as number;
    return removal < 0 ? NEVER : (returnRank[removal] as number);
  };
  // Tighten the bounds: a value's enqueue takes effect no later than its dequeue returns, and its dequeue no earlier
  // than its enqueue is called.
  const enqueuedBy = (op: number) => Math.min(returnRank[op] as number, removalReturn(op));
  const dequeuedFrom = (op: number) => Math.max(callRank[op] as number, removalCallRank(history, container, op));

  // Sort the values four ways: by the call and by the return of their enqueue, and likewise of their dequeue. A value
  // without such an event comes last.
  let count = 0;
  for (const kind of kinds) if (kind === ContainerOperationKind.insertion) count++;
  const byEnqueueCall = new Int32Array(count);
  const byEnqueued = new Int32Array(count);
  const byDequeueCall = new Int32Array(count);
  const byDequeued = new Int32Array(count);
  let [called, enqueued, removing, removed] = [0, 0, 0, 0];
  const calledOnce = new Uint8Array(history.size);
  const returnedOnce = new Uint8Array(history.size);
  for (let index = 0; index < events.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) history.pulse();
    const event = events[index] as number;
    const op = event >> 1;
    const inserts = kinds[op] === ContainerOperationKind.insertion;
    const value = inserts ? op : (partner[op] as number);
    if (value < 0) continue;
    if ((event & 1) === 1) {
      if (returnedOnce[value] === 0) byEnqueued[enqueued++] = value;
      returnedOnce[value] = 1;
      if (!inserts) byDequeued[removed++] = value;
    } else {
      if (inserts) byEnqueueCall[called++] = value;
      if (calledOnce[value] === 1) byDequeueCall[removing++] = value;
      calledOnce[value] = 1;
    }
  }
  for (let index = 0; index < byEnqueueCall.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) history.pulse();
    const value = byEnqueueCall[index] as number;
    if ((partner[value] as number) < 0) byDequeueCall[removing++] = value;
    if (removalReturn(value) === NEVER) byDequeued[removed++] = value;
  }

  // Sort topologically: a value can be next if none of the remaining values was surely enqueued or dequeued before it.
  const order = new Int32Array(count);
  const ready = calledOnce.fill(0);
  const placed = new Uint8Array(history.size);
  let [found, firstEnqueued, firstDequeued] = [0, 0, 0];
  called = 0;
  removing = 0;
  for (let next = 0; next < count; next++) {
    if ((next & DEADLINE_CHECK_MASK) === 0) history.pulse();
    while (placed[byEnqueued[firstEnqueued] as number] === 1) firstEnqueued++;
    while (placed[byDequeued[firstDequeued] as number] === 1) firstDequeued++;
    const earlier = byEnqueued[firstEnqueued] as number;
    const later = byDequeued[firstDequeued] as number;
    for (const limit = enqueuedBy(earlier); called < count; called++) {
      const value = byEnqueueCall[called] as number;
      if ((callRank[value] as number) > limit) break;
      ready[value] = (ready[value] as number) + 1;
      if (ready[value] === 2) order[found++] = value;
    }
    for (const limit = removalReturn(later); removing < count; removing++) {
      const value = byDequeueCall[removing] as number;
      if (dequeuedFrom(value) > limit) break;
      ready[value] = (ready[value] as number) + 1;
      if (ready[value] === 2) order[found++] = value;
    }
    if (found === next) return { earlier, later };
    placed[order[next] as number] = 1;
  }
  return order;
}

/** A linearization. Each operation takes effect as early as the order of the values allows. */
function linearization(
  history: QueueHistory,
  container: MatchedContainer,
  values: Int32Array,
  answers: readonly PlacedEmptyRemoval[],
): number[] {
  const { callRank } = history;
  const { partner } = container;
  const dequeuedFrom = (op: number) => Math.max(callRank[op] as number, removalCallRank(history, container, op));
  const order: number[] = [];
  let answer = 0;
  for (const segment of segmentsOf(values, answers, dequeuedFrom)) {
    // The values of a segment are enqueued after the previous dequeue that found the queue empty, and dequeued before
    // the next.
    let enqueue = 0;
    let dequeue = 0;
    while (dequeue < segment.length) {
      if ((order.length & DEADLINE_CHECK_MASK) === 0) history.pulse();
      // Before the next dequeue, emit all enqueues that had been called by then, including the enqueue of its own
      // value.
      const following = dequeuedFrom(segment[dequeue] as number);
      const op = segment[enqueue];
      if (op !== undefined && (callRank[op] as number) <= following) {
        order.push(op);
        enqueue++;
        continue;
      }
      // The remaining values are never dequeued.
      if (following === NEVER) break;
      order.push(partner[segment[dequeue++] as number] as number);
    }
    const gap = answers[answer]?.gap;
    while (answer < answers.length && answers[answer]?.gap === gap)
      order.push((answers[answer++] as PlacedEmptyRemoval).op);
  }
  return order;
}

/**
 * Splits the values at the moments at which the queue is empty. Each value belongs to the earliest segment in which it
 * can be dequeued.
 */
function segmentsOf(
  values: Int32Array,
  answers: readonly PlacedEmptyRemoval[],
  dequeuedFrom: (op: number) => number,
): (Int32Array | number[])[] {
  if (answers.length === 0) return [values];
  const gaps: number[] = [];
  for (const { gap } of answers) if (gaps[gaps.length - 1] !== gap) gaps.push(gap);
  const segments: number[][] = Array.from({ length: gaps.length + 1 }, () => []);
  for (const value of values) {
    segments[countBelow(gaps, dequeuedFrom(value))]?.push(value);
  }
  return segments;
}

/** Operations that prove that `later` was dequeued before `earlier`, although it was enqueued after it. */
function inversionCore(history: QueueHistory, container: MatchedContainer, earlier: number, later: number): number[] {
  const { kinds, partner, lost } = container;
  const witness = partner[later] as number;
  const removal = partner[earlier] as number;
  if (kinds[removal] === ContainerOperationKind.removal) return [earlier, removal, witness];
  const crashed = crashedRemovalsBefore(history, container, history.returnRank[witness] as number);
  return [...lost.slice(0, crashed + 1), witness];
}

/** Operations that prove that the queue was never empty during this dequeue, which found it empty. */
function emptyCore(container: MatchedContainer, answer: number, inside: readonly number[]): number[] {
  const { kinds, partner, lost } = container;
  const core = [answer];
  let latest = -1;
  for (const op of inside) {
    core.push(op);
    const removal = partner[op] as number;
    if (kinds[removal] === ContainerOperationKind.removal) core.push(removal);
    else latest = op;
  }
  // Add all lost values up to `latest`: with fewer, the dequeues that never returned could have removed them all.
  return [...new Set([...core, ...lost.slice(0, lost.indexOf(latest) + 1)])];
}
