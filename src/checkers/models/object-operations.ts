import { fields, type Value } from '../../core/history/events.js';
import type { PairedOperation } from '../../core/history/pairing.js';
import type {
  CounterInput,
  CounterOutput,
  FencedLockInput,
  FencedLockOutput,
  KeyValueInput,
  KeyValueOutput,
  ListInput,
  ListOutput,
  LockInput,
  LockOutput,
  MutexInput,
  MutexOutput,
  Operation,
  QueueInput,
  QueueOutput,
  RegisterInput,
  RegisterOutput,
  Scalar,
  SetInput,
  SetOutput,
  StackInput,
  StackOutput,
} from '../linearizability-checker/index.js';
import {
  argumentOf,
  casArgumentsOf,
  elementsIn,
  operationOf,
  toScalar,
  unknownOperation,
  unreadableError,
} from './event-pairs.js';

// One function for each type of object. Each turns an invocation and its completion into an operation of the model.

export function registerOperation(pair: PairedOperation): Operation<RegisterInput, RegisterOutput> {
  const key = pair.invoke.key ?? '';
  switch (pair.invoke.f) {
    case 'read':
    case 'get':
      return operationOf(pair, { f: 'read', key }, (value) => toScalar(value));
    case 'write':
    case 'put':
      return operationOf(pair, { f: 'write', key, value: toScalar(argumentOf(pair)) }, done);
    case 'cas':
      return operationOf(pair, { f: 'cas', key, ...casArgumentsOf(pair) }, swapped(pair));
    case 'delete':
      return operationOf(pair, { f: 'write', key, value: null }, done);
    default:
      throw unknownOperation(pair, 'a register', 'read, write and cas');
  }
}

export function keyValueOperation(pair: PairedOperation): Operation<KeyValueInput, KeyValueOutput> {
  const key = pair.invoke.key ?? '';
  switch (pair.invoke.f) {
    case 'get':
    case 'read':
      return operationOf(pair, { f: 'get', key }, (value) => toScalar(value));
    case 'put':
    case 'write':
      return operationOf(pair, { f: 'put', key, value: toScalar(argumentOf(pair)) }, done);
    case 'append':
      return operationOf(pair, { f: 'append', key, value: String(toScalar(argumentOf(pair)) ?? '') }, done);
    case 'cas':
      return operationOf(pair, { f: 'cas', key, ...casArgumentsOf(pair) }, swapped(pair));
    case 'delete':
      return operationOf(pair, { f: 'delete', key }, (value) => (typeof value === 'boolean' ? value : null));
    default:
      throw unknownOperation(pair, 'a key-value store', 'get, put, append, cas and delete');
  }
}

export function listOperation(pair: PairedOperation): Operation<ListInput, ListOutput> {
  const key = pair.invoke.key ?? '';
  switch (pair.invoke.f) {
    case 'append':
      // The output of an append is ignored.
      return withoutOutput(operationOf(pair, { f: 'append', key, value: toScalar(argumentOf(pair)) }, () => []));
    case 'read':
      return operationOf(pair, { f: 'read', key }, (value) => listOf(pair, value, 'list').map(toScalar));
    default:
      throw unknownOperation(pair, 'a list', 'read and append');
  }
}

/** An add returns whether it changed the set. Jepsen returns the added value instead, which is ignored. */
export function setOperation(pair: PairedOperation): Operation<SetInput, SetOutput> {
  const key = pair.invoke.key ?? '';
  const value = toScalar(argumentOf(pair));
  const changed = (answer: Value) => (typeof answer === 'boolean' && answer !== value ? answer : null);
  switch (pair.invoke.f) {
    case 'add':
    case 'broadcast':
      return operationOf(pair, { f: 'add', key, value }, changed);
    case 'remove':
    case 'delete':
      return operationOf(pair, { f: 'remove', key, value }, changed);
    case 'contains':
      return operationOf(pair, { f: 'contains', key, value }, (answer) => {
        if (typeof answer === 'boolean') return answer;
        throw unreadableError(pair.invoke.timeUs, 'the operation "contains" must return true or false');
      });
    case 'read':
      return operationOf(pair, { f: 'read', key }, (answer) => listOf(pair, answer, 'set').map(toScalar));
    default:
      throw unknownOperation(pair, 'a set', 'add, remove, contains and read');
  }
}

/** A dequeue that returns null found the queue empty. */
export function queueOperation(pair: PairedOperation): Operation<QueueInput, QueueOutput> {
  const key = pair.invoke.key ?? '';
  switch (pair.invoke.f) {
    case 'enqueue':
      return operationOf(pair, { f: 'enqueue', key, value: toScalar(argumentOf(pair)) }, done);
    case 'dequeue':
      return operationOf(pair, { f: 'dequeue', key }, (value) => toScalar(value));
    default:
      throw unknownOperation(pair, 'a queue', 'enqueue, dequeue and drain');
  }
}

/**
 * Splits a drain into one dequeue for each value that it returned, all with its times, as Knossos does.
 *
 * @throws AssayError `bad-file` for a drain with an unknown outcome, because it may have removed any number of values
 */
export function expandDrain(pair: PairedOperation): readonly PairedOperation[] {
  const { invoke, completion } = pair;
  if (invoke.f !== 'drain') return [pair];
  if (completion?.kind === 'fail') return [];
  if (completion?.kind !== 'ok') {
    throw unreadableError(invoke.timeUs, 'a drain with an unknown outcome may have removed any number of values');
  }
  return listOf(pair, completion.value ?? null, 'queue').map((value) => ({
    invoke: { ...invoke, f: 'dequeue' },
    completion: { ...completion, f: 'dequeue', value },
  }));
}

/** A pop that returns null found the stack empty. */
export function stackOperation(pair: PairedOperation): Operation<StackInput, StackOutput> {
  const key = pair.invoke.key ?? '';
  switch (pair.invoke.f) {
    case 'push':
      return operationOf(pair, { f: 'push', key, value: toScalar(argumentOf(pair)) }, done);
    case 'pop':
      return operationOf(pair, { f: 'pop', key }, (value) => toScalar(value));
    default:
      throw unknownOperation(pair, 'a stack', 'push and pop');
  }
}

/** Ignores the output of an add, because Jepsen returns the added value there, not the sum. */
export function counterOperation(pair: PairedOperation): Operation<CounterInput, CounterOutput> {
  const key = pair.invoke.key ?? '';
  const by = (sign: number): CounterInput => {
    const value = pair.invoke.value ?? 1;
    if (typeof value !== 'number') throw unreadableError(pair.invoke.timeUs, 'an addition to a counter needs a number');
    return { f: 'add', key, value: sign * value };
  };
  switch (pair.invoke.f) {
    case 'add':
    case 'increment':
    case 'inc':
      return operationOf(pair, by(1), () => null);
    case 'decrement':
    case 'dec':
      return operationOf(pair, by(-1), () => null);
    case 'read':
      return operationOf(pair, { f: 'read', key }, (value) => {
        // A counter that does not exist has had no additions.
        if (typeof value === 'number' || value === null) return value ?? 0;
        throw unreadableError(pair.invoke.timeUs, 'a read of a counter must return a number');
      });
    default:
      throw unknownOperation(pair, 'a counter', 'add, increment, decrement and read');
  }
}

export function mutexOperation(pair: PairedOperation): Operation<MutexInput, MutexOutput> {
  return operationOf(pair, { f: lockFunction(pair, 'a mutex'), key: pair.invoke.key ?? '' }, () => null);
}

export function lockOperation(pair: PairedOperation): Operation<LockInput, LockOutput> {
  const key = pair.invoke.key ?? '';
  const f = lockFunction(pair, 'a reentrant lock');
  return operationOf(pair, { f, owner: ownerOf(pair), key }, () => null);
}

/** An acquire returns a fencing token, and a release may carry it. */
export function fencedLockOperation(pair: PairedOperation): Operation<FencedLockInput, FencedLockOutput> {
  const key = pair.invoke.key ?? '';
  const f = lockFunction(pair, 'a fenced lock');
  const owner = ownerOf(pair);
  if (f === 'acquire') return operationOf(pair, { f, owner, key }, (value) => tokenOf(value) ?? true);
  const token = tokenOf(pair.invoke.value);
  return operationOf(pair, { f, owner, key, ...(token !== undefined && { token }) }, () => null);
}

function lockFunction(pair: PairedOperation, object: string): 'acquire' | 'release' {
  switch (pair.invoke.f) {
    case 'acquire':
    case 'lock':
      return 'acquire';
    case 'release':
    case 'unlock':
      return 'release';
    default:
      throw unknownOperation(pair, object, 'acquire and release');
  }
}

/**
 * The lock's owner, from `{:client "n1-3"}`, `{:owner 3}` or a string. Otherwise it is the invoking process; a plain
 * number is a fencing token, not an owner.
 */
function ownerOf({ invoke }: PairedOperation): Scalar {
  const { value } = invoke;
  if (typeof value === 'string') return value;
  const { owner, client } = fields(value);
  return toScalar(owner ?? client ?? invoke.process);
}

/** A fencing token: a number, or the field `token` or `fence` of a map. */
export function tokenOf(value: Value | undefined): number | undefined {
  if (typeof value === 'number') return value;
  const { token, fence } = fields(value);
  const found = token ?? fence;
  return typeof found === 'number' ? found : undefined;
}

const done = (): boolean => true;

/**
 * The output of a compare-and-set. Some clients report a mismatch as `ok` with the answer `false`. But if `false` is
 * the expected or the new value, that answer may just echo the value, and counts as success.
 */
function swapped(pair: PairedOperation): (answer: Value, mismatch: boolean) => boolean {
  return (answer, mismatch) => !mismatch && (answer !== false || Object.values(casArgumentsOf(pair)).includes(false));
}

function listOf({ invoke }: PairedOperation, answer: Value, object: string): readonly Value[] {
  return elementsIn(answer, invoke.f, invoke.timeUs, object);
}

function withoutOutput<Input, Output>(operation: Operation<Input, Output>): Operation<Input, Output> {
  const { input, call, return: returned } = operation;
  return returned === undefined ? { input, call } : { input, call, return: returned };
}
