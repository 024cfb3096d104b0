import { formatDuration, type NodeId, originalOf, type ProbeResult, type Wires } from 'assay/plugin';
import type { ClientRpcs } from './calls.js';
import type { Body } from './message.js';
import { neighboursIn, type Topology } from './topology.js';
import { quoted } from './violations.js';

/** How long a node may take to answer `init`, and again `topology`. */
const PATIENCE_US = 10_000_000;

interface Context {
  readonly wires: Pick<Wires, 'clock' | 'nodes' | 'workload'>;
  readonly calls: ClientRpcs;
  readonly topology: Topology;
}

/** Sends a new process `init`, and `topology` if the workload is `broadcast`. */
export class InitHandshake {
  /**
   * Whether the node has answered the whole greeting. This may become true after {@link result} has timed out, for
   * example if a fault paused the process.
   */
  isDone = false;
  readonly result: Promise<ProbeResult>;
  private settle: (result: ProbeResult) => void = () => {};
  private timer: unknown;
  private isOver = false;

  constructor(
    private readonly context: Context,
    private readonly node: NodeId,
    private readonly onDone: () => void,
  ) {
    this.result = new Promise((resolve) => {
      this.settle = resolve;
    });
    void this.greet();
  }

  /** Call when the process has ended. */
  abandon(): void {
    this.end(false, 'ended before it was ready');
  }

  private async greet(): Promise<void> {
    const { wires, calls, topology } = this.context;
    const { clock, nodes } = wires;
    const startUs = clock.nowUs();
    const requests: Body[] = [{ type: 'init', node_id: originalOf(this.node), node_ids: nodes }];
    if (wires.workload === 'broadcast') requests.push({ type: 'topology', topology: neighboursIn(topology, nodes) });
    for (const request of requests) {
      const detail = `did not answer \`${request.type}\` within ${PATIENCE_US / 1e6} s`;
      this.timer = clock.setTimer(PATIENCE_US, () => this.settle({ confirmed: false, detail }));
      const answer = await calls.call(calls.newClient(), this.node, request);
      if (this.isOver) return;
      clock.clearTimer(this.timer);
      if (answer?.body.type === `${request.type}_ok`) continue;
      this.end(false, `answered \`${request.type}\` with ${quoted(JSON.stringify(answer?.body))}`);
      return;
    }
    this.isDone = true;
    this.onDone();
    this.end(true, `answered \`init\` after ${formatDuration(clock.nowUs() - startUs)}`);
  }

  private end(confirmed: boolean, detail: string): void {
    if (this.isOver) return;
    this.isOver = true;
    this.context.wires.clock.clearTimer(this.timer);
    this.settle({ confirmed, detail });
  }
}
