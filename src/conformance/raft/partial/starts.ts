import { applyStep, type EventContext, type RecordedEvent, reportContradiction } from './context.js';
import { KnownLog } from './known-log.js';
import { UNKNOWN_STATE } from './possible-state.js';
import { ANY_RANGE, atLeast, exactly } from './range.js';
import { noteEntries, notePredecessors } from './replication.js';
import { PARTIAL_RULES } from './rules.js';

/**
 * Handles a node's start. It must recover everything that was durable (Figure 2, "persistent state"). Its volatile
 * state starts from zero.
 */
export function onNodeStart(at: EventContext, event: RecordedEvent<'InitState'>): void {
  const { node } = at;
  if (returnsEmpty(at, event)) {
    node.joinedIndex = event.joinedIndex ?? 0;
    node.states = [UNKNOWN_STATE];
    node.durable = null;
    node.termBeforeStart = undefined;
    node.lastVote = undefined;
    node.storedTerm = 0;
  }
  const { durable } = node;
  node.started = true;
  node.restarted = node.eventNumber > 1;
  node.begin();
  node.lastVote &&= { ...node.lastVote, isBeforeStart: true };
  node.termBeforeStart ??= Math.min(...node.states.map(({ term }) => term.from)) || undefined;
  const { term, votedFor, snapshotIndex, snapshotTerm, log } = event;
  const base = { index: snapshotIndex ?? 0, term: snapshotTerm };
  // Ignore the recorded log if the snapshot's index is missing, because the index of its first entry is then unknown.
  const entries = snapshotIndex === undefined ? undefined : log;
  const recovered = entries === undefined ? KnownLog.unknown : recoveredLog(at, base, entries);
  if (entries !== undefined) noteEntries(at, base.index + 1, entries);
  if (entries !== undefined && recovered !== KnownLog.unknown) notePredecessors(at, base.index + 1, entries, base.term);
  const lostLog = lostEntries(at, recovered, base.index);
  node.snapshotIndex = base.index;
  node.recoveredUnseen = { term: term === undefined, lastIndex: entries === undefined };
  const first = { ...UNKNOWN_STATE, roles: ['follower'] as const, log: recovered };
  // A durable vote of this term survives the restart, even if the start does not record it.
  const keptVote = (term !== undefined && durable?.term === term && durable.vote) || undefined;
  node.states = [
    {
      ...first,
      term: term === undefined ? atLeast(durable?.term ?? 0) : exactly(term),
      vote: votedFor === undefined ? keptVote : votedFor,
      commit: snapshotIndex === undefined ? ANY_RANGE : { from: snapshotIndex, to: recovered.lastIndex.to },
      applied: snapshotIndex === undefined ? ANY_RANGE : atLeast(snapshotIndex),
    },
  ];
  if (durable === null) {
    if (node.observed.has('durability')) node.durable = { term, vote: votedFor, lastIndex: lengthOf(recovered) };
    return;
  }
  const lost = [
    term !== undefined && durable.term !== undefined && term < durable.term && `term ${durable.term}`,
    term !== undefined &&
      term === durable.term &&
      durable.vote != null &&
      votedFor !== undefined &&
      votedFor !== durable.vote &&
      `the vote for ${durable.vote}`,
    lostLog,
  ].filter((what) => typeof what === 'string');
  applyStep(at, {
    rule: PARTIAL_RULES.durable,
    isChecked: term !== undefined || votedFor !== undefined || entries !== undefined,
    did: `started in ${term === undefined ? 'an unknown term' : `term ${term}`}${entries === undefined ? '' : ` with a log that ends at index ${recovered.lastIndex.to}`}`,
    to: (state) => (lost.length === 0 ? state : `to start with ${lost.join(' and ')}, which it had made durable`),
    claim: (state) => state,
  });
  // Whatever the process recovered is durable, because it was read from disk.
  node.durable = {
    term: term ?? durable.term,
    vote: votedFor === undefined ? keptVote : votedFor,
    lastIndex: entries === undefined ? durable.lastIndex : lengthOf(recovered),
  };
}

/** The durable entries that a recovered log lacks, in words. Called while the node has its states from before the start. */
function lostEntries(
  { observations, node }: EventContext,
  recovered: KnownLog,
  snapshotIndex: number,
): string | undefined {
  const index = node.durable?.lastIndex;
  if (index === undefined || !node.observed.has('appends') || observations.fields.lacks('Append', 'from')) return;
  if (recovered.lastIndex.to < index) return `the log up to index ${index}`;
  // Entries that the node had replaced have come back. An entry of a later term may be one whose `Append` a kill kept
  // from the trace.
  const term = index > snapshotIndex ? node.knownTermAt(index) : undefined;
  const isOlder = term !== undefined && recovered.termAt(index, Number.POSITIVE_INFINITY).to < term;
  return isOlder ? `its entry of term ${term} at index ${index}` : undefined;
}

/** Whether the node may start with an empty disk. It says so with a higher `joinedIndex`, or Assay has wiped it. */
function returnsEmpty({ observations, node }: EventContext, event: RecordedEvent<'InitState'>): boolean {
  if ((event.joinedIndex ?? 0) > node.joinedIndex) return true;
  const before = { term: Math.min(...node.states.map(({ term }) => term.from)), durableTerm: node.durable?.term ?? 0 };
  return node.eventNumber > 1 && observations.unrecorded.explainsStart(node.id, event.term, before);
}

/**
 * Builds the log from the entries that a node records after its snapshot. Reports a violation if their terms decrease
 * (§5.3).
 */
export function recoveredLog(
  at: EventContext,
  base: { readonly index: number; readonly term: number | undefined },
  entries: readonly { readonly term?: number | undefined }[],
): KnownLog {
  const log = KnownLog.of(entries, base);
  if (log !== undefined) return log;
  at.findings.checked(PARTIAL_RULES.accept);
  reportContradiction(at, {
    rule: PARTIAL_RULES.accept,
    allowed: 'to have a log whose terms never decrease',
    did: `had entries of terms ${entries.map(({ term }) => term ?? 'unknown').join(', ')} after index ${base.index} of term ${base.term ?? 'unknown'}`,
  });
  return KnownLog.unknown;
}

/** Last index of the log; undefined if it is unknown. */
function lengthOf({ lastIndex: { from, to } }: KnownLog): number | undefined {
  return from === to ? from : undefined;
}
