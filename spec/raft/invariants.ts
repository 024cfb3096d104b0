import { entriesOf, entryAt, firstKnown, type Log } from '../log.js';
import { type Invariant, nodeName, type StepInvariant } from '../specification.js';
import type { RaftMessage } from './messages.js';
import { isQuorumOf } from './quorums.js';
import { type Bookkeeping, difference, diskOf, type Entry, type Server, sameEntry, termAt } from './server.js';
import { valueName } from './words.js';

/** State invariants: the properties of Figure 3, and some that are specific to the bounded model. */
export const RAFT_INVARIANTS: readonly Invariant<Server, Bookkeeping>[] = [
  {
    name: 'ElectionSafety',
    section: '§5.2',
    statement: 'At most one leader can be elected in a given term.',
    violation({ nodes }) {
      for (const [one, other] of pairs(nodes.length)) {
        const [left, right] = [nodes[one] as Server, nodes[other] as Server];
        if (left.state === 'Leader' && right.state === 'Leader' && left.currentTerm === right.currentTerm) {
          return `${nodeName(one)} and ${nodeName(other)} both lead term ${left.currentTerm}`;
        }
      }
      return undefined;
    },
  },
  {
    name: 'LogMatching',
    section: '§5.3',
    statement: 'If two logs contain an entry with the same index and term, they are identical up to that index.',
    violation({ nodes }) {
      for (const [one, other] of pairs(nodes.length)) {
        const [left, right] = [(nodes[one] as Server).log, (nodes[other] as Server).log];
        const first = Math.max(firstKnown(left), firstKnown(right));
        for (let index = Math.min(left.length, right.length); index >= first; index--) {
          if (termAt(left, index) !== termAt(right, index)) continue;
          const differing = difference(left, right, index);
          if (differing === undefined) break;
          return `logs of ${nodeName(one)} and ${nodeName(other)} have the same term at index ${index}, but differ at index ${differing}`;
        }
      }
      return undefined;
    },
  },
  {
    name: 'StateMachineSafety',
    section: '§5.4.3',
    statement: 'No two servers have committed different entries at the same index.',
    violation({ nodes }) {
      for (const [one, other] of pairs(nodes.length)) {
        const [left, right] = [nodes[one] as Server, nodes[other] as Server];
        const differing = difference(left.log, right.log, Math.min(left.commitIndex, right.commitIndex));
        if (differing === undefined) continue;
        return `${nodeName(one)} and ${nodeName(other)} have committed different entries at index ${differing}`;
      }
      return undefined;
    },
  },
  {
    name: 'LeaderCompleteness',
    section: '§5.4',
    statement:
      'If an entry is committed in a term, it is in the logs of the leaders of that term and of all later terms.',
    violation({ nodes }) {
      for (const [leader, { state, currentTerm, log }] of nodes.entries()) {
        if (state !== 'Leader') continue;
        for (const [server, other] of nodes.entries()) {
          // Skip a server in a later term than the leader: it may have entries that were committed after the leader's
          // term.
          if (other.currentTerm > currentTerm) continue;
          // Skip a server whose last committed entry is the end of a snapshot of this term or later. A trace may show
          // its start from that snapshot before the steps that produced the snapshot.
          const last = entryAt(other.log, other.commitIndex);
          if (last?.covered && last.term >= currentTerm) continue;
          const differing = difference(log, other.log, other.commitIndex);
          if (differing === undefined) continue;
          return `${nodeName(leader)} leads term ${currentTerm} without entry ${differing}, which ${nodeName(server)} has committed`;
        }
      }
      return undefined;
    },
  },
  {
    name: 'CommittedEntriesReachMajority',
    section: '§5.3',
    statement: 'Entries that a leader has committed are in the logs of a majority.',
    violation({ nodes }) {
      const leaders = nodes.filter(({ state, commitIndex }) => state === 'Leader' && commitIndex > 0);
      const held = leaders.some((leader) => reachesMajority(leader, nodes, ({ log }) => log));
      return leaders.length === 0 || held ? undefined : 'no leader has its last committed entry on a majority';
    },
  },
  {
    name: 'LeaderHasAllAckedValues',
    section: '§5.4, §8',
    statement: 'The newest leader has every value that was acknowledged to a client.',
    violation({ nodes, shared }) {
      for (const [value, acked] of shared.acked.entries()) {
        if (acked !== true) continue;
        const missing = nodes.findIndex(
          ({ state, currentTerm, log }) =>
            state === 'Leader' &&
            nodes.every((other) => other.currentTerm <= currentTerm) &&
            !entriesOf(log).some((entry) => entry.value === value),
        );
        if (missing >= 0)
          return `${nodeName(missing)}, the newest leader, lacks ${valueName(value)}, which was acknowledged`;
      }
      return undefined;
    },
  },
];

/**
 * The step invariants of a server. Term and vote are compared as they are on disk: a crash may lose values that were
 * only in memory, because no other server knows of them yet.
 */
export const RAFT_STEP_INVARIANTS: readonly StepInvariant<Server, RaftMessage>[] = [
  {
    name: 'TermMonotonic',
    section: '§5.1',
    statement: "A server's term never decreases.",
    violation(before, after, self) {
      const [was, is] = [diskOf(before).currentTerm, diskOf(after).currentTerm];
      return is >= was ? undefined : `${nodeName(self)} went from term ${was} back to ${is}`;
    },
  },
  {
    name: 'VoteOnce',
    section: '§5.2',
    statement: 'A server votes for at most one candidate per term, and does not forget its vote.',
    violation(before, after, self) {
      const { currentTerm, votedFor: was } = diskOf(before);
      const { currentTerm: term, votedFor: is } = diskOf(after);
      if (term !== currentTerm || was === null || is === was) return undefined;
      const then = is === null ? 'forgot its vote' : `for ${nodeName(is)}`;
      return `${nodeName(self)} voted for ${nodeName(was)} in term ${term}, and then ${then}`;
    },
  },
  {
    name: 'LeaderAppendOnly',
    section: '§5.3',
    statement: 'A leader never overwrites or deletes entries in its log; it only appends new ones.',
    violation(before, after, self) {
      if (after.state !== 'Leader') return undefined;
      const differing = difference(before.log, after.log, before.log.length);
      return differing === undefined ? undefined : `${nodeName(self)}, a leader, changed its entry ${differing}`;
    },
  },
];

/**
 * Whether a majority has the last entry that a leader has committed.
 *
 * If the configuration can change, that majority may belong to the configuration before or after the leader's. The
 * check is then weaker: every quorum of the leader's configuration must include a server with the entry.
 */
export function reachesMajority(
  leader: Server,
  nodes: readonly Server[],
  logOf: (node: Server) => Log<Entry>,
): boolean {
  const { configuration, log, commitIndex: index } = leader;
  // Accept an entry that the leader has only as the end of a snapshot. It may have started from a snapshot that the
  // others never had, such as a backup.
  if (entryAt(log, index)?.covered) return true;
  const has = (server: number) => {
    const node = nodes[server];
    // Assume that a member which is not in the trace has the entry.
    if (node === undefined) return true;
    // Count a server whose snapshot covers the index, because a snapshot has only committed entries. Also count one
    // that has lost its disk, because that happens only after others have taken its place.
    if (index < firstKnown(node.log) || entryAt(node.log, index)?.covered || node.lostAt) return true;
    return sameEntry(entryAt(logOf(node), index), entryAt(log, index));
  };
  return configuration === undefined ? isQuorumOf(leader, has) : !isQuorumOf(leader, (server) => !has(server));
}

function* pairs(count: number): Generator<[one: number, other: number]> {
  for (let one = 0; one < count; one++) for (let other = one + 1; other < count; other++) yield [one, other];
}
