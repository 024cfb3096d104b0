import type {
  IsolationLevel,
  MicroOperation,
  Transaction,
  TransactionModel,
} from '../../../../../src/checkers/history/transactions/index.js';

/**
 * Decides by brute force whether the level allows this history. It tries every set of transactions with an unknown
 * outcome that may have taken effect, and every order of all transactions that did. It follows the definitions
 * directly, and works for a handful of transactions.
 *
 * - read uncommitted, read committed, repeatable read: PL-1, PL-2 and PL-2.99 of Adya, Liskov & O'Neil (ICDE 2000, §5).
 * Each level forbids cycles of certain dependencies, which always include write dependencies. A graph without such a
 * cycle has an order in which all these dependencies point forward, and each key's versions follow this order.
 * - snapshot isolation: Berenson et al. (SIGMOD 1995, §4.2), first committer wins. A snapshot may be old (Elnikety,
 * Zwaenepoel & Pedone, SRDS 2005: generalized snapshot isolation).
 * - serializable: Papadimitriou (JACM 1979): the results of a serial execution.
 * - strong session serializable: the order also respects each session (Daudjee & Salem, ICDE 2004).
 * - strict serializable: the order also respects real time (Papadimitriou 1979, §5; Herlihy & Wing 1990, §3.2).
 */
export function isAllowed(
  model: TransactionModel,
  transactions: readonly Transaction[],
  level: IsolationLevel,
): boolean {
  const fits = FITS[level];
  return choices(transactions).some((happened) =>
    orders(happened).some((order) => fits({ model, order, transactions })),
  );
}

interface Explanation {
  readonly model: TransactionModel;
  /** The transactions that took effect, in the order that is tried. */
  readonly order: readonly Transaction[];
  /** All transactions, including those without an effect. */
  readonly transactions: readonly Transaction[];
}

const FITS: Readonly<Record<IsolationLevel, (explanation: Explanation) => boolean>> = {
  'read-uncommitted': (explanation) => readsWhatWasWritten(explanation) && agreesWithReads(explanation),
  'read-committed': (explanation) => readsCommitted(explanation, false),
  'repeatable-read': (explanation) => readsCommitted(explanation, true),
  'snapshot-isolation': readsSnapshots,
  serializable: isSerial,
  'strong-session-serializable': (explanation) => keepsOrder(explanation, false) && isSerial(explanation),
  'strict-serializable': (explanation) => keepsOrder(explanation, true) && isSerial(explanation),
};

function choices(transactions: readonly Transaction[]): Transaction[][] {
  let sets = [transactions.filter(({ outcome }) => outcome === 'ok')];
  for (const unknown of transactions.filter(({ outcome }) => outcome === 'info')) {
    sets = sets.flatMap((set) => [set, [...set, unknown]]);
  }
  return sets;
}

function orders(items: readonly Transaction[]): Transaction[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((first) => orders(items.filter((item) => item !== first)).map((rest) => [first, ...rest]));
}

type State = ReadonlyMap<string, Held>;
/** The value of a register, or all elements of a list, as JSON. */
type Held = string;

const isWrite = ([f]: MicroOperation) => f !== 'r';
const nothing = (model: TransactionModel): Held => (model === 'list-append' ? '[]' : 'null');
const keyOf = ([, key]: MicroOperation) => JSON.stringify(key);
const found = (model: TransactionModel, [, , value]: MicroOperation): Held =>
  JSON.stringify(value ?? JSON.parse(nothing(model)));

function after(model: TransactionModel, held: Held, [, , value]: MicroOperation): Held {
  return JSON.stringify(model === 'list-append' ? [...JSON.parse(held), value] : value);
}

/** The state after the transaction. Undefined if one of its reads does not match the state. */
function run(model: TransactionModel, before: State, { operations, outcome }: Transaction): State | undefined {
  const state = new Map(before);
  for (const step of operations) {
    const held = state.get(keyOf(step)) ?? nothing(model);
    if (isWrite(step)) state.set(keyOf(step), after(model, held, step));
    else if (outcome === 'ok' && held !== found(model, step)) return undefined;
  }
  return state;
}

function isSerial({ model, order }: Explanation): boolean {
  let state: State | undefined = new Map();
  for (const transaction of order) {
    state = run(model, state, transaction);
    if (state === undefined) return false;
  }
  return true;
}

function keepsOrder({ order }: Explanation, realTime: boolean): boolean {
  return order.every((later, index) => order.slice(0, index).every((earlier) => !precedes(later, earlier, realTime)));
}

/**
 * Whether the first transaction must come before the second. Events at the same time are concurrent, unless they are of
 * one process.
 */
function precedes(first: Transaction, second: Transaction, realTime: boolean): boolean {
  if (first.completeUs === undefined || first.outcome !== 'ok') return false;
  if (first.process === second.process && first.completeUs <= second.invokeUs) {
    return first.invokeUs < second.invokeUs || first.completeUs < (second.completeUs ?? Number.POSITIVE_INFINITY);
  }
  return realTime && first.completeUs < second.invokeUs;
}

/**
 * Whether each transaction reads from an earlier state, since which no other transaction has written the keys that it
 * writes.
 */
function readsSnapshots({ model, order }: Explanation): boolean {
  const states: State[] = [new Map()];
  return order.every((transaction, index) => {
    const written = keysWritten(transaction);
    const reads = states.some(
      (snapshot, taken) =>
        run(model, snapshot, transaction) !== undefined &&
        order.slice(taken, index).every((since) => [...keysWritten(since)].every((key) => !written.has(key))),
    );
    const writes = { ...transaction, operations: transaction.operations.filter(isWrite) };
    states.push(run(model, states.at(-1) as State, writes) as State);
    return reads;
  });
}

function keysWritten({ operations }: Transaction): Set<string> {
  return new Set(operations.filter(isWrite).map(keyOf));
}

interface Version {
  readonly held: Held;
  /** Place in the order of the transaction that wrote the version; -1 for the initial version. */
  readonly writer: number;
  /** The step that wrote the version, and whether it was the transaction's last write to the key. */
  readonly step: number;
  readonly final: boolean;
}

/**
 * Whether every read finds the last version of an earlier transaction (no G1a, G1b, G1c), or a version that its own
 * transaction had written before. With `repeatable`, transactions that overwrite a read version must come after the
 * reader (no G2-item). In Elle's consistency model, these levels do not require that a transaction sees its own writes;
 * Cerone's axiom INT does.
 */
function readsCommitted({ model, order }: Explanation, repeatable: boolean): boolean {
  return order.every(({ outcome, operations }, reader) =>
    operations.every((read, step) => {
      if (outcome !== 'ok' || isWrite(read)) return true;
      const versions = versionsOf(model, order, keyOf(read));
      return versions.some(({ held, writer, step: written, final }) => {
        if (held !== found(model, read)) return false;
        if (writer === reader) return written < step;
        if (!final || writer > reader) return false;
        const overwriter = versions.find((next) => next.writer > writer)?.writer ?? reader;
        return !repeatable || overwriter >= reader;
      });
    }),
  );
}

function versionsOf(model: TransactionModel, order: readonly Transaction[], key: string): Version[] {
  const versions: Version[] = [{ held: nothing(model), writer: -1, step: -1, final: true }];
  for (const [writer, { operations }] of order.entries()) {
    const steps = [...operations.entries()].filter(([, step]) => isWrite(step) && keyOf(step) === key);
    for (const [index, [step, write]] of steps.entries()) {
      const held = after(model, versions.at(-1)?.held ?? nothing(model), write);
      versions.push({ held, writer, step, final: index === steps.length - 1 });
    }
  }
  return versions;
}

/**
 * Whether every read finds a value that some transaction wrote. PL-1 requires nothing else of reads, so the value may
 * have been rolled back.
 */
function readsWhatWasWritten({ model, transactions }: Explanation): boolean {
  return transactions.every(({ outcome, operations }) =>
    operations.every((read) => {
      if (outcome !== 'ok' || isWrite(read)) return true;
      const written = transactions.flatMap((each) =>
        each.operations.filter((step) => isWrite(step) && keyOf(step) === keyOf(read)).map((step) => step[2]),
      );
      const value = JSON.parse(found(model, read));
      if (model === 'rw-register') return value === null || written.includes(value);
      return (value as unknown[]).every((element) => {
        const times = (list: readonly unknown[]) => list.filter((each) => each === element).length;
        return times(value) <= times(written);
      });
    }),
  );
}

/**
 * Whether the order agrees with what the reads show about it. PL-1 forbids cycles of write dependencies (G0). Reads of
 * a register do not show the order of its writes. Reads of a list show that its elements were appended first and in
 * this order, unless other reads contradict it.
 */
function agreesWithReads({ model, order, transactions }: Explanation): boolean {
  if (model === 'rw-register') return true;
  const writes = order.flatMap(({ operations }, writer) =>
    operations.filter(isWrite).map((step) => ({ writer, key: keyOf(step), element: step[2] })),
  );
  return [...new Set(writes.map(({ key }) => key))].every((key) => {
    const reads = transactions.flatMap(({ outcome, operations }) =>
      operations
        .filter((step) => outcome === 'ok' && !isWrite(step) && keyOf(step) === key)
        .map((step) => JSON.parse(found(model, step)) as unknown[]),
    );
    const longest = reads.reduce((long, read) => (read.length > long.length ? read : long), []);
    const contradicted = (length: number) =>
      reads.some((read) => read.slice(0, length).some((element, index) => element !== longest[index]));
    let agreed = longest.length;
    while (contradicted(agreed)) agreed--;
    const ofKey = writes.filter((write) => write.key === key);
    const position = ({ element }: (typeof ofKey)[number]) => {
      const index = longest.slice(0, agreed).indexOf(element);
      return index === -1 ? agreed : index;
    };
    return ofKey.every((left) =>
      ofKey.every((right) => position(left) >= position(right) || left.writer <= right.writer),
    );
  });
}
