import type { EntryRef, TraceEvent } from '../../../core/history/trace.js';
import { count } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import type { ClusterFacts } from './cluster.js';
import { checkSnapshotConfiguration, snapshotEnd } from './configurations.js';
import { describeLinkedEntry, describeRange } from './describe-entry.js';
import { ancestorAt, firstDifference, type LinkedEntry } from './log-tree.js';
import type { RaftNode } from './node.js';

export function append(cluster: ClusterFacts, node: RaftNode, from: number, entries: readonly EntryRef[]): void {
  const { last } = node;
  if (!node.leading && node.appendTerm !== 0 && node.appendTerm < node.term) {
    cluster.report(
      'StaleTerm',
      `${node.id} accepted entries from a leader of term ${node.appendTerm}, although it was in term ${node.term}`,
      [node.id],
      [
        `${node.id} was in term ${node.term}.`,
        `${showTime(cluster.nowUs)}: it changed its log at index ${from} after a message from a leader of term ${node.appendTerm}. It must reject such a message (§5.1).`,
      ],
    );
  }
  if (from > last.index + 1) {
    cluster.report(
      'LogMatching',
      `${node.id} has a gap in its log: it appended index ${from} after index ${last.index}`,
      [node.id],
      [`${showTime(cluster.nowUs)}: ${node.id} appended index ${from} to a log that ended at index ${last.index}.`],
    );
    return;
  }
  if (from <= last.index) truncation(cluster, node, from, entries);
  extend(cluster, node, entries);
}

function truncation(cluster: ClusterFacts, node: RaftNode, from: number, entries: readonly EntryRef[]): void {
  const { last } = node;
  const removed = node.cellAt(from);
  if (removed === undefined || from === node.baseIndex) {
    cluster.report(
      'CommittedLogAppendOnly',
      `${node.id} changed its log at index ${from}, which its snapshot covers`,
      [node.id],
      [
        `${showTime(cluster.nowUs)}: ${node.id} put entries at index ${from}; its snapshot extends to index ${node.baseIndex}.`,
      ],
    );
    return;
  }
  const what = `${showTime(cluster.nowUs)}: ${node.id} removed ${describeRange(from, last.index)}; ${from === last.index ? 'it' : 'the first'} was ${describeLinkedEntry(removed)}.`;
  if (node.leading) {
    cluster.report(
      'LeaderAppendOnly',
      `${node.id} removed ${describeRange(from, last.index)} from its log while it led term ${node.term}`,
      [node.id],
      [what],
    );
  }
  if (from <= node.commitIndex) {
    cluster.report(
      'CommittedLogAppendOnly',
      `${node.id} removed entry ${from} from its log, although its commit index was ${node.commitIndex}`,
      [node.id],
      [`The commit index of ${node.id} was ${node.commitIndex}.`, what],
    );
  }
  if (node.ackedTerm === node.term && from <= node.ackedIndex) {
    cluster.report(
      'AckedEntryNotTruncated',
      `${node.id} removed entry ${from} from its log, although it had acknowledged everything up to ${node.ackedIndex} in term ${node.term}`,
      [node.id],
      [
        `${node.id} had acknowledged everything up to index ${node.ackedIndex} to the leader of term ${node.term}.`,
        what,
        'That leader never changes its own entries (§5.3) and may have counted this copy, so the copy must stay as long as the term lasts.',
      ],
    );
  }
  // Report a truncation without a conflict. §5.3 allows one only for "same index but different terms".
  if (entries[0] === undefined || entries[0].term === removed.term) {
    const replacement = entries[0] === undefined ? 'nothing' : `an entry of the same term ${entries[0].term}`;
    cluster.report(
      'TruncateOnlyOnConflict',
      `${node.id} removed ${describeRange(from, last.index)} from its log without a conflict`,
      [node.id],
      [
        what,
        `The removed entries were replaced by ${replacement}. That is not a conflict, so the node must keep its entries (§5.3); otherwise acknowledged entries may be lost.`,
      ],
    );
  }
  node.truncate(from);
}

export function extend(cluster: ClusterFacts, node: RaftNode, entries: readonly EntryRef[]): void {
  let { last } = node;
  for (const entry of entries) {
    last = cluster.tree.child(last, entry) ?? add(cluster, node, last, entry);
    node.push(last);
  }
}

/**
 * Adds a new cell to the tree, and checks LogMatching: if two logs have an entry with the same index and term, they
 * must be identical up to it (§5.3).
 */
function add(cluster: ClusterFacts, node: RaftNode, last: LinkedEntry, entry: EntryRef): LinkedEntry {
  const added = cluster.tree.add(last, entry, node.id, cluster.nowUs);
  for (let other = added.nextAtIndex; other !== null; other = other.nextAtIndex) {
    if (other.term !== added.term) continue;
    if (firstDifference(added, other) !== undefined) mismatch(cluster, added, other);
    // A cell without a digest is the end of a snapshot that was read before any log had that entry. Its configuration
    // can be checked only now.
    else if (other.digest === undefined) checkSnapshotConfiguration(cluster, other, added);
  }
  return added;
}

function mismatch(cluster: ClusterFacts, added: LinkedEntry, other: LinkedEntry): void {
  const difference = firstDifference(added, other);
  const what = difference === added.index ? 'the entries differ' : `the logs differ earlier, at index ${difference}`;
  const logs =
    other.node === added.node
      ? `an earlier and a later log of ${added.node}`
      : `the logs of ${other.node} and ${added.node}`;
  cluster.report(
    'LogMatching',
    `${logs} both have index ${added.index} of term ${added.term}, but ${what}`,
    [other.node, added.node],
    [
      `${showTime(other.timeUs)}: ${other.node} had ${describeLinkedEntry(other)}.`,
      `${showTime(added.timeUs)}: ${added.node} had ${describeLinkedEntry(added)}; ${what}.`,
    ],
    added.timeUs,
  );
}

export function installSnapshot(
  cluster: ClusterFacts,
  node: RaftNode,
  event: TraceEvent & { readonly name: 'InstallSnapshot' },
): void {
  const { index, term, log } = event;
  if (index < node.applied) {
    cluster.report(
      'AppliedMonotonic',
      `${node.id} had applied index ${node.applied} and went back to a snapshot that ends at index ${index}`,
      [node.id],
      [
        `${node.id} had applied everything up to index ${node.applied}.`,
        `${showTime(cluster.nowUs)}: it installed a snapshot that ends at index ${index}.`,
      ],
    );
  }
  const known = cluster.committed.get(index);
  if (known && known.cell.term !== term) {
    cluster.report(
      'StateMachineSafety',
      `${node.id} installed a snapshot that ends at index ${index} of term ${term}, but an entry of term ${known.cell.term} is committed there`,
      [node.id, known.node],
      [
        `${showTime(known.timeUs)}: ${known.node} committed ${describeLinkedEntry(known.cell)}.`,
        `${showTime(cluster.nowUs)}: ${node.id} installed a snapshot that ends at index ${index} of term ${term}.`,
      ],
    );
  }
  const before = node.last;
  const same = node.cellAt(index);
  if (same?.term === term && log.length < before.index - index) {
    cluster.report(
      'TruncateOnlyOnConflict',
      `${node.id} dropped ${describeRange(index + 1, before.index)} when it installed a snapshot that ends within its log`,
      [node.id],
      [
        `${node.id} had ${describeLinkedEntry(same)}, and further entries up to index ${before.index}.`,
        `${showTime(cluster.nowUs)}: it installed a snapshot that ends at index ${index} and kept ${count(log.length, 'entry')} after that index. A node must keep all entries that follow a matching snapshot (Figure 13).`,
      ],
    );
  }
  const { durable, durableIndex, commitIndex } = node;
  node.reset(snapshotEnd(cluster, node.id, event));
  extend(cluster, node, log);
  // The snapshot becomes durable at the next sync. Until then, the log is durable only as far as it was before.
  const remains = ancestorAt(node.last, durable.index) === durable;
  node.becomeDurable(remains ? durableIndex : Math.min(durableIndex, commitIndex));
  node.commitIndex = Math.max(commitIndex, index);
  node.applied = index;
}
