import { DEADLINE_CHECK_MASK } from '../budget/deadline.js';
import { eventsInOrder } from '../events-in-order.js';
import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { CounterInput, CounterOutput } from '../models/operations.js';
import { EarliestReturnHeap } from './earliest-return.js';

const ALGORITHM = 'counter monitor';

type CounterHistory = MonitoredHistory<CounterInput, CounterOutput>;

/**
 * Decides counters in O(n log n) if all adds other than zero add the same amount. For other counters, it only finds
 * outputs that no order of the adds can produce because they are too small or too large, as Jepsen's counter checker
 * does. Deciding whether an output is a possible sum is as hard as the subset sum problem.
 */
export function counterMonitor(history: CounterHistory, initial: number): MonitorResult | undefined {
  let step = 0;
  let equal = Number.isSafeInteger(initial);
  for (const input of history.inputs) {
    if (input.f !== 'add' || input.value === 0) continue;
    if (step === 0) step = input.value;
    if (input.value !== step || !Number.isSafeInteger(step)) equal = false;
  }
  return equal ? equalSteps(history, initial, step === 0 ? 1 : step) : outOfReach(history, initial);
}

/**
 * Measures the sum in steps: after the k-th add, the sum is k steps. A read of k steps must come after the k-th add and
 * before the next one. So the k-th add must take effect in a window: from the latest call of an operation that saw
 * fewer than k steps, to the earliest return of one that saw at least k. Neither end of the window decreases as k
 * grows.
 *
 * An add that returned the sum has a known position k. The other adds are assigned to the remaining positions: of the
 * adds whose interval overlaps a position's window, the one that returns first gets that position. This is a matching
 * in a convex graph, for which the greedy choice is exact (Glover 1967). Because the windows only move forward, the
 * adds in the order of their positions are a linearization.
 */
function equalSteps(history: CounterHistory, initial: number, step: number): MonitorResult {
  const { size, inputs, outputs, callRank, returnRank, pulse } = history;
  const called = (op: number) => callRank[op] as number;
  const returned = (op: number) => returnRank[op] as number;
  const byCall = (left: number, right: number) => called(left) - called(right);
  const illegal = (core: readonly number[]): MonitorResult => ({
    verdict: 'illegal',
    algorithm: ALGORITHM,
    core: [...new Set(core)],
  });

  const adds: number[] = [];
  /** Operations that returned the sum but did not change it: reads, and adds of zero. */
  const reads: number[] = [];
  const unanswered: number[] = [];
  for (let op = 0; op < size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const input = inputs[op] as CounterInput;
    if (input.f === 'add' && input.value !== 0) adds.push(op);
    else if (returned(op) !== NEVER) ((outputs[op] ?? undefined) === undefined ? unanswered : reads).push(op);
  }

  const count = (op: number) => ((outputs[op] as number) - initial) / step;
  const ends = adds.length + 2;
  /** For each step k, from 1: the add that returned a sum of k steps; −1 if none did. */
  const answeredStep = new Int32Array(ends).fill(-1);
  /** For each number of steps: the reads that returned it. */
  const readers: (number[] | undefined)[] = [];
  /**
   * The window of each step k: from the latest call of an operation that saw fewer than k steps, to the earliest return
   * of one that saw at least k. The witness arrays hold those operations.
   */
  const windowStart = new Int32Array(ends).fill(-1);
  const startWitness = new Int32Array(ends);
  const windowEnd = new Int32Array(ends).fill(NEVER);
  const endWitness = new Int32Array(ends);
  let steps = 0;
  const narrowWindows = (op: number, fewest: number, most: number) => {
    if (called(op) > (windowStart[fewest + 1] as number)) {
      windowStart[fewest + 1] = called(op);
      startWitness[fewest + 1] = op;
    }
    if (returned(op) < (windowEnd[most] as number)) {
      windowEnd[most] = returned(op);
      endWitness[most] = op;
    }
    steps = Math.max(steps, most);
  };
  for (let index = 0; index < reads.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const op = reads[index] as number;
    const seen = count(op);
    if (!Number.isInteger(seen) || seen < 0 || seen > adds.length) return illegal([op]);
    const there = readers[seen];
    if (there) there.push(op);
    else readers[seen] = [op];
    narrowWindows(op, seen, seen);
  }
  const waiting: number[] = [];
  for (let index = 0; index < adds.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const op = adds[index] as number;
    if ((outputs[op] ?? undefined) === undefined) {
      waiting.push(op);
      continue;
    }
    const seen = count(op);
    if (!Number.isInteger(seen) || seen < 1 || seen > adds.length) return illegal([op]);
    if ((answeredStep[seen] as number) >= 0) return illegal([op, answeredStep[seen] as number]);
    answeredStep[seen] = op;
    narrowWindows(op, seen - 1, seen);
  }
  // Propagate the ends of the windows backwards, because the end of a step's window also bounds all earlier steps.
  // Starts need not be propagated forwards: the loop below catches an add that returns too early at the first step
  // whose window it misses.
  for (let k = adds.length; k > 0; k--) {
    if ((k & DEADLINE_CHECK_MASK) === 0) pulse();
    if ((windowEnd[k + 1] as number) >= (windowEnd[k] as number)) continue;
    windowEnd[k] = windowEnd[k + 1] as number;
    endWitness[k] = endWitness[k + 1] as number;
  }

  waiting.sort(byCall);
  const ready = new EarliestReturnHeap(returnRank);
  const taken: number[] = [-1];
  let next = 0;
  for (let k = 1; k <= steps; k++) {
    if ((k & DEADLINE_CHECK_MASK) === 0) pulse();
    if ((windowStart[k] as number) > (windowEnd[k] as number))
      return illegal([startWitness[k] as number, endWitness[k] as number]);
    while (next < waiting.length && called(waiting[next] as number) <= (windowEnd[k] as number)) {
      ready.push(waiting[next++] as number);
    }
    const first = ready.first();
    if (first !== undefined && returned(first) < (windowStart[k] as number)) return illegal(tooMany(k, first));
    if ((answeredStep[k] as number) >= 0) taken.push(answeredStep[k] as number);
    else if (first === undefined) return illegal(tooFew(k));
    else {
      taken.push(first);
      ready.pop();
    }
  }
  const rest: number[] = [];
  for (; next < waiting.length; next++) ready.push(waiting[next] as number);
  for (let first = ready.first(); first !== undefined; first = ready.first()) {
    if (returned(first) < (windowStart[steps + 1] as number)) return illegal(tooMany(steps + 1, first));
    if (returned(first) === NEVER) break;
    rest.push(first);
    ready.pop();
  }

  const order: number[] = [];
  unanswered.sort(byCall);
  let nextIdle = 0;
  let time = -1;
  const append = (op: number) => {
    time = Math.max(time, called(op));
    while (nextIdle < unanswered.length && called(unanswered[nextIdle] as number) < time)
      order.push(unanswered[nextIdle++] as number);
    order.push(op);
  };
  for (let k = 0; k <= steps; k++) {
    if ((k & DEADLINE_CHECK_MASK) === 0) pulse();
    if (k > 0) append(taken[k] as number);
    for (const op of readers[k]?.sort(byCall) ?? []) append(op);
  }
  for (const op of rest.sort(byCall)) append(op);
  for (; nextIdle < unanswered.length; nextIdle++) order.push(unanswered[nextIdle] as number);
  return { verdict: 'legal', algorithm: ALGORITHM, order };

  /**
   * Builds the contradiction for an operation that saw k or more steps before enough adds had been called. It includes
   * the adds that returned a sum of more than k steps, since those cannot fill an earlier position.
   */
  function tooFew(k: number): number[] {
    const later: number[] = [];
    for (let j = k + 1; j <= steps; j++) {
      const op = answeredStep[j] as number;
      if (op >= 0 && called(op) <= (windowEnd[k] as number)) later.push(op);
    }
    return [endWitness[k] as number, ...later];
  }

  /**
   * Builds the contradiction for an operation that saw fewer than k steps although more adds had returned. It includes
   * the adds assigned to the steps before k, going back to a step at which none of these adds had been called yet.
   */
  function tooMany(k: number, extra: number): number[] {
    const urgent = [extra];
    let j = k - 1;
    for (; j > 0; j--) {
      const op = taken[j] as number;
      if (op !== answeredStep[j] && returned(op) >= (windowStart[k] as number)) break;
      urgent.push(op);
    }
    return [startWitness[k] as number, ...(j > 0 ? [endWitness[j] as number] : []), ...urgent];
  }
}

/** Finds an output that is below the least possible sum at that time, or above the greatest. */
function outOfReach(history: CounterHistory, initial: number): MonitorResult | undefined {
  const { size, inputs, outputs, callRank, returnRank, pulse } = history;
  const amount = (op: number) => {
    const input = inputs[op] as CounterInput;
    return input.f === 'add' ? input.value : 0;
  };
  // Give up unless all amounts are integers, because floating-point sums depend on the order of the adds.
  for (let op = 0; op < size; op++) if (!Number.isSafeInteger(amount(op))) return undefined;
  if (!Number.isSafeInteger(initial)) return undefined;

  /**
   * Sums of the adds called so far, and of those returned so far. Index 0 sums the negative amounts, index 1 the
   * positive ones.
   */
  const called = [0, 0] as [number, number];
  const returned = [0, 0] as [number, number];
  /** Sums of the negative and of the positive adds that had returned when an operation was called. */
  const surelyLess = new Float64Array(size);
  const surelyMore = new Float64Array(size);
  let events = 0;
  for (const event of eventsInOrder(history, history.pulse)) {
    if ((events++ & 0x7ff) === 0) pulse();
    const op = event >> 1;
    const own = amount(op);
    const sign = own < 0 ? 0 : 1;
    if ((event & 1) === 0) {
      called[sign] += own;
      surelyLess[op] = returned[0];
      surelyMore[op] = returned[1];
      continue;
    }
    returned[sign] += own;
    const answer = outputs[op] ?? undefined;
    if (answer === undefined) continue;
    const least = initial + (surelyMore[op] as number) + called[0] + (sign === 1 ? own : 0);
    const greatest = initial + (surelyLess[op] as number) + called[1] + (sign === 0 ? own : 0);
    if (answer >= least && answer <= greatest) continue;
    // Keep the contradiction small: of the adds that had certainly taken effect, take the largest until their sum
    // proves the violation.
    let gap =
      answer < least ? least - (surelyMore[op] as number) - answer : answer - greatest + (surelyLess[op] as number);
    const wanted = answer < least ? 1 : -1;
    const sure: number[] = [];
    for (let other = 0; other < size; other++) {
      if (Math.sign(amount(other)) === wanted && (returnRank[other] as number) < (callRank[op] as number))
        sure.push(other);
    }
    sure.sort((left, right) => wanted * (amount(right) - amount(left)));
    const core = [op];
    for (const other of sure) {
      if (gap > 0) break;
      gap += wanted * amount(other);
      core.push(other);
    }
    return { verdict: 'illegal', algorithm: ALGORITHM, core };
  }
  return undefined;
}
