// What the pictures show of Raft's messages, and of the steps in a trace.
import type { MessageFacts } from '../../../core/contracts/message-log.js';
import type { PartialMessage, PartialTraceEvent } from '../../../core/history/raft/schema.js';
import type { Statement } from './statement.js';

type Said = Pick<Statement, 'type' | 'label' | 'facts' | 'isTentative' | 'isStart'>;
type Entries = readonly { readonly term?: number | undefined }[];

const SHOWN_FIELDS = [
  ...['term', 'lastLogIndex', 'lastLogTerm', 'granted', 'transfer', 'success', 'matchIndex'],
  ...['prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit', 'lastIncludedIndex', 'lastIncludedTerm'],
];

export function factsOfMessage(message: PartialMessage, facts: MessageFacts): Said {
  const { isTentative, carries: entries } = facts;
  const fields: Record<string, unknown> = { ...message, entries };
  const label = SHOWN_FIELDS.flatMap((name) => (fields[name] === undefined ? [] : `${name}=${fields[name]}`)).join(' ');
  return { type: `${message.type}${isTentative ? ' (pre-vote)' : ''}`, label, facts: withEntries(facts), isTentative };
}

/** The pictures tell Raft's values apart by their terms, and want a proposal of all that a request carries. */
function withEntries(facts: MessageFacts): Said['facts'] {
  const { holds: { slot, epoch } = {}, carries = 0, proposed, epochs = [], led, log } = facts;
  if (slot === undefined || !(led || log)) return { ...facts, proposed: undefined };
  const entries = [...termsFrom(slot, [epoch]), ...termsFrom(proposed?.slot ?? 0, epochs)];
  return { ...facts, entries, proposed: led ? { slot: slot + 1, values: Array(carries).fill(0) } : undefined };
}

function termsFrom(first: number, terms: readonly (number | undefined)[]): { slot: number; epoch: number }[] {
  return terms.flatMap((term, at) => (term && first + at > 0 ? [{ slot: first + at, epoch: term }] : []));
}

/** Undefined for a step that says nothing of logs, votes or leaders. */
export function factsOfStep(step: PartialTraceEvent): Said | undefined {
  const said = (type: string, facts: Said['facts']): Said => ({ type, label: '', facts });
  switch (step.name) {
    case 'InitState': {
      const { term, votedFor, snapshotIndex, snapshotTerm, log } = step;
      const state = afterSnapshot(snapshotIndex, snapshotTerm, log);
      const vote = votedFor === undefined ? '' : `, with ${votedFor === null ? 'no vote' : `a vote for ${votedFor}`}`;
      const type = term === undefined ? 'restarts' : `restarts in term ${term}${vote}`;
      return { ...said(type, { epoch: term, ...state }), isStart: true };
    }
    case 'Append':
      return step.entries && step.from
        ? said(`changes its log from index ${step.from} on`, { epoch: step.term, ...endingIn(step.from, step.entries) })
        : undefined;
    case 'InstallSnapshot':
      return said('installs a snapshot', afterSnapshot(step.index, step.term, step.log));
    case 'UpdateTerm':
    case 'BecomeFollower':
    case 'BecomeCandidate':
      return step.term === undefined
        ? undefined
        : said(`is ${step.name === 'BecomeCandidate' ? 'a candidate ' : ''}in term ${step.term}`, {
            epoch: step.term,
            led: false,
          });
    case 'BecomeLeader':
      return step.term ? said(`becomes leader of term ${step.term}`, { epoch: step.term, led: true }) : undefined;
    case 'AdvanceCommit':
      return step.commitIndex
        ? said(`commits up to index ${step.commitIndex}`, { epoch: step.term, committed: { upTo: step.commitIndex } })
        : undefined;
    default:
      return undefined;
  }
}

function endingIn(from: number, entries: Entries): Said['facts'] {
  return {
    entries: termsFrom(
      from,
      entries.map(({ term }) => term),
    ),
    log: { epoch: entries.at(-1)?.term ?? 0, upTo: from + entries.length - 1 },
  };
}

function afterSnapshot(upTo: number | undefined, term: number | undefined, log: Entries | undefined): Said['facts'] {
  return upTo === undefined || !log ? {} : { ...endingIn(upTo, [{ term }, ...log]), committed: { upTo } };
}
