import type { FaultEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';

/** How many operations each moment gets. Two can race for one key, and a third can see the result. */
const OPERATIONS = { beforeFault: 2, afterHeal: 1, atNewLeader: 3 } as const;

/** The operations of one moment are due within this time, so that they overlap. */
const SPREAD_US = 3000;

/** How long before a fault its operations begin. At the low end they are in flight, at the high end just acknowledged. */
const LEAD_US = { from: 3000, to: 60_000 } as const;

/**
 * While the run waits for service, the gap between operations is this share of the wait so far. The first successes are
 * followed by the next operation at once.
 */
const PROBES = { share: 0.12, leastUs: usFromMs(40), followed: 12 } as const;

/**
 * Adds a few operations where they tell most: just before a fault, after its heal, and when a new leader appears. A run
 * with episodes can then have a very low rate in between.
 */
export class LoadAroundFaults {
  private isOver = false;
  private isConflictDue = false;
  private toFollow = 0;
  /** Sends the next probe of the latest wait. */
  private sendProbe: (() => void) | undefined;

  /**
   * @param addOperation makes one more operation due at once, by default for the node that its client chooses
   * @param isThrottled whether a probe should be left out now
   * @param sendConflict makes two conflicting operations due at once
   */
  constructor(
    private readonly clock: Clock,
    private readonly random: Random,
    private readonly addOperation: (node?: NodeId) => void,
    private readonly isThrottled: () => boolean,
    private readonly sendConflict: (node: NodeId) => void,
  ) {}

  /** Resolves when the fault is to begin. */
  beforeFault(): Promise<void> {
    this.add(OPERATIONS.beforeFault);
    return sleep(this.clock, Math.round(LEAD_US.from * (LEAD_US.to / LEAD_US.from) ** this.random.float()));
  }

  onFault({ phase }: FaultEvent): void {
    if (phase === 'heal') this.add(OPERATIONS.afterHeal);
  }

  onNewLeader(): void {
    this.add(OPERATIONS.atNewLeader);
  }

  onSuccess(): void {
    if (this.toFollow === 0) return;
    this.toFollow--;
    this.sendProbe?.();
  }

  /** Adds operations at growing gaps until `waiting` ends, so that a long wait costs hardly more than a short one. */
  async probing<Result>(waiting: Promise<Result>, send = (): void => this.add(1)): Promise<Result> {
    const { clock } = this;
    const fromUs = clock.nowUs();
    const gapUs = (): Micros => Math.max(PROBES.leastUs, Math.round(PROBES.share * (clock.nowUs() - fromUs)));
    const probe = (): void => {
      if (!this.isThrottled()) send();
      timer = clock.setTimer(gapUs(), probe);
    };
    let timer = clock.setTimer(gapUs(), probe);
    this.toFollow = PROBES.followed;
    this.sendProbe = send;
    try {
      return await waiting;
    } finally {
      clock.clearTimer(timer);
      this.toFollow = 0;
    }
  }

  add(operations: number, node?: NodeId): void {
    for (let left = operations; left > 0; left--)
      this.clock.setTimer(this.random.int(1, SPREAD_US), () => this.isOver || this.addOperation(node));
  }

  /**
   * Sends two conflicting operations in the same instant. A runtime such as tokio wakes a second thread only if it finds
   * work for two. Otherwise no thread would watch the sockets while the first one is held.
   */
  addConflict(node: NodeId): void {
    // Each of the two successes asks for a further probe.
    if (this.isConflictDue) return;
    this.isConflictDue = true;
    this.clock.setTimer(this.random.int(1, SPREAD_US), () => {
      this.isConflictDue = false;
      if (!this.isOver) this.sendConflict(node);
    });
  }

  /** Ends with the load, because a schedule lists no later operation. */
  stop(): void {
    this.isOver = true;
  }
}
