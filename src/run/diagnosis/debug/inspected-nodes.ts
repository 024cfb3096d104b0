import { enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { GuestNode } from '../../../guests/hosting/guest-node.js';
import { Inspector } from '../../../guests/linux/inspect/inspector.js';
import { linuxProcessOf, type ReplayedCluster } from './debug-tool.js';

/** The nodes whose processes can be read at a moment. */
export interface InspectedNodes {
  readonly inspectors: ReadonlyMap<NodeId, Inspector>;
  /** Sentences about the nodes that are down or paused, or that an upgrade has given another kind of program. */
  readonly notes: readonly string[];
}

/** @param only the node that `--node` names */
export function inspectedNodes(replay: ReplayedCluster, only: string | undefined): InspectedNodes {
  const nodes = only === undefined ? [...replay.nodes.values()] : [replay.node(only, '--node')];
  const inspectors = new Map<NodeId, Inspector>();
  const others: NodeId[] = [];
  for (const node of nodes) {
    const native = linuxProcessOf(node);
    const inspector = native && new Inspector(native);
    if (inspector?.threads().length) inspectors.set(node.id, inspector);
    else if (node instanceof GuestNode && node.guest && !native) others.push(node.id);
  }
  const are = (state: string, ids: readonly NodeId[]): string[] =>
    ids.length === 0 ? [] : [`${enumerated(ids)} ${ids.length === 1 ? 'is' : 'are'} ${state}.`];
  const down = nodes.filter(({ id }) => !others.includes(id) && !inspectors.has(id)).map(({ id }) => id);
  const paused = nodes.filter(({ id, isPaused }) => isPaused && inspectors.has(id)).map(({ id }) => id);
  return {
    inspectors,
    notes: [...are('down', down), ...are('paused', paused), ...are('running no Linux program', others)],
  };
}
