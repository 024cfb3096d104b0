import type { InstallSnapshot, RequestVote } from '../../../consensus/raft/messages.js';
import { sizeOfData } from '../../../history/data-size.js';
import { acknowledgedIndex, isUpToDate } from '../message.js';
import type { Coverage } from '../reach/coverage.js';
import {
  countAcceptedEntries,
  countAcknowledgement,
  countFormerLeader,
  countRejectedEntries,
  countSnapshotPiece,
  countVoteRequest,
  countVoteResponse,
  preVoteOutcome,
  voteOutcome,
} from '../reach/receipts.js';
import type { Answers } from './answers.js';
import type { StepContext } from './context.js';
import type { TracedAnswer, TracedAppendEntries, TracedMessage, TracedSnapshot } from './message.js';
import type { StepNode } from './node.js';

type Times = Coverage['times'];

/**
 * Notes what the paper prescribes when a node receives a message: the steps that it must or may take next, the answer
 * that it owes to the sender, and what it learns about its peers. Its log, term and role change only when its trace
 * records such a step.
 */
export function receive(
  context: StepContext,
  node: StepNode,
  sender: StepNode,
  message: TracedMessage,
  owed: Answers,
): void {
  const { times } = context.coverage;
  switch (message.type) {
    case 'AppendEntries':
      if (isFromLeader(node, sender, message.term)) receiveEntries(times, node, message, owed);
      else rejectFormerLeader(times, node, message, owed);
      break;
    case 'InstallSnapshot':
      if (isFromLeader(node, sender, message.term)) receiveSnapshot(times, node, message, owed);
      else rejectFormerLeader(times, node, message, owed);
      break;
    case 'RequestVote':
      if (message.preVote) receivePreVoteRequest(context, node, sender, message, owed);
      else receiveVoteRequest(context, node, sender, message, owed);
      break;
    case 'RequestVoteResponse': {
      // A granted pre-vote names the term that was asked about. Nobody is in that term yet.
      if (message.preVote && message.granted) {
        times.handlePreVoteResponse++;
        if (node.role === 'pre-candidate' && message.term === node.term + 1) node.granted[sender.place] = true;
        break;
      }
      const isLater = learnTerm(node, message.term);
      countVoteResponse(times, node, sender, message);
      const counts = !isLater && message.granted && message.term === node.term && node.role === 'candidate';
      if (counts) node.granted[sender.place] = true;
      break;
    }
    case 'TimeoutNow':
      if (isFromLeader(node, sender, message.term)) {
        times.handleTimeoutNow++;
        node.expected.mustCampaign = true;
      }
      break;
    case 'AppendEntriesResponse':
    case 'InstallSnapshotResponse':
      receiveAcknowledgement(context, node, sender, message);
      break;
  }
}

/** §5.1: the node must enter a later term. Returns whether `term` is one. */
function learnTerm({ term: own, expected }: StepNode, term: number): boolean {
  if (term <= own) return false;
  expected.mustEnter = term;
  expected.mayEnter = term;
  return true;
}

/** Whether the sender leads the node's term or a later one. */
function isFromLeader(node: StepNode, sender: StepNode, term: number): boolean {
  // A leader rejects a second leader of its term; the paper prescribes no other reaction.
  if (term < node.term || (term === node.term && node.role === 'leader')) return false;
  const { expected } = node;
  expected.leader = sender.id;
  if (!learnTerm(node, term)) expected.mustFollow = node.role !== 'follower';
  return true;
}

/** §5.1: the answer has the node's own term, which shows the sender that it leads no more. */
function rejectFormerLeader(
  times: Times,
  node: StepNode,
  message: TracedAppendEntries | InstallSnapshot,
  owed: Answers,
): void {
  countFormerLeader(times, node, message);
  owe(node, message, owed, false, 0);
}

/** Owes an answer to a leader. A node never ignores a leader's message. */
function owe(
  { term, log }: StepNode,
  request: TracedAppendEntries | InstallSnapshot,
  owed: Answers,
  positive: boolean,
  index: number,
  conflictTerm = 0,
): void {
  owed.add({ request, termBefore: term, baseBefore: log.baseIndex, positive, ignorable: false, index, conflictTerm });
}

function receiveEntries(times: Times, node: StepNode, message: TracedAppendEntries, owed: Answers): void {
  const { log, expected } = node;
  const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
  // Entries that the node's snapshot covers are committed, so the leader has the same ones.
  const covered = log.baseIndex - prevLogIndex;
  if (covered <= 0) {
    const term = log.termAt(prevLogIndex);
    if (term !== prevLogTerm) {
      countRejectedEntries(times, term);
      const conflictIndex = term === undefined ? log.lastIndex + 1 : log.firstOfTermAt(prevLogIndex);
      owe(node, message, owed, false, conflictIndex, term);
      return;
    }
  }
  let known = Math.max(covered, 0);
  while (known < entries.length && log.termAt(prevLogIndex + 1 + known) === entries[known]?.term) known++;
  if (known < entries.length) {
    expected.appendFrom = prevLogIndex + 1 + known;
    expected.entries = entries;
    expected.known = known;
  }
  const lastNew = prevLogIndex + entries.length;
  const commit = Math.min(leaderCommit, lastNew);
  if (commit > node.commitIndex) expected.commit = commit;
  countAcceptedEntries(times, node, message, known);
  owe(node, message, owed, true, lastNew);
}

function receiveSnapshot(times: Times, node: StepNode, message: TracedSnapshot, owed: Answers): void {
  const { expected } = node;
  const { lastIncludedIndex: index, lastIncludedTerm: term, term: leaderTerm, offset, done } = message;
  const length = sizeOfData(message.data);
  if (index <= node.commitIndex) {
    // The node has committed all that the snapshot covers, and its state machine never goes back.
    times.snapshotOld++;
    owe(node, message, owed, true, offset + length);
    return;
  }
  let { incoming } = node;
  if (incoming?.index !== index || incoming.term !== term || incoming.leaderTerm !== leaderTerm) {
    incoming = { index, term, leaderTerm, length: 0 };
    node.incoming = incoming;
  }
  // A repeated piece, or one that comes too early, changes nothing.
  const fits = offset === incoming.length;
  if (fits) incoming.length += length;
  countSnapshotPiece(times, fits, done);
  const isComplete = fits && done;
  if (isComplete) {
    node.incoming = null;
    expected.snapshotIndex = index;
    expected.snapshotTerm = term;
    expected.snapshotConfiguration = message.configuration;
  }
  owe(node, message, owed, isComplete, incoming.length);
}

function receivePreVoteRequest(
  { stickToLeader, coverage: { times } }: StepContext,
  node: StepNode,
  sender: StepNode,
  message: RequestVote,
  owed: Answers,
): void {
  const { log, term, hasJoined } = node;
  const isLater = message.term > term;
  const upToDate = hasJoined && isUpToDate(message.lastLogTerm, message.lastLogIndex, log.lastTerm, log.lastIndex);
  const ignorable = isLater && stickToLeader;
  if (!ignorable) node.expected.preVoteOf = sender.id;
  times.handlePreVoteRequest++;
  owed.add({
    request: message,
    termBefore: term,
    baseBefore: log.baseIndex,
    positive: isLater && upToDate,
    ignorable,
    index: 0,
    conflictTerm: 0,
    ...(hasJoined && { outcome: preVoteOutcome(isLater, upToDate) }),
  });
}

function receiveVoteRequest(
  { stickToLeader, coverage: { times } }: StepContext,
  node: StepNode,
  sender: StepNode,
  message: RequestVote,
  owed: Answers,
): void {
  const { expected, log, hasJoined } = node;
  const { term, lastLogTerm, lastLogIndex, transfer = false } = message;
  const isLater = term > node.term;
  countVoteRequest(times, node, sender, term);
  const free = isLater || (term === node.term && (node.votedFor === null || node.votedFor === sender.id));
  const granted = free && hasJoined && isUpToDate(lastLogTerm, lastLogIndex, log.lastTerm, log.lastIndex);
  // A node may also ignore a candidate of its own term, for two reasons. It may have entered the term just after it
  // heard from the leader of the previous term. Or it gave the candidate its vote, and the request arrives again when
  // the candidate is already the leader.
  // But it must not ignore a candidate that its leader told to campaign.
  const ignorable = stickToLeader && !transfer && (isLater || granted);
  if (isLater) {
    expected.mayEnter = term;
    if (!ignorable) expected.mustEnter = term;
  }
  if (granted && (isLater || node.votedFor === null)) {
    expected.candidate = sender.id;
    expected.voteTerm = term;
    expected.mustVote = isLater || !stickToLeader || transfer;
  }
  owed.add({
    request: message,
    termBefore: node.term,
    baseBefore: log.baseIndex,
    positive: granted,
    ignorable,
    index: 0,
    conflictTerm: 0,
    ...(hasJoined && { outcome: voteOutcome(node, message, free, granted) }),
  });
}

function receiveAcknowledgement(
  { coverage }: StepContext,
  node: StepNode,
  { place }: StepNode,
  message: Exclude<TracedAnswer, { readonly type: 'RequestVoteResponse' }>,
): void {
  if (learnTerm(node, message.term) || message.term < node.term || node.role !== 'leader') {
    if (message.term < node.term && node.role === 'leader') coverage.times.ackFormerTerm++;
    return;
  }
  if (message.sentAtUs < (node.countsFromUs[place] as number)) return;
  node.reads.noteAnswered(place, message);
  const index = acknowledgedIndex(message);
  const advances = index > (node.acknowledged[place] as number);
  countAcknowledgement(coverage.times, message, advances);
  if (!advances) return;
  node.acknowledged[place] = index;
  coverage.heldByLeader(node);
  if (index <= node.durableIndex || !node.voters.includes(node.id)) return;
  if (node.voters.lacking((peer) => (node.acknowledged[peer] ?? 0) >= index) === 1) coverage.times.leaderUnsynced++;
}
