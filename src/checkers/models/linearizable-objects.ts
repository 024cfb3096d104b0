import type { Value } from '../../core/history/events.js';
import type { PairedOperation } from '../../core/history/pairing.js';
import { AssayError } from '../../core/kernel/errors.js';
import {
  appendList,
  type Balances,
  bank,
  casRegister,
  counter,
  fencedLock,
  fifoQueue,
  keyValue,
  type Model,
  mutex,
  reentrantLock,
  type Scalar,
  set,
  stack,
  unorderedQueue,
} from '../linearizability-checker/index.js';
import { balancesOf, bankOperation } from './bank-operations.js';
import { etcdStore } from './etcd-store.js';
import type { PairToOperation } from './event-pairs.js';
import {
  counterOperation,
  expandDrain,
  fencedLockOperation,
  keyValueOperation,
  listOperation,
  lockOperation,
  mutexOperation,
  queueOperation,
  registerOperation,
  setOperation,
  stackOperation,
} from './object-operations.js';

/** How to check one type of object for linearizability. */
export interface ObjectModel<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  /** Turns an invocation and its completion into an operation of the model. */
  readonly interpret: PairToOperation<Input, Output>;
  /** Splits a pair that stands for several operations, such as a queue's `drain`. */
  readonly expand?: (pair: PairedOperation) => readonly PairedOperation[];
  /** For stories: the operation with the result that it has in this state. */
  readonly expected?: (state: State, input: Input) => string;
}

/** A function that works with any model, whatever the types of its states, inputs and outputs. */
export type ModelCallback<Result> = <
  State,
  Input extends { readonly f: string; readonly key?: string },
  Output extends OperationOutput,
>(
  object: ObjectModel<State, Input, Output>,
) => Result;

/** The output of an operation. It cannot be `undefined`, which stands for an unknown output. */
export type OperationOutput = Scalar | readonly Scalar[] | object;

interface ObjectKind {
  /** A short description for the documentation. */
  readonly what: string;
  /** Names of the same model in other tools. */
  readonly aliases?: readonly string[];
  /** @throws AssayError `bad-argument` if the object cannot have this initial value */
  withModel<Result>(run: ModelCallback<Result>, initial: Value | undefined): Result;
}

/** All models for linearizability, by the names that `--model` and `linearizability({ model })` take. */
const OBJECTS = {
  'cas-register': {
    what: 'registers with read, write and compare-and-set',
    aliases: ['register'],
    withModel: (run, initial) => run({ model: casRegister(scalarOf(initial)), interpret: registerOperation }),
  },
  'key-value': {
    what: 'key-value stores with get, put, append (to a string), compare-and-set and delete',
    aliases: ['kv', 'kv-append', 'lin-kv'],
    withModel: (run, initial) => run({ model: keyValue({ initial: scalarOf(initial) }), interpret: keyValueOperation }),
  },
  'append-list': {
    what: 'lists with append and read of the whole list',
    withModel: (run, initial) => run({ model: startingEmpty(appendList(), initial), interpret: listOperation }),
  },
  set: {
    what: 'sets with add, remove, contains and read of the whole set',
    withModel: (run, initial) => run({ model: startingEmpty(set(), initial), interpret: setOperation }),
  },
  'fifo-queue': {
    what: 'first-in-first-out queues with enqueue, dequeue and drain',
    aliases: ['queue'],
    withModel: (run, initial) =>
      run({ model: startingEmpty(fifoQueue(), initial), interpret: queueOperation, expand: expandDrain }),
  },
  'unordered-queue': {
    what: 'queues without an order: each value comes out once',
    withModel: (run, initial) =>
      run({ model: startingEmpty(unorderedQueue(), initial), interpret: queueOperation, expand: expandDrain }),
  },
  stack: {
    what: 'stacks with push and pop',
    withModel: (run, initial) => run({ model: startingEmpty(stack(), initial), interpret: stackOperation }),
  },
  counter: {
    what: 'counters with add, increment, decrement and read',
    withModel: (run, initial) => run({ model: counter(numberOf(initial)), interpret: counterOperation }),
  },
  mutex: {
    what: 'locks with acquire and release; any client may release a lock',
    aliases: ['lock'],
    withModel: (run, initial) => run({ model: startingEmpty(mutex(), initial), interpret: mutexOperation }),
  },
  'reentrant-lock': {
    what: 'locks that the owning client may acquire several times, and must release the same number of times',
    withModel: (run, initial) => run({ model: startingEmpty(reentrantLock(), initial), interpret: lockOperation }),
  },
  'fenced-lock': {
    what: 'locks whose acquire returns a fencing token that always grows',
    withModel: (run, initial) => run({ model: startingEmpty(fencedLock(), initial), interpret: fencedLockOperation }),
  },
  bank: {
    what: 'ledgers of accounts with open (or --initial), transfer and read of all balances',
    aliases: ['transfer'],
    withModel: (run, initial) => run({ model: bank(balancesFrom(initial)), interpret: bankOperation }),
  },
  etcd: {
    what: "etcd's store with ranges, puts, deletes, transactions, leases and revisions",
    withModel: (run, initial) => {
      const { model, interpret } = etcdStore();
      return run({ model: startingEmpty(model, initial), interpret });
    },
  },
} as const satisfies Readonly<Record<string, ObjectKind>>;

export type ObjectName = keyof typeof OBJECTS;

export const OBJECT_NAMES = Object.keys(OBJECTS) as ObjectName[];

export function describeObject(name: ObjectName): string {
  return OBJECTS[name].what;
}

/** The model with this name or alias. */
export function objectNamed(name: string): ObjectName | undefined {
  return OBJECT_NAMES.find((each) => {
    const { aliases = [] }: ObjectKind = OBJECTS[each];
    return each === name || aliases.includes(name);
  });
}

/**
 * Calls `run` with the model of this name. A callback, because the types differ from model to model.
 *
 * @param initial the object's initial value; absent: the model's default
 * @throws AssayError `bad-argument` if the object cannot have this initial value
 */
export function withObjectModel<Result>(
  name: ObjectName,
  initial: Value | undefined,
  run: ModelCallback<Result>,
): Result {
  const kind: ObjectKind = OBJECTS[name];
  return kind.withModel(run, initial);
}

function scalarOf(initial: Value | undefined): Scalar {
  if (initial === undefined) return null;
  if (typeof initial === 'object' && initial !== null) {
    throw badInitial(initial, 'The initial value must be a single value: null, true, a number or a string.');
  }
  return initial;
}

function numberOf(initial: Value | undefined): number {
  if (initial === undefined || initial === null) return 0;
  if (typeof initial !== 'number') throw badInitial(initial, 'The initial value must be a number.');
  return initial;
}

function balancesFrom(initial: Value | undefined): Balances | null {
  if (initial === undefined || initial === null) return null;
  const balances = balancesOf(initial);
  if (balances === undefined)
    throw badInitial(initial, 'The initial value must be a balance for each account: {"a1":100,"a2":100}.');
  return balances;
}

/**
 * Checks that `initial` stands for an empty object, and returns the model. Other tools have several spellings for that:
 * Knossos, for example, starts a mutex as `false`.
 */
function startingEmpty<T extends { readonly name: string }>(model: T, initial: Value | undefined): T {
  const empty =
    initial === undefined || initial === null || initial === false || initial === '' || isEmptyList(initial);
  if (!empty)
    throw badInitial(
      initial,
      `Omit the initial value: with the model ${model.name}, every object starts empty, and every lock starts free.`,
    );
  return model;
}

function isEmptyList(value: Value): boolean {
  return Array.isArray(value) && value.length === 0;
}

function badInitial(initial: Value, wayOut: string): AssayError {
  return new AssayError('bad-argument', `the initial value cannot be ${JSON.stringify(initial)}`, wayOut);
}
