import { appended, entriesOf, firstKnown, prefix } from '../log.js';
import { nodeName } from '../specification.js';
import type { Defect } from './defects.js';
import type { RaftAction } from './extend.js';
import type { Feature } from './features.js';
import { APPENDS, CURRENT_TERM, IS_LEADER, IS_NOT_LEADER, type NewEntry } from './guards.js';
import type { AppendEntriesRequest } from './messages.js';
import { agreedIndex, decides, quorumInWords } from './quorums.js';
import {
  difference,
  diskOf,
  durableIndexOf,
  endOf,
  firstLacking,
  type Persistent,
  peersOf,
  type Server,
  termAt,
} from './server.js';
import { names, roleOf, valueName, voteInWords } from './words.js';

/** Bounds of a model. */
export interface RaftBounds {
  readonly servers: number;
  /** Total number of elections. The first term is 1. */
  readonly elections: number;
  /** Number of values that clients request, each once. */
  readonly values: number;
  /** Total number of restarts. */
  readonly restarts: number;
  /** Features to model in addition to §5 of the paper. Default: none. */
  readonly features?: readonly Feature[];
  /** With `reads` or `leases`: number of reads. Default 1. */
  readonly reads?: number;
  /** With `sessions`: total number of retries by clients. Default 1. */
  readonly retries?: number;
  /** With `leases`: the highest value of a clock, in ticks. Default 4. */
  readonly ticks?: number;
  /** If the configuration can change: number of servers in the initial one. Default: all except one. */
  readonly members?: number;
  /** If the configuration can change: number of changes. Default 1. */
  readonly changes?: number;
  /** With `leases`, for traces: how long a lease lasts by the leader's clock. The rules about ticks are then left out. */
  readonly lease?: number;
  /**
   * Set for traces. The state machine is then known only by its hashes, and a log may forget the entries that a
   * snapshot covers.
   */
  readonly stateHashes?: boolean;
}

/** Steps that a server can take without a message. */
export function raftActions(bounds: RaftBounds, defect: Defect | undefined): RaftAction[] {
  const restart: RaftAction<Persistent> = {
    name: 'Restart',
    section: 'Figure 2',
    statement: 'A server restarts. It keeps only its term, its vote and its log.',
    choices: (node, _, { restarts }) =>
      restarts < bounds.restarts
        ? [{ ...diskOf(node), ...(defect === 'vote-lost-on-restart' && { votedFor: null }) }]
        : [],
    guards: [
      ...KEEPS_TERM_AND_VOTE,
      {
        name: 'KeepsLog',
        statement: 'The server has every durable entry, unless a write that was not synced yet has replaced it.',
        holds: (node, { log }) =>
          log.length >= durableIndexOf(node) || difference(node.log, log, log.length) !== undefined,
        allows: (node) => `to start with its log up to index ${durableIndexOf(node)}, which was on its disk`,
      },
      {
        name: 'TermsInOrder',
        statement: 'Terms never decrease along the log. They could decrease if truncated entries came back.',
        holds: (_, { log }) =>
          entriesOf(log).every(({ term }, position, all) => term >= (all[position - 1]?.term ?? 0)),
        allows: () => 'to start with a log whose terms never decrease',
      },
    ],
    effect(node, { currentTerm, votedFor, log }) {
      Object.assign(node, { currentTerm, votedFor, log }, volatileState(bounds.servers));
    },
    // Count one election for each term that the node starts with, because a trace may begin after some elections.
    note: (shared, { currentTerm }) => ({
      ...shared,
      restarts: shared.restarts + 1,
      elections: Math.max(shared.elections, currentTerm - 1),
    }),
  };

  /** Combines the actions Timeout and RequestVote of ongardie/raft.tla: the server asks all others in one step. */
  const requestVote: RaftAction = {
    name: 'RequestVote',
    section: '§5.2',
    statement:
      'A server that is not the leader enters the next term as a candidate, votes for itself and asks the others for their votes.',
    choices: (_node, _self, { elections }) => (elections < bounds.elections ? [{}] : []),
    guards: [IS_NOT_LEADER],
    effect(node, _, { self, sends }) {
      node.state = 'Candidate';
      node.currentTerm++;
      node.votedFor = self;
      node.votesGranted = [self];
      for (const to of peersOf(node, self)) {
        sends.push({ type: 'RequestVoteRequest', from: self, to, term: node.currentTerm, ...endOf(node.log) });
      }
    },
    note: (shared) => ({ ...shared, elections: shared.elections + 1 }),
  };

  const becomeLeader: RaftAction<{ readonly voters: readonly number[] }> = {
    name: 'BecomeLeader',
    section: '§5.2',
    statement:
      'A candidate with the votes of a quorum becomes leader. At first it assumes that the others have its whole log.',
    choices: ({ votesGranted }) => [{ voters: votesGranted }],
    guards: [
      {
        name: 'IsCandidate',
        statement: 'The server is a candidate.',
        holds: ({ state }) => state === 'Candidate',
        allows: (node) => `to stay ${roleOf(node)}, because only a candidate becomes leader`,
      },
      {
        name: 'HasVotes',
        statement: 'Each vote that the candidate counts was granted to it in this term, and the votes form a quorum.',
        holds: (node, { voters }) =>
          voters.every((voter) => node.votesGranted.includes(voter)) &&
          decides(node, (server) => voters.includes(server), defect),
        allows: (node) =>
          `to become leader of term ${node.currentTerm} with the votes of ${quorumInWords(node)}; it had votes from ${names(node.votesGranted, 'nobody')}`,
      },
    ],
    effect(node) {
      const { nextIndex, matchIndex, pendingResponse } = volatileState(bounds.servers);
      if (defect === 'leader-overwrites') node.log = prefix(node.log, node.commitIndex);
      node.state = 'Leader';
      node.nextIndex = nextIndex.map(() => node.log.length + 1);
      node.matchIndex = matchIndex;
      node.pendingResponse = pendingResponse;
    },
  };

  const clientRequest: RaftAction<NewEntry> = {
    name: 'ClientRequest',
    section: '§5.3',
    statement: 'A client requests a value, and the leader appends it to its log.',
    ...appending((known) => known === null),
    note: (shared, { entry: { value } }) =>
      shared.acked.includes(null) && value !== null ? { ...shared, acked: shared.acked.with(value, false) } : shared,
  };

  const advanceCommitIndex: RaftAction<{ readonly index: number }> = {
    name: 'AdvanceCommitIndex',
    section: '§5.3, §5.4.2',
    statement:
      'A leader commits all entries up to the highest one that a quorum has, if that entry is from its own term.',
    choices: (node, self) => [{ index: agreedIndex(node, self, defect) }],
    guards: [
      IS_LEADER,
      {
        name: 'HighestOnQuorum',
        statement: 'The index is the highest that a quorum has on disk, and is not committed yet.',
        holds: (node, { index }, self) => index > node.commitIndex && index === agreedIndex(node, self, defect),
        allows(node, _, self) {
          const agreed = agreedIndex(node, self, defect);
          return agreed > node.commitIndex && termAt(node.log, agreed) === node.currentTerm
            ? `to advance its commit index to ${agreed}, because ${quorumInWords(node)} has the log on disk up to that index`
            : `to keep its commit index: ${quorumInWords(node)} has the log on disk only up to index ${agreed}`;
        },
      },
      {
        name: 'OfOwnTerm',
        statement: "The entry at the index is from the leader's own term.",
        holds: ({ log, currentTerm }, { index }) => termAt(log, index) === currentTerm,
        allows: ({ log }, { index }) => `to keep its commit index: entry ${index} is from term ${termAt(log, index)}`,
      },
    ],
    effect(node, { index }) {
      node.commitIndex = index;
    },
    note(shared, { index }, { before }) {
      if (!shared.acked.includes(false)) return shared;
      const committed = entriesOf(before.log, before.commitIndex + 1, index).map(({ value }) => value);
      return {
        ...shared,
        acked: shared.acked.map((known, value) => (known === false ? committed.includes(value) : known)),
      };
    },
  };

  const appendEntries: RaftAction<AppendEntriesRequest> = {
    name: 'AppendEntries',
    section: '§5.3',
    statement:
      'A leader sends a follower entries of its log, if there are any, with index and term of the preceding entry.',
    choices: (node, self) =>
      peersOf(node, self).flatMap((to) => {
        const next = node.nextIndex[to] as number;
        const last = Math.min(node.log.length, next);
        const request = {
          ...entriesFor(node, self, to, next - 1, last),
          commitIndex: Math.min(node.commitIndex, last),
        };
        return node.pendingResponse[to] ? [] : [request];
      }),
    label: ({ to }) => `to ${nodeName(to)}`,
    guards: [
      IS_LEADER,
      CURRENT_TERM,
      {
        name: 'CommitIsOwn',
        statement: 'The leaderCommit in the message is not above the commit index of the leader.',
        holds: (node, { commitIndex }) => commitIndex <= node.commitIndex,
        allows: ({ commitIndex }) => `a leaderCommit of at most ${commitIndex}, its own commit index`,
      },
      {
        name: 'PreviousIsOwn',
        statement: "The prevLogIndex and prevLogTerm in the message match an entry in the leader's log.",
        holds: ({ log }, { prevLogIndex: index, prevLogTerm }) =>
          index <= log.length && (termAt(log, index) === prevLogTerm || (index > 0 && index < firstKnown(log))),
        allows: ({ log }, { prevLogIndex: index }) =>
          index > log.length
            ? `to send only entries of its log, which ends at index ${log.length}`
            : `term ${termAt(log, index)} for the entry at index ${index}`,
      },
      {
        name: 'EntriesAreOwn',
        statement: "The entries are those of the leader's log.",
        holds: ({ log }, { prevLogIndex, entries }) => firstLacking(log, prevLogIndex + 1, entries) === undefined,
        allows({ log }, { prevLogIndex, entries }) {
          const index = firstLacking(log, prevLogIndex + 1, entries) as number;
          return index > log.length
            ? `to send only entries of its log, which ends at index ${log.length}`
            : `its own entry at index ${index}`;
        },
      },
    ],
    effect(node, request, { sends }) {
      node.pendingResponse = node.pendingResponse.with(request.to, true);
      sends.push(request);
    },
  };

  return [restart, requestVote, becomeLeader, clientRequest, advanceCommitIndex, appendEntries];
}

/** Guards for `Restart` and `Durable`: neither may roll back the term or the vote on disk. */
export const KEEPS_TERM_AND_VOTE: RaftAction<Pick<Persistent, 'currentTerm' | 'votedFor'>>['guards'] = [
  {
    name: 'KeepsTerm',
    statement: 'The term of the server is at least the term on its disk.',
    holds: (node, { currentTerm }) => currentTerm >= diskOf(node).currentTerm,
    allows: (node) => `to keep term ${diskOf(node).currentTerm}, which was on its disk`,
  },
  {
    name: 'KeepsVote',
    statement: 'A vote that is on disk stays there until a later term.',
    holds(node, { currentTerm, votedFor }) {
      const disk = diskOf(node);
      return currentTerm > disk.currentTerm || disk.votedFor === null || votedFor === disk.votedFor;
    },
    allows: (node) =>
      `to keep term ${diskOf(node).currentTerm} with ${voteInWords(diskOf(node).votedFor)}, which was on its disk`,
  },
];

/**
 * A leader appends a client's value.
 *
 * @param isOffered whether the model tries a value, given its entry in `acked` (null if no client has requested it yet)
 */
export function appending(
  isOffered: (known: boolean | null) => boolean,
): Pick<Required<RaftAction<NewEntry>>, 'choices' | 'label' | 'guards' | 'effect'> {
  return {
    choices: ({ log, currentTerm: term }, _, { acked }) =>
      acked.flatMap((known, value) => (isOffered(known) ? { index: log.length + 1, entry: { term, value } } : [])),
    label: ({ entry }) => valueName(entry.value as number),
    guards: APPENDS,
    effect(node, { entry }) {
      node.log = appended(node.log, [entry]);
    },
  };
}

/** A leader's message with its entries after `prevLogIndex`, up to `last`. */
export function entriesFor(
  node: Server,
  from: number,
  to: number,
  prevLogIndex: number,
  last: number,
): AppendEntriesRequest {
  const { currentTerm: term, log, commitIndex } = node;
  const [prevLogTerm, entries] = [termAt(log, prevLogIndex), entriesOf(log, prevLogIndex + 1, last)];
  return { type: 'AppendEntriesRequest', from, to, term, prevLogIndex, prevLogTerm, entries, commitIndex };
}

/** A server's volatile variables after a start. */
export function volatileState(
  servers: number,
): Pick<Server, 'state' | 'commitIndex' | 'votesGranted' | 'nextIndex' | 'matchIndex' | 'pendingResponse'> {
  return {
    state: 'Follower',
    commitIndex: 0,
    votesGranted: [],
    nextIndex: Array<number>(servers).fill(1),
    matchIndex: Array<number>(servers).fill(0),
    pendingResponse: Array<boolean>(servers).fill(false),
  };
}
