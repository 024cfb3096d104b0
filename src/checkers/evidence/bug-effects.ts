import type { StatusEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';

/**
 * Counts how often an enabled mutant (a known bug) took effect. Nodes report the count in their status, and it starts
 * at 0 in each new process. So effects between the last status and a crash are missed.
 */
export class MutantEffectCounter {
  private readonly byNode = new Map<NodeId, { before: number; latest: number }>();

  observe({ node, status: { bugEffects: latest } }: StatusEvent): void {
    if (latest === undefined) return;
    const known = this.byNode.get(node) ?? { before: 0, latest: 0 };
    // A smaller count means that the node has restarted, so add the old process's count to `before`.
    const before = latest < known.latest ? known.before + known.latest : known.before;
    this.byNode.set(node, { before, latest });
  }

  /** Effects for each node. Empty if no mutant is enabled. */
  counts(): Record<NodeId, number> {
    return Object.fromEntries([...this.byNode].map(([node, { before, latest }]) => [node, before + latest]));
  }
}
