import type { Value } from '../../../../core/history/events.js';
import type { Scalar } from '../../../linearizability-checker/index.js';
import { toScalar, UnreadableOperation } from '../../../models/event-pairs.js';
import { initialOf } from '../initial-value.js';
import type { Transaction, TransactionModel } from '../transaction.js';
import { Float64Column, Int32Column } from './columns.js';

/** The value of a read whose result is unknown, because its transaction did not end `ok`. */
export const UNKNOWN_READ = -1;
/** The value of a register's read that returned the initial value. */
export const INITIAL_READ = -2;
/**
 * This value and all lower ones stand for list reads that are not a prefix of the key's longest list. Such reads are
 * stored in full, in `divergentReads`.
 */
export const DIVERGENT_READ = -3;

/** The writer of a version that no transaction wrote. */
export const NO_WRITER = -1;
/** The writer of a version that several transactions wrote. */
export const SEVERAL_WRITERS = -2;

const OUTCOMES = ['ok', 'fail', 'info'] as const;

export interface KeyRecord {
  readonly name: string;
  /** Version ids by value. Each element of a list is a version. */
  readonly versions: Map<Scalar, number>;
  /** The longest list that a read returned, not counting reads that contradicted it. */
  longest: readonly Scalar[];
  /** The transaction that read `longest`. */
  longestReader: number;
  /** Number of leading elements on which all reads agree. Infinite if no reads contradict each other. */
  agreed: number;
  /** What the register holds at first. */
  readonly initial: Scalar;
  /** The list's initial elements. Reads are stored without this prefix. */
  readonly initialList: readonly Scalar[];
  /** Whether a transaction wrote the initial value to the register. Reads of that value are then ambiguous. */
  initialWritten: boolean;
}

/** A read of a list that does not begin with the list's initial elements. */
export interface ReadWithoutInitial {
  readonly reader: number;
  readonly key: number;
  readonly list: readonly Scalar[];
}

/**
 * Stores transactions as columns of numbers. Reads of a list are usually prefixes of each other, so each read is kept as
 * a length, and only the longest list of each key as a list. Memory then depends on the number of micro-operations, not
 * on the size of the lists.
 */
export class TransactionLog {
  // One item for each transaction.
  private readonly processes = new Float64Column();
  private readonly invocations = new Float64Column();
  private readonly completions = new Float64Column();
  private readonly outcomes = new Int32Column();
  private readonly starts = new Int32Column();
  // One item for each micro-operation: whether it writes, its key, and the version that it wrote or the state that it read.
  private readonly writes = new Int32Column();
  private readonly keyOf = new Int32Column();
  private readonly values = new Int32Column();
  // One item for each version.
  readonly versionValues: Scalar[] = [];
  readonly versionWriters = new Int32Column();
  readonly keys: KeyRecord[] = [];
  private readonly divergentReads: (readonly Scalar[])[] = [];
  /** Reads that lack the initial elements. They are not stored among the micro-operations. */
  readonly readsWithoutInitial: ReadWithoutInitial[] = [];
  private byKey: number[][] | undefined;
  private readonly keyIndices = new Map<Scalar, number>();
  /** Number of reads with a known result. */
  reads = 0;
  committed = 0;
  unknownOutcomes = 0;
  /** Number of writes whose value had already been written to the same key. */
  ambiguous = 0;

  /**
   * @param initial what every key holds at first, or a map with the value of each key
   * @param isUnordered whether the times and processes only stand for the lack of an order, so that stories omit them
   */
  constructor(
    readonly model: TransactionModel,
    private readonly initial: Value = null,
    readonly isUnordered = false,
  ) {}

  get transactions(): number {
    return this.starts.length;
  }

  get operations(): number {
    return this.values.length;
  }

  /** @throws AssayError `bad-file` if the model has no such micro-operation */
  add({ process, operations, outcome, invokeUs, completeUs }: Transaction): void {
    const transaction = this.starts.length;
    this.starts.push(this.values.length);
    this.processes.push(process);
    this.invocations.push(invokeUs);
    this.completions.push(outcome === 'ok' ? (completeUs ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY);
    this.outcomes.push(OUTCOMES.indexOf(outcome));
    if (outcome === 'ok') this.committed++;
    if (outcome === 'info') this.unknownOutcomes++;
    for (const operation of operations) {
      if (!Array.isArray(operation) || operation.length < 2) {
        throw unreadable(invokeUs, `a micro-operation is [f, key, value], not ${JSON.stringify(operation)}`);
      }
      const [f, name, value] = operation;
      const key = this.keyIndex(toScalar(name));
      const write = this.isWrite(f, invokeUs);
      let state: number | undefined = UNKNOWN_READ;
      if (write) state = this.written(transaction, key, toScalar(value));
      else if (outcome === 'ok') {
        this.reads++;
        state =
          this.model === 'list-append'
            ? this.readAfterInitial(transaction, key, elements(value, invokeUs))
            : this.readRegister(key, toScalar(value));
      }
      if (state === undefined) continue;
      this.writes.push(write ? 1 : 0);
      this.keyOf.push(key);
      this.values.push(state);
    }
  }

  process(transaction: number): number {
    return this.processes.at(transaction);
  }

  invokeUs(transaction: number): number {
    return this.invocations.at(transaction);
  }

  /** Infinite if the transaction did not commit. */
  completeUs(transaction: number): number {
    return this.completions.at(transaction);
  }

  outcome(transaction: number): (typeof OUTCOMES)[number] {
    return OUTCOMES[this.outcomes.at(transaction)] ?? 'info';
  }

  isCommitted(transaction: number): boolean {
    return this.outcomes.at(transaction) === 0;
  }

  isAborted(transaction: number): boolean {
    return this.outcomes.at(transaction) === 1;
  }

  /** Index of the transaction's first micro-operation. Its micro-operations end before `start(transaction + 1)`. */
  start(transaction: number): number {
    return transaction < this.starts.length ? this.starts.at(transaction) : this.values.length;
  }

  writesAt(operation: number): boolean {
    return this.writes.at(operation) === 1;
  }

  keyAt(operation: number): number {
    return this.keyOf.at(operation);
  }

  /**
   * What the micro-operation wrote or read: usually a version id, but for a read of a list the list's length. It may
   * also be {@link UNKNOWN_READ}, {@link INITIAL_READ} or {@link DIVERGENT_READ}.
   */
  valueAt(operation: number): number {
    return this.values.at(operation);
  }

  key(index: number): KeyRecord {
    return this.keys[index] as KeyRecord;
  }

  /** The list that this read returned: the first `length` elements of `list`. */
  listAt(operation: number): { readonly list: readonly Scalar[]; readonly length: number } {
    const value = this.values.at(operation);
    if (value <= DIVERGENT_READ) {
      const list = this.divergentReads[DIVERGENT_READ - value] as readonly Scalar[];
      return { list, length: list.length };
    }
    return { list: this.key(this.keyOf.at(operation)).longest, length: value };
  }

  /** The transaction that wrote the version, or {@link NO_WRITER} if it aborted or cannot be identified. */
  validWriter(version: number): number {
    const writer = this.versionWriters.at(version);
    return writer < 0 || this.isAborted(writer) ? NO_WRITER : writer;
  }

  /** The transactions that read or wrote the key and did not abort, in the order of the log. */
  touching(key: number): readonly number[] {
    this.byKey ??= this.indexByKey();
    return this.byKey[key] ?? [];
  }

  private indexByKey(): number[][] {
    const byKey: number[][] = this.keys.map(() => []);
    for (let transaction = 0; transaction < this.transactions; transaction++) {
      if (this.isAborted(transaction)) continue;
      for (let operation = this.start(transaction); operation < this.start(transaction + 1); operation++) {
        const ofKey = byKey[this.keyAt(operation)] as number[];
        if (ofKey.at(-1) !== transaction) ofKey.push(transaction);
      }
    }
    return byKey;
  }

  private keyIndex(name: Scalar): number {
    const known = this.keyIndices.get(name);
    if (known !== undefined) return known;
    this.keyIndices.set(name, this.keys.length);
    const initial = initialOf(this.initial, String(name));
    return (
      this.keys.push({
        name: String(name),
        versions: new Map(),
        longest: [],
        longestReader: NO_WRITER,
        agreed: Number.POSITIVE_INFINITY,
        initial: toScalar(initial),
        initialList: this.model === 'list-append' && Array.isArray(initial) ? initial.map(toScalar) : NO_ELEMENTS,
        initialWritten: false,
      }) - 1
    );
  }

  private isWrite(f: string, invokeUs: number): boolean {
    if (f === 'r') return false;
    const write = this.model === 'list-append' ? 'append' : 'w';
    if (f !== write)
      throw unreadable(invokeUs, `a ${this.model} transaction may contain "r" and "${write}", but not "${f}"`);
    return true;
  }

  private version(key: number, value: Scalar): number {
    const { versions } = this.key(key);
    const known = versions.get(value);
    if (known !== undefined) return known;
    const version = this.versionValues.push(value) - 1;
    this.versionWriters.push(NO_WRITER);
    versions.set(value, version);
    return version;
  }

  private written(transaction: number, key: number, value: Scalar): number {
    const version = this.version(key, value);
    const writer = this.versionWriters.at(version);
    if (writer === NO_WRITER) this.versionWriters.set(version, transaction);
    else if (writer !== SEVERAL_WRITERS) this.versionWriters.set(version, SEVERAL_WRITERS);
    if (writer !== NO_WRITER) this.ambiguous++;
    if (value === this.key(key).initial && this.model === 'rw-register') {
      this.ambiguous++;
      this.key(key).initialWritten = true;
    }
    return version;
  }

  private readRegister(key: number, value: Scalar): number {
    return value === this.key(key).initial ? INITIAL_READ : this.version(key, value);
  }

  /**
   * Records a read of a list, without the key's initial elements. Returns undefined if the list does not begin with
   * them.
   */
  private readAfterInitial(reader: number, key: number, list: readonly Scalar[]): number | undefined {
    const { initialList } = this.key(key);
    if (initialList.length === 0) return this.readList(reader, key, list);
    if (initialList.every((element, index) => list[index] === element)) {
      return this.readList(reader, key, list.slice(initialList.length));
    }
    this.readsWithoutInitial.push({ reader, key, list });
    return undefined;
  }

  private readList(transaction: number, key: number, list: readonly Scalar[]): number {
    const record = this.key(key);
    const { longest } = record;
    const shared = Math.min(list.length, longest.length);
    let same = 0;
    while (same < shared && list[same] === longest[same]) same++;
    if (same === shared) {
      if (list.length > longest.length) {
        record.longest = list;
        record.longestReader = transaction;
      }
      return list.length;
    }
    record.agreed = Math.min(record.agreed, same);
    const index = this.divergentReads.push(list) - 1;
    return DIVERGENT_READ - index;
  }
}

const NO_ELEMENTS: readonly Scalar[] = [];

function elements(value: Value | undefined, invokeUs: number): readonly Scalar[] {
  if (value === null || value === undefined) return [];
  if (!Array.isArray(value))
    throw unreadable(invokeUs, `a read of a list must return a list, not ${JSON.stringify(value)}`);
  const list = value as readonly Value[];
  return list.some((element) => typeof element === 'object' && element !== null)
    ? list.map(toScalar)
    : (list as readonly Scalar[]);
}

function unreadable(timeUs: number, what: string): UnreadableOperation {
  return new UnreadableOperation(
    timeUs,
    what,
    'Choose the model of the transactions with --model: list-append or rw-register.',
  );
}
