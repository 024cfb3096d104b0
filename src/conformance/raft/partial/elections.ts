import type { NodeId } from '../../../core/kernel/ids.js';
import {
  applyStep,
  type EventContext,
  type PartialContext,
  type RecordedEvent,
  reportContradiction,
} from './context.js';
import type { PartialNode, RequestVote } from './node.js';
import type { Role } from './possible-state.js';
import { isSurelyLeader, type PossibleState, ROLES } from './possible-state.js';
import { atLeast, describeRange, exactly, includes } from './range.js';
import { PARTIAL_RULES } from './rules.js';
import { TRACE_REQUIREMENTS } from './trace-requirements.js';

const LOST_WRITE = 'a restart before the sync';

const termIsKnown = (state: PossibleState) => state.term.from === state.term.to;

/** The state after entering a term: a follower that has not voted (§5.1). */
function entered(state: PossibleState, term: number): PossibleState {
  return { ...state, roles: ['follower'], term: exactly(term), vote: null };
}

/**
 * Handles an event that shows the node in `term`. The node must have been in that term already, or have entered it
 * since its last event (§5.1).
 */
export function observeTerm(at: EventContext, term: number): void {
  const { node } = at;
  const { states, observed } = node;
  const fell = states.every((state) => term < state.term.from);
  const rose = states.every((state) => term > state.term.to);
  const strict = node.receives && observed.has('roles') && at.observations.allMessages;
  const isShown = !strict || node.heard.has(term);
  const kept = node.durable?.term ?? 0;
  const mayNotFall = observed.has('starts') && states.some(({ term: { from } }) => from > 0);
  if (mayNotFall) at.findings.checked(PARTIAL_RULES.termMonotonic);
  const isAllowed = applyStep(at, {
    rule: fell ? PARTIAL_RULES.termMonotonic : PARTIAL_RULES.updateTerm,
    isChecked: rose && strict,
    contradictsDisk: term < kept,
    did: `was in term ${term}`,
    to: (state) => {
      if (term < state.term.from) return `to be in term ${state.term.from} or later`;
      if (includes(state.term, term)) return pinned(state, term, observed.has('roles'));
      // Treat the next term as the start of a campaign: a node may record its new term before it records its candidacy.
      // {@link checkCampaigned} checks that the candidacy follows.
      if (!isShown && term === state.term.to + 1) return campaigning(node, entered(state, term));
      if (!isShown)
        return `to stay in term ${describeRange(state.term)}, because it had received no message with term ${term}`;
      // If roles are not recorded, the node may also have campaigned, so its role and vote become unknown.
      if (!observed.has('roles')) return { ...entered(state, term), roles: ROLES, vote: undefined };
      return entered(state, term);
    },
    claim: (state) => (node.mayHaveRestarted ? { ...state, term: exactly(term) } : entered(state, term)),
  });
  if (rose) node.entered = term;
  if (isAllowed && rose && !isShown) node.unexplained = term;
}

/**
 * Checks that a node which raised its term without receiving that term in a message has campaigned in it (§5.1). Called
 * at the node's next receipt, which is the deadline.
 */
export function checkCampaigned(at: EventContext): void {
  const { node } = at;
  const { unexplained: term } = node;
  node.unexplained = undefined;
  if (term === undefined || node.campaigned.has(term) || node.campaignedInUnknownTerm) return;
  reportContradiction(at, {
    rule: PARTIAL_RULES.updateTerm,
    allowed: `to campaign in term ${term}, or to stay in term ${term - 1}, because it had received no message with term ${term}`,
    did: `continued in term ${term} without having become a candidate`,
  });
}

/**
 * Compares the node's term after a recorded restart with its term before. A lower term is legal only if the higher one
 * was not durable yet. If neither a sync nor {@link noteStoredTerm} decides that, the step is listed as a possible
 * violation. That needs no power failure: a kill can come between recording a term and writing it.
 */
export function compareTermAfterStart(at: EventContext): void {
  const { node, event } = at;
  const [before, term] = [node.termBeforeStart, termOf(node)];
  if (before === undefined || term === undefined) return;
  node.termBeforeStart = undefined;
  if (term >= before || TRACE_REQUIREMENTS.syncs.isMet(at.observations)) return;
  const did = `was in term ${before} before a restart, and in term ${term} after the restart`;
  const rule = PARTIAL_RULES.termMonotonic;
  const { storedTerm } = node;
  if (term < storedTerm) node.storedTerm = 0;
  if (term < storedTerm && !at.observations.causes.mayForget?.(node.id)) {
    at.findings.checked(rule);
    const allowed = `to restart in term ${storedTerm} or later, because it had led that term, and so had stored it`;
    reportContradiction(at, { rule, did, allowed });
  } else {
    const by = term < storedTerm ? 'a loss of its stored state' : LOST_WRITE;
    at.findings.excuse(node, event, { rule, did, by, needs: TRACE_REQUIREMENTS.syncs });
  }
}

/**
 * Notes that a term must be on disk, because a leader that forgets its term can lead it twice. The election alone does
 * not show that, since a sole voter may record it before its sync. A follower's acknowledgement or a later term does.
 */
export function noteStoredTerm({ node, event }: EventContext): void {
  const { lastLed } = node;
  node.lastLed = node.newLeadership?.term ?? lastLed;
  if (lastLed === undefined) return;
  const message = event.name === 'Receive' ? event.message : undefined;
  const isFollowed = message?.type === 'AppendEntriesResponse' && message.success && message.term === lastLed;
  if (isFollowed || (termOf(node) ?? 0) > lastLed) node.storedTerm = lastLed;
}

/** Checks that a node which has stopped leading a term does not lead that term again (§5.2). */
export function checkNotLeadingAgain(at: EventContext): void {
  const { node, event } = at;
  const { term, after } = node.newLeadership ?? {};
  const rule = PARTIAL_RULES.becomeLeader;
  if (after === 'restart') {
    at.findings.excuse(node, event, {
      rule,
      did: `led term ${term} again after a restart`,
      by: 'a leadership that outlasts a restart',
      needs: TRACE_REQUIREMENTS.roles,
    });
  } else if (after === 'end') {
    at.findings.checked(rule);
    reportContradiction(at, {
      rule,
      allowed: `to lead only a later term, because its leadership of term ${term} has ended`,
      did: `led term ${term} again`,
    });
  }
}

/** Narrows a state's range of terms to `term`, which the trace has just revealed. */
function pinned(state: PossibleState, term: number, recordsRoles: boolean): PossibleState {
  if (termIsKnown(state)) return state;
  const enters = term > state.term.from;
  const roles = ROLES.filter(
    (role) => state.roles.includes(role) || (enters && (role === 'follower' || !recordsRoles)),
  );
  return { ...state, roles, term: exactly(term), vote: undefined };
}

/**
 * Updates the node's term from an event. If the event has no term, widens the possible terms, because the node may have
 * entered a later one.
 *
 * @param staysInTerm whether the trace would have shown a change of term, so that no widening is needed
 */
export function updateTerm(at: EventContext, event: { readonly term?: number | undefined }, staysInTerm = false): void {
  const { node } = at;
  if (event.term !== undefined) observeTerm(at, event.term);
  if (event.term !== undefined || staysInTerm || node.keepsLeading) return;
  const roles = node.observed.has('roles') ? undefined : { roles: ROLES };
  node.become(
    node.states.map((state) => ({
      ...state,
      ...roles,
      term: atLeast(state.term.from),
      vote: undefined,
    })),
  );
}

/** Handles a candidacy: the node must campaign in its next term, and votes for itself (§5.2). */
export function becomeCandidate(at: EventContext, term?: number): void {
  const { observations, node } = at;
  if (term === undefined) {
    node.campaignedInUnknownTerm = true;
    node.become(node.states.map((state) => campaigning(node, { ...state, term: atLeast(state.term.from + 1) })));
    return;
  }
  const recordsCandidacies = node.observed.has('roles') || observations.hasEach('BecomeCandidate');
  const strict = node.receives && observations.allMessages && recordsCandidacies;
  applyStep(at, {
    rule: PARTIAL_RULES.requestVote,
    isChecked: node.states.some(termIsKnown),
    did: `campaigned in term ${term}`,
    to: (state) => {
      const campaigns = campaigning(node, { ...state, term: exactly(term) });
      // The term from which the node campaigned. It may exceed the last recorded term, if a message raised the node's
      // term just before.
      const before = term - 1;
      if (isEntering(at, node, state) && state.term.from === term && (state.vote ?? node.id) === node.id)
        return campaigns;
      if (before < state.term.from) return `to campaign in term ${state.term.from + 1} or later`;
      if (before > state.term.to) {
        if (strict && !node.heard.has(before)) return `to campaign in term ${state.term.to + 1}`;
      } else if (node.observed.has('roles') && termIsKnown(state) && isSurelyLeader(state)) return 'to stay leader';
      return campaigns;
    },
    claim: (state) => campaigning(node, { ...state, term: exactly(term) }),
  });
  node.campaigned.add(term);
}

/**
 * Whether the node may be about to record a candidacy: it has already recorded the new term, perhaps with its vote,
 * although no received message carried that term.
 */
function isEntering({ observations }: PartialContext, node: PartialNode, { term: { from } }: PossibleState): boolean {
  const isShown = node.receives && observations.allMessages && node.heard.has(from);
  return node.entered === from && !isShown && !node.campaigned.has(from);
}

function campaigning(node: PartialNode, state: PossibleState): PossibleState {
  return { ...state, roles: ['candidate'], vote: node.id };
}

/**
 * Makes the node a follower. There is nothing to check, because even a leader may step down by itself (thesis §6.2).
 */
export function becomeFollower(node: PartialNode): void {
  node.states = node.states.map((state) => ({ ...state, roles: ['follower'] }));
}

/** Removes `leader` from the node's possible roles. Called for a step that leaders never take. */
export function ruleOutLeaderRole(node: PartialNode): void {
  node.become(node.states.map((state) => ({ ...state, roles: ROLES.filter((role) => role !== 'leader') })));
}

/**
 * Handles an election. The node must be a candidate with a majority, and its log must have every entry that was
 * committed in earlier terms (§5.2, §5.4).
 */
export function becomeLeader(at: EventContext, voters?: readonly NodeId[]): void {
  const { node } = at;
  const { observed } = node;
  applyStep(at, {
    rule: PARTIAL_RULES.becomeLeader,
    isChecked: observed.has('roles'),
    did: 'became leader',
    to: (state) =>
      observed.has('roles') && !state.roles.includes('candidate')
        ? `to stay ${state.roles.join(' or ')}, because only a candidate becomes leader`
        : { ...state, roles: ['leader'] },
    claim: (state) => ({ ...state, roles: ['leader'] }),
  });
  const term = termOf(node);
  if (term === undefined) return;
  node.led.add(term);
  checkElectedByMajority(at, term, voters);
  checkElectionSafety(at, term, node.id);
  checkHasCommittedEntries(at, term, 'became');
}

/**
 * Checks LeaderCompleteness: the leader's log must reach every index that was committed in an earlier term. Any step of
 * the leader can be used, because its log only grows: it was at most as long at the election.
 *
 * @param verb `became` if the step is the election itself, otherwise `was`
 */
export function checkHasCommittedEntries(at: EventContext, term: number, verb: 'became' | 'was'): void {
  const { findings, cluster, node } = at;
  const election = cluster.leaders.get(term);
  const lastIndex = Math.max(...node.states.map(({ log }) => log.lastIndex.to));
  if (election?.node !== node.id || lastIndex >= (election.lastIndex ?? Number.POSITIVE_INFINITY)) return;
  election.lastIndex = lastIndex;
  if (cluster.commits.size > 0) findings.checked(PARTIAL_RULES.leaderCompleteness);
  const lacked = cluster.lackedBy(term, lastIndex);
  if (lacked === undefined) return;
  reportContradiction(at, {
    rule: PARTIAL_RULES.leaderCompleteness,
    allowed: `to lead only with a log that includes index ${lacked.index}, which ${lacked.node} committed in term ${lacked.term}`,
    did: `${verb} leader of term ${term} with a log that ends at index ${lastIndex}`,
  });
}

/** Checks that a leader had the votes of a majority, if the trace records received votes or the leader names them. */
export function checkElectedByMajority(at: EventContext, term: number, voters?: readonly NodeId[]): void {
  const { observations, findings, node } = at;
  const tellsVotes = node.observed.has('votes') || observations.messagesTell('granted');
  const grants = node.receivesVotes && tellsVotes ? (node.grants.get(term) ?? new Set()) : voters && new Set(voters);
  if (grants === undefined) return;
  findings.checked(PARTIAL_RULES.becomeLeader);
  const counts = (peer: NodeId) => peer === node.id || grants.has(peer);
  if (node.states.some((state) => node.isQuorum(state, counts, term)) && (voters ?? []).every(counts)) return;
  reportContradiction(at, {
    rule: PARTIAL_RULES.becomeLeader,
    allowed: `to become leader of term ${term} only with the votes of a majority; it had received votes from ${[...grants].join(', ') || 'nobody'}`,
    did: `became leader of term ${term}${voters === undefined ? '' : ` with votes from ${voters.join(', ')}`}`,
  });
}

/** Checks ElectionSafety, given that an event of `node` shows `leader` as the leader of `term`. */
export function checkElectionSafety(at: EventContext, term: number, leader: NodeId): void {
  const { node } = at;
  at.findings.checked(PARTIAL_RULES.electionSafety);
  const other = at.cluster.leads(term, leader);
  if (other === undefined) return;
  reportContradiction(at, {
    rule: PARTIAL_RULES.electionSafety,
    allowed: `to accept ${other} as the only leader of term ${term}`,
    did:
      leader === node.id
        ? `was leader of term ${term}, but so was ${other}`
        : `received a message from ${leader} as leader of term ${term}, but ${other} was also leader of that term`,
  });
}

/**
 * Handles an event in which the node names the leader that it follows. If that leader's own trace shows that it did not
 * lead the term, this reports the follower for following a wrong node, instead of reporting two leaders.
 */
export function observeLeader(at: EventContext, term: number, leader: NodeId): void {
  const { observations, node } = at;
  const actual = observations.leaderOf(term);
  if (actual !== undefined && node.observed.has('roles')) at.findings.checked(PARTIAL_RULES.becomeFollower);
  if (actual === undefined || actual === leader || !observations.of(leader).hasNotLed(term)) {
    checkElectionSafety(at, term, leader);
    return;
  }
  if (!node.observed.has('roles')) at.findings.checked(PARTIAL_RULES.becomeFollower);
  reportContradiction(at, {
    rule: PARTIAL_RULES.becomeFollower,
    allowed: `to follow ${actual}, the leader of term ${term}`,
    did: `followed ${leader} in term ${term}, but ${leader} was not the leader of that term`,
  });
}

/** The node's term; undefined if it is unknown. All possible states of a node have the same term. */
export function termOf({ states: [state] }: PartialNode): number | undefined {
  return state !== undefined && termIsKnown(state) ? state.term.from : undefined;
}

/**
 * Handles an event that shows the node's role. If the node records every role change, the role must be the one from its
 * last recorded change.
 */
export function observeRole(at: EventContext, role: Role): void {
  const { node } = at;
  const strict = node.observed.has('roles');
  const rules = {
    leader: 'becomeLeader',
    candidate: 'requestVote',
    follower: 'becomeFollower',
    'pre-candidate': 'becomeFollower',
  } as const;
  applyStep(at, {
    rule: PARTIAL_RULES[rules[role]],
    isChecked: strict,
    did: `was ${role}`,
    to: (state) => {
      const may =
        !strict ||
        state.roles.includes(role) ||
        (role === 'pre-candidate' && !state.roles.every((is) => is === 'leader'));
      return may ? { ...state, roles: [role] } : `to stay ${state.roles.join(' or ')}`;
    },
    claim: (state) => ({ ...state, roles: [role] }),
  });
  const term = termOf(node);
  if (role === 'leader' && term !== undefined) checkElectionSafety(at, term, node.id);
}

/**
 * Interprets the role in a `State` event. A "candidate" that has voted for another node is taken to be a pre-candidate:
 * many servers call themselves candidates while they only ask for pre-votes, still in their old term and with their old
 * vote.
 */
export function roleOf({ findings, node }: EventContext, event: RecordedEvent<'State'>): Role | undefined {
  const { role, votedFor } = event;
  if (role !== 'candidate' || (votedFor ?? node.id) === node.id) return role;
  const did = `was a candidate although it had voted for ${votedFor}`;
  const by = 'a request for pre-votes';
  findings.excuse(node, event, { rule: PARTIAL_RULES.requestVote, did, by, needs: TRACE_REQUIREMENTS.preCandidates });
  // If the node has recorded a real candidacy, it stays a candidate. Its vote is checked separately.
  const isRecorded = node.observed.has('roles') && node.states.every(({ roles }) => roles.includes('candidate'));
  return isRecorded ? role : 'pre-candidate';
}

/**
 * Handles an event that shows the node's vote. A node may vote only once in a term, for a candidate that asked for its
 * vote and whose log is at least as up-to-date (§5.2, §5.4.1).
 *
 * @param vote null if the node records that it has not voted
 */
export function observeVote(at: EventContext, vote: NodeId | null): void {
  const { node, event } = at;
  const { observed, id, durable } = node;
  const tellsRequests = observed.has('votes') || at.observations.messagesTell('RequestVote');
  const strict = node.receivesVotes && tellsRequests;
  const hasVote = node.states.every((state) => state.vote != null);
  const term = termOf(node);
  const kept = durable?.term === term ? durable?.vote : undefined;
  const withoutVote = hasVote || kept != null ? 'had lost its vote' : 'had not voted';
  const isAllowed = applyStep(at, {
    contradictsDisk: term !== undefined && kept != null && kept !== vote,
    rule: hasVote ? PARTIAL_RULES.voteOnce : PARTIAL_RULES.handleRequestVote,
    isChecked: hasVote || (strict && vote !== null && vote !== id),
    did: vote === null ? withoutVote : `voted for ${vote}`,
    to: (state) => {
      if (state.vote === vote) return state;
      if (state.vote !== undefined && state.vote !== null) {
        return `to keep its vote for ${state.vote} throughout term ${describeRange(state.term)}`;
      }
      // If the node's vote is unknown, accept any vote: it may have been cast before the trace or the process began.
      if (vote === null || state.vote === undefined) return { ...state, vote };
      if (vote === id) {
        return state.roles.includes('candidate') || !observed.has('roles') || isEntering(at, node, state)
          ? { ...state, vote }
          : 'not to vote for itself, because it was not a candidate';
      }
      const refusal = strict ? refusedVote(node, state, vote, event.name === 'Vote') : undefined;
      return refusal ?? { ...state, vote };
    },
    claim: (state) => ({ ...state, vote }),
  });
  if (term === undefined || vote === null) return;
  const { lastVote } = node;
  node.lastVote = { term, candidate: vote };
  if (!isAllowed || lastVote?.term !== term || lastVote.candidate === vote) return;
  const did = `voted for ${lastVote.candidate} and then for ${vote} in term ${term}`;
  const rule = PARTIAL_RULES.voteOnce;
  if (observed.has('starts') && !lastVote.isBeforeStart) {
    at.findings.checked(rule);
    reportContradiction(at, {
      rule,
      did,
      allowed: `to keep its vote for ${lastVote.candidate} throughout term ${term}`,
    });
  } else if (!node.restarted || !TRACE_REQUIREMENTS.syncs.isMet(at.observations)) {
    at.findings.excuse(node, event, { rule, did, by: LOST_WRITE, needs: TRACE_REQUIREMENTS.syncs });
  }
}

/**
 * Why a node in this state must not vote for `candidate`; undefined if it may, as far as request and log are known.
 *
 * @param isNow whether the node votes at this step. Otherwise it may have voted before its log grew.
 */
function refusedVote(node: PartialNode, state: PossibleState, candidate: NodeId, isNow: boolean): string | undefined {
  const term = state.term.from;
  const request = node.asked.get(term)?.get(candidate);
  if (request === undefined)
    return `not to vote for ${candidate}, because ${candidate} had not asked for a vote in term ${term}`;
  if (isUpToDate(node, state, request) || (!isNow && node.grantable.has(`${term} ${candidate}`))) return undefined;
  const own = state.log.lastTerm(node.ceiling(state)).from;
  return `not to vote for ${candidate}, whose log is less up-to-date. The candidate's log ends at ${request.lastLogIndex === undefined ? 'an entry' : `index ${request.lastLogIndex}`} of term ${request.lastLogTerm}, and the voter's log ends at index ${describeRange(state.log.lastIndex)} of term ${own} or later`;
}

/** §5.4.1: whether the candidate's log may be at least as up-to-date as that of a node in this state. */
export function isUpToDate(
  node: PartialNode,
  state: PossibleState,
  { lastLogTerm, lastLogIndex }: RequestVote,
): boolean {
  const own = state.log.lastTerm(node.ceiling(state)).from;
  if (lastLogTerm !== own) return lastLogTerm === undefined || lastLogTerm > own;
  return lastLogIndex === undefined || lastLogIndex >= state.log.lastIndex.from;
}

/**
 * Checks VoteOnce when the node receives a vote. The receipt proves that `voter` cast it, so no other node may receive
 * a vote from that voter in the same term.
 */
export function checkReceivedVote(at: EventContext, voter: NodeId, term: number): void {
  const { cluster, findings, observations, node } = at;
  const key = `${voter} ${term}`;
  const earlier = cluster.votes.get(key);
  findings.checked(PARTIAL_RULES.voteOnce);
  if (earlier === undefined) cluster.votes.set(key, node.id);
  else if (earlier !== node.id && !observations.unrecorded.explainsSecondVote(voter)) {
    reportContradiction(at, {
      rule: PARTIAL_RULES.voteOnce,
      allowed: `not to get the vote of ${voter} in term ${term}, because ${voter} had voted for ${earlier}`,
      did: `received the vote of ${voter} in term ${term}, although ${voter} had already voted for ${earlier}`,
    });
  }
}
