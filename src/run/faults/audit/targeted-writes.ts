import type { FaultEvent, Operation } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import { nodesMostHitBy } from '../../../core/ports/faults.js';
import { updateForNode } from '../../load/targeted-operation.js';
import type { AuditReads, ReadsContext } from './audit-reads.js';

interface WritesContext extends ReadsContext {
  readonly leader: () => NodeId | undefined;
  readonly renewKeys: () => void;
}

/** The updates that the first cut-off leader of an episode gets. Each keeps a client until it times out, and the others need clients too. */
const TAIL = 2;

/** How many slow updates are followed under one delay; how often their key is read, in each delay and in all. */
const CHASE = { updates: 3, readsPerDelay: 4, mostReads: 24 } as const;

/** Sends the updates without which a fault would seldom do damage that lasts. A sparse load has too few by chance. */
export class TargetedWrites {
  /** How many updates the next cut-off leader gets. */
  private tail = TAIL;

  constructor(
    private readonly context: WritesContext,
    private readonly reads: AuditReads,
  ) {}

  onFault({ phase, fault, id }: FaultEvent): void {
    const { cluster, workload, leader, random } = this.context;
    if (phase !== 'inject' || !workload.readsOf || (fault.kind !== 'cut' && fault.kind !== 'delay')) return;
    const hit = nodesMostHitBy(fault);
    const others = cluster.nodes.filter((node) => !hit.includes(node));
    const hitLeader = hit.find((node) => node === leader());
    if (hit.length === 0 || others.length === 0) return;
    if (fault.kind === 'cut' && hitLeader && this.tail > 0) void this.leaveTail(hitLeader);
    // Under a slow leader, no node is fast enough to look between two copies.
    if (fault.kind === 'delay' && !hitLeader)
      void this.chase(id, { slow: random.pick(hit), fast: leader() ?? random.pick(others) }, usFromMs(fault.meanMs));
  }

  /** The next cut-off leader gets so many updates, even if an earlier one of the episode has had some. */
  expectTail(updates: number): void {
    this.tail = updates;
  }

  endEpisode(): void {
    this.tail = TAIL;
  }

  /** Gives the leader entries that its successor will replace. Nothing writes their keys again, so they show if they return. */
  private async leaveTail(node: NodeId): Promise<void> {
    const { tail } = this;
    let taken = 0;
    const onTaken = (update: Operation): void => {
      this.reads.noteUncertain(update);
      if (++taken === tail) this.context.renewKeys();
    };
    this.tail = 0;
    await Promise.all(Array.from({ length: tail }, () => this.reads.ask(updateForNode(node, { onTaken }))));
  }

  /** Overwrites a slow update as soon as a fast node shows it. If it takes effect twice, its value comes back. */
  private async chase(id: number, { slow, fast }: Record<'slow' | 'fast', NodeId>, delayUs: Micros): Promise<void> {
    const { cluster, injector, workload, renewKeys } = this.context;
    const { clock } = cluster;
    const gapUs = Math.ceil(delayUs / CHASE.readsPerDelay);
    const isInForce = () => injector.faults.some((each) => each.id === id);
    for (let chased = 0; chased < CHASE.updates && isInForce(); chased++) {
      let update: Operation | undefined;
      let untilUs = Number.POSITIVE_INFINITY;
      renewKeys();
      // A copy that was sent just before the answer takes one more delay.
      void this.reads.ask(updateForNode(slow, { onTaken: (taken) => (update = taken) })).then(() => {
        untilUs = clock.nowUs() + delayUs + gapUs;
      });
      let shown: string | undefined;
      for (let made = 0; made < CHASE.mostReads && clock.nowUs() < untilUs && isInForce(); made++) {
        await sleep(clock, gapUs);
        const [read] = (update && workload.readsOf?.(update)) ?? [];
        const now = read && (await this.reads.valueAt(fast, read));
        if (!read || now === undefined) continue;
        const hasChanged = shown !== undefined && now !== shown;
        if (hasChanged) await this.reads.ask(updateForNode(fast, { like: update }));
        shown = hasChanged ? await this.reads.valueAt(fast, read) : now;
      }
    }
  }
}
