// Turns the facts of a message, whatever its protocol, into what the steps know of it.

import type { Said } from '../../../core/contracts/message-log.js';
import { compareEpochs, type Epoch, type QuorumFacts } from '../../../core/contracts/quorum-facts.js';
import { answeredSlotOf, outcomeOf, type RaftSaid } from '../../../core/history/raft/facts.js';
import { NO_TERM, type StepMessage } from '../../../core/ports/message-patterns.js';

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

function stepMessageOf(facts: QuorumFacts<number>, term: number): StepMessage {
  const { proposed, accepted, committed, log } = facts;
  const base = { term, commit: committed?.slot ?? committed?.upTo };
  if (facts.led ?? proposed) {
    const { slot = 1, values: { length: entries } = [], after: previous = slot - 1 } = proposed ?? {};
    return { ...base, kind: 'AppendEntries', previous, entries, index: entries > 0 ? slot + entries - 1 : previous };
  }
  const answer = { ...base, kind: 'AppendEntriesResponse' } as const;
  if (accepted)
    return { ...answer, success: true, index: accepted.slot ?? accepted.upTo, hasHoles: 'slot' in accepted };
  if (facts.promised) return { ...base, kind: 'RequestVoteResponse', success: true, granted: true };
  if (facts.asked) return { ...base, kind: 'RequestVote', lastIndex: log?.upTo };
  return facts.refused ? { ...answer, success: false } : { ...base, kind: 'Other', lastIndex: log?.upTo };
}

export function ofFacts({ type, facts = {} }: Said, numbers: EpochNumbers): StepMessage {
  const message = { ...stepMessageOf(facts, facts.epoch === undefined ? NO_TERM : numbers.of(facts.epoch)), type };
  const { kind, term } = message;
  // A message with nothing but an epoch answers a heartbeat.
  const isBare = kind === 'Other' && term !== NO_TERM && !facts.proposed && !facts.committed;
  return isBare ? { type, term, kind: 'AppendEntriesResponse', index: 0 } : message;
}

const PRE_VOTES: Partial<Record<string, StepMessage['kind']>> = {
  RequestVote: 'PreVote',
  RequestVoteResponse: 'PreVoteResponse',
};

/** Raft's steps also go by a message of which Assay could read only some fields. */
export function ofRaft({ type, facts }: RaftSaid): StepMessage {
  const { epoch: term, holds: { slot, epoch } = {}, carries: entries = 0, isTentative, committed } = facts;
  const kind = (isTentative && PRE_VOTES[type]) || type;
  if (facts.asked) return { kind, term, lastIndex: slot, lastTerm: epoch };
  if (type === 'RequestVoteResponse') return { kind, term, success: outcomeOf(facts), granted: !facts.refused };
  if (!facts.led) return { kind, term, success: outcomeOf(facts), index: answeredSlotOf(facts) };
  // A snapshot fits any log, so no entry precedes it.
  const previous = type === 'InstallSnapshot' ? undefined : (slot ?? 0);
  return { kind, term, commit: committed?.upTo, previous, entries, index: slot === undefined ? 0 : slot + entries };
}
