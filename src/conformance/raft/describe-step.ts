import { CHANGES } from '../../../spec/raft/configurations.js';
import { appliedIndex, endOf, type Server } from '../../../spec/raft/server.js';
import { roleOf } from '../../../spec/raft/words.js';
import { nodeName } from '../../../spec/specification.js';
import type { BuiltInStep } from '../../core/history/trace.js';
import { count } from '../../core/kernel/count.js';
import { readMessage, type TracedMessage } from './traced-messages.js';

export const describeEntryCount = (number: number): string => count(number, 'entry', 'entries');

/** Describes what a node did, without naming the node: "voted for n2 in term 4". */
export function describeStep(event: BuiltInStep): string {
  switch (event.name) {
    case 'InitState':
      return `started in term ${event.term}`;
    case 'UpdateTerm':
      return `entered term ${event.term}`;
    case 'BecomeFollower':
      return `became a follower ${event.leader ? `of ${event.leader}` : 'without a known leader'} in term ${event.term}`;
    case 'BecomePreCandidate':
      return `asked for pre-votes in term ${event.term}`;
    case 'BecomeCandidate':
      return `campaigned in term ${event.term}`;
    case 'BecomeLeader':
      return `became leader of term ${event.term} with votes from ${event.voters.join(', ') || 'nobody'}`;
    case 'Vote':
      return `voted for ${event.candidate} in term ${event.term}`;
    case 'Append': {
      const terms = [...new Set(event.entries.map(({ term }) => term))];
      const what = terms.length === 0 ? '' : ` of term ${terms.join(', ')}`;
      return `put ${describeEntryCount(event.entries.length)}${what} at index ${event.from} of its log`;
    }
    case 'Durable':
      return `synced term ${event.term}, ${event.votedFor === null ? 'no vote' : `a vote for ${event.votedFor}`} and its log up to index ${event.lastIndex}`;
    case 'AdvanceCommit':
      return `advanced its commit index to ${event.commitIndex}`;
    case 'Apply':
      return `applied ${describeEntryCount(event.entries.length)} from index ${event.from} on`;
    case 'TakeSnapshot':
      return `took a snapshot up to index ${event.index} of term ${event.term}`;
    case 'Compact':
      return `dropped its log up to index ${event.index} of term ${event.term}`;
    case 'InstallSnapshot':
      return `installed a snapshot up to index ${event.index} of term ${event.term} and kept ${describeEntryCount(event.log.length)} after it`;
    case 'ReadRequest':
      return `received a read in term ${event.term} and assigned it read index ${event.readIndex} and round ${event.round}`;
    case 'ServeRead':
      return `served ${event.reads.length === 1 ? 'a read' : `${event.reads.length} reads`} by ${event.how} at index ${event.index}`;
    case 'TransferLeadership':
      return `began to hand its leadership of term ${event.term} over to ${event.target}`;
    case 'ResumeLeadership':
      return `resumed accepting requests as leader of term ${event.term}`;
    case 'UseConfiguration':
      return `switched to a configuration with the voters ${event.configuration.voters.join(', ')}`;
    case 'Send':
      return `sent ${event.to} ${describeContent(event.message)}`;
    case 'Receive':
      return `received ${describeContent(event.message)} from ${event.from}`;
    default:
      return `recorded ${event.name}, which is not a step of Raft`;
  }
}

function describeContent(content: unknown): string {
  const message = readMessage(content);
  return message === undefined ? 'an unrecognized message' : describeMessage(message);
}

/** Describes a message: "AppendEntries of term 3 with 1 entry after index 7 of term 2, leaderCommit 5". */
function describeMessage(message: TracedMessage): string {
  const of = `${message.type} of term ${message.term}`;
  switch (message.type) {
    case 'RequestVote':
      return `${message.preVote ? 'pre-vote ' : ''}${of} with a log that ends at index ${message.lastLogIndex} of term ${message.lastLogTerm}${message.transfer ? ', for a leadership transfer' : ''}`;
    case 'RequestVoteResponse':
      return `${message.preVote ? 'pre-vote ' : ''}${of} that ${message.granted ? 'grants' : 'refuses'} the vote`;
    case 'AppendEntries':
      return `${of} with ${describeEntryCount(message.entries.length)} after index ${message.prevLogIndex} of term ${message.prevLogTerm}, leaderCommit ${message.leaderCommit}`;
    case 'AppendEntriesResponse':
      return message.success
        ? `${of} that accepts the entries up to index ${message.matchIndex}`
        : `${of} that rejects the entries after index ${message.prevLogIndex} (round ${message.round}; conflict: term ${message.conflictTerm}, index ${message.conflictIndex})`;
    case 'InstallSnapshot':
      return `${of} with a snapshot up to index ${message.lastIncludedIndex} of term ${message.lastIncludedTerm}, from character ${message.offset}`;
    case 'TimeoutNow':
      return of;
    case 'InstallSnapshotResponse':
      return `${of} for index ${message.lastIncludedIndex}, ${message.installed ? 'installed' : `next character ${message.nextOffset}`}`;
  }
}

/**
 * Describes a server's state: "follower in term 3, vote for n1, log to index 7 of term 2, commit index 5, applied 5".
 */
export function describeServer(server: Server): string {
  const { currentTerm, votedFor, log, commitIndex } = server;
  const vote = votedFor === null ? 'no vote' : `vote for ${nodeName(votedFor)}`;
  return `${roleOf(server)} in term ${currentTerm}, ${vote}, log to index ${log.length} of term ${endOf(log).lastLogTerm}, commit index ${commitIndex}, applied ${appliedIndex(server)}`;
}

/**
 * Maps a guard, variable or rule to the anomaly kind under which its refusals are reported. By default, the kind is the
 * rule's name.
 */
export const ANOMALY_KINDS: Readonly<Record<string, string>> = {
  HasPreVotes: 'PreVote',
  IsNoLearner: 'LearnersFollow',
  HasJoinedToCampaign: 'LearnersFollow',
  NoTransfer: 'NoRequestsInTransfer',
  'AcceptAppendEntriesRequest.commitIndex': 'FollowerCommit',
  'AcceptAppendEntriesRequest.state': 'BecomeFollower',
  'AdvanceCommitIndex.state': 'RemovedLeaderStepsDown',
  HandlePreVoteRequest: 'PreVote',
  ClientRetry: 'ClientRequest',
  SendSnapshot: 'InstallSnapshot',
  ReadRequest: 'ReadIndex',
  ...Object.fromEntries(CHANGES.map((action) => [action, 'ChangeConfiguration'])),
};
