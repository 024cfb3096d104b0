import type { CoverageClass } from '../../../core/contracts/coverage.js';
import { COVERAGE_POINTS, type CoverageKey } from './points.js';

/** A point of complete traces, without its rarity: no certification requires it of a server. */
function alike(key: CoverageKey, statement: string = COVERAGE_POINTS[key].statement): CoverageClass {
  const { kind, name, source } = COVERAGE_POINTS[key];
  return { kind, name, source, statement };
}

function outcome(name: string, source: string, statement: string): CoverageClass {
  return { kind: 'outcome', name, source, statement };
}

/** The situations of Raft that the messages between servers can prove, in the order that reports list them. */
export const MESSAGE_POINTS = {
  leaderChange: alike('leaderChange'),
  splitVote: alike(
    'splitVote',
    'Two or more candidates ask for votes in one term, and none is seen to lead that term.',
  ),
  twoLeaders: alike('twoLeaders'),
  staleCandidate: alike('staleCandidate'),
  askedInLedTerm: alike('askedInLedTerm'),
  commitBeyondVerified: alike('commitBeyondVerified'),
  followerBehindSnapshot: alike('followerBehindSnapshot'),
  voteGranted: alike('voteGranted'),
  voteLowerTerm: alike('voteLowerTerm'),
  voteTaken: alike('voteTaken'),
  voteStaleLog: outcome(
    'vote refused (stale log)',
    '§5.4.1',
    "The candidate's log is less up-to-date than an entry that the server has acknowledged, or has sent as leader.",
  ),
  grantLate: alike('grantLate'),
  electionLostToLeader: alike('electionLostToLeader'),
  staleMessage: outcome(
    'message of an earlier term',
    '§5.1',
    'A server receives a message from a term that it has already left.',
  ),
  ackFormerTerm: alike('ackFormerTerm'),
  rejectedLowerTerm: alike('rejectedLowerTerm'),
  rejectedLog: outcome(
    'entries rejected (same term)',
    '§5.3',
    'A follower rejects a request of the leader of its own term, as it must if it lacks the entry at prevLogIndex.',
  ),
  outrun: alike('outrun'),
  truncated: alike('truncated'),
  committedOwn: alike('committedOwn'),
  committedFormer: alike('committedFormer'),
  restartVoted: alike('restartVoted'),
  askedAfterRestart: outcome(
    'vote requested again after a restart',
    'Figure 2',
    'A server has voted and restarted, and another candidate of the same term asks for its vote. It must refuse.',
  ),
} as const satisfies Record<string, CoverageClass>;
