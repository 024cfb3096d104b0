import type { FaultEvent } from '../history/events.js';
import type { NodeId } from '../kernel/ids.js';
import type { Fault, FaultKind } from '../ports/faults.js';
import { leavesOutsiders } from './unhealed-faults.js';

/** Faults that stop a node without any effect on the others. */
const STOPS: ReadonlySet<FaultKind> = new Set(['kill', 'pause', 'power']);

/** Enough nodes to serve clients. They run, and all links among them work. */
interface Quorum {
  readonly nodes: readonly NodeId[];
  /** Whether no message passes between them and the other nodes. */
  readonly isAlone: boolean;
}

/** Follows the faults of a run and finds a quorum. */
export class HealthyQuorum {
  private readonly inForce = new Map<number, Fault>();

  constructor(
    private readonly nodes: readonly NodeId[],
    private readonly quorum: number,
  ) {}

  observe(event: FaultEvent): void {
    const { id, phase, fault } = event;
    if (phase === 'inject') this.inForce.set(id, fault);
    else if (!leavesOutsiders(event)) this.inForce.delete(id);
  }

  /** Undefined if there is none, or if a fault is in force that neither stops nodes nor cuts links. */
  find(): Quorum | undefined {
    const stopped = new Set<NodeId>();
    const cut = new Set<string>();
    for (const fault of this.inForce.values()) {
      if (fault.kind === 'cut') for (const { from, to } of fault.links) cut.add(`${from} ${to}`);
      else if (STOPS.has(fault.kind) && 'nodes' in fault) for (const node of fault.nodes) stopped.add(node);
      else return undefined;
    }
    const running = this.nodes.filter((node) => !stopped.has(node));
    const works = (from: NodeId, to: NodeId): boolean => !cut.has(`${from} ${to}`);
    for (const first of running) {
      // Greedy, so it may miss a quorum in a tangled partition. That time is then not judged.
      const group = [first];
      for (const node of running)
        if (node !== first && group.every((inside) => works(inside, node) && works(node, inside))) group.push(node);
      if (group.length < this.quorum) continue;
      const others = running.filter((node) => !group.includes(node));
      const isAlone = group.every((inside) => others.every((out) => !works(inside, out) && !works(out, inside)));
      return { nodes: running.filter((node) => group.includes(node)), isAlone };
    }
    return undefined;
  }
}
