import type { Answer } from '../../../core/contracts/system.js';
import type { WorkloadRun } from '../../../core/contracts/workload.js';
import type { Operation } from '../../../core/history/events.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Random } from '../../../core/kernel/random.js';
import { type Clock, sleep } from '../../../core/ports/clock.js';
import { type Fault, nodesMostHitBy, stallsThread } from '../../../core/ports/faults.js';
import type { ActiveFault, FaultInjector } from '../../cluster/fault-injector.js';
import type { ClientLoad } from '../../load/client-load.js';
import type { TargetedOperation } from '../../load/targeted-operation.js';

export interface ReadsContext {
  readonly cluster: { readonly clock: Clock; readonly nodes: readonly NodeId[] };
  readonly workload: Pick<WorkloadRun, 'readsOf'>;
  readonly injector: FaultInjector;
  readonly random: Random;
  readonly load: () => ClientLoad;
}

/** Reads by their JSON, the latest last. */
type Reads = Map<string, Operation>;

/** An audit reads the latest keys of these kinds. The final reads take all. */
const MOST_KEYS = { written: 16, uncertain: 4, unseen: 16, deleted: 12 } as const;

/** How many acknowledged updates are read back at once: under each cut, and in the rest of an episode. */
const READ_BACK = 2;

/** How many reads a new leader gets concurrently. */
const AT_ONCE = 5;

/** The longest gap before a read. It is short, because a stale answer needs a node that has not yet caught up. */
const GAP_US = 500;

/** Long enough for a request to reach the socket of a paused node. */
const ARRIVAL_US = 20_000;

/** Knows which keys were written, and has chosen nodes read them. Ordinary clients soon leave a node that has a fault. */
export class AuditReads {
  /** For the keys of this episode. */
  private readonly written: Reads = new Map();
  private readonly uncertain: Reads = new Map();
  /** By node: for the keys that were written since it was last asked as a new leader. */
  private readonly unseen: ReadonlyMap<NodeId, Reads>;
  /** The reads that follow a delete. */
  private readonly ofDeletes = new WeakSet<Operation>();
  private readonly earlier: Operation[] = [];
  private latestAcknowledged: Operation | undefined;
  /** By the id of a cut, or 0: how many updates were read back. */
  private readonly readBack = new Map<number, number>();
  /** How many of the `earlier` reads are from before the latest crash of all nodes. */
  private beforeCrash = 0;
  private isOver = false;

  constructor(private readonly context: ReadsContext) {
    this.unseen = new Map(context.cluster.nodes.map((node) => [node, new Map()]));
  }

  /** @param readsBack whether some updates are read back at once */
  onOutcome(operation: Operation, { type, node }: Answer, readsBack: boolean): void {
    if (type === 'fail' || onlyReads(operation)) return;
    const reads = this.context.workload.readsOf?.(operation) ?? [];
    for (const read of reads) remember(this.written, read);
    if (operation.f === 'delete') for (const read of reads) this.ofDeletes.add(read);
    if (type !== 'ok' || reads[0] === undefined) return;
    for (const unseen of this.unseen.values()) for (const read of reads) remember(unseen, read);
    this.latestAcknowledged = reads[0];
    if (readsBack) this.askWhoMayLag(reads[0], node);
  }

  /** Queues a read at each paused node, which answers it when its state is most stale. */
  async beforeHeal(faults: readonly ActiveFault[]): Promise<void> {
    const { cluster, random } = this.context;
    const read = this.latestAcknowledged;
    const paused = faults.flatMap(({ fault }) => (isPause(fault) ? nodesMostHitBy(fault) : []));
    if (read === undefined || paused.length === 0) return;
    void this.valueAt(random.pick(paused), read);
    await sleep(cluster.clock, ARRIVAL_US);
  }

  /** Has the key of an update read until after the next crash, because a node may apply it when it reloads its log. */
  noteUncertain(update: Operation): void {
    for (const read of this.context.workload.readsOf?.(update) ?? []) remember(this.uncertain, read);
  }

  /**
   * Asks each node for the keys that were written since {@link endEpisode}, for those in doubt, and for an earlier one. A
   * node is asked no more once it has left a read unanswered, or to another node.
   */
  async askEach(): Promise<void> {
    const { cluster, random } = this.context;
    const sample = this.earlier.length > 0 ? [random.pick(this.earlier)] : [];
    const named = new Map([
      ...this.latest(this.written, MOST_KEYS.written),
      ...this.latest(this.uncertain, MOST_KEYS.uncertain),
    ]);
    const reads = [...named.values(), ...sample];
    const shown = await Promise.all(cluster.nodes.map((node) => this.askWhileItAnswers(node, reads)));
    // With one read each, no node has shown the other keys.
    if (shown.every(({ length }) => length < reads.length))
      for (const read of reads.slice(1)) if ((await this.ask(read))?.type !== 'ok') break;
    // Reads that overlap may differ if an update with an unknown outcome takes effect between them. Later ones may not.
    const disputed = reads.filter((_, index) => new Set(shown.flatMap((values) => values[index] ?? [])).size > 1);
    if (disputed.length > 0) await Promise.all(cluster.nodes.map((node) => this.askWhileItAnswers(node, disputed)));
  }

  /** Asks the node for the key of the latest acknowledged update. */
  async askLatest(node: NodeId): Promise<void> {
    if (this.latestAcknowledged) await this.valueAt(node, this.latestAcknowledged);
  }

  /** Asks the node for the latest keys that it has not shown since they were written. */
  async askUnseen(node: NodeId): Promise<void> {
    const unseen: Reads = this.unseen.get(node) ?? new Map();
    const [first, ...others] = this.latest(unseen, MOST_KEYS.unseen).values();
    if (first === undefined || (await this.valueAt(node, first)) === undefined) return;
    unseen.clear();
    for (let from = 0; from < others.length; from += AT_ONCE)
      await Promise.all(others.slice(from, from + AT_ONCE).map((read) => this.valueAt(node, read)));
  }

  /** Treats the keys of the episodes since the last crash as this one's oldest. No node has had to load them from its disk. */
  recallSinceCrash(): void {
    for (const read of [...this.earlier.splice(this.beforeCrash), ...this.written.values()])
      remember(this.written, read);
  }

  endEpisode(hasCrashed: boolean): void {
    this.earlier.push(...this.written.values());
    this.written.clear();
    this.readBack.clear();
    if (!hasCrashed) return;
    this.uncertain.clear();
    this.beforeCrash = this.earlier.length;
  }

  /** Ends with the load, because a schedule lists no later operation. */
  stop(): void {
    this.isOver = true;
  }

  /** The value as JSON. Undefined if the node does not answer, or leaves that to another. */
  async valueAt(node: NodeId, read: Operation): Promise<string | undefined> {
    const answer = await this.ask({ ...read, node });
    return answer?.type === 'ok' && (answer.node ?? node) === node ? JSON.stringify(answer.value ?? null) : undefined;
  }

  /** Undefined if the request is dropped, or the load has ended. */
  async ask(request: Operation | TargetedOperation): Promise<Answer | undefined> {
    const { cluster, random, load } = this.context;
    await sleep(cluster.clock, random.int(1, GAP_US));
    return this.isOver ? undefined : await load().ask(request);
  }

  /** Resolves with the values that the node has shown, as JSON. */
  async askWhileItAnswers(node: NodeId, reads: readonly Operation[]): Promise<string[]> {
    const values: string[] = [];
    for (const read of reads) {
      const value = await this.valueAt(node, read);
      if (value === undefined) break;
      values.push(value);
    }
    return values;
  }

  /** The latest first. Deleted keys have their own limit, so that neither kind displaces the other. */
  private latest(reads: Reads, most: number): Reads {
    const those = (isDeleted: boolean) => [...reads].filter(([, read]) => this.ofDeletes.has(read) === isDeleted);
    return new Map([...those(true).slice(-MOST_KEYS.deleted), ...those(false).slice(-most)].reverse());
  }

  /** Reads an update back at a node that is cut off, or else at any other than the one that has acknowledged it. */
  private askWhoMayLag(read: Operation, acknowledger: NodeId | undefined): void {
    const { cluster, injector, random } = this.context;
    const cut = injector.faults.findLast(({ fault }) => fault.kind === 'cut');
    const others = (cut ? nodesMostHitBy(cut.fault) : cluster.nodes).filter((node) => node !== acknowledger);
    const times = this.readBack.get(cut?.id ?? 0) ?? 0;
    if (others.length === 0 || times >= READ_BACK) return;
    this.readBack.set(cut?.id ?? 0, times + 1);
    void this.valueAt(random.pick(others), read);
  }
}

function isPause(fault: Fault): boolean {
  return fault.kind === 'pause' && !stallsThread(fault);
}

function remember(reads: Reads, read: Operation): void {
  const name = JSON.stringify(read);
  reads.delete(name);
  reads.set(name, read);
}
