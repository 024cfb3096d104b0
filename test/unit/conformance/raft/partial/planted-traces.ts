import type { TraceLine } from '../../../../support/partial-traces.js';
import { at, entries, passed, receive, send, starts } from './partial-steps.js';

/* A complete trace of three nodes, and the same with one violation of each kind at its end. */

const durable = (node: string, term: number, votedFor: string | null, lastIndex: number) =>
  at(node, 'Durable', { term, votedFor, lastIndex });
const asks = (from: string, to: string, term: number, lastLogIndex: number, lastLogTerm: number) =>
  passed(from, to, 'RequestVote', { term, lastLogIndex, lastLogTerm });
const grants = (from: string, to: string, term: number) =>
  passed(from, to, 'RequestVoteResponse', { term, granted: true });
const acknowledges = (from: string, matchIndex: number, to = 'a', term = 1) =>
  passed(from, to, 'AppendEntriesResponse', { term, success: true, matchIndex });
const brings = (to: string, prevLogIndex: number, digests: readonly number[], leaderCommit: number, over = {}) =>
  passed('a', to, 'AppendEntries', {
    term: 1,
    prevLogIndex,
    prevLogTerm: Math.min(prevLogIndex, 1),
    entries: entries(1, ...digests),
    leaderCommit,
    ...over,
  });
const appends = (node: string, from: number, ...digests: number[]) =>
  at(node, 'Append', { term: 1, from, entries: entries(1, ...digests) });
const commits = (node: string, commitIndex: number) =>
  at(node, 'AdvanceCommit', { term: 1, commitIndex, leader: node === 'a' });
const applies = (node: string, from: number, ...digests: number[]) =>
  at(node, 'Apply', { from, entries: entries(1, ...digests) });
const enters = (node: string, term: number) => [
  at(node, 'UpdateTerm', { term }),
  at(node, 'BecomeFollower', { term, leader: null }),
];
const campaigns = (node: string, term: number, lastIndex: number) => [
  at(node, 'BecomeCandidate', { term }),
  at(node, 'Vote', { term, candidate: node }),
  durable(node, term, node, lastIndex),
];
const votes = (node: string, candidate: string, term: number, lastIndex: number) => [
  at(node, 'Vote', { term, candidate }),
  durable(node, term, candidate, lastIndex),
  ...grants(node, candidate, term),
];
const restarts = (node: string, term: number, votedFor: string | null, ...digests: number[]) =>
  at(node, 'InitState', { term, votedFor, snapshotIndex: 0, snapshotTerm: 0, log: entries(1, ...digests) });
const leads = (node: string, term: number, ...voters: string[]) => at(node, 'BecomeLeader', { term, voters });

/**
 * a leads term 1 and has three entries. b has all three, and c only the first. Two are committed, but c knows only of
 * the first commit.
 */
export const LEGAL: readonly TraceLine[] = [
  ...starts,
  ...campaigns('a', 1, 0),
  ...['b', 'c'].flatMap((node) => [...asks('a', node, 1, 0, 0), ...enters(node, 1), ...votes(node, 'a', 1, 0)]),
  leads('a', 1, 'a', 'b'),
  appends('a', 1, 11),
  durable('a', 1, 'a', 1),
  ...['b', 'c'].flatMap((node) => [
    ...brings(node, 0, [11], 0),
    at(node, 'BecomeFollower', { term: 1, leader: 'a' }),
    appends(node, 1, 11),
    durable(node, 1, 'a', 1),
    ...acknowledges(node, 1),
  ]),
  commits('a', 1),
  applies('a', 1, 11),
  appends('a', 2, 12),
  durable('a', 1, 'a', 2),
  ...brings('b', 1, [12], 1),
  ...[appends('b', 2, 12), durable('b', 1, 'a', 2), commits('b', 1), applies('b', 1, 11), ...acknowledges('b', 2)],
  ...[commits('a', 2), applies('a', 2, 12), appends('a', 3, 13), durable('a', 1, 'a', 3)],
  ...[at('a', 'TakeSnapshot', { index: 1, term: 1 }), at('a', 'Compact', { index: 1, term: 1 })],
  ...[...brings('b', 2, [13], 1), appends('b', 3, 13), durable('b', 1, 'a', 3)],
  ...[...brings('c', 1, [], 1), commits('c', 1), applies('c', 1, 11)],
  ...[
    ...brings('c', 2, [13], 1),
    ...passed('c', 'a', 'AppendEntriesResponse', { term: 1, success: false, prevLogIndex: 2 }),
  ],
];

const snapshot = { term: 1, lastIncludedIndex: 2, lastIncludedTerm: 1 };
const installs = (node: string, index: number) => at(node, 'InstallSnapshot', { index, term: 1, log: [] });
/** c wins term 2 with the vote of b. */
const elected = [...campaigns('c', 2, 1), ...asks('c', 'b', 2, 1, 1), ...enters('b', 2), ...votes('b', 'c', 2, 3)];
const twoCandidates = [...campaigns('b', 2, 3), ...campaigns('a', 2, 3), ...asks('b', 'c', 2, 3, 1), ...enters('c', 2)];
const stepsDown = at('a', 'BecomeFollower', { term: 1, leader: null });

/** By rule: the steps after {@link LEGAL} that violate it. */
export const PLANTED: Readonly<Record<string, Readonly<Record<string, readonly TraceLine[]>>>> = {
  UpdateTerm: { 'a term that no message showed': enters('c', 7) },
  TermMonotonic: {
    'a term that falls': [...campaigns('b', 2, 3), ...asks('b', 'c', 2, 3, 1), ...enters('c', 2), ...enters('c', 1)],
  },
  RequestVote: {
    'a request with another log': [...campaigns('c', 2, 1), ...asks('c', 'b', 2, 9, 1)],
    'a request with another last term': [...campaigns('c', 2, 1), ...asks('c', 'b', 2, 1, 2)],
    'a candidacy that skips terms': campaigns('c', 5, 1),
    'a request without a candidacy': asks('c', 'b', 2, 1, 1),
  },
  BecomeFollower: { 'a wrong leader': [at('c', 'BecomeFollower', { term: 1, leader: 'b' })] },
  HandleRequestVoteRequest: {
    'a vote for a shorter log': elected,
    'a vote that nobody asked for': [
      ...[...campaigns('b', 2, 3), ...asks('b', 'c', 2, 3, 1), ...enters('c', 2)],
      ...votes('c', 'a', 2, 1),
    ],
  },
  VoteOnce: {
    'a second vote': [
      ...[stepsDown, ...twoCandidates, ...votes('c', 'b', 2, 1)],
      ...[...asks('a', 'c', 2, 3, 1), ...votes('c', 'a', 2, 1)],
    ],
  },
  BecomeLeader: {
    'a leader without votes': [...campaigns('b', 2, 3), leads('b', 2, 'b', 'c')],
    'a leader that returns in its term': [stepsDown, leads('a', 1, 'a', 'b')],
  },
  ClientRequest: {
    'a leader whose log shrinks': [appends('a', 3)],
    'a leader that replaces an entry': [appends('a', 3, 99)],
  },
  AppendEntries: {
    'entries that the leader lacks': brings('b', 3, [14], 2),
    'a commit index that the leader lacks': brings('b', 3, [], 3),
    'entries from a follower': passed('b', 'c', 'AppendEntries', {
      term: 1,
      prevLogIndex: 1,
      prevLogTerm: 1,
      entries: [],
      leaderCommit: 1,
    }),
  },
  AcceptAppendEntriesRequest: {
    'entries that nobody sent': [appends('b', 4, 14)],
    'a gap': [appends('c', 3, 13)],
    'an acknowledgement of entries that it lacks': acknowledges('c', 3),
    'committed entries that are dropped': [appends('b', 1)],
  },
  RejectAppendEntriesRequest: {
    'a rejection of entries that match': [
      ...brings('c', 1, [12], 1),
      ...passed('c', 'a', 'AppendEntriesResponse', { term: 1, success: false, prevLogIndex: 1 }),
    ],
  },
  AdvanceCommitIndex: {
    'a commit without a majority': [commits('a', 3)],
    'a commit beyond the log': [commits('a', 9)],
  },
  FollowerCommit: {
    "a commit beyond the leader's": [commits('b', 3)],
    'a commit beyond the log': [...brings('c', 1, [], 2), commits('c', 2)],
  },
  CommitMonotonic: {
    "a leader's commit index that falls": [commits('a', 1)],
    "a follower's commit index that falls": [
      ...brings('b', 3, [], 2),
      commits('b', 2),
      durable('b', 1, 'a', 3),
      commits('b', 1),
      durable('b', 1, 'a', 3),
    ],
  },
  Apply: { 'an entry that is not committed': [applies('b', 2, 12)], 'an entry twice': [applies('b', 1, 11)] },
  TakeSnapshot: {
    'a snapshot beyond the commit index': [at('b', 'TakeSnapshot', { index: 3, term: 1 })],
    'a snapshot beyond the log': [at('b', 'TakeSnapshot', { index: 9, term: 1 })],
  },
  Compact: { 'entries that are not committed': [at('b', 'Compact', { index: 3, term: 1 })] },
  InstallSnapshot: {
    'a snapshot that nobody sent': [
      ...passed('a', 'c', 'InstallSnapshot', snapshot),
      installs('c', 2),
      installs('b', 3),
    ],
  },
  DurableSurvivesRestart: {
    'a lost term': [restarts('c', 0, null, 11)],
    'a lost vote': [restarts('c', 1, null, 11)],
    'a lost entry': [restarts('b', 1, 'a', 11, 12)],
  },
  PersistentBeforeAnswer: {
    'an acknowledgement before the sync': [...brings('c', 1, [12], 1), appends('c', 2, 12), ...acknowledges('c', 2)],
    'a vote before the sync': [
      ...[...campaigns('b', 2, 3), ...asks('b', 'c', 2, 3, 1), ...enters('c', 2)],
      ...[at('c', 'Vote', { term: 2, candidate: 'b' }), ...grants('c', 'b', 2)],
    ],
  },
  ReceivedWasSent: {
    'a message that nobody sent': [
      receive('a', 'c', 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 3 }),
      ...brings('c', 1, [], 2),
      send('a', 'b', 'AppendEntries', { term: 1, prevLogIndex: 3, prevLogTerm: 1, entries: [], leaderCommit: 2 }),
    ],
  },
  ElectionSafety: {
    'two leaders of a term': [
      ...[stepsDown, ...twoCandidates, ...votes('c', 'b', 2, 1)],
      ...[leads('b', 2, 'b', 'c'), leads('a', 2, 'a', 'c')],
    ],
  },
  LeaderCompleteness: { 'a leader without a committed entry': [...elected, leads('c', 2, 'c', 'b')] },
  LogMatching: { 'another command': [...brings('c', 1, [12], 1), appends('c', 2, 99)] },
  StateMachineSafety: { 'another command': [...brings('b', 3, [], 2), commits('b', 2), applies('b', 2, 99)] },
};
