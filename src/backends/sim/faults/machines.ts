import type { OptionValues } from '../../../core/contracts/upgrades.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Clock } from '../../../core/ports/clock.js';
import { type ProbeResult, refusalsIn } from '../../../core/ports/probe.js';
import type { Reply, Requests } from '../../../core/ports/requests.js';
import type { TraitorPlan } from '../../../core/ports/traitors.js';
import type { SimNode } from '../node.js';
import type { World } from '../world.js';

/** Time after which a node counts as silent. A running node answers a status request much sooner. */
const SILENCE_MS = 100;

/** The combined effect of all faults in force on one node. */
export interface NodeFaults {
  /** Number of faults that keep the node down. */
  down: number;
  /** Number of faults that have taken it down so far. */
  takedowns: number;
  /** Number of faults that pause it. */
  paused: number;
  /** Number of faults that keep its process from reading its disk. */
  spoilt: number;
  /** Whether the node restarts as soon as no fault keeps it down or paused. */
  restart: boolean;
  /** The time that faults add to each call of its state machine. */
  applyMs: number;
  /** Factors on the clock's rate; they multiply. */
  readonly clockRates: number[];
  /** Changes of the system's options; later ones override earlier ones. */
  readonly options: OptionValues[];
  /** Behaviours as a traitor; the latest one is in force. */
  readonly plans: TraitorPlan[];
}

export interface NodeWithFaults {
  readonly node: SimNode;
  readonly faults: NodeFaults;
}

/** The nodes of a simulated cluster, with the faults in force on each. */
export class NodesWithFaults {
  private readonly byId: ReadonlyMap<NodeId, NodeWithFaults>;

  constructor(
    readonly world: World,
    /** The harness's clock. */
    readonly clock: Clock,
    nodes: ReadonlyMap<NodeId, SimNode>,
    private readonly requests: Requests,
  ) {
    this.byId = new Map(
      [...nodes].map(([id, node]) => [
        id,
        {
          node,
          faults: {
            down: 0,
            takedowns: 0,
            paused: 0,
            spoilt: 0,
            restart: false,
            applyMs: 0,
            clockRates: [],
            options: [],
            plans: [],
          },
        },
      ]),
    );
  }

  /** The machines with these ids; ids that the cluster lacks are left out. */
  of(ids: readonly NodeId[]): NodeWithFaults[] {
    return ids.flatMap((id) => this.byId.get(id) ?? []);
  }

  /** Probes each of these nodes. The result is confirmed if all of them are. */
  async probe(ids: readonly NodeId[], probe: (machine: NodeWithFaults) => Promise<ProbeResult>): Promise<ProbeResult> {
    const results = await Promise.all(
      this.of(ids).map(async (machine) => ({ id: machine.node.id, ...(await probe(machine)) })),
    );
    const hits = results.flatMap((each) => each.hits ?? []);
    return {
      ...refusalsIn(results),
      ...(results.some((each) => each.hits) && { hits }),
      confirmed: results.length > 0 && results.every(({ confirmed }) => confirmed),
      detail: results.map(({ id, detail }) => `${id}: ${detail}`).join('; '),
    };
  }

  askStatus(node: SimNode): Promise<Reply> {
    return this.ask(node, '/status');
  }

  ask(node: SimNode, path: string): Promise<Reply> {
    return this.requests.request(node.id, { method: 'GET', path, timeoutMs: SILENCE_MS });
  }
}

export function describeReply(reply: Reply): string {
  return reply.kind === 'answered' ? `answered with status ${reply.status}` : reply.error;
}
