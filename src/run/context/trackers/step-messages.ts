// Turns Raft's messages, and the facts of other protocols, into what the steps know of a message.
import { compareEpochs, type Epoch, type FactMessage } from '../../../core/contracts/quorum-facts.js';
import type { PartialMessage } from '../../../core/history/raft/schema.js';
import { NO_TERM, type StepMessage } from '../../../core/ports/message-patterns.js';

export function ofRaft(message: PartialMessage): StepMessage {
  const { type: kind, term } = message;
  if (kind === 'RequestVote')
    return {
      kind: message.preVote ? 'PreVote' : kind,
      term,
      lastIndex: message.lastLogIndex,
      lastTerm: message.lastLogTerm,
    };
  if (kind === 'RequestVoteResponse') {
    const granted = 'granted' in message && message.granted !== false;
    return { kind: message.preVote ? 'PreVoteResponse' : kind, term, success: message.granted, granted };
  }
  if (kind === 'AppendEntriesResponse')
    return { kind, term, success: message.success, index: message.success === false ? undefined : message.matchIndex };
  if ('lastIncludedIndex' in message)
    return { kind, term, index: 'installed' in message && !message.installed ? undefined : message.lastIncludedIndex };
  if (kind !== 'AppendEntries') return { kind, term };
  const { prevLogIndex: previous, entryCount: entries = message.entries?.length ?? 0, leaderCommit: commit } = message;
  return { kind, term, previous, entries, commit, index: previous === undefined ? undefined : previous + entries };
}

/** Gives each epoch a number above 0 that keeps their order. One that shows late gets a fraction. */
export class EpochNumbers {
  private readonly known: { readonly epoch: Epoch; readonly term: number }[] = [];

  of(epoch: Epoch): number {
    const at = this.known.findLastIndex((each) => compareEpochs(each.epoch, epoch) <= 0);
    const [below, above] = [this.known[at], this.known[at + 1]];
    const least = below?.term ?? 0;
    if (below && compareEpochs(below.epoch, epoch) === 0) return least;
    const term = above ? (least + above.term) / 2 : least + 1;
    this.known.splice(at + 1, 0, { epoch, term });
    return term;
  }
}

export function ofFacts({ type, facts = {} }: FactMessage, numbers: EpochNumbers): StepMessage {
  const { epoch, proposed, accepted, committed, log } = facts;
  const term = epoch === undefined ? NO_TERM : numbers.of(epoch);
  const base = { type, term, commit: committed?.slot ?? committed?.upTo };
  if (facts.led ?? proposed) {
    const { slot = 1, values: { length: entries } = [], after: previous = slot - 1 } = proposed ?? {};
    return { ...base, kind: 'AppendEntries', previous, entries, index: entries > 0 ? slot + entries - 1 : previous };
  }
  const answer = { ...base, kind: 'AppendEntriesResponse' } as const;
  if (accepted)
    return { ...answer, success: true, index: accepted.slot ?? accepted.upTo, hasHoles: 'slot' in accepted };
  if (facts.promised) return { ...base, kind: 'RequestVoteResponse', success: true, granted: true };
  if (facts.asked) return { ...base, kind: 'RequestVote', lastIndex: log?.upTo };
  if (facts.refused) return { ...answer, success: false };
  // A message with nothing but an epoch answers a heartbeat.
  return term === NO_TERM || proposed || committed
    ? { ...base, kind: 'Other', lastIndex: log?.upTo }
    : { ...answer, index: 0 };
}
