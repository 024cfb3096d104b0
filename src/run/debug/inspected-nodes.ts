import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { GuestNode } from '../../guests/hosting/guest-node.js';
import { Inspector } from '../../guests/linux/inspect/inspector.js';
import { linuxProcessOf, type Replay } from './look.js';

/** The nodes whose processes can be read at a moment. */
export interface InspectedNodes {
  readonly inspectors: ReadonlyMap<NodeId, Inspector>;
  /** Sentences about the nodes that are down or paused. */
  readonly notes: readonly string[];
  /** Present if the nodes are not Linux programs: what they can show instead. */
  readonly otherWay: string | undefined;
}

const OTHER_WAYS = {
  guest:
    'A node in WebAssembly, in JavaScript or in lock-step has none between two events. A crash has its stack in the log, and --files writes the disk.',
  hosted: "These nodes run in Assay's own process, where --inspect stops for Node's inspector.",
} as const;

/** @param only the node that `--node` names */
export function inspectedNodes(replay: Replay, only: string | undefined): InspectedNodes {
  const nodes = only === undefined ? [...replay.nodes.values()] : [replay.node(only, '--node')];
  const inspectors = new Map<NodeId, Inspector>();
  let otherWay: string | undefined;
  for (const node of nodes) {
    const native = linuxProcessOf(node);
    const inspector = native && new Inspector(native);
    if (inspector?.threads().length) inspectors.set(node.id, inspector);
    else if (!(node instanceof GuestNode)) otherWay = OTHER_WAYS.hosted;
    else if (node.guest && !native) otherWay = OTHER_WAYS.guest;
  }
  const are = (state: string, ids: readonly NodeId[]): string[] =>
    ids.length === 0 ? [] : [`${enumerated(ids)} ${ids.length === 1 ? 'is' : 'are'} ${state}.`];
  const down = nodes.filter(({ id }) => !otherWay && !inspectors.has(id)).map(({ id }) => id);
  const paused = nodes.filter(({ id, isPaused }) => isPaused && inspectors.has(id)).map(({ id }) => id);
  return { inspectors, notes: [...are('down', down), ...are('paused', paused)], otherWay };
}
