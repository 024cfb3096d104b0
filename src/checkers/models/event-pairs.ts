import type { Value } from '../../core/history/events.js';
import type { PairedOperation } from '../../core/history/pairing.js';
import { canonicalJson } from '../../core/kernel/canonical-json.js';
import { AssayError } from '../../core/kernel/errors.js';
import { showTime } from '../../core/kernel/units.js';
import type { Operation, Scalar } from '../linearizability-checker/index.js';
import { JSON_VALUE_PREFIX } from './formatting.js';
import { CAS_MISMATCH } from './history-words.js';

/**
 * Turns an invocation and its completion into an operation of a model. The output is absent if it is unknown, and if the
 * operation failed. Only a compare-and-set that found another value has the output `false`.
 *
 * @throws AssayError `bad-file` if the model has no such operation
 */
export type PairToOperation<Input, Output> = (pair: PairedOperation) => Operation<Input, Output>;

/**
 * Builds the operation with the times of the pair.
 *
 * @param answer gives the output; called only if the operation succeeded or was a compare-and-set that found another
 * value (`mismatch`)
 */
export function operationOf<Input, Output>(
  { invoke, completion }: PairedOperation,
  input: Input,
  answer: (value: Value, mismatch: boolean) => Output,
): Operation<Input, Output> {
  const call = invoke.timeUs;
  if (completion === undefined || completion.kind === 'info') return { input, call };
  const mismatch = completion.kind === 'fail' && completion.error === CAS_MISMATCH;
  if (completion.kind === 'fail' && !mismatch) return { input, call, return: completion.timeUs };
  return { input, output: answer(completion.value ?? null, mismatch), call, return: completion.timeUs };
}

/**
 * The value that an update writes. As in Knossos, the invocation may omit it: the client then chooses the value, and
 * the completion reports it. An answer of `true` or "OK" is only an acknowledgement, not a value.
 */
export function argumentOf({ invoke, completion }: PairedOperation): Value {
  if (invoke.value !== undefined || completion?.kind !== 'ok') return invoke.value ?? null;
  const { value = null } = completion;
  return typeof value === 'boolean' || (typeof value === 'string' && /^:?ok$/i.test(value)) ? null : value;
}

/**
 * The elements that a read or a drain returned. Jepsen's older queue clients answer a drain with `:exhausted`, after
 * recording each value as a dequeue.
 *
 * @throws AssayError `bad-file` if the answer is no list
 */
export function elementsIn(answer: Value, f: string, timeUs: number, object: string): readonly Value[] {
  if (Array.isArray(answer)) return answer as readonly Value[];
  if (answer === null || (f === 'drain' && (answer === ':exhausted' || answer === 'exhausted'))) return [];
  throw unreadableError(timeUs, `a ${f} of a ${object} must return a list`);
}

/**
 * Whether `f` names a final read, such as `final-read` or `last-read`. It comes after all updates have had time to
 * propagate.
 */
export function isFinalRead(f: string): boolean {
  return FINAL_READS.test(f);
}

const FINAL_READS = /^((final|last)[-_]?read|read[-_]?(final|last))$/;

/** Renames a final read to `read`. */
export function finalReadAsRead(pair: PairedOperation): PairedOperation {
  return isFinalRead(pair.invoke.f) ? { ...pair, invoke: { ...pair.invoke, f: 'read' } } : pair;
}

/** Turns a list or a map into its JSON text with sorted keys, so that equal values are equal texts. */
export function toScalar(value: Value | undefined): Scalar {
  if (value === undefined || value === null) return null;
  return typeof value === 'object' ? `${JSON_VALUE_PREFIX}${canonicalJson(value)}` : value;
}

/** The two values of a compare-and-set, from `[expected, new]` or from a map such as `{ old, new }`. */
export function casArgumentsOf({ invoke }: PairedOperation): { readonly expected: Scalar; readonly value: Scalar } {
  const { value: asked = null } = invoke;
  if (Array.isArray(asked) && asked.length === 2) {
    const [expected, value] = asked as readonly Value[];
    return { expected: toScalar(expected), value: toScalar(value) };
  }
  const named = typeof asked === 'object' && asked !== null ? (asked as { readonly [name: string]: Value }) : {};
  const expected = EXPECTED.find((name) => Object.hasOwn(named, name));
  const value = NEW.find((name) => Object.hasOwn(named, name));
  if (expected !== undefined && value !== undefined) {
    return { expected: toScalar(named[expected]), value: toScalar(named[value]) };
  }
  throw unreadableError(
    invoke.timeUs,
    `a cas needs the value [expected, new], not ${JSON.stringify(asked).slice(0, 60)}`,
  );
}

const EXPECTED = ['expected', 'old', 'from'];
const NEW = ['new', 'to', 'value'];

export function unknownOperation({ invoke }: PairedOperation, object: string, operations: string): AssayError {
  return unreadableError(invoke.timeUs, `${object} has no operation "${invoke.f}", only ${operations}`);
}

/**
 * The error for an operation that does not fit its model. It carries only the time, from which the caller finds the
 * line in the file.
 */
export class UnreadableOperation extends AssayError {
  constructor(
    /** Time of its invocation. */
    readonly timeUs: number,
    readonly what: string,
    override readonly wayOut: string = 'Choose another model with --model.',
  ) {
    super('bad-file', `The history does not fit its model: at ${showTime(timeUs)}, ${what}`, wayOut);
  }
}

export function unreadableError(timeUs: number, what: string): AssayError {
  return new UnreadableOperation(timeUs, what);
}
