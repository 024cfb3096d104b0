import { appended, prefix } from '../log.js';
import type { Defect } from './defects.js';
import type { Change, RaftGuard, RaftHandler } from './extend.js';
import { CURRENT_TERM, IS_NOT_LEADER, TERM_ENTERED, UP_TO_DATE } from './guards.js';
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  RaftMessage,
  RequestVoteRequest,
  RequestVoteResponse,
} from './messages.js';
import { ascending, type Server, snapshotIndexOf, termAt } from './server.js';

/**
 * Steps by which a server handles a message. It handles a message from a later term only after it has entered that
 * term.
 */
export function raftHandlers(defect: Defect | undefined): RaftHandler[] {
  const updateTerm: RaftHandler<RaftMessage> = {
    name: 'UpdateTerm',
    section: '§5.1',
    statement: 'A server that sees a later term enters it, as a follower that has not voted.',
    consumes: false,
    guards: [
      {
        name: 'LaterTerm',
        statement: "The message has a later term than the server's.",
        holds: ({ currentTerm }, { term }) => term > currentTerm,
      },
    ],
    effect(node, { term }) {
      node.currentTerm = term;
      node.state = 'Follower';
      node.votedFor = null;
    },
  };

  const handleRequestVoteRequest: RaftHandler<RequestVoteRequest> = {
    name: 'HandleRequestVoteRequest',
    section: '§5.2, §5.4.1',
    statement: 'A server grants one vote per term, to a candidate whose log is at least as up-to-date as its own.',
    on: ['RequestVoteRequest'],
    guards: [TERM_ENTERED],
    conditions: [
      CURRENT_TERM,
      {
        name: 'NotVotedYet',
        statement: 'The server has not voted for another candidate in this term.',
        holds: ({ votedFor }, { from }) => votedFor === null || votedFor === from,
      },
      UP_TO_DATE,
    ],
    effect(node, { from }, { self, unmet, sends }) {
      if (!unmet) node.votedFor = from;
      sends.push({ type: 'RequestVoteResponse', from: self, to: from, term: node.currentTerm, voteGranted: !unmet });
    },
  };

  const handleRequestVoteResponse: RaftHandler<RequestVoteResponse> = {
    name: 'HandleRequestVoteResponse',
    section: '§5.2',
    statement: 'A server records who granted it a vote in its current term. Only a candidate uses these votes.',
    on: ['RequestVoteResponse'],
    guards: [CURRENT_TERM],
    effect(node, { from, voteGranted }) {
      if (voteGranted && !node.votesGranted.includes(from)) node.votesGranted = ascending([...node.votesGranted, from]);
    },
  };

  const acceptAppendEntriesRequest: RaftHandler<AppendEntriesRequest> = {
    name: 'AcceptAppendEntriesRequest',
    section: '§5.3',
    statement:
      'A server follows the leader of its term. It drops conflicting entries and appends the entries that it lacks. It advances its commit index to leaderCommit, but not past the last entry in the message.',
    on: ['AppendEntriesRequest'],
    guards: [
      CURRENT_TERM,
      IS_NOT_LEADER,
      {
        name: 'HasPrevious',
        statement: "The server's log has the entry that precedes the new ones, with the same term.",
        holds: (node, request) => hasPrevious(node, request, defect),
      },
    ],
    effect(node, request, { self, sends }) {
      const { from, term, prevLogIndex, entries, commitIndex } = request;
      const known = knownEntries(node, request, defect);
      if (known < entries.length) {
        node.log = appended(prefix(node.log, prevLogIndex + known), known === 0 ? entries : entries.slice(known));
      }
      const matchIndex = prevLogIndex + entries.length;
      node.state = 'Follower';
      // As in ongardie/raft.tla, an old message may decrease commitIndex. See COMMIT_NEVER_FALLS.
      node.commitIndex = Math.min(commitIndex, matchIndex);
      sends.push({ type: 'AppendEntriesResponse', from: self, to: from, term, success: true, matchIndex });
    },
  };

  const rejectAppendEntriesRequest: RaftHandler<AppendEntriesRequest> = {
    name: 'RejectAppendEntriesRequest',
    section: '§5.1, §5.3',
    statement: 'A server rejects entries of an earlier term, and entries whose preceding entry is not in its log.',
    on: ['AppendEntriesRequest'],
    // As in Vanlightly/raft-tlaplus, a candidate waits for entries that it can accept.
    guards: [TERM_ENTERED, cannotAccept(defect, ({ state }) => state !== 'Candidate')],
    effect(node, request, { self, sends }) {
      const { currentTerm: term } = node;
      if (request.term === term && node.state !== 'Leader') node.state = 'Follower';
      sends.push({ type: 'AppendEntriesResponse', from: self, to: request.from, term, success: false, matchIndex: 0 });
    },
  };

  const handleAppendEntriesResponse: RaftHandler<AppendEntriesResponse> = {
    name: 'HandleAppendEntriesResponse',
    section: '§5.3',
    statement:
      'A leader records how much of its log a follower has. After a rejection, it sends the preceding entry next.',
    on: ['AppendEntriesResponse'],
    guards: [CURRENT_TERM],
    effect(node, { from, success, matchIndex }) {
      const next = success ? matchIndex + 1 : Math.max((node.nextIndex[from] as number) - 1, 1);
      node.pendingResponse = node.pendingResponse.with(from, false);
      node.nextIndex = node.nextIndex.with(from, next);
      if (success) node.matchIndex = node.matchIndex.with(from, matchIndex);
    },
  };

  return [
    updateTerm,
    handleRequestVoteRequest,
    handleRequestVoteResponse,
    rejectAppendEntriesRequest,
    acceptAppendEntriesRequest,
    handleAppendEntriesResponse,
  ];
}

/**
 * The guard of `RejectAppendEntriesRequest`: the server cannot accept the request.
 *
 * @param answers whether a server in this state rejects entries that do not fit its log, instead of ignoring them
 */
export function cannotAccept(
  defect: Defect | undefined,
  answers: (node: Server) => boolean = () => true,
): RaftGuard<AppendEntriesRequest> {
  return {
    name: 'CannotAccept',
    statement: "The sender does not lead the server's term, or the server lacks the entry that precedes the new ones.",
    holds: (node, request) =>
      request.term < node.currentTerm ||
      node.state === 'Leader' ||
      (!hasPrevious(node, request, defect) && answers(node)),
  };
}

/**
 * A change that stops an old message from decreasing `commitIndex` (Figure 2). Used by the features that depend on
 * `commitIndex`.
 */
export const COMMIT_NEVER_FALLS: Change = {
  effect(node, _, { before }) {
    if (node.commitIndex < before.commitIndex) node.commitIndex = before.commitIndex;
  },
};

/**
 * Whether the log has the entry that precedes the request's entries: the consistency check of §5.3. An entry that a
 * snapshot covers always passes, because it is committed and so the leader has the same one.
 */
function hasPrevious(node: Server, request: AppendEntriesRequest, defect: Defect | undefined): boolean {
  const { prevLogIndex, prevLogTerm } = request;
  if (prevLogIndex === 0 || prevLogIndex < snapshotIndexOf(node)) return true;
  if (prevLogIndex > node.log.length) return false;
  return prevLogTerm === termAt(node.log, prevLogIndex) || defect === 'no-previous-term-check';
}

/**
 * How many of the message's leading entries the log already has. The entry after them conflicts or is new (Figure 2).
 */
export function knownEntries(node: Server, { prevLogIndex, entries }: AppendEntriesRequest, defect?: Defect): number {
  const { log } = node;
  const most = Math.min(entries.length, log.length - prevLogIndex);
  let known = Math.max(0, snapshotIndexOf(node) - prevLogIndex);
  if (defect === 'keeps-conflicting-entries') return most;
  while (known < most && termAt(log, prevLogIndex + known + 1) === entries[known]?.term) known++;
  return Math.min(known, entries.length);
}
