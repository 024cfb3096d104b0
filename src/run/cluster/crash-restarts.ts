import { CRASH_RESTART_NEMESIS } from '../../checkers/liveness/health.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { FaultInjector } from './fault-injector.js';

const DOWN_US = usFromMs(200);

/** A node that crashes again and again stays down after this many restarts in one episode, or in a run without any. */
const MOST_RESTARTS = 5;

/**
 * Starts crashed nodes again, as a service manager would. Each restart is a `kill` and its heal, so that the checkers
 * know of it and a schedule records it.
 */
export class CrashRestarts {
  /** Whether a node has crashed in time for a restart. Otherwise the run is recorded as one without restarts. */
  wasUsed = false;
  private readonly crashes = new Map<NodeId, number>();
  private readonly pending = new Map<NodeId, Promise<void>>();
  private isOver = false;

  constructor(
    private readonly clock: Clock,
    private readonly injector: FaultInjector,
    private readonly policy: { readonly nemesis: string; mustWait?(node: NodeId): boolean } = {
      nemesis: CRASH_RESTART_NEMESIS,
    },
  ) {}

  onCrash(node: NodeId): void {
    const crashes = (this.crashes.get(node) ?? 0) + 1;
    this.crashes.set(node, crashes);
    if (this.isOver || crashes > MOST_RESTARTS || this.pending.has(node) || !this.mayRestart(node)) return;
    this.wasUsed = true;
    const restart = this.restart(node);
    this.pending.set(node, restart);
    // A failure stays in `pending`, and `stop` throws it.
    restart.then(
      () => this.pending.delete(node),
      () => {},
    );
  }

  /** Resolves when each crashed node has come back, or stays down. */
  async untilDone(): Promise<void> {
    while (this.pending.size > 0) await Promise.all(this.pending.values());
  }

  forgetCrashes(): void {
    this.crashes.clear();
  }

  /** Begins no more restarts, and waits for those in progress. */
  async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.pending.values());
  }

  /** A node that returns without its memory would be one faulty node too many. */
  private mayRestart(node: NodeId): boolean {
    return this.injector.faulty.allows('kill', node);
  }

  private async restart(node: NodeId): Promise<void> {
    const { clock, injector, policy } = this;
    do await sleep(clock, DOWN_US);
    while ((injector.isAway(node, []) || policy.mustWait?.(node)) && !this.isOver);
    if (this.isOver || !this.mayRestart(node)) return;
    await injector.heal(await injector.inject(policy.nemesis, { kind: 'kill', nodes: [node] }));
  }
}
