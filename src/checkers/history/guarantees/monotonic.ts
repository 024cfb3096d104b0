import type { Value } from '../../../core/history/events.js';
import { count } from '../../../core/kernel/count.js';
import { appendTo, getOrAdd } from '../../../core/kernel/maps.js';
import { unreadableError } from '../../models/event-pairs.js';
import {
  anomaly,
  areAlike,
  type CheckGuarantee,
  nothingToJudgeResult,
  type Operation,
  type ReadOrder,
  returnTimeOf,
  showShort,
  tooFewOperationsResult,
} from '../../models/operation.js';

/**
 * Checks numbers that only grow: no client sees a number shrink, and all reads agree on which of two numbers grew first
 * (jepsen.tests.monotonic-cycle). A read returns one number or a map of numbers.
 *
 * A read of a smaller value must come before a read of a larger one. Depending on `order`, reads are also ordered by
 * each client's session or by real time. A cycle in these orders is a violation.
 */
export const checkMonotonic: CheckGuarantee = (operations, { order = 'session' }) => {
  const reads = operations.filter(({ f, end }) => f === 'read' && end === 'ok');
  const cycle = findCycle(successorsOf(reads, order), reads.length);
  if (reads.length === 0) return nothingToJudgeResult('No read succeeded.');
  if (cycle === undefined) {
    if (reads.length === 1) return tooFewOperationsResult('only one read succeeded');
    const summary = `${count(reads.length, 'read')} fit one order in which no number decreases.`;
    return { verdict: 'valid', summary, anomalies: [], untested: whyUntested(reads, order) };
  }
  const reading = cycle.map((index) => reads[index] as Operation);
  const last = reading.reduce((latest, read) => (read.call > latest.call ? read : latest));
  const others = reading.filter((read) => read !== last);
  const title = `process ${last.process} read ${showShort(last.answer)}, but in every order of the reads some number decreases`;
  const story = anomaly(
    'not-monotonic',
    title,
    [...others, last],
    ['These reads form a cycle: whichever read is put first, another read must come before it.'],
  );
  return { verdict: 'invalid', summary: `${title}.`, anomalies: [story] };
};

/** A cycle needs two reads that differ, and a second order of reads: that of a session, of time, or of another number. */
function whyUntested(reads: readonly Operation[], order: ReadOrder): string | undefined {
  if (areAlike(reads)) return 'no read saw a number grow';
  const lastUs = (reads.at(-1) as Operation).call;
  const isOrdered =
    (order === 'session' && new Set(reads.map(({ process }) => process)).size < reads.length) ||
    (order === 'real-time' && reads.some((read) => returnTimeOf(read) < lastUs)) ||
    reads.some((read) => numbersOf(read).length > 1);
  return isOrdered ? undefined : 'no read had to follow another';
}

/**
 * Builds the graph: for each read, the reads that must come after it. To keep it small, an auxiliary node (index
 * `reads.length` or higher) links all reads of one value to all reads of the next greater value.
 */
function successorsOf(reads: readonly Operation[], order: ReadOrder): number[][] {
  const successors: number[][] = reads.map(() => []);
  if (order === 'real-time') linkRealTime(reads, successors);
  const byKey = new Map<string, Map<number, number[]>>();
  const lastOf = new Map<number, number>();
  for (const [index, read] of reads.entries()) {
    const previous = lastOf.get(read.process);
    if (previous !== undefined && order === 'session') successors[previous]?.push(index);
    lastOf.set(read.process, index);
    for (const [key, number] of numbersOf(read)) {
      const readers = getOrAdd(byKey, key, () => new Map<number, number[]>());
      appendTo(readers, number, index);
    }
  }
  for (const readers of byKey.values()) {
    let auxiliary: number | undefined;
    for (const [, indices] of [...readers].sort(([left], [right]) => left - right)) {
      if (auxiliary !== undefined) successors[auxiliary]?.push(...indices);
      auxiliary = successors.push([]) - 1;
      for (const index of indices) successors[index]?.push(auxiliary);
    }
  }
  return successors;
}

/**
 * Puts each read before all those that began after its end. An auxiliary node for each read stands for the reads that had
 * ended when it began, so that the graph stays small.
 *
 * @param reads sorted by call
 */
function linkRealTime(reads: readonly Operation[], successors: number[][]): void {
  const ended = [...reads.entries()].sort(([, left], [, right]) => returnTimeOf(left) - returnTimeOf(right));
  let moment: number | undefined;
  let next = 0;
  for (const [index, { call }] of reads.entries()) {
    const before = moment;
    for (let end = ended[next]; end !== undefined && returnTimeOf(end[1]) < call; end = ended[++next]) {
      if (moment === before) {
        moment = successors.push([]) - 1;
        if (before !== undefined) successors[before]?.push(moment);
      }
      successors[end[0]]?.push(moment as number);
    }
    if (moment !== undefined) successors[moment]?.push(index);
  }
}

function numbersOf({ answer, call }: Operation): [key: string, number: number][] {
  // A number that was never set is below all others.
  if (typeof answer === 'number' || answer === null) return [['', answer ?? Number.NEGATIVE_INFINITY]];
  const entries =
    typeof answer === 'object' && !Array.isArray(answer)
      ? Object.entries(answer as { [key: string]: Value })
      : undefined;
  const numbers = entries?.map(([key, value]) => [key, value ?? Number.NEGATIVE_INFINITY] as [string, number]);
  if (!numbers?.every(([, number]) => typeof number === 'number')) {
    throw unreadableError(call, 'with the model monotonic, a read must return a number, or a number for each key');
  }
  return numbers;
}

/** A short cycle, without its auxiliary nodes. Undefined if there is none. */
function findCycle(successors: readonly (readonly number[])[], reads: number): number[] | undefined {
  const waitsFor = new Int32Array(successors.length);
  for (const next of successors) for (const node of next) waitsFor[node] = (waitsFor[node] as number) + 1;
  const ready = [...waitsFor.keys()].filter((node) => waitsFor[node] === 0);
  for (let node = ready.pop(); node !== undefined; node = ready.pop()) {
    for (const next of successors[node] as readonly number[]) {
      waitsFor[next] = (waitsFor[next] as number) - 1;
      if (waitsFor[next] === 0) ready.push(next);
    }
  }
  // Search for a cycle from each read that the topological sort could not remove. Such a read is on a cycle or after
  // one.
  for (let start = 0; start < reads; start++) {
    if ((waitsFor[start] as number) === 0) continue;
    const cycle = shortestCycle(successors, start);
    if (cycle) return cycle.filter((node) => node < reads);
  }
  return undefined;
}

/** The shortest path from a node back to itself. */
function shortestCycle(successors: readonly (readonly number[])[], start: number): number[] | undefined {
  const cameFrom = new Map<number, number>();
  let edge = [start];
  while (edge.length > 0) {
    const further: number[] = [];
    for (const node of edge) {
      for (const next of successors[node] as readonly number[]) {
        if (next === start) {
          const way = [node];
          for (let at = node; at !== start; ) {
            at = cameFrom.get(at) as number;
            way.push(at);
          }
          return way.reverse();
        }
        if (cameFrom.has(next)) continue;
        cameFrom.set(next, node);
        further.push(next);
      }
    }
    edge = further;
  }
  return undefined;
}
