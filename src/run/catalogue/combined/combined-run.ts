import type { Checker } from '../../../core/contracts/checker.js';
import type { Client } from '../../../core/contracts/client.js';
import type { UnknownLimit, WorkloadContext, WorkloadRun } from '../../../core/contracts/workload.js';
import type { Operation, Outcome } from '../../../core/history/events.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { Random } from '../../../core/kernel/random.js';
import { firstKeyOf, type KeySpace } from './key-space.js';
import { checkersOfPart } from './part-checkers.js';

/** These need no commit, although the checks of liveness take everything but `read` for an update. */
const NO_UPDATES: readonly string[] = ['watch', 'discover', 'renew', 'hold'];

/** One workload of a run that has several. */
export interface Part {
  readonly name: string;
  readonly run: WorkloadRun;
  readonly keys: KeySpace;
  /** How many operations it gets in each round. */
  readonly turns: number;
  readonly isUsers: boolean;
}

/** Several workloads during one run. The key of an operation tells whose it is. */
export class CombinedRun implements WorkloadRun {
  // The run acts on whether a workload has these, so each is present only if a part has it.
  readonly mostUnknown: UnknownLimit | undefined;
  readonly readsOf?: (update: Operation) => Operation[];
  readonly simplerThan?: (operation: Operation) => Iterable<Operation>;
  readonly quietMs?: () => number;
  readonly wrapClient?: (client: Client) => Client;

  private readonly random: Random;
  /** The turns that are left of this round. */
  private round: Part[] = [];
  /** The object that a part has made, by which it may know the operation. */
  private readonly originals = new WeakMap<Operation, Operation>();
  /** The drawn operations that have not ended, each with its part. */
  private readonly open = new Map<Operation, Part>();
  private readonly draws: Map<string, number>;
  /** A part that occupies this many clients passes its turns, so that slow operations cannot starve the other parts. */
  private readonly mostClients: number;

  constructor(
    readonly parts: readonly Part[],
    { random, concurrency }: Pick<WorkloadContext<unknown>, 'random' | 'concurrency'>,
  ) {
    this.random = random.fork('turns of workloads');
    this.draws = new Map(parts.map(({ name }) => [name, 0]));
    this.mostClients = Math.ceil(concurrency / 2);
    const runs = parts.map(({ run }) => run);
    const limits = runs.flatMap(({ mostUnknown }) => mostUnknown ?? []);
    if (limits.length > 0)
      this.mostUnknown = {
        perKey: Math.min(...limits.map(({ perKey }) => perKey)),
        of: limits.flatMap(({ of }) => of),
      };
    if (runs.some((run) => run.readsOf)) this.readsOf = (update) => [...this.derived('readsOf', update)];
    if (runs.some((run) => run.simplerThan)) this.simplerThan = (operation) => this.simpler(operation);
    if (runs.some((run) => run.quietMs)) this.quietMs = () => Math.max(...runs.map((run) => run.quietMs?.() ?? 0));
    if (runs.some((run) => run.wrapClient)) this.wrapClient = (client) => this.wrapped(client);
  }

  /** @param name the part that draws. Default: the one whose turn it is. */
  next(name?: string): Operation {
    const part = this.parts.find((each) => each.name === name) ?? this.nextTurn();
    const operation = this.outer(part, part.run.next());
    this.open.set(operation, part);
    this.draws.set(part.name, this.drawsOf(part.name) + 1);
    return operation;
  }

  learn(operation: Operation, outcome: Outcome): void {
    const part = this.partOf(operation);
    this.open.delete(operation);
    part?.run.learn?.(this.inner(part, operation), part.keys.innerOutcome(operation, outcome));
  }

  renewKeys(): void {
    for (const { run } of this.parts) run.renewKeys?.();
  }

  finalReads(): Operation[] {
    return this.parts.flatMap((part) => part.run.finalReads().map((read) => this.outer(part, read)));
  }

  checkers(): Checker[] {
    return this.parts.flatMap((part) => checkersOfPart(part, (operation) => this.partOf(operation) === part));
  }

  /** How many operations the part of this name has drawn. Infinite if there is no such part, so that nobody waits for more. */
  drawsOf(name: string): number {
    return this.draws.get(name) ?? Number.POSITIVE_INFINITY;
  }

  /** Undefined for an operation of Assay's own, such as the read that waits for the cluster to start. */
  partOf(operation: Operation): Part | undefined {
    const key = firstKeyOf(operation) ?? '';
    const { parts } = this;
    return (
      parts.find(({ keys }) => keys.prefix && key.startsWith(keys.prefix)) ?? parts.find(({ keys }) => !keys.prefix)
    );
  }

  /** Whether the operation's success says nothing about updates, and a part with `readsOf` has some that do. */
  isAside(operation: Operation): boolean {
    const { f } = operation;
    return this.readsOf !== undefined && (NO_UPDATES.includes(f) || (f === 'txn' && onlyReads(operation)));
  }

  /**
   * The part in which to search for an operation of a certain kind. A search skips operations, which would let leases
   * expire, and an audit needs updates that it can read back. So it takes a part with `readsOf` if there is one.
   *
   * @param like an operation whose key is wanted
   * @param takesFirst whether to take the first such part, instead of any
   */
  partToSearch(like: Operation | undefined, takesFirst: boolean): string {
    const owner = like && this.partOf(like);
    if (owner && (owner.run.readsOf || !owner.isUsers)) return owner.name;
    const readable = this.parts.filter(({ run }) => run.readsOf);
    if (readable.length === 0) return this.nextTurn().name;
    return (takesFirst ? (readable[0] as Part) : this.random.pick(readable)).name;
  }

  private nextTurn(): Part {
    const owners = [...this.open.values()];
    const isFree = (part: Part): boolean => owners.filter((each) => each === part).length < this.mostClients;
    for (;;) {
      if (this.round.length === 0)
        this.round = this.random.shuffle(this.parts.flatMap((part) => Array<Part>(part.turns).fill(part)));
      const part = this.round.pop() as Part;
      if (isFree(part) || !this.parts.some(isFree)) return part;
    }
  }

  /** @throws AssayError `plugin` if the operation's key does not show that it is this part's, because no checker would see it */
  private outer(part: Part, own: Operation): Operation {
    const operation = part.keys.outer(own);
    if (this.partOf(operation) !== part) {
      const message = `the operation ${own.f} of workload ${part.name} has no key of its own, so it cannot share a cluster`;
      throw new AssayError('plugin', message, 'Set `runsAlone: true` in that workload.');
    }
    this.originals.set(operation, own);
    return operation;
  }

  private inner(part: Part, operation: Operation): Operation {
    return this.originals.get(operation) ?? part.keys.inner(operation);
  }

  private *derived(how: 'readsOf' | 'simplerThan', operation: Operation): Iterable<Operation> {
    const part = this.partOf(operation);
    if (part) for (const each of part.run[how]?.(this.inner(part, operation)) ?? []) yield this.outer(part, each);
  }

  /** A simpler operation takes the place of the drawn one, of which the run then reports no outcome. */
  private simpler(operation: Operation): Iterable<Operation> {
    this.open.delete(operation);
    return this.derived('simplerThan', operation);
  }

  /** Each part's wrapper gets only that part's operations, with the keys that it knows. */
  private wrapped(client: Client): Client {
    const wrappers = new Map(
      this.parts.map((part) => {
        const { run, keys } = part;
        const invoke = async (own: Operation) => keys.innerOutcome(own, await client.invoke(keys.outer(own)));
        return [part, run.wrapClient?.({ invoke, close: () => {} })];
      }),
    );
    return {
      invoke: async (operation) => {
        const part = this.partOf(operation);
        const wrapper = part && wrappers.get(part);
        if (!wrapper) return await client.invoke(operation);
        return part.keys.outerOutcome(operation, await wrapper.invoke(this.inner(part, operation)));
      },
      close: async () => {
        await Promise.all([...wrappers.values(), client].map(async (each) => await each?.close?.()));
      },
    };
  }
}
