import type { Operation, Outcome, Value } from '../../core/history/events.js';
import { Ledger } from './ledger.js';
import { changed, combine, EMPTY_HASH, EMPTY_LIST_HASH, hashText, hashValue, type StateHash } from './state-hash.js';

/** The content of one key: a value, a list (created by `append`) or a ledger (created by `open`). */
class Cell {
  value: Value = null;
  /** `append` changes this array, so reads return copies. */
  items: Value[] | undefined;
  ledger: Ledger | undefined;
  contentHash = 0;
  /** Hash of the key and its content; 0 before the first write. */
  hash = 0;

  constructor(readonly keyHash: number) {}

  read(): Value {
    return this.items?.slice() ?? this.ledger?.balances() ?? this.value;
  }
}

/**
 * A store's content in a snapshot. Keys are in the order of their first write, which a restored store keeps, so
 * replicas with equal logs write equal snapshots.
 */
export type KvState = ReadonlyArray<
  | readonly [key: string, value: Value]
  | readonly [key: string, items: readonly Value[], kind: 'list']
  | readonly [key: string, balances: Value, kind: 'ledger']
>;

/** Makes the hash of a ledger differ from that of a written value with the same content. */
const LEDGER_BASIS = 0x165667b1;

const DONE: Outcome = { type: 'ok' };
const NOT_A_NUMBER: Outcome = { type: 'fail', error: 'not-a-number' };

/**
 * The replicated key-value store. It is deterministic. A key that was never written has the value null.
 *
 * | `f` | `value` | effect |
 * | --- | --- | --- |
 * | `read` | | returns the value |
 * | `write` | the new value | |
 * | `cas` | `[expected, new]` | writes `new` if the value equals `expected` |
 * | `append`, `add`, `enqueue` | an item | adds the item to the end of the key's list |
 * | `dequeue` | | removes the first item of the key's list and returns it, or null if there is none |
 * | `increment` | a number, or nothing for 1 | adds it to the key's number |
 * | `generate` | | adds 1 to the key's number and returns the result |
 * | `open` | `{ account: balance, … }` | creates a ledger of accounts; an existing ledger stays as it is |
 * | `transfer` | `{ from, to, amount }` | moves money between two accounts, and returns both balances |
 * | `txn` | `[[f, key, value], …]` | executes the steps in order, `r`, `w` and `append`, and returns them with the values read |
 */
export class KvStore {
  private readonly cells = new Map<string, Cell>();
  private total: StateHash = EMPTY_HASH;

  static from(state: KvState): KvStore {
    const store = new KvStore();
    for (const [key, value, kind] of state) {
      if (kind === 'list') for (const item of value as readonly Value[]) store.append(key, item);
      else if (kind === 'ledger') store.open(key, value);
      else store.write(key, value);
    }
    return store;
  }

  get hash(): StateHash {
    return this.total;
  }

  /** Executes one operation. An operation that returns `fail` has changed nothing. */
  execute({ f, key = '', value = null }: Operation): Outcome {
    switch (f) {
      case 'read':
        return { type: 'ok', value: this.read(key) };
      case 'write':
        this.write(key, value);
        return DONE;
      case 'cas': {
        const [expected, next] = Array.isArray(value) ? (value as readonly Value[]) : [];
        if (expected === undefined || next === undefined) return { type: 'fail', error: 'bad-operation' };
        if (!sameValue(this.read(key), expected)) return { type: 'fail', error: 'cas-mismatch' };
        this.write(key, next);
        return DONE;
      }
      case 'append':
      case 'add':
      case 'enqueue':
        return this.append(key, value) ? DONE : { type: 'fail', error: 'not-a-list' };
      case 'open':
        return this.open(key, value);
      case 'transfer':
        return this.transfer(key, value);
      case 'dequeue':
        return this.dequeue(key);
      case 'increment':
        return this.increment(key, value ?? 1) === undefined ? NOT_A_NUMBER : DONE;
      case 'generate': {
        const number = this.increment(key, 1);
        return number === undefined ? NOT_A_NUMBER : { type: 'ok', value: number };
      }
      case 'txn':
        return this.transaction(value);
      default:
        return { type: 'fail', error: `unsupported: ${f}` };
    }
  }

  read(key: string): Value {
    return this.cells.get(key)?.read() ?? null;
  }

  keys(): Iterable<string> {
    return this.cells.keys();
  }

  state(): KvState {
    return Array.from(this.cells, ([key, { value, items, ledger }]) => {
      if (items) return [key, items, 'list'];
      return ledger ? [key, ledger.balances(), 'ledger'] : [key, value];
    });
  }

  private write(key: string, value: Value): void {
    const cell = this.cells.get(key) ?? this.add(key);
    cell.value = value;
    cell.items = undefined;
    cell.ledger = undefined;
    this.holds(cell, hashValue(value));
  }

  /** Returns false if the key has a value that is not a list. */
  private append(key: string, value: Value): boolean {
    let cell = this.cells.get(key);
    if (cell === undefined) {
      cell = this.add(key);
      cell.items = [];
      cell.contentHash = EMPTY_LIST_HASH;
    }
    if (cell.items === undefined) return false;
    cell.items.push(value);
    this.holds(cell, combine(cell.contentHash, hashValue(value)));
    return true;
  }

  private dequeue(key: string): Outcome {
    const cell = this.cells.get(key);
    if (cell === undefined) return { type: 'ok', value: null };
    if (cell.items === undefined) return { type: 'fail', error: 'not-a-list' };
    const value = cell.items.shift() ?? null;
    if (cell.items.length > 0) {
      this.holds(
        cell,
        cell.items.reduce<number>((hash, item) => combine(hash, hashValue(item)), EMPTY_LIST_HASH),
      );
    } else {
      // The list is now empty, so delete the key. A store that is restored from a snapshot has no empty lists either.
      this.total = changed(this.total, cell.hash, 0);
      this.cells.delete(key);
    }
    return { type: 'ok', value };
  }

  /** Returns the sum. Undefined if the key's value or `by` is not a number. */
  private increment(key: string, by: Value): number | undefined {
    const held = this.read(key) ?? 0;
    if (typeof held !== 'number' || typeof by !== 'number') return undefined;
    this.write(key, held + by);
    return held + by;
  }

  private open(key: string, balances: Value): Outcome {
    const ledger = Ledger.open(balances);
    if (ledger === undefined) return { type: 'fail', error: 'bad-operation' };
    const known = this.cells.get(key);
    if (known !== undefined) return known.ledger ? DONE : { type: 'fail', error: 'not-a-ledger' };
    const cell = this.add(key);
    cell.ledger = ledger;
    this.holds(cell, combine(LEDGER_BASIS, ledger.hash));
    return DONE;
  }

  private transfer(key: string, order: Value): Outcome {
    const cell = this.cells.get(key);
    if (cell === undefined) return { type: 'fail', error: 'no-such-account' };
    if (cell.ledger === undefined) return { type: 'fail', error: 'not-a-ledger' };
    const outcome = cell.ledger.transfer(order);
    if (outcome.type === 'ok') this.holds(cell, combine(LEDGER_BASIS, cell.ledger.hash));
    return outcome;
  }

  /** Executes all steps or, if one of them is impossible, none. */
  private transaction(value: Value): Outcome {
    const steps = stepsOf(value);
    if (steps === undefined) return { type: 'fail', error: 'bad-operation' };
    /** For each key that an earlier step writes: whether it then holds a list. */
    const lists = new Map<string, boolean>();
    for (const [f, key] of steps) {
      if (f === 'r') continue;
      const cell = this.cells.get(key);
      const isList = lists.get(key) ?? (cell === undefined || cell.items !== undefined);
      if (f === 'append' && !isList) return { type: 'fail', error: 'not-a-list' };
      lists.set(key, f === 'append');
    }
    const done = steps.map(([f, key, argument]): Value => {
      if (f === 'r') return [f, key, this.read(key)];
      if (f === 'w') this.write(key, argument);
      else this.append(key, argument);
      return [f, key, argument];
    });
    return { type: 'ok', value: done };
  }

  private add(key: string): Cell {
    const cell = new Cell(hashText(key));
    this.cells.set(key, cell);
    return cell;
  }

  private holds(cell: Cell, contentHash: number): void {
    const hash = combine(cell.keyHash, contentHash);
    this.total = changed(this.total, cell.hash, hash);
    cell.contentHash = contentHash;
    cell.hash = hash;
  }
}

type Step = readonly [f: 'r' | 'w' | 'append', key: string, value: Value];

/** The steps of a transaction. Undefined if the value is anything else. */
function stepsOf(value: Value): readonly Step[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const steps: Step[] = [];
  for (const step of value as readonly Value[]) {
    if (!Array.isArray(step)) return undefined;
    const [f, key, argument = null] = step as readonly Value[];
    if ((f !== 'r' && f !== 'w' && f !== 'append') || typeof key !== 'string') return undefined;
    steps.push([f, key, argument]);
  }
  return steps;
}

/** Structural equality of JSON values. */
function sameValue(left: Value, right: Value): boolean {
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return false;
  if (Array.isArray(left) !== Array.isArray(right)) return false;
  const leftEntries = Object.entries(left);
  const rightFields = right as { readonly [key: string]: Value };
  return (
    leftEntries.length === Object.keys(right).length &&
    leftEntries.every(([key, value]) => {
      const other = rightFields[key];
      return other !== undefined && sameValue(value, other);
    })
  );
}
