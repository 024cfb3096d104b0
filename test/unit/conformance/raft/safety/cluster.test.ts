import { describe, expect, it } from 'vitest';
import { ClusterFacts } from '../../../../../src/conformance/raft/safety/cluster.js';
import { extend } from '../../../../../src/conformance/raft/safety/log.js';
import type { RaftNode } from '../../../../../src/conformance/raft/safety/node.js';
import { entry } from '../trace.js';

describe('ClusterFacts', () => {
  it('forgets entries that all nodes have compacted', () => {
    const cluster = new ClusterFacts(['n1'], undefined, 2);
    const [node] = cluster.members as [RaftNode];
    const entries = Array.from({ length: 10 }, (_, position) => entry(1, 100 + position));
    extend(cluster, node, entries);
    cluster.highestCommit = 10;
    for (const [position, each] of entries.entries()) {
      const cell = node.cellAt(position + 1);
      if (cell !== undefined) cluster.committed.set(position + 1, { cell, node: 'n1', timeUs: 0 });
      cluster.applied.set(position + 1, { entry: each, node: 'n1', timeUs: 0 });
    }
    const kept = () => ({
      committed: entries.filter((_, position) => cluster.committed.get(position + 1) !== undefined).length,
      applied: entries.filter((_, position) => cluster.applied.get(position + 1) !== undefined).length,
      floor: cluster.tree.floor,
    });
    // The latest compaction of a node does not count, because a crash may undo it.
    node.compact(9);
    expect(cluster.compactedIndex()).toBe(undefined);
    node.compact(10);
    expect(cluster.compactedIndex()).toBe(8);
    cluster.forget(8);
    // Entries 8 to 10 are left.
    expect(kept()).toEqual({ committed: 3, applied: 3, floor: 8 });
  });
});
