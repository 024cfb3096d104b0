import type { NodeStatus } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';

const POLL_INTERVAL_US = usFromMs(250);

/** Asks every node for its status, four times a second, and keeps the latest answer of each. */
export class StatusPoller {
  private readonly latest = new Map<NodeId, NodeStatus>();
  private stopped = false;

  constructor(
    private readonly context: {
      readonly nodes: readonly NodeId[];
      readonly status: (node: NodeId) => Promise<NodeStatus>;
      readonly clock: Clock;
      readonly onStatus: (node: NodeId, status: NodeStatus) => void;
    },
  ) {}

  /** Polls until {@link stop}. Each node is polled by itself, so a node that does not answer delays no other. */
  async watch(): Promise<void> {
    await Promise.all(this.context.nodes.map((node) => this.watchNode(node)));
  }

  stop(): void {
    this.stopped = true;
  }

  /** The node that reports that it leads. If several do, the one with the highest term. */
  leader(): NodeId | undefined {
    return this.leaders()[0];
  }

  /** All nodes that report that they lead, the highest term first. */
  leaders(): NodeId[] {
    return [...this.latest]
      .filter(([, { up, role }]) => up && role === 'leader')
      .sort(([, left], [, right]) => (right.term ?? 0) - (left.term ?? 0))
      .map(([node]) => node);
  }

  private async watchNode(node: NodeId): Promise<void> {
    const { clock, onStatus } = this.context;
    let next: Micros = clock.nowUs();
    while (!this.stopped) {
      const status = await this.context.status(node);
      if (this.stopped) return;
      this.latest.set(node, status);
      onStatus(node, status);
      next = Math.max(next + POLL_INTERVAL_US, clock.nowUs());
      await sleep(clock, next - clock.nowUs());
    }
  }
}
