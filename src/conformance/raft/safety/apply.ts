import type { EntryRef } from '../../../core/history/trace.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { ClusterFacts } from './cluster.js';
import { describeEntry } from './describe-entry.js';
import type { RaftNode } from './node.js';

/**
 * Checks an `Apply` against the rules AppliedContiguous, AppliedMonotonic and StateMachineSafety. A node must apply
 * every entry once and without gaps, and all nodes must apply the same entries (§5.4.3).
 */
export function checkApply(cluster: ClusterFacts, node: RaftNode, from: number, entries: readonly EntryRef[]): void {
  if (from !== node.applied + 1) {
    cluster.report(
      from > node.applied ? 'AppliedContiguous' : 'AppliedMonotonic',
      `${node.id} applied index ${from} after index ${node.applied}`,
      [node.id],
      [
        `${node.id} had applied everything up to index ${node.applied}.`,
        `${showTime(cluster.nowUs)}: the next entry that it applied was at index ${from}.`,
      ],
    );
  }
  let index = from;
  for (const entry of entries) {
    applyOne(cluster, node, index, entry);
    index++;
  }
  node.applied = index - 1;
  if (node.applied > node.commitIndex) {
    cluster.report(
      'StateMachineSafety',
      `${node.id} applied index ${node.applied}, but its commit index was ${node.commitIndex}`,
      [node.id],
      [
        `The commit index of ${node.id} was ${node.commitIndex}.`,
        `${showTime(cluster.nowUs)}: it applied entries up to index ${node.applied}.`,
      ],
    );
  }
}

function applyOne(cluster: ClusterFacts, node: RaftNode, index: number, entry: EntryRef): void {
  const commit = cluster.committed.get(index);
  if (commit !== undefined && commit.cell.digest !== undefined) {
    if (commit.cell.digest === entry.digest && commit.cell.term === entry.term) return;
    reportDifference(cluster, node, index, entry, commit.cell, commit, 'committed');
    return;
  }
  const known = cluster.applied.get(index);
  if (known === undefined) cluster.applied.set(index, { entry, node: node.id, timeUs: cluster.nowUs });
  else if (known.entry.digest !== entry.digest || known.entry.term !== entry.term) {
    reportDifference(cluster, node, index, entry, known.entry, known, 'applied');
  }
}

function reportDifference(
  cluster: ClusterFacts,
  node: RaftNode,
  index: number,
  entry: EntryRef,
  other: { readonly term: number; readonly digest: number | undefined },
  by: { readonly node: NodeId; readonly timeUs: Micros },
  verb: string,
): void {
  cluster.report(
    'StateMachineSafety',
    `${node.id} applied a different entry at index ${index} than ${by.node === node.id ? 'it had' : by.node} ${verb}`,
    [by.node, node.id],
    [
      `${showTime(by.timeUs)}: ${by.node} ${verb} ${describeEntry(index, other)}.`,
      `${showTime(cluster.nowUs)}: ${node.id} applied ${describeEntry(index, entry)}.`,
    ],
  );
}
