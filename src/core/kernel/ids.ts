/** Name of a node: `n1`, `n2`, …, in the order of the cluster's list of nodes. */
export type NodeId = string;

/** The ids of a cluster of `count` nodes. */
export function nodeIds(count: number): NodeId[] {
  return nodeIdsOfRun({ nodes: count });
}

/** The ids of a run's nodes, which may begin with `n0`. */
export function nodeIdsOfRun({ nodes, firstNode = 1 }: { nodes: number; firstNode?: number | undefined }): NodeId[] {
  return Array.from({ length: nodes }, (_, index) => `n${firstNode + index}`);
}

/** The largest number of traitors that `count` nodes can tolerate: ⌊(n−1)/3⌋ (Pease, Shostak and Lamport, 1980). */
export function mostTraitors(count: number): number {
  return Math.max(0, Math.floor((count - 1) / 3));
}

/** The smallest quorum size such that any two quorums have a node in common: ⌊n/2⌋+1. */
export function majority(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** Sorts node ids numerically, n2 before n10, because PBFT's primaries rotate in this order. */
export function sortNodeIds(nodes: Iterable<NodeId>): NodeId[] {
  const padded = (id: NodeId) => id.replace(/\d+/g, (digits) => digits.padStart(20, '0'));
  return [...nodes].sort((one, other) => (padded(one) < padded(other) ? -1 : 1));
}
