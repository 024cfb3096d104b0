import type { Answer } from '../../../core/contracts/system.js';
import type { FaultEvent, Operation } from '../../../core/history/events.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { usFromMs } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import type { ActiveFault } from '../../cluster/fault-injector.js';
import { updateForNode } from '../../load/targeted-operation.js';
import type { AuditReads, ReadsContext } from './audit-reads.js';

interface QuorumsContext extends ReadsContext {
  readonly quorum: number;
  readonly renewKeys: () => void;
  readonly signal: AbortSignal;
}

/** Kills these nodes, or cuts them off. */
export type KillOrIsolate = (nodes: readonly NodeId[]) => Promise<ActiveFault[]>;

interface Key {
  readonly read: Operation;
  readonly updates: number;
  /** The node that had a held thread during one of them. */
  readonly suspect: NodeId | undefined;
}

/** On so many fresh keys, each node that is present gets an update at the same time. */
const CONTESTED_KEYS = 8;

/** How many keys are read: those that were updated during a hold, and then the latest with several updates. */
const MOST_KEYS = 40;

/** The pauses before the first read of a quorum. Its nodes have just returned, and must connect. */
const PAUSES_MS = [20, 50, 100, 200, 400, 800, 1600, 3200];

/**
 * Shows what one replica of a store without a leader has lost. Any good copy in a read's quorum masks that loss, and the read
 * may repair it. So the spare nodes miss all updates of an episode. They then form a quorum with one of the other nodes after
 * the other, and each key has its first read in one of these quorums: in that of the node whose thread was held, if any was.
 */
export class BareQuorumAudit {
  /** The nodes that miss the updates of the episode in progress. */
  absent: readonly NodeId[] = [];
  /** The faults that keep each node away now. */
  private readonly away = new Map<NodeId, ActiveFault[]>();
  private readonly heals = new Map<NodeId, Promise<void>>();
  /** By the JSON of their read: the keys that were updated meanwhile. */
  private readonly updated = new Map<string, Key>();
  /** The node that has a held thread now. */
  private held: NodeId | undefined;

  constructor(
    private readonly context: QuorumsContext,
    private readonly reads: AuditReads,
  ) {}

  onOutcome(operation: Operation, { type }: Answer): void {
    if (this.absent.length === 0 || type === 'fail' || onlyReads(operation)) return;
    for (const read of this.context.workload.readsOf?.(operation) ?? []) {
      const name = JSON.stringify(read);
      const { updates = 0, suspect = this.held } = this.updated.get(name) ?? {};
      this.updated.set(name, { read, updates: updates + 1, suspect });
    }
  }

  onFault({ phase, at }: FaultEvent): void {
    this.held = phase === 'inject' ? at?.node : undefined;
  }

  /** Call before the faults of the episode. */
  async begin(takeAway: KillOrIsolate): Promise<void> {
    const { cluster, quorum, random, renewKeys } = this.context;
    const spare = Math.max(0, Math.min(cluster.nodes.length - quorum, quorum - 1));
    const absent = random.shuffle(cluster.nodes).slice(0, spare);
    await this.keepAway(absent, takeAway);
    this.absent = absent;
    renewKeys();
  }

  /** Call when they are healed. Returns the reads that later quorums must answer too, and leaves all nodes up. */
  async end(takeAway: KillOrIsolate): Promise<{ readonly reads: Operation[]; readonly nodes: NodeId[] }> {
    const { cluster, injector, random, load, signal } = this.context;
    const { absent } = this;
    const present = random.shuffle(cluster.nodes.filter((node) => !absent.includes(node)));
    let reads: Operation[] = [];
    if (absent.length === 0) return { reads, nodes: present };
    await load().pausedFor(async () => {
      await this.contest(present);
      const contested = [...this.updated.values()]
        .filter(({ updates, suspect }) => updates > 1 || suspect)
        .sort((left, right) => Number(left.suspect !== undefined) - Number(right.suspect !== undefined))
        .slice(-MOST_KEYS);
      reads = contested.map(({ read }) => read);
      for (const [turn, witness] of present.entries()) {
        if (signal.aborted || injector.hasLostNode) break;
        const others = [...present.slice(turn + 1), ...present.slice(0, turn)];
        await this.keepAway(others.slice(0, absent.length), takeAway);
        const own = contested.filter(({ suspect }, index) => (suspect ?? present[index % present.length]) === witness);
        await this.ask(
          witness,
          own.map(({ read }) => read),
        );
      }
      await this.keepAway([], takeAway);
      await Promise.all(this.heals.values());
    });
    this.absent = [];
    this.updated.clear();
    return { reads, nodes: present };
  }

  /** Each node gets its own update before that of another, so one of them gets the older update last. */
  private async contest(nodes: readonly NodeId[]): Promise<void> {
    const { workload, renewKeys } = this.context;
    for (let left = workload.readsOf ? CONTESTED_KEYS : 0; left > 0; left--) {
      renewKeys();
      let first: Operation | undefined;
      const atOneKey = (node: NodeId) => ({
        node,
        like: () => first,
        takes: (operation: Operation, skipped: number) =>
          updateForNode(node, { like: first, onTaken: (taken) => (first ??= taken) }).takes(operation, skipped),
      });
      const answers = await Promise.all(nodes.map((node) => this.reads.ask(atOneKey(node))));
      if (answers.every((answer) => answer === undefined || answer.type === 'info')) break;
    }
    renewKeys();
  }

  /** Takes these nodes away before any other returns. */
  private async keepAway(nodes: readonly NodeId[], takeAway: KillOrIsolate): Promise<void> {
    const { cluster, injector } = this.context;
    for (const node of nodes.filter((each) => !this.away.has(each))) {
      // A schedule replays each fault from a timer of its own.
      await sleep(cluster.clock, 1);
      this.away.set(node, await takeAway([node]));
    }
    const returning = [...this.away].filter(([node]) => !nodes.includes(node));
    for (const [node] of returning) this.away.delete(node);
    await sleep(cluster.clock, 1);
    // A node may not finish its start while a peer is down.
    for (const [node, faults] of returning) this.heals.set(node, injector.healAll(faults));
  }

  private async ask(node: NodeId, [first, ...others]: readonly Operation[]): Promise<void> {
    for (const pauseMs of first ? PAUSES_MS : []) {
      await sleep(this.context.cluster.clock, usFromMs(pauseMs));
      if ((await this.reads.ask({ ...(first as Operation), node }))?.type !== 'ok') continue;
      for (const read of others) if ((await this.reads.ask({ ...read, node }))?.type !== 'ok') return;
      return;
    }
  }
}
