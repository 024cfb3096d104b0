import type { PartialMessage, PartialTraceEvent } from '../../../core/history/raft/schema.js';
import type { Finding } from './findings.js';
import { describeMessage } from './messages.js';
import type { RecordedEventKinds, TraceContents } from './observed.js';
import { PARTIAL_RULES, type PartialRule } from './rules.js';

type Step<Name> = Extract<PartialTraceEvent, { readonly name: Name }>;
type Term = number | undefined;

/**
 * Finds an event whose own fields contradict each other. No restart or unrecorded step can explain that, so it is a
 * violation in any trace.
 */
export function findSelfContradiction(observations: TraceContents, event: PartialTraceEvent): Finding | undefined {
  const observed = observations.of(event.node);
  switch (event.name) {
    case 'State':
      return impossibleState(observed, event);
    case 'InitState': {
      const terms = [event.snapshotTerm, ...termsOf(event.log)];
      return impossibleTerms(PARTIAL_RULES.accept, 'started with', terms, limitOf(observed, event.term));
    }
    case 'Append':
      return impossibleTerms(PARTIAL_RULES.accept, 'appended', termsOf(event.entries), limitOf(observed, event.term));
    case 'Apply':
      return impossibleTerms(PARTIAL_RULES.apply, 'applied', termsOf(event.entries), undefined);
    case 'Send':
      return impossibleMessage(observed, event.message, () => `sent ${event.to} ${describeMessage(event.message)}`);
    case 'Receive': {
      const did = () => `received ${describeMessage(event.message)} from ${event.from}`;
      return impossibleMessage(observations.nodes.get(event.from), event.message, did);
    }
    default:
      return undefined;
  }
}

function impossibleState(observed: RecordedEventKinds, state: Step<'State'>): Finding | undefined {
  const { node, role, term, votedFor, lastIndex, lastTerm, commitIndex, applied } = state;
  if (commitIndex !== undefined && lastIndex !== undefined && commitIndex > lastIndex) {
    return {
      rule: role === 'leader' ? PARTIAL_RULES.advanceCommitIndex : PARTIAL_RULES.followerCommit,
      allowed: `to have a commit index of at most ${lastIndex}, where its log ends`,
      did: `had the commit index ${commitIndex}, beyond the end of its log at index ${lastIndex}`,
    };
  }
  // If the commit index is 0 or absent, compare `applied` with the end of the log instead. A process that recovers its
  // state machine may report commit index 0 until a leader sends it a higher one.
  const [limit, name] = commitIndex ? [commitIndex, 'its commit index'] : [lastIndex, 'where its log ends'];
  // Allow `applied` to exceed the limit if it is the index of an installed snapshot. Figure 13 does not say that
  // installing one moves the commit index.
  if (applied !== undefined && limit !== undefined && applied > limit && !observed.installed.has(applied)) {
    return {
      rule: PARTIAL_RULES.apply,
      allowed: `to apply entries only up to index ${limit}, ${name}`,
      did: `had applied up to index ${applied}, beyond ${commitIndex ? 'its commit index' : 'the end of its log at index'} ${limit}`,
    };
  }
  if (role === 'leader' && votedFor != null && votedFor !== node) {
    return {
      rule: PARTIAL_RULES.voteOnce,
      allowed: 'to have voted for itself, as every candidate does',
      did: `was leader although it had voted for ${votedFor}`,
    };
  }
  if (lastIndex === 0 && lastTerm !== undefined && lastTerm > 0) {
    return {
      rule: PARTIAL_RULES.accept,
      allowed: 'to report 0 as the last term of an empty log',
      did: `had an empty log, but reported a last log term of ${lastTerm}`,
    };
  }
  return impossibleTerms(PARTIAL_RULES.accept, 'had', [lastTerm], limitOf(observed, term));
}

function impossibleMessage(
  sender: RecordedEventKinds | undefined,
  message: PartialMessage,
  did: () => string,
): Finding | undefined {
  const terms = termsIn(message);
  // Skip the vote requests of a node that does not record its term at start. A torn write may keep an entry but lose
  // the term, and the trace would not show that.
  if (message.type === 'RequestVote' && sender?.startsWithoutTerm) return undefined;
  const rule = message.type === 'RequestVote' ? PARTIAL_RULES.requestVote : PARTIAL_RULES.appendEntries;
  const found = impossibleTerms(rule, 'with', terms, limitOf(sender, message.term));
  return found && { ...found, did: `${did()} ${found.did}` };
}

function termsIn(message: PartialMessage): readonly Term[] {
  if (message.type === 'AppendEntries')
    return [message.prevLogTerm, ...termsOf(message.entries ?? message.lastEntries)];
  if (message.type === 'InstallSnapshot') return [message.lastIncludedTerm];
  return message.type === 'RequestVote' ? [message.lastLogTerm] : [];
}

function termsOf(entries: readonly { readonly term?: Term }[] = []): Term[] {
  return entries.flatMap(({ term }) => term ?? []);
}

/**
 * The highest entry term that a node in `term` may have. Undefined (no limit) if the node started with entries that it
 * was seeded with.
 */
function limitOf(node: RecordedEventKinds | undefined, term: Term): Term {
  return node !== undefined && node.seededTo > 0 ? undefined : term;
}

/**
 * Checks a sequence of entry terms (§5.3): they must not decrease, and must not exceed `limit`, the term of the node
 * that has the entries.
 */
export function impossibleTerms(
  rule: PartialRule,
  verb: string,
  terms: readonly Term[],
  limit: Term,
): Finding | undefined {
  let before = 0;
  for (const term of terms) {
    if (term === undefined) continue;
    if (term < before) {
      const did = `${verb} entries whose terms decrease from ${before} to ${term}`;
      return { rule, allowed: 'to see only logs whose terms never decrease', did };
    }
    if (limit !== undefined && term > limit) {
      return {
        rule,
        allowed: `to see only entries of term ${limit} or earlier, because the current term was ${limit}`,
        did: `${verb} an entry of term ${term}`,
      };
    }
    before = term;
  }
  return undefined;
}
