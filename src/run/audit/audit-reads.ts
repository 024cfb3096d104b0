import type { Answer } from '../../core/contracts/system.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { Operation } from '../../core/history/events.js';
import { onlyReads } from '../../core/history/only-reads.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { type Fault, mostHitBy, stallsThread } from '../../core/ports/faults.js';
import type { ActiveFault, FaultInjector } from '../faults/fault-injector.js';
import type { ClientLoad } from '../load/client-load.js';

export interface ReadsContext {
  readonly cluster: { readonly clock: Clock; readonly nodes: readonly NodeId[] };
  readonly workload: Pick<WorkloadRun, 'readsOf'>;
  readonly injector: FaultInjector;
  readonly random: Random;
  readonly load: () => ClientLoad;
}

/** An audit reads the latest keys of its episode. The final reads take all. */
const MOST_KEYS = 16;

/** How many acknowledged updates are read back at once: under each cut, and in the rest of an episode. */
const READ_BACK = 2;

/** The longest gap before a read. It is short, because a stale answer needs a node that has not yet caught up. */
const GAP_US = 500;

/** Long enough for a request to reach the socket of a paused node. */
const ARRIVAL_US = 20_000;

/** Knows which keys were written, and has chosen nodes read them. Ordinary clients soon leave a node that has a fault. */
export class AuditReads {
  /** The reads of this episode's keys, the latest last, by their JSON. */
  private readonly written = new Map<string, Operation>();
  private readonly earlier: Operation[] = [];
  private latestAcknowledged: Operation | undefined;
  /** By the id of a cut, or 0: how many updates were read back. */
  private readonly readBack = new Map<number, number>();
  private isOver = false;

  constructor(private readonly context: ReadsContext) {}

  onOutcome(operation: Operation, { type, node }: Answer): void {
    if (type === 'fail' || onlyReads(operation)) return;
    const reads = this.context.workload.readsOf?.(operation) ?? [];
    for (const read of reads) {
      const name = JSON.stringify(read);
      this.written.delete(name);
      this.written.set(name, read);
    }
    if (type !== 'ok' || reads[0] === undefined) return;
    this.latestAcknowledged = reads[0];
    this.askWhoMayLag(reads[0], node);
  }

  /** Queues a read at each paused node, which answers it when its state is most stale. */
  async beforeHeal(faults: readonly ActiveFault[]): Promise<void> {
    const { cluster, random } = this.context;
    const read = this.latestAcknowledged;
    const paused = faults.flatMap(({ fault }) => (isPause(fault) ? mostHitBy(fault) : []));
    if (read === undefined || paused.length === 0) return;
    void this.ask(read, random.pick(paused));
    await sleep(cluster.clock, ARRIVAL_US);
  }

  /**
   * Asks each node for the keys that were written since {@link endEpisode}, and for an earlier one. A node is asked no
   * more once it has left a read unanswered, or to another node.
   */
  async askEach(): Promise<void> {
    const { cluster, random } = this.context;
    const sample = this.earlier.length > 0 ? [random.pick(this.earlier)] : [];
    const reads = [...[...this.written.values()].slice(-MOST_KEYS).reverse(), ...sample];
    const answerers = await Promise.all(cluster.nodes.map((node) => this.askWhileItAnswers(node, reads)));
    // With one read each, no node has shown the other keys.
    if (!answerers.includes(true)) for (const read of reads.slice(1)) if (!(await this.isServed(read))) return;
  }

  endEpisode(): void {
    this.earlier.push(...this.written.values());
    this.written.clear();
    this.readBack.clear();
  }

  /** Ends with the load, because a schedule lists no later operation. */
  stop(): void {
    this.isOver = true;
  }

  private async askWhileItAnswers(node: NodeId, reads: readonly Operation[]): Promise<boolean> {
    for (const read of reads) {
      const answer = await this.ask(read, node);
      if (answer?.type !== 'ok' || (answer.node ?? node) !== node) return false;
    }
    return true;
  }

  private async isServed(read: Operation): Promise<boolean> {
    return (await this.ask(read))?.type === 'ok';
  }

  /** Reads an update back at a node that is cut off, or else at any other than the one that has acknowledged it. */
  private askWhoMayLag(read: Operation, acknowledger: NodeId | undefined): void {
    const { cluster, injector, random } = this.context;
    const cut = injector.faults.findLast(({ fault }) => fault.kind === 'cut');
    const others = (cut ? mostHitBy(cut.fault) : cluster.nodes).filter((node) => node !== acknowledger);
    const times = this.readBack.get(cut?.id ?? 0) ?? 0;
    if (others.length === 0 || times >= READ_BACK) return;
    this.readBack.set(cut?.id ?? 0, times + 1);
    void this.ask(read, random.pick(others));
  }

  private async ask(read: Operation, node?: NodeId): Promise<Answer | undefined> {
    const { cluster, random, load } = this.context;
    await sleep(cluster.clock, random.int(1, GAP_US));
    return this.isOver ? undefined : await load().ask(node === undefined ? read : { ...read, node });
  }
}

function isPause(fault: Fault): boolean {
  return fault.kind === 'pause' && !stallsThread(fault);
}
