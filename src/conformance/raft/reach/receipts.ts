import { latestChange } from '../../../../spec/raft/configurations.js';
import type { RaftStep } from '../../../../spec/raft/extend.js';
import { knownEntries } from '../../../../spec/raft/handlers.js';
import type { AppendEntriesRequest, RequestVoteRequest, RequestVoteResponse } from '../../../../spec/raft/messages.js';
import { endOf, type Server, snapshotIndexOf } from '../../../../spec/raft/server.js';
import type { CoverageCounts, CoverageKey } from './points.js';

// The functions in this file count the coverage points that a handled message reaches. These are finer than the
// specification's guards.

export function countVoteResponse(
  times: CoverageCounts,
  node: Server,
  { from, term, voteGranted }: RequestVoteResponse,
): void {
  if (!voteGranted) {
    if (term === node.currentTerm) times.refusalHeard++;
  } else if (term !== node.currentTerm || node.state !== 'Candidate') times.grantLate++;
  else if (node.votesGranted.includes(from)) times.grantRepeated++;
  else times.grantCounted++;
}

export function countAcceptedEntries(
  times: CoverageCounts,
  request: AppendEntriesRequest,
  { before, after }: RaftStep,
): void {
  const { prevLogIndex, entries, commitIndex } = request;
  const { length } = before.log;
  const lastNew = prevLogIndex + entries.length;
  const isKnown = after.log === before.log;
  if (snapshotIndexOf(before) > prevLogIndex) times.behindSnapshot++;
  if (commitIndex > lastNew && isKnown && length > lastNew) times.commitBeyondVerified++;
  if (after.commitIndex > before.commitIndex) {
    if (commitIndex > lastNew) times.commitLimited++;
    else times.commitFollowed++;
  }
  if (entries.length === 0) {
    if (length > lastNew) times.heartbeatBefore++;
    else times.heartbeat++;
  } else if (isKnown) times[length > lastNew ? 'outrun' : 'repeated']++;
  else if (length === prevLogIndex) times.appended++;
  else {
    const from = prevLogIndex + knownEntries(before, request) + 1;
    times[from > length ? 'overlapped' : 'truncated']++;
    if (lastNew < length) times.shortened++;
    if (latestChange(before.log, from, length) > 0) times.changeUndone++;
  }
}

export function rejectionOf({ term, prevLogIndex }: AppendEntriesRequest, node: Server): CoverageKey | undefined {
  if (term < node.currentTerm) return 'rejectedLowerTerm';
  if (node.state === 'Leader') return undefined;
  return prevLogIndex > node.log.length ? 'rejectedShortLog' : 'rejectedOtherTerm';
}

export const PRE_VOTE_OUTCOMES: Readonly<Record<string, CoverageKey>> = {
  granted: 'preVoteGranted',
  AsksLaterTerm: 'preVoteLowerTerm',
  UpToDate: 'preVoteStaleLog',
};

export function voteOutcome(request: RequestVoteRequest, { before, unmet }: RaftStep): CoverageKey | undefined {
  const own = endOf(before.log);
  switch (unmet?.name) {
    case undefined:
      if (before.votedFor !== null) return 'voteGrantedAgain';
      return request.lastLogIndex < own.lastLogIndex ? 'voteGrantedShorter' : 'voteGranted';
    case 'CurrentTerm':
      return 'voteLowerTerm';
    case 'NotVotedYet':
      return 'voteTaken';
    case 'UpToDate':
      if (request.lastLogTerm === own.lastLogTerm) return 'voteShorterLog';
      return request.lastLogIndex > own.lastLogIndex ? 'voteLongerOlderLog' : 'voteOlderLog';
    default:
      return undefined;
  }
}
