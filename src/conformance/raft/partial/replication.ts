import type { PartialMessage } from '../../../core/history/raft/schema.js';
import { count } from '../../../core/kernel/count.js';
import type { CommittedTerm } from './cluster.js';
import {
  applyStep,
  durableUpperBound,
  type EventContext,
  type PartialContext,
  type RecordedEvent,
  reportContradiction,
} from './context.js';
import { termOf } from './elections.js';
import { KnownLog } from './known-log.js';
import { ownTerm } from './leaderships.js';
import type { PartialNode } from './node.js';
import { isSurelyLeader, type PossibleState, ROLES } from './possible-state.js';
import { atLeast, describeRange, exactly, hull, includes } from './range.js';
import { PARTIAL_RULES } from './rules.js';

export type AppendEntries = Extract<PartialMessage, { readonly type: 'AppendEntries' }>;
type Entries = readonly { readonly term?: number | undefined; readonly digest?: number | undefined }[];

/** Index of the last entry of a message; undefined if it is not recorded, as in etcd's heartbeats. */
export function lastIndexOf({
  prevLogIndex,
  entries,
  entryCount = entries?.length,
}: AppendEntries): number | undefined {
  return prevLogIndex === undefined || entryCount === undefined ? undefined : prevLogIndex + entryCount;
}

/**
 * §5.3: the possible states after a message has made a follower change its log. Empty if the log stays unchanged,
 * because the follower already has all the entries or must reject them.
 */
function accepting(state: PossibleState, message: AppendEntries): PossibleState[] {
  const { prevLogIndex, prevLogTerm, entries } = message;
  const end = lastIndexOf(message);
  if (prevLogIndex === undefined || end === undefined) return [opened(state)];
  const committed = state.commit.from;
  const matched = reachingBack(state.log, prevLogIndex, prevLogTerm);
  if (matched === undefined || end <= committed || (entries && holds(matched, prevLogIndex + 1, entries))) return [];
  // Forget the entries after `prevLogIndex`, except committed ones: a follower drops a conflicting entry and all that
  // follow it.
  const kept = matched.open(Math.max(prevLogIndex, committed), exactly(end));
  const log = withEntries(kept, prevLogIndex, entries ?? []);
  return log === undefined ? [] : [{ ...state, log }];
}

/** Whether the log surely has all these entries from index `from` on. */
function holds(log: KnownLog, from: number, entries: Entries): boolean {
  return entries.every(({ term }, position) => term !== undefined && log.has({ index: from + position, term }));
}

/**
 * The possible states after a follower has taken the entries or the snapshot of a leader's message. Empty if the
 * message cannot change its log.
 */
export function statesAfterAccepting(before: PossibleState, message: PartialMessage): PossibleState[] {
  const state = { ...before, pending: false };
  const leads = isSurelyLeader(state) && message.term <= state.term.from;
  if (leads || message.term < state.term.from) return [];
  if (message.type === 'InstallSnapshot') return installing(state, message);
  return message.type === 'AppendEntries' ? accepting(state, message) : [];
}

/** The possible states after installing a snapshot (Figure 13). */
function installing(
  state: PossibleState,
  { lastIncludedIndex: index, lastIncludedTerm: term }: PartialMessage & { readonly type: 'InstallSnapshot' },
): PossibleState[] {
  if (index === undefined)
    return [
      {
        ...state,
        log: state.log.open(state.commit.from, atLeast(state.commit.from)),
        commit: atLeast(state.commit.from),
      },
    ];
  if (index <= state.commit.from) return [];
  const commit = exactly(index);
  const applied = { from: state.applied.from, to: Math.max(state.applied.to, index) };
  const fresh = state.log.open(state.commit.from, exactly(index));
  // Try both outcomes: the log is replaced, or it already has the snapshot's last entry and keeps the entries after it.
  return [fresh, state.log].flatMap((before) => {
    const log = reachingBack(before, index, term);
    return log === undefined ? [] : [{ ...state, log, commit, applied }];
  });
}

/** Adds the knowledge that the log has an entry of `term` at `index`. Undefined if that is impossible. */
function reachingBack(log: KnownLog, index: number, term: number | undefined): KnownLog | undefined {
  if (term !== undefined) return log.withPoint(index, term);
  return index > log.lastIndex.to ? undefined : log.reaching(index);
}

function withEntries(log: KnownLog, before: number, entries: Entries): KnownLog | undefined {
  let known: KnownLog | undefined = log;
  entries.forEach(({ term }, position) => {
    if (term !== undefined) known = known?.withPoint(before + 1 + position, term);
  });
  return known;
}

/** The state after an unknown change of the log: only committed entries are known. */
function opened(state: PossibleState): PossibleState {
  return { ...state, log: state.log.open(state.commit.from, atLeast(state.commit.from)) };
}

/**
 * Handles an `Append` (§5.3). A leader may append only entries of its own term, at the end of its log. A follower may
 * append only what its leader sent.
 */
export function onAppend(at: EventContext, event: RecordedEvent<'Append'>): void {
  const { node } = at;
  const { from, entries } = event;
  if (from !== undefined) node.keepsOnly(from - 1);
  if (from === undefined || entries === undefined) {
    node.states = node.states.map(opened);
    return;
  }
  noteEntries(at, from, entries);
  const [end, before] = [from + entries.length - 1, node.knownTermAt(from - 1)];
  const claim = (state: PossibleState): PossibleState => ({
    ...state,
    log: replaced(state.log, from, entries) ?? KnownLog.unknown.open(0, exactly(end)),
  });
  const receives = node.receives && at.observations.messagesTell('AppendEntries');
  const to = (state: PossibleState): readonly PossibleState[] | string => {
    const { roles, log } = state;
    const after: PossibleState[] = [];
    const instead: string[] = [];
    if (roles.includes('leader')) {
      const longer = grown(state, from, entries);
      if (longer !== undefined) after.push({ ...state, log: longer });
      else
        instead.push(
          `to append entries of its own term at the end of its log (next index: ${describeRange({ from: log.lastIndex.from + 1, to: log.lastIndex.to + 1 })})`,
        );
    }
    if (roles.some((role) => role !== 'leader')) {
      const refusal = refusedAppend(node, state, from, entries, receives);
      if (refusal === undefined) after.push(claim(state));
      else instead.push(refusal);
    }
    return after.length > 0 ? after : instead.join(', or ');
  };
  const refused = (state: PossibleState) => typeof to(state) === 'string';
  if (!node.observed.has('roles') && node.states.every(refused)) {
    // No state allows the append, so try unrecorded role changes. A candidate may have won its election. If the event
    // has no term, the node may also have lost its leadership, or may lead a later term.
    const changed = [
      node.states.map(afterUnrecordedElection),
      event.term === undefined ? node.states.map(changedUnseen) : [],
    ];
    const possible = changed.find((states) => !states.every(refused));
    if (possible !== undefined) node.become(possible);
  }
  const leading = node.states.every(isSurelyLeader);
  const isAllowed = applyStep(at, {
    rule: leading ? PARTIAL_RULES.clientRequest : PARTIAL_RULES.accept,
    isChecked: leading || receives || node.states.some(({ commit }) => commit.from > 0),
    shows: 'log',
    did: `put ${count(entries.length, 'entry', 'entries')} at index ${from} of its log`,
    to,
    claim,
  });
  if (isAllowed) notePredecessors(at, from, entries, node.observed.has('appends') && node.started ? before : undefined);
}

/** The state after an unrecorded election: a candidate becomes leader. Other states stay unchanged. */
export function afterUnrecordedElection(state: PossibleState): PossibleState {
  return state.roles.includes('candidate') ? { ...state, roles: ['leader'] } : state;
}

/**
 * The state after an unrecorded role change: the node is in a later term, in any role. The term must be later, because
 * within its old term the node would have kept its role.
 */
function changedUnseen(state: PossibleState): PossibleState {
  return { ...state, roles: ROLES, term: atLeast(state.term.from + 1), vote: undefined };
}

/**
 * Why a follower in this state must not append these entries; undefined if it may. It may append the entries of several
 * messages at once, or a part of one message.
 */
function refusedAppend(
  { waiting, offeredEntries: most }: PartialNode,
  { log, commit }: PossibleState,
  from: number,
  entries: Entries,
  receives: boolean,
): string | undefined {
  const end = from + entries.length - 1;
  if (from <= commit.from) return `to keep its log up to index ${commit.from}, which is committed`;
  if (from > log.lastIndex.to + 1) return `to leave no gap in its log after index ${log.lastIndex.to}`;
  if (keeps(log, from, entries)) return `to keep its log up to index ${log.lastIndex.from}, because no entry conflicts`;
  if (replaced(log, from, entries) === undefined) return 'to keep a log whose terms never decrease';
  if (!receives) return undefined;
  if (end > most) return `to append no entries after index ${most}, the last index that a leader sent`;
  if (waiting === undefined) return undefined;
  const points = waiting.flatMap(({ prevLogIndex, prevLogTerm }) =>
    prevLogIndex === undefined ? [] : [{ index: prevLogIndex, term: prevLogTerm }],
  );
  if (points.length < waiting.length) return undefined;
  const matching = points.filter(({ index, term }) => reachingBack(log, index, term) !== undefined);
  // Always allow an empty append: a follower may drop conflicting entries even if the message does not match its log.
  if (entries.length === 0 || matching.some(({ index }) => from > index)) return undefined;
  if (matching.length > 0) {
    return `to append the entries that it received, from index ${Math.min(...matching.map(({ index }) => index)) + 1} on`;
  }
  const lacked = points.map(({ index, term }) => `${index}${term === undefined ? '' : ` of term ${term}`}`);
  return `to reject the entries after index ${lacked.at(-1)}, because its log lacks that entry`;
}

/**
 * The log after its entries from index `from` on are replaced with `entries`. Undefined if terms would then decrease
 * along it.
 */
function replaced(log: KnownLog, from: number, entries: Entries): KnownLog | undefined {
  const { from: least, to: most } = log.termAt(from - 1, Number.POSITIVE_INFINITY);
  const last = { term: from > 1 && least === most ? least : undefined };
  return withEntries(log.open(from - 1, exactly(from - 1 + entries.length)), from - 2, [last, ...entries]);
}

/** §5.3: whether the append would truncate a log that already has all these entries. */
function keeps(log: KnownLog, from: number, entries: Entries): boolean {
  const end = from + entries.length - 1;
  return entries.length > 0 && log.lastIndex.from > end && holds(log, from, entries);
}

/**
 * A leader's log after appending `entries` at index `from`. Undefined if the log cannot end just before `from`, or an
 * entry is not of the leader's term.
 */
function grown({ log, term: own }: PossibleState, from: number, entries: Entries): KnownLog | undefined {
  if (!includes(log.lastIndex, from - 1)) return undefined;
  if (entries.some(({ term }) => term !== undefined && !includes(own, term))) return undefined;
  const known = own.from === own.to ? own.from : undefined;
  const added = entries.map(({ term = known }) => ({ term }));
  return withEntries(log.grownTo(from - 1 + entries.length), from - 1, added);
}

/** Handles an event that records the last index of the node's log. */
export function observeLastIndex(at: EventContext, index: number): void {
  const { node } = at;
  const leading = node.states.every(isSurelyLeader);
  const before = Math.min(...node.states.map(({ log }) => log.lastIndex.from));
  applyStep(at, {
    rule: leading ? PARTIAL_RULES.clientRequest : PARTIAL_RULES.accept,
    isChecked: node.states.some(
      ({ log, commit }) => log.lastIndex.to !== Number.POSITIVE_INFINITY || log.lastIndex.from + commit.from > 0,
    ),
    shows: 'log',
    did:
      index < before
        ? `had a log that shrank from index ${before} to ${index}`
        : `had a log that ends at index ${index}`,
    to: (state) => {
      const { log } = state;
      const ending = log.endingAt(index);
      return ending === undefined
        ? `to have a log that ends at index ${describeRange(log.lastIndex)}`
        : { ...state, log: ending };
    },
    claim: (state) => ({ ...state, log: state.log.open(state.commit.from, exactly(index)) }),
  });
}

/** Handles an event that records the term of the node's last entry. */
export function observeLastTerm(at: EventContext, term: number): void {
  const { node } = at;
  applyStep(at, {
    rule: PARTIAL_RULES.accept,
    isChecked: node.states.some(({ log }) => log.points.length > 0),
    did: `had a log that ends with an entry of term ${term}`,
    to: (state) => {
      const { from, to } = state.log.lastIndex;
      const last = state.log.lastTerm(node.ceiling(state));
      if (!includes(last, term)) return `to have a log that ends with an entry of term ${describeRange(last)}`;
      return from === to ? { ...state, log: state.log.withPoint(from, term) ?? state.log } : state;
    },
    claim: (state) => ({ ...state, log: KnownLog.unknown }),
  });
}

/**
 * Checks a leader's recorded last entry: if its log has grown since its election, that entry must be of its own term
 * (§5.3).
 */
export function checkLeadersLastEntry(at: EventContext, { term, lastIndex, lastTerm }: RecordedEvent<'State'>): void {
  const { node } = at;
  if (term === undefined || lastIndex === undefined || lastTerm === undefined || lastTerm >= term) return;
  const election = at.cluster.leaders.get(term);
  if (election?.node !== node.id || lastIndex <= (election.lastIndex ?? lastIndex)) return;
  at.findings.checked(PARTIAL_RULES.clientRequest);
  reportContradiction(at, {
    rule: PARTIAL_RULES.clientRequest,
    allowed: `to have only entries of its own term ${term} after index ${election.lastIndex}`,
    did: `had an entry of term ${lastTerm} at index ${lastIndex}`,
  });
}

/**
 * Handles an event that shows the node's commit index, and checks any advance (§5.3, §5.4.2).
 *
 * @param advanced whether the event is an advance of the commit index, and not just a report of the node's state
 */
export function observeCommitIndex(at: EventContext, index: number, { advanced = false } = {}): void {
  const { observations, findings, node, event } = at;
  const { states } = node;
  const fell = states.every(({ commit }) => index < commit.from);
  const leading = states.every(isSurelyLeader);
  const term = termOf(node);
  // Whether a leader must have reached this commit index by counting acknowledgements. The first index that a new
  // leader records is exempt, because it may have learnt that index as a follower.
  const earlier = leading && node.committedIn?.term === term ? node.committedIn?.index : undefined;
  const byCounting = advanced || (term !== undefined && node.committedIn?.term === term);
  // Compare with the index that the leader last recorded, because an `Apply` may have shown the advance before this event.
  const rises = ({ commit }: PossibleState) => index > (advanced ? commit.from : Math.min(commit.to, earlier ?? index));
  const rose = states.every(rises);
  // Count a majority only if the voters at the time of the advance are known. If the event merely reports the commit
  // index, the configuration may have changed since the advance.
  const votersAreKnown = node.voters === undefined ? advanced : node.voters.length > 0;
  const knowsCopies = node.receivesAcknowledgements || (node.receives && observations.messagesTell('matchIndex'));
  const counts = knowsCopies && votersAreKnown;
  const receives = node.receives && observations.messagesTell('AppendEntries');
  if (!node.mayHaveRestarted && states.some(({ commit }) => commit.from > 0)) {
    findings.checked(PARTIAL_RULES.commitMonotonic);
  }
  // Whether the commit index may come from disk or from seeding, and so may not belong to the node's current term.
  // After a torn write, the state that a process recovers may be ahead of its term.
  const isRecovered =
    ((node.started || node.unseenRestarts > 0) && !node.hasCommitted && !advanced) || index <= node.observed.seededTo;
  const allowed = applyStep(at, {
    rule: fell
      ? PARTIAL_RULES.commitMonotonic
      : leading
        ? PARTIAL_RULES.advanceCommitIndex
        : PARTIAL_RULES.followerCommit,
    isChecked: rose && (leading ? counts && byCounting : receives),
    shows: 'commit',
    did: `had the commit index ${index}`,
    to: (state) => {
      if (index < state.commit.from) return `to keep its commit index at ${describeRange(state.commit)}`;
      if (index > state.log.lastIndex.to)
        return `to have a commit index of at most ${state.log.lastIndex.to}, where its log ends`;
      if (!rises(state)) return [reaching(state, index)];
      const after: PossibleState[] = [];
      const instead: string[] = [];
      if (state.roles.includes('leader')) {
        const refusal = byCounting ? refusedCommit(at, node, state, index, counts) : undefined;
        if (refusal === undefined) after.push(reaching(state, index));
        else instead.push(refusal);
      }
      if (state.roles.some((role) => role !== 'leader')) {
        // A restarted process may recover its commit index before it receives any message.
        const recovers = index <= state.commit.to && node.inbox === null;
        // Also allow an index that a follower has acknowledged to this node: it may have committed that index as leader
        // since its last event, and then stepped down.
        const isFree = !receives || recovers || index <= node.allowedCommit;
        if (isFree || (!advanced && node.wasAcknowledged(index))) after.push(reaching(state, index));
        else
          instead.push(
            `to have a commit index of at most ${node.allowedCommit}, because no message from a leader allows a higher commit index`,
          );
      }
      return after.length > 0 ? after : instead.join(', or ');
    },
    claim: (state) => reaching(state, index),
  });
  node.hasCommitted ||= index > 0;
  const isCounted = leading && allowed && rose && byCounting && term !== undefined;
  compareCommitted(at, index, !isCounted);
  if (term === undefined) return;
  if (leading) node.committedIn = { term, index };
  // Attribute the commit to `term` only if the leader counted it or the event itself records that term. An event
  // without a term may belong to a later one.
  if (isCounted || (allowed && !isRecovered && ownTerm(event) === term)) committedBy(at, index, term);
  if (isCounted) leaderCommitted(at, index, term);
}

function reaching(state: PossibleState, index: number): PossibleState {
  return { ...state, commit: exactly(index), log: state.log.reaching(index) };
}

/** Why a leader in this state must not commit `index` by counting copies; undefined if it may. */
function refusedCommit(
  context: PartialContext,
  node: PartialNode,
  state: PossibleState,
  index: number,
  counts: boolean,
): string | undefined {
  const { term, log } = state;
  const at = node.termAt(state, index);
  if (term.from === term.to && !includes(at, term.from)) {
    return `to commit by counting replicas only if the entry is from its own term ${term.from}; the entry at index ${index} has term ${describeRange(at)}`;
  }
  if (!counts || term.from !== term.to) return undefined;
  const acknowledged = node.acknowledged.get(term.from);
  const own = acknowledged?.get(node.id) ?? durableUpperBound(context, node, 'lastIndex') ?? log.lastIndex.to;
  const has = (peer: string) => (peer === node.id ? own : (acknowledged?.get(peer) ?? 0)) >= index;
  if (node.isQuorum(state, has)) return undefined;
  const holders = [...new Set(node.possibleVoters(state)?.flat(2))].filter(has).join(', ') || 'nobody';
  return `to commit only what a majority had acknowledged; index ${index} was acknowledged by ${holders}`;
}

/** Records that an index was committed in `term` or earlier, and checks that all later leaders have it. */
function committedBy(at: EventContext, index: number, term: number): void {
  const { cluster, findings, node } = at;
  if (!cluster.committed(term, index, node.id)) return;
  if (cluster.leaders.size > 1) findings.checked(PARTIAL_RULES.leaderCompleteness);
  const lacking = cluster.lacking(term, index);
  if (lacking !== undefined) {
    reportContradiction(at, {
      rule: PARTIAL_RULES.leaderCompleteness,
      allowed: `to commit nothing after index ${lacking.lastIndex}, because the log of ${lacking.node} ended there when it became leader of term ${lacking.term}`,
      did: `committed index ${index} in term ${term}`,
    });
  }
}

/**
 * Records that a leader committed an entry of its own term at `index`, and checks that no node committed an entry of
 * another term there (StateMachineSafety).
 */
function leaderCommitted(at: EventContext, index: number, term: number): void {
  const { cluster, node } = at;
  const other = cluster.committedTerm.get(index);
  if (other === undefined) cluster.committedTerm.set(index, { term, node: node.id, isInferred: true });
  else if (other.term !== term) {
    reportContradiction(at, {
      rule: PARTIAL_RULES.stateMachineSafety,
      allowed: toCommitAs(other, index),
      did: `committed an entry of its own term ${term} at index ${index}`,
    });
  }
}

/**
 * Checks StateMachineSafety as far as terms are known: the node's entry at `index` must have the same term as the entry
 * that others committed there.
 *
 * @param notes whether to keep the term of the node's entry for later comparisons
 */
function compareCommitted(at: EventContext, index: number, notes: boolean): void {
  const { node, event } = at;
  const leader = at.cluster.committedTerm.get(index);
  // Whether the node's known term bounds the terms of its entries. It does not if the node records neither its term nor
  // its roles, because it may be in a later term.
  const isCurrent = ownTerm(event) !== undefined || node.observed.has('roles');
  const own = node.states.map((state) =>
    isCurrent ? node.termAt(state, index) : state.log.termAt(index, Number.POSITIVE_INFINITY),
  );
  if (leader === undefined) {
    const { from, to } = own.reduce(hull);
    if (notes && index > 0 && from === to) at.cluster.committedTerm.set(index, { term: from, node: node.id });
    return;
  }
  at.findings.checked(PARTIAL_RULES.stateMachineSafety);
  if (own.some((terms) => includes(terms, leader.term))) return;
  reportContradiction(at, {
    rule: PARTIAL_RULES.stateMachineSafety,
    allowed: toCommitAs(leader, index),
    did: `committed its entry of term ${own.map(describeRange).join(' or ')} at index ${index}`,
  });
}

function toCommitAs({ term, node, isInferred }: CommittedTerm, index: number): string {
  const same = `to commit the entry of term ${term} at index ${index}, as ${node} did`;
  return isInferred
    ? `${same}. Alternatively, ${node} is at fault: as leader, it may have committed an entry of an earlier term (§5.4.2)`
    : same;
}

export function observeAppliedIndex(
  at: EventContext,
  to: number,
  { from, knowsCommit = false }: { readonly from?: number; readonly knowsCommit?: boolean },
): void {
  const { node } = at;
  // Compare with the commit index only if it is up to date. If commits are not recorded, it may have advanced since the
  // node last recorded it.
  const strict = node.observed.has('commits') || knowsCommit;
  const known = node.states.some(
    ({ commit, applied: before }) => commit.to !== Number.POSITIVE_INFINITY || before.from > 0,
  );
  applyStep(at, {
    rule: PARTIAL_RULES.apply,
    isChecked: known,
    shows: 'applied',
    did: from === undefined ? `had applied up to index ${to}` : `applied index ${from} to ${to}`,
    to: (state) => {
      if (strict && to > state.commit.to)
        return `to apply entries only up to index ${state.commit.to}, its commit index`;
      if (node.observed.has('appends') && to > state.log.lastIndex.to)
        return `to apply entries only up to index ${state.log.lastIndex.to}, where its log ends`;
      if (from !== undefined && !includes(state.applied, from - 1)) {
        return `to apply entries from index ${describeRange({ from: state.applied.from + 1, to: state.applied.to + 1 })} on`;
      }
      if (to < state.applied.from) return `to keep its applied index at ${state.applied.from} or higher`;
      return {
        ...state,
        applied: exactly(to),
        commit: { from: Math.max(state.commit.from, to), to: Math.max(state.commit.to, to) },
      };
    },
    claim: (state) => ({ ...state, applied: exactly(to) }),
  });
}

export function observeAppliedEntries(at: EventContext, event: RecordedEvent<'Apply'>): void {
  const { cluster, findings, node } = at;
  const { from, entries } = event;
  if (from === undefined || entries === undefined) {
    node.become(node.states.map((state) => ({ ...state, applied: atLeast(state.applied.from) })));
    return;
  }
  observeAppliedIndex(at, from + entries.length - 1, { from });
  noteEntries(at, from, entries);
  const violations = findings.violations.total;
  entries.forEach((entry, position) => {
    const index = from + position;
    for (const what of ['term', 'digest'] as const) {
      const value = entry[what];
      if (value === undefined) continue;
      const known = cluster.applied[what].get(index);
      if (known === undefined) {
        cluster.applied[what].set(index, { value, node: node.id });
        continue;
      }
      findings.checked(PARTIAL_RULES.stateMachineSafety);
      if (known.value === value) continue;
      reportContradiction(at, {
        rule: PARTIAL_RULES.stateMachineSafety,
        allowed: `to apply the entry with ${what} ${known.value} at index ${index}, as ${known.node} did`,
        did: `applied an entry with ${what} ${value} at index ${index}`,
      });
      return;
    }
  });
  if (!node.observed.has('appends') || findings.violations.total > violations) return;
  applyStep(at, {
    rule: PARTIAL_RULES.apply,
    isChecked: false,
    did: `applied entries of terms ${entries.map(({ term }) => term ?? 'unknown').join(', ')} from index ${from} on`,
    to: (state) =>
      from + entries.length - 1 > state.log.lastIndex.to || withEntries(state.log, from - 1, entries)
        ? state
        : 'to apply the entries of its own log',
    claim: (state) => state,
  });
}

/** Records these entries, and checks LogMatching: all entries with the same index and term must be equal (§5.3). */
export function noteEntries(at: EventContext, from: number, entries: Entries): void {
  const { node } = at;
  entries.forEach(({ term, digest }, position) => {
    if (term === undefined || digest === undefined) return;
    const index = from + position;
    const entry = at.cluster.entryAt(index, term);
    const { digest: known } = entry;
    if (known === undefined) {
      entry.digest = { value: digest, node: node.id };
      return;
    }
    at.findings.checked(PARTIAL_RULES.logMatching);
    if (known.value === digest) return;
    reportContradiction(at, {
      rule: PARTIAL_RULES.logMatching,
      allowed: `to have the same entry of term ${term} at index ${index} that ${known.node} has, with digest ${known.value}`,
      did: `had an entry of term ${term} at index ${index} with digest ${digest}`,
    });
  });
}

/**
 * Checks the other half of LogMatching for entries of the node's own log: equal entries follow equal entries (§5.3).
 *
 * @param first the term of the entry before them, if it is known
 */
export function notePredecessors(at: EventContext, from: number, entries: Entries, first: number | undefined): void {
  const { node } = at;
  entries.forEach(({ term }, position) => {
    const before = position === 0 ? first : entries[position - 1]?.term;
    // The term 0 also stands for an entry that a node no longer has.
    if (term === undefined || !before) return;
    const index = from + position;
    const entry = at.cluster.entryAt(index, term);
    entry.before ??= { value: before, node: node.id };
    if (entry.before.value === before) return;
    at.findings.checked(PARTIAL_RULES.logMatching);
    reportContradiction(at, {
      rule: PARTIAL_RULES.logMatching,
      allowed: `to have the entry of term ${term} at index ${index} preceded by an entry of term ${entry.before.value}, as in the log of ${entry.before.node}`,
      did: `had a log with term ${before} at index ${index - 1} and term ${term} at index ${index}`,
    });
  });
}
