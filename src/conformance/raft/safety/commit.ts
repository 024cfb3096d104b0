import { showTime } from '../../../core/kernel/units.js';
import type { ClusterFacts, Commit, Leadership } from './cluster.js';
import { describeLinkedEntry } from './describe-entry.js';
import { ancestorAt, firstDifference, type LinkedEntry } from './log-tree.js';
import type { RaftNode } from './node.js';

export function advanceCommit(cluster: ClusterFacts, node: RaftNode, index: number, asLeader: boolean): void {
  const cell = node.cellAt(index);
  node.commitIndex = Math.max(node.commitIndex, index);
  if (cell === undefined) {
    if (index > node.last.index) {
      cluster.report(
        'StateMachineSafety',
        `${node.id} advanced its commit index to ${index}, but its log ends at index ${node.last.index}`,
        [node.id],
        [
          `${showTime(cluster.nowUs)}: ${node.id} advanced its commit index to ${index}; its log ended at index ${node.last.index}.`,
        ],
      );
    }
    return;
  }
  if (asLeader) leaderCommits(cluster, node, cell);
  commit(cluster, node, cell);
}

/**
 * Checks a leader's commit. The entry must be of the leader's own term (CommitRule, §5.4.2), and a majority must have
 * it on disk (CommitQuorum, §5.3).
 *
 * The leader's trace is enough for this: it shows the acknowledgements that the leader received in its term, and its
 * own syncs. That followers acknowledge only durable entries is checked separately, by AckImpliesDurable.
 */
function leaderCommits(cluster: ClusterFacts, node: RaftNode, cell: LinkedEntry): void {
  if (cell.term !== node.term) {
    cluster.report(
      'CommitRule',
      `${node.id}, leader of term ${node.term}, committed index ${cell.index} of the earlier term ${cell.term} by counting its copies`,
      [node.id],
      [
        `${showTime(cluster.nowUs)}: ${node.id}, leader of term ${node.term}, advanced its commit index to ${describeLinkedEntry(cell)}.`,
        'A leader may commit entries of earlier terms only together with an entry from its own term (§5.4.2, Figure 8). Otherwise a later leader may overwrite them.',
      ],
    );
  }
  const { voters, nodeIndex, durableIndex, acknowledged } = node;
  const holds = (peer: number) => (peer === nodeIndex ? durableIndex : (acknowledged[peer] ?? 0)) >= cell.index;
  if (voters.lacking(holds) > 0) {
    cluster.report(
      'CommitQuorum',
      `${node.id}, leader of term ${node.term}, committed index ${cell.index} with ${voters.tally('durable copies', holds)}`,
      [node.id],
      [
        ...voters.explain(node.id),
        `${node.id} had synced its own log up to index ${node.durableIndex}.`,
        ...acknowledgements(cluster, node),
        `${showTime(cluster.nowUs)}: it advanced its commit index to ${cell.index}.`,
      ],
    );
  }
  const highest = cluster.committedByTerm.get(node.term);
  if (!highest || highest.cell.index < cell.index) {
    cluster.committedByTerm.set(node.term, { cell, node: node.id, timeUs: cluster.nowUs });
  }
}

function acknowledgements(cluster: ClusterFacts, leader: RaftNode): string[] {
  const peers = [...cluster.nodes.values()].filter((peer) => peer !== leader);
  return peers.map(
    (peer) => `${peer.id} had acknowledged up to index ${leader.acknowledged[peer.nodeIndex]} in this term.`,
  );
}

/**
 * Checks StateMachineSafety: all nodes must commit the same entry at an index. The first commit of each index is
 * recorded, and later ones are compared with it.
 */
function commit(cluster: ClusterFacts, node: RaftNode, cell: LinkedEntry): void {
  if (cell.index > cluster.highestCommit) cluster.highestCommit = cell.index;
  for (let link: LinkedEntry | null = cell; link !== null && link.index > 0; link = link.parent) {
    const known = cluster.committed.get(link.index);
    if (known !== undefined) {
      // Stop at the first index that is already committed: `compare` checks the whole logs up to it.
      compare(cluster, node, link, known);
      return;
    }
    cluster.committed.set(link.index, { cell: link, node: node.id, timeUs: cluster.nowUs });
  }
}

function compare(cluster: ClusterFacts, node: RaftNode, cell: LinkedEntry, known: Commit): void {
  const difference = firstDifference(cell, known.cell);
  if (difference === undefined) return;
  const own = ancestorAt(cell, difference) ?? cell;
  const theirs = ancestorAt(known.cell, difference) ?? known.cell;
  cluster.report(
    'StateMachineSafety',
    `${known.node === node.id ? `${node.id} committed two` : `${known.node} and ${node.id} committed`} different entries at index ${difference}`,
    [known.node, node.id],
    [
      `${showTime(known.timeUs)}: ${known.node} committed ${describeLinkedEntry(theirs)}.`,
      `${showTime(cluster.nowUs)}: ${node.id} committed ${describeLinkedEntry(own)}.`,
    ],
  );
}

/**
 * Checks LeaderCompleteness (§5.4): an entry that the leader of one term committed must be in the logs of all later
 * leaders. Called at the end of the trace, when all leaders and commits are known, and also before old entries are
 * forgotten.
 */
export function checkLeaderCompleteness(cluster: ClusterFacts): void {
  const terms = [...new Set([...cluster.leaders.keys(), ...cluster.committedByTerm.keys()])].sort((a, b) => a - b);
  let highest: (Commit & { readonly term: number }) | undefined;
  for (const term of terms) {
    const leader = cluster.leaders.get(term);
    if (leader && highest) leaderHas(cluster, term, leader, highest);
    const commit = cluster.committedByTerm.get(term);
    if (commit && (!highest || commit.cell.index > highest.cell.index)) highest = { ...commit, term };
  }
}

function leaderHas(
  cluster: ClusterFacts,
  term: number,
  leader: Leadership,
  commit: Commit & { readonly term: number },
): void {
  if (cluster.incompleteLeaders.has(term)) return;
  const own = ancestorAt(leader.log, commit.cell.index);
  const tooShort = leader.log.index < commit.cell.index;
  const differs = own !== undefined && firstDifference(own, commit.cell) !== undefined;
  if (!tooShort && !differs) return;
  cluster.incompleteLeaders.add(term);
  const what = tooShort
    ? `ended at index ${leader.log.index}`
    : `had ${describeLinkedEntry(own ?? leader.log)} instead`;
  cluster.report(
    'LeaderCompleteness',
    `${leader.node} became leader of term ${term} without the entry at index ${commit.cell.index}, which ${commit.node} had committed in term ${commit.term}`,
    [commit.node, leader.node],
    [
      `${showTime(commit.timeUs)}: ${commit.node}, leader of term ${commit.term}, committed ${describeLinkedEntry(commit.cell)}.`,
      `${showTime(leader.timeUs)}: ${leader.node} became leader of term ${term}; its log ${what}.`,
    ],
    Math.max(leader.timeUs, commit.timeUs),
  );
}
