import { appendTo } from '../append-to.js';
import { countBelow } from '../count-below.js';
import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { Scalar, SetInput, SetOutput } from '../models/operations.js';

const ALGORITHM = 'growing-set monitor';

/** One value, with all operations that add it. */
interface Element {
  /** The add that was called first. It can replace any other add of the value as the one that takes effect. */
  first: number;
  readonly adds: number[];
  /** Whether any read that was checked so far contains it. */
  seen: boolean;
  /** The last checked read that contains it. */
  read: number;
}

/**
 * Decides sets that have only adds and reads of the whole set (Jepsen's "set-full"), in time linear in the length of
 * all reads, apart from sorting.
 *
 * Such sets only grow, so shorter reads come before longer ones. A value that is new in a read was added after the
 * previous read and before this one. Values that no read contains were added after all reads. So the operations form
 * groups in a known order, and the history is linearizable exactly if no operation returned before one of an earlier
 * group was called. If a value was added several times, only the add called first counts for its group; the others must
 * not come before it.
 *
 * Returns `undefined` if there are other operations or no reads, if an add was refused, or if one of several adds of a
 * value reports that it changed the set.
 */
export function growingSetMonitor(history: MonitoredHistory<SetInput, SetOutput>): MonitorResult | undefined {
  const { size, inputs, outputs, callRank, returnRank, pulse } = history;
  const called = (op: number) => callRank[op] as number;
  const returned = (op: number) => returnRank[op] as number;
  const byCall = (left: number, right: number) => called(left) - called(right);
  const illegal = (...core: number[]): MonitorResult => ({
    verdict: 'illegal',
    algorithm: ALGORITHM,
    core: [...new Set(core)],
  });

  const elements = new Map<Scalar, Element>();
  const reads: number[] = [];
  /** Reads with an unknown result. */
  const idle: number[] = [];
  for (let op = 0; op < size; op++) {
    const input = inputs[op] as SetInput;
    const output = outputs[op] ?? undefined;
    if (input.f === 'read') {
      if (output !== undefined && !Array.isArray(output)) return undefined;
      if (returned(op) !== NEVER) (output === undefined ? idle : reads).push(op);
    } else if (input.f !== 'add' || output === false) return undefined;
  }
  if (reads.length === 0) return undefined;
  for (let op = 0; op < size; op++) {
    const input = inputs[op] as SetInput;
    if (input.f === 'read') continue;
    const element = elements.get(input.value);
    if (element === undefined) elements.set(input.value, { first: op, adds: [op], seen: false, read: -1 });
    else {
      element.adds.push(op);
      if (called(op) < called(element.first)) element.first = op;
    }
  }
  for (const { adds } of elements.values()) {
    if (adds.length > 1 && adds.some((op) => outputs[op] === true)) return undefined;
  }

  const listOf = (read: number) => outputs[read] as readonly Scalar[];
  reads.sort((left, right) => listOf(left).length - listOf(right).length || byCall(left, right));
  /** Each read with the values that no earlier read contains. */
  const steps: { readonly read: number; readonly fresh: Element[] }[] = [];
  let before: number | undefined;
  for (const read of reads) {
    pulse();
    const list = listOf(read);
    const known = before === undefined ? [] : listOf(before);
    const fresh: Element[] = [];
    let old = 0;
    // Skip the prefix shared with the previous read. Most reads begin with the whole previous read.
    while (old < known.length && list[old] === known[old]) old++;
    for (let index = old === known.length ? old : 0; index < list.length; index++) {
      const element = elements.get(list[index] as Scalar);
      if (element === undefined || element.read === read || called(element.first) > returned(read)) {
        return illegal(read);
      }
      // The list begins with the whole previous read, so this value occurs twice.
      if (element.seen && old === known.length) return illegal(read);
      element.read = read;
      if (!element.seen) fresh.push(element);
    }
    // A value of an earlier read is missing.
    if (before !== undefined && list.length - fresh.length < known.length) return illegal(before, read);
    for (const element of fresh) element.seen = true;
    steps.push({ read, fresh });
    before = read;
  }
  const unseen = [...elements.values()].filter(({ seen }) => !seen);

  // `latestCall` is the latest call among the operations ordered so far. `proof` holds the read which shows that the
  // operation with that call precedes all remaining ones.
  let latestCall = -1;
  let proof: number[] = [];
  const order: number[] = [];
  /** For each position in the order, the earliest time at which it can take effect. It never decreases. */
  const times: number[] = [];
  /**
   * Operations without an effect, such as repeated adds. Each is inserted later, after `position` but not before
   * its call.
   */
  const repeated: { readonly position: number; readonly op: number }[] = [];
  const append = (op: number) => {
    order.push(op);
    times.push(Math.max(times[times.length - 1] ?? -1, called(op)));
  };
  for (const { read, fresh } of steps) {
    for (const { adds } of fresh) {
      for (const op of adds) if (returned(op) < latestCall) return illegal(op, ...proof);
    }
    fresh.sort((left, right) => byCall(left.first, right.first));
    for (const { first, adds } of fresh) {
      append(first);
      for (const op of adds)
        if (op !== first && returned(op) !== NEVER) repeated.push({ position: order.length - 1, op });
    }
    const latestAdd = fresh[fresh.length - 1]?.first;
    if (latestAdd !== undefined && called(latestAdd) > latestCall) {
      latestCall = called(latestAdd);
      proof = [read];
    }
    if (returned(read) < latestCall) return illegal(read, ...proof);
    append(read);
    if (called(read) > latestCall) {
      latestCall = called(read);
      proof = [read];
    }
  }
  const last = unseen.flatMap(({ adds }) => adds.filter((op) => returned(op) !== NEVER)).sort(byCall);
  for (const op of last) {
    if (returned(op) < latestCall) return illegal(op, ...proof);
  }
  for (const op of last) append(op);
  for (const op of idle) repeated.push({ position: -1, op });
  return { verdict: 'legal', algorithm: ALGORITHM, order: inserted(order, times, repeated, called) };
}

/** Inserts each operation into the order: after `position`, at the first position that is not before its call. */
function inserted(
  order: readonly number[],
  times: readonly number[],
  operations: readonly { readonly position: number; readonly op: number }[],
  called: (op: number) => number,
): readonly number[] {
  if (operations.length === 0) return order;
  const after = new Map<number, number[]>();
  for (const { position, op } of operations) {
    const firstLater = countBelow(times, called(op) + 1, position + 1);
    appendTo(after, firstLater - 1, op);
  }
  const result: number[] = [];
  for (let position = -1; position < order.length; position++) {
    if (position >= 0) result.push(order[position] as number);
    const here = after.get(position);
    if (here) result.push(...here.sort((left, right) => called(left) - called(right)));
  }
  return result;
}
