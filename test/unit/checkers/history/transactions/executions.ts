import type {
  IsolationLevel,
  MicroOperation,
  Transaction,
  TransactionModel,
} from '../../../../../src/checkers/history/transactions/index.js';
import { Random } from '../../../../../src/core/kernel/random.js';

export interface ExecutionShape {
  readonly model: TransactionModel;
  readonly level: Exclude<IsolationLevel, 'repeatable-read'>;
  readonly transactions: number;
  readonly clients: number;
  readonly keys: number;
  /** Maximum number of micro-operations in a transaction. */
  readonly steps: number;
  /** Shares of transactions that abort, and whose outcome the client never learns. */
  readonly aborts: number;
  readonly crashes: number;
}

interface Planned {
  readonly write: boolean;
  readonly key: number;
  readonly value: number;
}

interface Running {
  readonly process: number;
  readonly plan: readonly Planned[];
  readonly invokeUs: number;
  /** For snapshot isolation: the number of commits that the transaction sees. */
  readonly snapshot: number;
  readonly done: MicroOperation[];
  readonly own: Map<number, unknown[]>;
  crashed: boolean;
}

/**
 * Executes transactions on a small store with the given isolation level. Clients take turns at random after each
 * micro-operation. Some transactions abort. Some continue after their client has crashed. Some events have the same
 * time.
 */
export function execute(seed: number, shape: ExecutionShape): Transaction[] {
  const random = new Random(seed);
  const history = new Store(random, shape).run();
  if (shape.level === 'strong-session-serializable') return withShiftedProcesses(random, history);
  if (shape.level === 'serializable') return withShuffledPlaces(random, history);
  return history;
}

/** Changes one result or swaps two, so that the history may violate the level. */
export function spoil(seed: number, history: readonly Transaction[]): Transaction[] {
  const random = new Random(seed);
  const reads = history.flatMap(({ outcome, operations }, transaction) =>
    outcome !== 'ok' ? [] : operations.flatMap(([f], step) => (f === 'r' ? [{ transaction, step }] : [])),
  );
  if (reads.length === 0) return [...history];
  const victim = random.pick(reads);
  const answer = (place: typeof victim) => history[place.transaction]?.operations[place.step] as MicroOperation;
  const [f, key, found] = answer(victim);
  const others = reads.map(answer).filter(([, other]) => other === key);
  const values = history.flatMap(({ operations }) =>
    operations.flatMap(([each, other, value]) => (each !== 'r' && other === key ? [value] : [])),
  );
  const registers = history.some(({ operations }) => operations.some(([each]) => each === 'w'));
  const list = registers ? undefined : ((found ?? []) as number[]);
  const changes: readonly (() => MicroOperation[2])[] = [
    () => random.pick(others)[2],
    () => (list ? list.slice(0, -1) : null),
    () => (list ? [...list, random.pick([...values, 99])] : random.pick([...values, 99])),
    () => (list ? random.shuffle(list) : random.pick([...values, null])),
  ];
  const changed: MicroOperation = [f, key, random.pick(changes)() ?? null];
  return history.map((transaction, index) =>
    index !== victim.transaction
      ? transaction
      : {
          ...transaction,
          operations: transaction.operations.map((operation, step) => (step === victim.step ? changed : operation)),
        },
  );
}

class Store {
  /** All committed states of the keys, oldest first. Each has the values that were written to a key, in order. */
  private readonly states: ReadonlyMap<number, unknown[]>[] = [new Map()];
  private readonly locks = new Map<number, Running>();
  private readonly history: Transaction[] = [];
  private readonly zombies: Running[] = [];
  private now = 0;
  private begun = 0;
  private values = 0;
  private processes: number;

  constructor(
    private readonly random: Random,
    private readonly shape: ExecutionShape,
  ) {
    this.processes = shape.clients;
  }

  run(): Transaction[] {
    const { random, shape } = this;
    const clients = Array.from({ length: shape.clients }, (_, process) => ({
      process,
      running: undefined as Running | undefined,
      finished: undefined as Transaction | undefined,
    }));
    for (;;) {
      if (random.chance(0.6)) this.now++;
      const zombie = this.zombies.length > 0 && random.chance(0.1) ? random.pick(this.zombies) : undefined;
      if (zombie) {
        if (this.step(zombie)) this.zombies.splice(this.zombies.indexOf(zombie), 1);
        continue;
      }
      const open = clients.filter(({ running, finished }) => running ?? finished ?? this.begun < shape.transactions);
      if (open.length === 0) break;
      const client = random.pick(open);
      if (client.finished) {
        // The completion is later than the invocation. Otherwise the order of two transactions of one process could be
        // unknown.
        if (this.now === client.finished.invokeUs) this.now++;
        this.history.push({ ...client.finished, completeUs: this.now });
        client.finished = undefined;
      } else if (!client.running) client.running = this.begin(client.process);
      else if (random.chance(shape.crashes / shape.steps)) {
        client.running.crashed = true;
        if (random.chance(0.5)) this.zombies.push(client.running);
        else this.release(client.running);
        this.record(client.running, 'info');
        client.running = undefined;
        client.process = this.processes++;
      } else {
        const outcome = this.step(client.running);
        if (!outcome) continue;
        if (random.chance(shape.crashes / 2)) {
          client.running.crashed = true;
          this.record(client.running, 'info');
          client.process = this.processes++;
        } else client.finished = this.transaction(client.running, outcome);
        client.running = undefined;
      }
    }
    return random.chance(0.5) ? this.history : random.shuffle(this.history);
  }

  private begin(process: number): Running {
    this.begun++;
    const { random, shape } = this;
    const plan = Array.from({ length: random.int(1, shape.steps) }, () => ({
      write: random.chance(0.5),
      key: random.int(1, shape.keys),
      value: ++this.values,
    }));
    const newest = this.states.length - 1;
    // Generalized snapshot isolation: a snapshot may be old.
    const snapshot = random.chance(0.7) ? newest : random.int(0, newest);
    return { process, plan, invokeUs: this.now, snapshot, done: [], own: new Map(), crashed: false };
  }

  /** Executes one micro-operation, or ends the transaction. @returns the outcome if it ended */
  private step(running: Running): 'ok' | 'fail' | undefined {
    const { random, shape } = this;
    const atOnce =
      shape.level === 'strict-serializable' ||
      shape.level === 'serializable' ||
      shape.level === 'strong-session-serializable';
    if (!atOnce && running.done.length < running.plan.length) {
      if (this.perform(running)) return undefined;
      this.release(running);
      return 'fail';
    }
    if (random.chance(shape.aborts)) {
      this.release(running);
      return 'fail';
    }
    while (running.done.length < running.plan.length) this.perform(running);
    if (shape.level === 'snapshot-isolation' && this.conflicts(running)) return 'fail';
    const newest = new Map(this.newest());
    for (const [key, own] of running.own) newest.set(key, [...(newest.get(key) ?? []), ...own]);
    this.states.push(newest);
    this.release(running);
    return 'ok';
  }

  /** @returns false if another transaction holds the lock, so that this one must abort */
  private perform(running: Running): boolean {
    const { level, model } = this.shape;
    const { write, key, value } = running.plan[running.done.length] as Planned;
    const own = running.own.get(key) ?? [];
    const locking = level === 'read-committed' || level === 'read-uncommitted';
    if (write) {
      const holder = this.locks.get(key);
      if (locking && holder && holder !== running) return false;
      if (locking) this.locks.set(key, running);
      running.own.set(key, [...own, value]);
      running.done.push([model === 'list-append' ? 'append' : 'w', key, value]);
      return true;
    }
    const state = level === 'snapshot-isolation' ? this.states[running.snapshot] : this.newest();
    const dirty = level === 'read-uncommitted' ? (this.locks.get(key)?.own.get(key) ?? []) : own;
    const values = [...(state?.get(key) ?? []), ...dirty];
    const found =
      model === 'list-append'
        ? values.length === 0 && this.random.chance(0.5)
          ? null
          : values
        : (values.at(-1) ?? null);
    running.done.push(['r', key, found as MicroOperation[2]]);
    return true;
  }

  private newest(): ReadonlyMap<number, unknown[]> {
    return this.states.at(-1) as ReadonlyMap<number, unknown[]>;
  }

  /** Whether another transaction has written one of these keys since the snapshot: the first committer wins. */
  private conflicts({ own, snapshot }: Running): boolean {
    return [...own.keys()].some(
      (key) => (this.states[snapshot]?.get(key)?.length ?? 0) !== (this.newest().get(key)?.length ?? 0),
    );
  }

  private release(running: Running): void {
    for (const [key, holder] of this.locks) if (holder === running) this.locks.delete(key);
  }

  private record(running: Running, outcome: 'info'): void {
    this.history.push(this.transaction(running, outcome));
  }

  /** The transaction as its client knows it: without results if it did not commit. */
  private transaction({ process, invokeUs, plan, done }: Running, outcome: Transaction['outcome']): Transaction {
    if (outcome === 'ok') return { process, operations: [...done], outcome, invokeUs };
    const write = this.shape.model === 'list-append' ? 'append' : 'w';
    const asked = plan.map(
      (step): MicroOperation => (step.write ? [write, step.key, step.value] : ['r', step.key, null]),
    );
    return { process, operations: asked, outcome, invokeUs };
  }
}

/** Shifts the times of each process by a random amount. The order within a process stays the same. */
function withShiftedProcesses(random: Random, history: readonly Transaction[]): Transaction[] {
  const shifts = new Map<number, number>();
  return history.map((transaction) => {
    const { process, invokeUs, completeUs } = transaction;
    const shift = shifts.get(process) ?? random.int(0, 30);
    shifts.set(process, shift);
    return {
      ...transaction,
      invokeUs: invokeUs + shift,
      ...(completeUs !== undefined && { completeUs: completeUs + shift }),
    };
  });
}

/** Exchanges processes and times at random among the transactions with a known outcome. */
function withShuffledPlaces(random: Random, history: readonly Transaction[]): Transaction[] {
  const places = random.shuffle(history.filter(({ outcome }) => outcome !== 'info'));
  let next = 0;
  return history.map((transaction) => {
    if (transaction.outcome === 'info') return transaction;
    const { process, invokeUs, completeUs } = places[next++] as Transaction;
    return { ...transaction, process, invokeUs, ...(completeUs !== undefined && { completeUs }) };
  });
}
