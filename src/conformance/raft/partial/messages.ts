import type { PartialMessage } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { applyStep, durableUpperBound, type EventContext } from './context.js';
import {
  checkElectedByMajority,
  checkElectionSafety,
  checkReceivedVote,
  isUpToDate,
  observeTerm,
  observeVote,
  termOf,
} from './elections.js';
import type { KnownEntry } from './known-log.js';
import type { PartialNode } from './node.js';
import { describeRange, exactly, includes } from './range.js';
import { type AppendEntries, lastIndexOf, noteEntries, statesAfterAccepting } from './replication.js';
import { PARTIAL_RULES } from './rules.js';

/**
 * Describes a message with its recorded fields: "AppendEntries of term 3 (prevLogIndex 7, prevLogTerm 2, entries 1)".
 */
export function describeMessage(message: PartialMessage): string {
  const { type, term, ...rest } = message;
  const recorded = Object.entries(rest).filter(([, value]) => value !== undefined);
  const fields = recorded.map(([field, value]) => `${field} ${Array.isArray(value) ? value.length : value}`);
  return `${type} of term ${term}${fields.length > 0 ? ` (${fields.join(', ')})` : ''}`;
}

/**
 * Records what a received message allows the node to do later. Normally the node's possible states change only at the
 * event that records a change. If the node does not record its appends, the receipt itself adds the states in which it
 * has taken the message's entries or snapshot.
 */
export function recordReceive(at: EventContext, from: NodeId, message: PartialMessage): void {
  const { node } = at;
  // Clear `pending`: if the node has not used the previous message by now, it never will.
  node.become(node.states.map((state) => ({ ...state, pending: false })));
  node.inbox = { from, message };
  const shown = termShown(message);
  if (shown !== undefined) node.heard.add(shown);
  switch (message.type) {
    case 'RequestVote': {
      if (message.preVote) break;
      getOrAdd(node.asked, message.term, () => new Map<NodeId, typeof message>()).set(from, message);
      if (node.states.some((state) => isUpToDate(node, state, message))) node.grantable.add(`${message.term} ${from}`);
      break;
    }
    case 'RequestVoteResponse': {
      if (message.preVote || message.granted === false) break;
      if (from !== node.id && message.granted) checkReceivedVote(at, from, message.term);
      getOrAdd(node.grants, message.term, () => new Set<NodeId>()).add(from);
      break;
    }
    case 'AppendEntries': {
      node.followed.add(message.term);
      checkElectionSafety(at, message.term, from);
      const end = lastIndexOf(message) ?? Number.POSITIVE_INFINITY;
      if (message.prevLogIndex !== undefined && message.entries !== undefined) {
        noteEntries(at, message.prevLogIndex + 1, message.entries);
      }
      // Ignore a message of an earlier term, because the node must reject it (§5.1).
      if (node.states.every(({ term }) => message.term < term.from)) break;
      node.offered.set(from, Math.max(node.offered.get(from) ?? 0, end));
      node.noteLeaderCommit(message.term, message.leaderCommit ?? Number.POSITIVE_INFINITY, end);
      const last = pointsOf(message).at(-1);
      if (last?.index === end) node.leadersTerms.set(`${message.term} ${end}`, last.term);
      const empty = message.entries?.length === 0;
      node.offeredEntries = Math.max(node.offeredEntries, lastIndexOf(message) ?? (empty ? 0 : end));
      if (empty) break;
      node.noteWaiting(message);
      if (!node.observed.has('appends')) mayTake(node, message);
      break;
    }
    case 'InstallSnapshot': {
      node.followed.add(message.term);
      checkElectionSafety(at, message.term, from);
      const index = message.lastIncludedIndex ?? Number.POSITIVE_INFINITY;
      node.offered.set(from, Math.max(node.offered.get(from) ?? 0, index));
      node.offeredEntries = Math.max(node.offeredEntries, index);
      node.offeredSnapshot = Math.max(node.offeredSnapshot, index);
      node.allowedCommit = Math.max(node.allowedCommit, index);
      if (!node.observed.has('appends')) mayTake(node, message);
      break;
    }
    case 'AppendEntriesResponse':
      // Count a response without `success` as an acknowledgement, except in a trace of etcd-io/raft, where it answers a
      // heartbeat.
      if (message.success ?? !at.observations.otherMessages) {
        acknowledge(node, from, message.term, message.matchIndex);
      }
      break;
    case 'InstallSnapshotResponse':
      if (message.installed !== false) acknowledge(node, from, message.term, message.lastIncludedIndex);
      break;
  }
}

/**
 * Branches the node's possible states: it may have taken the leader's entries or snapshot now, or may take them later
 * or never.
 */
function mayTake(node: PartialNode, message: PartialMessage): void {
  node.become(node.states.flatMap((state) => [{ ...state, pending: true }, ...statesAfterAccepting(state, message)]));
}

/** Adds the states in which the node has taken its last received message since its previous event. */
export function allowLateHandling(node: PartialNode): void {
  const { inbox, states } = node;
  if (inbox === null) return;
  node.become(
    states.flatMap((state) => (state.pending ? [state, ...statesAfterAccepting(state, inbox.message)] : [state])),
  );
  node.before = node.states;
}

/**
 * The term that the receiver must enter if it is later than its own (§5.1). A pre-vote request carries the sender's
 * term plus 1, so 1 is subtracted. A granted pre-vote shows no term.
 */
function termShown(message: PartialMessage): number | undefined {
  if (message.type === 'RequestVote' && message.preVote) return message.term - 1;
  return message.type === 'RequestVoteResponse' && message.preVote && message.granted ? undefined : message.term;
}

/** Records a follower's acknowledgement. If the trace omits its index, it is assumed to cover every index. */
function acknowledge(node: PartialNode, from: NodeId, term: number, index = Number.POSITIVE_INFINITY): void {
  const acknowledged = node.acknowledged.get(term) ?? new Map<NodeId, number>();
  node.acknowledged.set(term, acknowledged.set(from, Math.max(acknowledged.get(from) ?? 0, index)));
}

/** Checks a sent message as far as the trace allows. */
export function checkSend(at: EventContext, to: NodeId, message: PartialMessage): void {
  const { node } = at;
  if (to === node.id) return;
  switch (message.type) {
    case 'AppendEntries':
      sendEntries(at, to, message);
      break;
    case 'InstallSnapshot':
      if (!leavesLate(node, message.term)) {
        sendAsLeader(at, `sent ${to} ${describeMessage(message)}`, message.term);
      }
      break;
    case 'RequestVote':
      requestVote(at, to, message);
      break;
    case 'RequestVoteResponse':
      if (message.preVote && message.granted !== false) break;
      answerInTerm(at, message.term);
      if (message.granted && !message.preVote) {
        if (termOf(node) === message.term) observeVote(at, to);
        voteIsDurable(at, to, message.term);
      }
      break;
    case 'AppendEntriesResponse':
      answerInTerm(at, message.term);
      if (message.success === true && message.matchIndex !== undefined) {
        acknowledges(at, to, message.term, message.matchIndex);
      } else if (message.success === false) rejects(at, to, message);
      break;
    case 'InstallSnapshotResponse':
      answerInTerm(at, message.term);
      break;
  }
}

/**
 * Updates the node's possible terms from a response that it sends. A response carries the sender's current term, or an
 * earlier one if it is sent late.
 */
function answerInTerm(at: EventContext, term: number): void {
  const { node } = at;
  if (node.observed.has('roles') && node.states.every((state) => term < state.term.to)) {
    node.states = node.states.map((state) => ({
      ...state,
      term: { ...state.term, from: Math.max(state.term.from, term) },
    }));
  } else if (node.states.some((state) => term > state.term.from)) observeTerm(at, term);
}

function sendAsLeader(at: EventContext, did: string, term: number): void {
  const { node } = at;
  const elected = node.observed.has('roles');
  if (!elected) {
    observeTerm(at, term);
    if (!node.led.has(term) && node.newVotersIn !== term) checkElectedByMajority(at, term);
    node.led.add(term);
  }
  applyStep(at, {
    rule: PARTIAL_RULES.appendEntries,
    isChecked: elected,
    did,
    to: (state) =>
      includes(state.term, term) && (!elected || state.roles.includes('leader'))
        ? { ...state, roles: ['leader'], term: exactly(term) }
        : 'to send this message only as leader of its term',
    claim: (state) => ({ ...state, roles: ['leader'], term: exactly(term) }),
  });
  checkElectionSafety(at, term, node.id);
}

function sendEntries(at: EventContext, to: NodeId, message: AppendEntries): void {
  const { node } = at;
  const did = `sent ${to} ${describeMessage(message)}`;
  const { prevLogIndex, entries, leaderCommit } = message;
  if (leavesLate(node, message.term)) return;
  sendAsLeader(at, did, message.term);
  if (prevLogIndex !== undefined && entries !== undefined) noteEntries(at, prevLogIndex + 1, entries);
  const grows = !node.observed.has('appends') && !node.continuesLine;
  const commits = !node.observed.has('commits');
  const end = lastIndexOf(message) ?? prevLogIndex ?? 0;
  const sent = pointsOf(message);
  applyStep(at, {
    rule: PARTIAL_RULES.appendEntries,
    isChecked: prevLogIndex !== undefined || leaderCommit !== undefined,
    isInexcusable: node.continuesLine && node.states.every(({ log }) => end > log.lastIndex.to),
    did,
    to: (state) => {
      if (leaderCommit !== undefined && !commits && leaderCommit > state.commit.to) {
        return `to send a leaderCommit of at most ${state.commit.to}, its own commit index`;
      }
      const commit =
        leaderCommit === undefined || leaderCommit <= state.commit.from
          ? state.commit
          : { from: leaderCommit, to: Math.max(state.commit.to, leaderCommit) };
      if (end > state.log.lastIndex.to && !grows) {
        return `to send only entries of its log, which ends at index ${state.log.lastIndex.to}`;
      }
      let log = state.log.reaching(end);
      for (const { index, term } of sent) {
        const next = log.withPoint(index, term);
        if (next === undefined) {
          return `to send its own entry at index ${index}, which has term ${describeRange(log.termAt(index, node.ceiling(state)))}`;
        }
        log = next;
      }
      return { ...state, log, commit };
    },
    claim: (state) => state,
  });
}

/** What a message shows about its sender's log: the terms of its entries, and of the one before them. */
function pointsOf({ prevLogIndex, prevLogTerm, entries = [] }: AppendEntries): KnownEntry[] {
  if (prevLogIndex === undefined) return [];
  return [{ term: prevLogTerm }, ...entries].flatMap(({ term }, position) =>
    term === undefined ? [] : [{ index: prevLogIndex + position, term }],
  );
}

/**
 * Whether a message of `term` is being sent late: the node has led that term, but may no longer lead it. The message
 * was then built earlier, so it says nothing about the node's current state.
 */
function leavesLate(node: PartialNode, term: number): boolean {
  const leads = termOf(node) === term && node.states.some(({ roles }) => roles.includes('leader'));
  return node.led.has(term) && !leads;
}

/**
 * Checks a sent vote request: it must describe the candidate's own log (§5.2). The request may be sent late, because it
 * waits until its term is durable.
 */
function requestVote(at: EventContext, to: NodeId, message: PartialMessage & { readonly type: 'RequestVote' }): void {
  const { node } = at;
  if (message.preVote) return;
  const { term, lastLogIndex, lastLogTerm } = message;
  const { observed } = node;
  if (!observed.has('roles')) {
    // Update the node's term only if the request's may be later. A request of an earlier term may just be sent late.
    if (node.states.some((state) => term > state.term.from)) observeTerm(at, term);
    node.campaigned.add(term);
  }
  // If roles are not recorded, the node may already follow a leader of this term, and be sending the request late.
  const follows = !observed.has('roles') && (!node.receives || node.followed.has(term));
  if (termOf(node) !== term || follows || node.states.every(({ roles }) => !roles.includes('candidate'))) {
    applyStep(at, {
      rule: PARTIAL_RULES.requestVote,
      isChecked: observed.has('roles'),
      did: `sent ${to} ${describeMessage(message)}`,
      to: (state) =>
        node.campaigned.has(term) || node.campaignedInUnknownTerm || !observed.has('starts') || !node.started
          ? state
          : `not to request votes in term ${term}, because it was not a candidate in that term`,
      claim: (state) => state,
    });
    return;
  }
  applyStep(at, {
    rule: PARTIAL_RULES.requestVote,
    isChecked: lastLogIndex !== undefined,
    did: `sent ${to} ${describeMessage(message)}`,
    to: (state) => {
      const { log } = state;
      const ended = lastLogIndex === undefined ? log : log.endingAt(lastLogIndex);
      const pointed =
        lastLogIndex === undefined || lastLogTerm === undefined ? ended : ended?.withPoint(lastLogIndex, lastLogTerm);
      if (pointed === undefined) {
        return `to ask for votes with its own log, which ends at index ${describeRange(log.lastIndex)} of term ${describeRange(log.lastTerm(node.ceiling(state)))}`;
      }
      return { ...state, log: pointed, roles: ['candidate'] };
    },
    claim: (state) => state,
  });
}

/**
 * Checks a sent acknowledgement (§5.3): the entries must be in the follower's log, and it must have received them in a
 * message.
 */
function acknowledges(at: EventContext, to: NodeId, term: number, index: number): void {
  const { node } = at;
  const { observed, offered } = node;
  // Skip the check unless the node is known to be in the acknowledgement's term. In a later term its log may have
  // changed.
  if (termOf(node) !== term) return;
  const strict = node.receives && at.observations.messagesTell('AppendEntries');
  const most = offered.get(to) ?? -1;
  // A follower may acknowledge up to its commit index, so find a bound for a commit index that the trace does not
  // record. The bound is what its leaders' messages allow, or infinite if the node has been leader itself.
  const unseen = observed.has('commits') ? 0 : node.led.size > 0 ? Number.POSITIVE_INFINITY : node.allowedCommit;
  applyStep(at, {
    rule: PARTIAL_RULES.accept,
    isChecked: strict,
    did: `acknowledged its log up to index ${index} to ${to}`,
    to: (state) => {
      if (strict && index > Math.max(most, state.commit.to, unseen)) {
        return most < 0
          ? `not to acknowledge anything, because no entries came from ${to}`
          : `to acknowledge entries only up to index ${most}, the last index that ${to} sent`;
      }
      const { lastIndex } = state.log;
      if (index > lastIndex.to) return `to acknowledge entries only up to index ${lastIndex.to}, where its log ends`;
      const leaders = node.leadersTerms.get(`${term} ${index}`);
      const log = leaders === undefined ? state.log.reaching(index) : state.log.withPoint(index, leaders);
      return log === undefined
        ? `to acknowledge index ${index} only if it had the same entry there as ${to}. The leader's entry has term ${leaders}, but the follower's entry has term ${describeRange(node.termAt(state, index))}`
        : { ...state, log };
    },
    claim: (state) => state,
  });
  const kept = durableUpperBound(at, node, 'lastIndex');
  if (kept === undefined || index <= node.snapshotIndex) return;
  applyStep(at, {
    rule: PARTIAL_RULES.persistentBeforeAnswer,
    isChecked: true,
    did: `acknowledged its log up to index ${index} to ${to}`,
    to: (state) =>
      index <= kept ? state : `to acknowledge entries only up to index ${kept}, where its durable log ends`,
    claim: (state) => state,
  });
}

function voteIsDurable(at: EventContext, to: NodeId, term: number): void {
  const { node } = at;
  const [keptTerm, vote] = [durableUpperBound(at, node, 'term'), node.durable?.vote];
  if (keptTerm === undefined) return;
  const kept = keptTerm > term || (keptTerm === term && (vote === undefined || vote === to));
  applyStep(at, {
    rule: PARTIAL_RULES.persistentBeforeAnswer,
    isChecked: true,
    did: `granted its vote in term ${term} to ${to}`,
    to: (state) => (kept ? state : `to grant its vote in term ${term} only once the vote is durable`),
    claim: (state) => state,
  });
}

/**
 * Checks a sent rejection: a follower must not reject entries that match its log (§5.3). Checked only if the request is
 * the last message that the node received.
 */
function rejects(
  at: EventContext,
  to: NodeId,
  { term, prevLogIndex: rejected }: { readonly term: number; readonly prevLogIndex?: number | undefined },
): void {
  const { node } = at;
  const { inbox } = node;
  if (inbox?.from !== to || inbox.message.type !== 'AppendEntries') return;
  const { prevLogIndex, prevLogTerm, term: leaderTerm } = inbox.message;
  if (prevLogIndex === undefined || prevLogTerm === undefined || leaderTerm !== term) return;
  // If receipts may be missing, require the rejection to name this request's index. Otherwise it may answer a later,
  // unrecorded request.
  if (!node.observed.has('receives') && rejected !== prevLogIndex) return;
  applyStep(at, {
    rule: PARTIAL_RULES.reject,
    isChecked: true,
    did: `rejected the entries after index ${prevLogIndex} of term ${prevLogTerm}`,
    to: (state) => {
      const { log } = state;
      const own = node.termAt(state, prevLogIndex);
      const holds = prevLogIndex <= log.lastIndex.from && own.from === prevLogTerm && own.to === prevLogTerm;
      return holds
        ? `to accept the entries after index ${prevLogIndex} of term ${prevLogTerm}, because its log has that entry`
        : state;
    },
    claim: (state) => state,
  });
}
