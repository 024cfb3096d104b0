import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';

/** Time for which all clients avoid a node that did not answer one of them. */
const AVOID_US = usFromMs(2000);

/**
 * The nodes that did not answer. All clients of a run share this list. Otherwise each new client would first wait for a
 * partitioned node, and soon all clients would be waiting.
 */
export class SilentNodes {
  private static readonly ofRuns = new WeakMap<object, SilentNodes>();
  private readonly avoidUntilUs = new Map<NodeId, Micros>();

  /** @param run any object that all clients of one run have in common */
  static of(run: object): SilentNodes {
    return getOrAdd(SilentNodes.ofRuns, run, () => new SilentNodes());
  }

  /** The first node that is not being avoided. Once the backoff has expired, a single client retries a silent node. */
  firstOther(nodes: readonly NodeId[], nowUs: Micros): NodeId | undefined {
    const chosen = nodes.find((node) => (this.avoidUntilUs.get(node) ?? nowUs) <= nowUs);
    if (chosen !== undefined && this.avoidUntilUs.has(chosen)) this.avoid(chosen, nowUs);
    return chosen;
  }

  avoid(node: NodeId, nowUs: Micros): void {
    this.avoidUntilUs.set(node, nowUs + AVOID_US);
  }

  answered(node: NodeId): void {
    this.avoidUntilUs.delete(node);
  }
}
