// Turns Raft's fields into facts, and facts into Raft's words for a reader.
import type { FactMessage, MessageFacts, Said } from '../../contracts/message-log.js';
import type { QuorumWords } from '../../contracts/quorum-properties.js';
import type { PartialMessage } from './schema.js';

export const RAFT_WORDS: QuorumWords = { protocol: 'Raft', epoch: 'term', slot: 'index', showSlot: String };

export type RaftFacts = MessageFacts & { readonly epoch: number; readonly instance?: string | undefined };

export interface RaftSaid extends Said {
  readonly type: PartialMessage['type'];
  readonly facts: RaftFacts;
}

export type RaftMessage = Omit<FactMessage, keyof RaftSaid> & RaftSaid;

/** @param instance the Raft group, if there are several */
export function factsOfRaft(message: PartialMessage, instance?: string): RaftSaid {
  const facts = Object.assign({ epoch: message.term, instance }, claimsOf(message));
  return { type: message.type, facts, call: 'rpcNumber' in message ? message.rpcNumber : undefined };
}

function claimsOf(message: PartialMessage): Omit<RaftFacts, 'epoch'> {
  switch (message.type) {
    case 'RequestVote': {
      const { lastLogIndex: slot, lastLogTerm: epoch, preVote, transfer } = message;
      const log = slot === undefined || epoch === undefined ? undefined : { epoch, upTo: slot };
      const holds = { slot, epoch };
      return { asked: true, holds, log, isTentative: preVote || undefined, isTransfer: transfer || undefined };
    }
    case 'RequestVoteResponse': {
      const { granted, preVote } = message;
      const refused = granted === false || undefined;
      return { promised: granted || undefined, refused, isTentative: preVote || undefined };
    }
    case 'AppendEntries': {
      const { prevLogIndex, prevLogTerm, entries, entryCount: carries = entries?.length, leaderCommit } = message;
      const holds = { slot: prevLogIndex, epoch: prevLogTerm };
      const committed = leaderCommit === undefined ? undefined : { upTo: leaderCommit };
      const listed = entries ?? message.lastEntries;
      if (!listed?.length) return { led: true, holds, carries, committed };
      const last = lastSlotIn({ holds, carries });
      const values = listed.map(({ digest }) => digest ?? Number.NaN);
      const proposed = { slot: last === undefined ? undefined : last - listed.length + 1, values };
      return { led: true, holds, carries, committed, proposed, epochs: listed.map(({ term }) => term) };
    }
    case 'AppendEntriesResponse':
      return answer(message.success, message.success === false ? message.prevLogIndex : message.matchIndex);
    case 'InstallSnapshot':
      return { led: true, holds: { slot: message.lastIncludedIndex, epoch: message.lastIncludedTerm } };
    case 'InstallSnapshotResponse':
      return answer(message.installed, message.lastIncludedIndex);
    default:
      return {};
  }
}

function answer(outcome: boolean | undefined, slot: number | undefined): Omit<RaftFacts, 'epoch'> {
  if (outcome) return slot === undefined ? { agrees: true } : { accepted: { upTo: slot } };
  return { refused: outcome === false || undefined, mentions: slot };
}

/** Whether an answer agrees. Undefined if it does not say. */
export function outcomeOf({ promised, accepted, agrees, refused }: MessageFacts): boolean | undefined {
  return refused ? false : (promised ?? agrees ?? (accepted && true));
}

/** The slot up to which an answer may accept a log. */
export function answeredSlotOf({ accepted, refused, mentions }: MessageFacts): number | undefined {
  return refused ? undefined : (accepted?.upTo ?? mentions);
}

/** The last slot that a leader's request carries or follows. Undefined if it does not show that. */
export function lastSlotIn({ holds, carries }: MessageFacts): number | undefined {
  return holds?.slot === undefined || carries === undefined ? undefined : holds.slot + carries;
}

/** The message as the paper would write it. */
export function raftFieldsOf({ type, facts, call: rpcNumber }: RaftSaid): PartialMessage {
  const { epoch: term, holds: { slot, epoch } = {}, isTentative: preVote, proposed, epochs, mentions } = facts;
  const outcome = outcomeOf(facts);
  switch (type) {
    case 'RequestVote':
      return { type, term, preVote, lastLogIndex: slot, lastLogTerm: epoch, transfer: facts.isTransfer, rpcNumber };
    case 'RequestVoteResponse':
      return { type, term, preVote, granted: outcome, rpcNumber };
    case 'AppendEntries': {
      // A file has null for all that is unknown.
      const lastEntries = proposed?.values.map((value, at) => ({
        term: epochs?.[at] ?? undefined,
        digest: Number.isFinite(value) ? value : undefined,
      }));
      const [entryCount, leaderCommit] = [facts.carries, facts.committed?.upTo];
      return { type, term, prevLogIndex: slot, prevLogTerm: epoch, entryCount, leaderCommit, rpcNumber, lastEntries };
    }
    case 'AppendEntriesResponse': {
      const prevLogIndex = facts.refused ? mentions : undefined;
      return { type, term, success: outcome, rpcNumber, matchIndex: answeredSlotOf(facts), prevLogIndex };
    }
    case 'InstallSnapshot':
      return { type, term, lastIncludedIndex: slot, lastIncludedTerm: epoch };
    case 'InstallSnapshotResponse':
      return { type, term, lastIncludedIndex: facts.accepted?.upTo ?? mentions, installed: outcome };
    default:
      return { type, term };
  }
}
