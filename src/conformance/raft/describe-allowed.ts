import type { Log } from '../../../spec/log.js';
import { configurationAt } from '../../../spec/raft/configurations.js';
import { unsynced } from '../../../spec/raft/durability.js';
import { LONG_AGO } from '../../../spec/raft/leases.js';
import type { RaftMessage, Stamp } from '../../../spec/raft/messages.js';
import {
  difference,
  diskOf,
  durableIndexOf,
  type Entry,
  type Server,
  snapshotIndexOf,
  termAt,
} from '../../../spec/raft/server.js';
import { configurationInWords, roleOf, voteInWords } from '../../../spec/raft/words.js';
import { nodeName } from '../../../spec/specification.js';
import { describeEntryCount } from './describe-step.js';

// These functions describe what the specification allows instead of a refused event. Each returns a verb phrase that
// follows "to".

/**
 * Describes the change of a variable from `former` to its value in `server`: "enter term 4". If the value is unchanged,
 * says why it must stay.
 */
export function describeChange(variable: keyof Server, server: Server, former: unknown): string | undefined {
  const { currentTerm, votedFor, log, commitIndex } = server;
  const isKept = server[variable] === former;
  switch (variable) {
    case 'currentTerm':
      return isKept
        ? `stay in term ${currentTerm}, because the last message has no later term`
        : `enter term ${currentTerm}`;
    case 'state':
      return `become a ${roleOf(server)}`;
    case 'votedFor':
      if (votedFor === null)
        return `give no vote in term ${currentTerm}, because the last message is not a request that it may grant`;
      return isKept
        ? `give no second vote in term ${currentTerm}, because it has voted for ${nodeName(votedFor)}`
        : `vote for ${nodeName(votedFor)} in term ${currentTerm}`;
    case 'toldToCampaign':
      return 'campaign';
    case 'commitIndex':
      return isKept
        ? `keep its commit index ${commitIndex}, because the last message does not allow a higher commit index`
        : `advance its commit index to ${commitIndex}`;
    case 'log': {
      if (isKept) return 'leave its log unchanged, because the last message brought no new entries that it may accept';
      const from = difference(former as Log<Entry>, log, log.length) ?? log.length + 1;
      return `put the ${describeEntryCount(log.length - from + 1)} that it lacks at index ${from} of its log`;
    }
    case 'snapshotIndex': {
      const index = snapshotIndexOf(server);
      const configuration = configurationAt(log, index);
      const configured = configuration ? ` with the configuration ${configurationInWords(configuration)},` : '';
      return `install the snapshot up to index ${index} of term ${termAt(log, index)}${configured} and keep ${describeEntryCount(log.length - index)} after it`;
    }
    default:
      return undefined;
  }
}

/**
 * Describes what a server may do instead of a refused `BecomeFollower`.
 *
 * @param sender the sender of the last message, if it leads the server's term
 */
export function describeAllowedStepDown(server: Server, sender: number | undefined): string {
  if (server.state === 'Leader') return 'stay leader, or to step down without following another node of its term';
  return sender === undefined
    ? `stay ${roleOf(server)}, because the last message is not from a leader of its term`
    : `follow ${nodeName(sender)}, which sent the last message`;
}

/**
 * Describes the rule for a message that was sent too early: the server must wait until the state that the message
 * promises is on disk.
 */
export function describeEarlySend(message: RaftMessage, server: Server): string {
  const { currentTerm, votedFor } = diskOf(server);
  const disk = `term ${currentTerm}, ${voteInWords(votedFor)} and its log up to index ${durableIndexOf(server)}`;
  return `send this message only once ${unsynced(message, server, false) ?? 'it'} is durable; its disk had ${disk}`;
}

/**
 * Describes what the server should have sent instead of `recorded`. `specified` is undefined if it should have sent
 * nothing.
 */
export function describeSend(specified: RaftMessage | undefined, recorded: RaftMessage): string {
  if (specified === undefined) {
    if (recorded.type === 'RequestVoteRequest') return 'ask for no votes, because it has not campaigned in that term';
    if (recorded.type === 'PreVoteRequest') return 'ask for no pre-votes, because it has not become a pre-candidate';
    return 'send no response, because it has no unanswered request of that type';
  }
  const { round, sentAt = LONG_AGO } = specified as Stamp;
  const inRound = round === undefined ? '' : ` and round ${round}`;
  const withTime =
    sentAt === LONG_AGO || sentAt === (recorded as Stamp).sentAt ? '' : `, with the request's time ${sentAt}`;
  return `${purposeOf(specified)}, in term ${specified.term}${inRound}${withTime}`;
}

function purposeOf(message: RaftMessage): string {
  switch (message.type) {
    case 'AppendEntriesResponse':
      return message.success
        ? `accept the entries up to index ${message.matchIndex}`
        : `reject the entries after index ${message.prevLogIndex}, with conflicting term ${message.conflictTerm} and conflicting index ${message.conflictIndex}`;
    case 'InstallSnapshotResponse':
      return message.wanted
        ? `ask for the snapshot up to index ${message.wanted.index} from character ${message.wanted.offset} on`
        : `report the snapshot up to index ${message.lastIncludedIndex} as installed${message.answered ? ` (next character ${message.answered.end})` : ''}`;
    case 'RequestVoteResponse':
    case 'PreVoteResponse':
      return `${message.voteGranted ? 'grant' : 'refuse'} the ${message.type === 'PreVoteResponse' ? 'pre-vote' : 'vote'}`;
    case 'PreVoteRequest':
      return `ask for pre-votes with a log that ends at index ${message.lastLogIndex} of term ${message.lastLogTerm}`;
    case 'RequestVoteRequest':
      return `ask for votes with lastLogIndex ${message.lastLogIndex} and lastLogTerm ${message.lastLogTerm}, ${message.transfer ? 'with' : 'without'} the leadership-transfer flag`;
    default:
      return `send ${message.type}`;
  }
}
