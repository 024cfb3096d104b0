import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from '../budget/deadline.js';
import { sortedBy } from '../budget/interruptible-sort.js';
import type { Model, Operation } from '../model.js';
import { type Guarantee, READ_BIT, UPDATE_BIT } from './guarantees.js';

/** The operations of one key or of all keys, in the order of their calls, with the data that the weaker models need. */
export interface SessionHistory<Input = unknown, Output = unknown> {
  readonly size: number;
  readonly inputs: readonly Input[];
  /** `undefined` if the result is unknown. */
  readonly outputs: readonly (Output | undefined)[];
  /** 1 if the operation returned. Otherwise it may have happened or not. */
  readonly returned: Uint8Array;
  /** Times of the calls and returns, which only help to guess a good order. Infinity if an operation did not return. */
  readonly calls: Float64Array;
  readonly returns: Float64Array;
  /** The process of each operation: a number from 0 to {@link processes} − 1. */
  readonly process: Int32Array;
  readonly processes: number;
  /** {@link READ_BIT}, {@link UPDATE_BIT} or both. */
  readonly kind: Uint8Array;
  /** The key of each operation: a number from 0 to {@link keys} − 1. */
  readonly key: Int32Array;
  readonly keys: number;
  /** The index of each operation in the caller's array. */
  readonly sources: Int32Array;
}

/**
 * Prepares a history. Operations that never returned and change nothing are left out, because they prove nothing. An
 * operation without a process is its own session.
 */
export function sessionsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  pulse: DeadlineCheck = noDeadline,
): SessionHistory<Input, Output> & { readonly keyNames: readonly string[] } {
  const chosen: number[] = [];
  operations.forEach((operation, index) => {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    if (operation.return !== undefined || !model.readOnly?.(operation.input, undefined)) chosen.push(index);
  });
  const at = (index: number) => operations[index] as Operation<Input, Output>;
  const end = (operation: Operation<Input, Output>) => operation.return ?? Number.POSITIVE_INFINITY;
  const inCallOrder = (left: number, right: number) => {
    const [a, b] = [at(left), at(right)];
    if (a.call !== b.call) return a.call - b.call;
    // Break ties by return time: if a process made two calls at the same time, the one that returned immediately came
    // first.
    return end(a) === end(b) ? left - right : end(a) < end(b) ? -1 : 1;
  };
  const kept = sortedBy(Int32Array.from(chosen), inCallOrder, pulse);
  const size = kept.length;
  const inputs: Input[] = [];
  const outputs: (Output | undefined)[] = [];
  const returned = new Uint8Array(size);
  const process = new Int32Array(size);
  const kind = new Uint8Array(size);
  const key = new Int32Array(size);
  const processes = new Map<number | string, number>();
  const keys = new Map<string, number>();
  const calls = new Float64Array(size);
  const returns = new Float64Array(size);
  kept.forEach((index, op) => {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const operation = at(index);
    calls[op] = operation.call;
    returns[op] = end(operation);
    const known = operation.return !== undefined;
    inputs.push(operation.input);
    outputs.push(known ? operation.output : undefined);
    returned[op] = known ? 1 : 0;
    process[op] = numberOf(processes, operation.process ?? `alone ${index}`);
    key[op] = numberOf(keys, model.partition?.(operation.input) ?? '');
    kind[op] = kindOf(model, operation.input, known ? operation.output : undefined, known);
  });
  return {
    size,
    inputs,
    outputs,
    returned,
    calls,
    returns,
    process,
    processes: processes.size,
    kind,
    key,
    keys: keys.size,
    sources: kept,
    keyNames: [...keys.keys()],
  };
}

function numberOf<Name>(numbers: Map<Name, number>, name: Name): number {
  const known = numbers.get(name);
  if (known !== undefined) return known;
  numbers.set(name, numbers.size);
  return numbers.size - 1;
}

/** Updates whose result carries no information, whatever the history records for it. */
const SILENT = new Set(['write', 'put', 'append', 'enqueue', 'push']);

/**
 * Classifies an operation. An update is also an observation if its result carries information, such as a success or a
 * value, and is more than an acknowledgement.
 */
function kindOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  input: Input,
  output: Output | undefined,
  known: boolean,
): number {
  if (model.readOnly?.(input, output)) return READ_BIT;
  if (!known || output === undefined || output === null || model.blind?.(input, output)) return UPDATE_BIT;
  const name = (input as { readonly f?: unknown } | null)?.f;
  return typeof name === 'string' && SILENT.has(name) ? UPDATE_BIT : READ_BIT | UPDATE_BIT;
}

/** The history restricted to the chosen operations, which keep their grouping by process and key. */
export function restrictHistory<Input, Output>(
  history: SessionHistory<Input, Output>,
  chosen: readonly number[],
  known: (op: number) => boolean = () => true,
): SessionHistory<Input, Output> {
  const certain = (op: number) => history.returned[op] === 1 && known(op);
  const processes = new Map<number, number>();
  const keys = new Map<number, number>();
  return {
    size: chosen.length,
    inputs: chosen.map((op) => history.inputs[op] as Input),
    outputs: chosen.map((op) => (certain(op) ? history.outputs[op] : undefined)),
    returned: Uint8Array.from(chosen, (op) => (certain(op) ? 1 : 0)),
    calls: Float64Array.from(chosen, (op) => history.calls[op] as number),
    returns: Float64Array.from(chosen, (op) =>
      certain(op) ? (history.returns[op] as number) : Number.POSITIVE_INFINITY,
    ),
    process: Int32Array.from(chosen, (op) => numberOf(processes, history.process[op] as number)),
    processes: processes.size,
    kind: Uint8Array.from(chosen, (op) => (certain(op) ? (history.kind[op] as number) : UPDATE_BIT)),
    key: Int32Array.from(chosen, (op) => numberOf(keys, history.key[op] as number)),
    keys: keys.size,
    sources: Int32Array.from(chosen, (op) => history.sources[op] as number),
  };
}

/** The operations of each key. */
export function byKey(history: SessionHistory, pulse: DeadlineCheck = noDeadline): number[][] {
  const positions: number[][] = Array.from({ length: history.keys }, () => []);
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    (positions[history.key[op] as number] as number[]).push(op);
  }
  return positions;
}

/** The operations for which each operation must wait, according to a guarantee. */
export interface Prerequisites {
  /** For each process: the operations for which others wait, in the order of the process. */
  readonly awaited: readonly (readonly number[])[];
  /** Each operation comes after this many of its process's {@link awaited} operations, counted from the first. */
  readonly needs: Int32Array;
}

/**
 * Computes which operations each operation must follow. One with an unknown outcome has prerequisites like any other,
 * but is never a prerequisite itself: it may take effect at any later time, even after its process has continued.
 */
export function prerequisitesOf(
  history: SessionHistory,
  { before, after }: Guarantee,
  pulse: DeadlineCheck = noDeadline,
): Prerequisites {
  const awaited: number[][] = Array.from({ length: history.processes }, () => []);
  const needs = new Int32Array(history.size);
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    const kind = history.kind[op] as number;
    const mine = awaited[history.process[op] as number] as number[];
    if (kind & after) needs[op] = mine.length;
    if (kind & before && history.returned[op] === 1) mine.push(op);
  }
  return { awaited, needs };
}

/**
 * Confirms an order by replaying it: every completed operation occurs once, no operation comes before one for which it
 * must wait, and the model returns the recorded results. Every `holds` verdict passes this test.
 */
export function isLegalOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: SessionHistory<Input, Output>,
  guarantee: Guarantee,
  order: readonly number[],
  pulse: DeadlineCheck = noDeadline,
): boolean {
  const { awaited, needs } = prerequisitesOf(history, guarantee, pulse);
  const present = new Uint8Array(history.size);
  const met = new Int32Array(history.processes);
  const states: State[] = Array.from({ length: history.keys }, () => model.init);
  for (let index = 0; index < order.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const op = order[index] as number;
    if (present[op] !== 0) return false;
    present[op] = 1;
    const process = history.process[op] as number;
    const mine = awaited[process] as readonly number[];
    let done = met[process] as number;
    while (done < mine.length && present[mine[done] as number] === 1) done++;
    met[process] = done;
    // Check the prerequisites. Marking `op` as present above does no harm, because `needs[op]` counts only earlier
    // operations.
    if (done < (needs[op] as number)) return false;
    const key = history.key[op] as number;
    const next = model.step(states[key] as State, history.inputs[op] as Input, history.outputs[op]);
    if (next === undefined) return false;
    states[key] = next;
  }
  for (let op = 0; op < history.size; op++) if (history.returned[op] === 1 && present[op] === 0) return false;
  return true;
}
