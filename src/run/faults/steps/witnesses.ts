import type { QuorumSizes } from '../../../core/contracts/quorums.js';
import type { Verb, WITNESSES } from '../../../core/contracts/raft-steps.js';
import { count } from '../../../core/kernel/count.js';
import { majority, type NodeId } from '../../../core/kernel/ids.js';
import { isCampaign, NO_TERM } from '../../../core/ports/message-patterns.js';
import type { WireEvent } from '../../context/trackers/cluster-view.js';
import { type Actor, type Decision, electionUs, linger, type StepTable } from './actor.js';
import { mayBeSnapshot } from './snapshot-steps.js';
import { MissingFeature, Stall, WrongDecision } from './stage.js';

/** The witnesses that a correct cluster fails if it is only slow. So they alone show no wrong decision. */
export const RECOVERIES: readonly Verb[] = ['recovers', 'recoversWithout'];

/** Call just before the decisive step. */
export function beginDecision({ stage, committedIndex }: Pick<Actor, 'stage' | 'committedIndex'>): Decision {
  const { nodes, wire } = stage.context;
  const before = new Map(nodes.map((node) => [node, { ...stage.view.of(node) }]));
  wire.recorded = [];
  return {
    events: wire.recorded,
    before: (node) => before.get(node) ?? stage.view.of(node),
    committedIndex: Math.max(committedIndex, ...[...before.values()].map(({ knownCommit }) => knownCommit)),
  };
}

/** The messages since the decisive step that a node has sent, or that have reached it. */
function messagesOf({ decision }: Actor, node: NodeId, phase: WireEvent['phase'], other?: NodeId): WireEvent[] {
  return decision.events.filter((event) => {
    const [own, peer] = phase === 'sent' ? [event.from, event.to] : [event.to, event.from];
    return event.phase === phase && own === node && peer === (other ?? peer);
  });
}

function hasLed(actor: Actor, node: NodeId): boolean {
  return messagesOf(actor, node, 'sent').some(({ kind }) => kind === 'AppendEntries');
}

/** Whether the node sends the message as a leader. In the other protocols, a heartbeat may name no epoch. */
function isOfLeader({ phase, from, kind, message }: WireEvent, node: NodeId): boolean {
  return phase === 'sent' && from === node && (kind === 'AppendEntries' || message.term === NO_TERM);
}

/**
 * Waits until a leader has sent one peer two more messages, because it may act only after the first, at its next tick.
 * A leader that stays silent gets an election timeout.
 *
 * @returns whether it has stepped down without any such message, and so may never have stood before its decision
 */
async function untilShown(actor: Actor, node: NodeId, isWrong: () => boolean, or?: Promise<unknown>): Promise<boolean> {
  const { stage, decision } = actor;
  const from = decision.events.length;
  const leads = () => stage.view.of(node).role === 'leader';
  await linger(actor, isWrong);
  const peers = new Set<NodeId>();
  const goal = (event: WireEvent | undefined): boolean => {
    if (isWrong() || !leads()) return true;
    if (!event || !isOfLeader(event, node)) return false;
    const isSecond = peers.has(event.to);
    peers.add(event.to);
    return isSecond;
  };
  await stage.watch({ goal, or, withinUs: electionUs(actor) });
  return !leads() && !decision.events.slice(from).some((event) => isOfLeader(event, node));
}

/** Gives a node time for an answer that is not shown yet. It may answer at its next tick, and a correct one may never. */
async function untilAnswered(actor: Actor, isShown: () => boolean, or?: Promise<unknown>): Promise<void> {
  if (!isShown()) await actor.stage.watch({ goal: isShown, or, withinUs: electionUs(actor) / 4 });
}

/** Whether the node has sent the other anything but a request since the first of these has reached it. */
function hasReplied({ decision: { events } }: Actor, [request]: readonly WireEvent[]): boolean {
  if (!request) return true;
  const isAnswer = ({ phase, from, to, kind }: WireEvent) =>
    phase === 'sent' && from === request.to && to === request.from && kind.endsWith('Response');
  return events.slice(events.indexOf(request)).some(isAnswer);
}

/** The reads that are under way would get their right answers once the links open. */
async function untilRead(actor: Actor): Promise<void> {
  const { operations } = actor;
  await untilAnswered(actor, () => !operations.isReading, operations.latestReads);
}

/**
 * The error for a node that has won or committed with the help of these others. Their number may be less than a majority,
 * and still be a quorum by the adapter's word.
 */
function wrongWith({ stage }: Actor, kind: keyof QuorumSizes, helpers: readonly WireEvent[], what: string): Stall {
  const { quorums, nodes } = stage.context;
  const size = quorums[kind];
  const isQuorum = size < majority(nodes.length) && new Set(helpers.map(({ from }) => from)).size + 1 >= size;
  return isQuorum
    ? new MissingFeature(
        `by the adapter's quorums, ${count(size, 'node')} may ${kind === 'commit' ? 'commit' : 'elect'}`,
      )
    : new WrongDecision(what);
}

function acknowledgementsTo(actor: Actor, node: NodeId): WireEvent[] {
  const { term } = actor.stage.view.of(node);
  const isNew = ({ kind, message }: WireEvent) =>
    kind === 'AppendEntriesResponse' && message.term === term && (message.index ?? 0) > actor.decision.committedIndex;
  return messagesOf(actor, node, 'delivered').filter(isNew);
}

function isVote({ kind, message }: WireEvent): boolean {
  return kind === 'RequestVoteResponse' && message.granted === true;
}

/**
 * Each throws a `Stall` if the node did not stand before its decision, and a `WrongDecision` if it decided wrongly. One that
 * says that something has not happened first waits until it would have.
 */
export const WITNESS_STEPS = {
  async hasRefused(actor, [voter, candidate]) {
    const requests = messagesOf(actor, voter, 'delivered', candidate).filter(isCampaign);
    const forVotes = requests.filter(({ kind }) => kind === 'RequestVote');
    await untilAnswered(actor, () => hasReplied(actor, forVotes.length > 0 ? forVotes : requests));
    if (messagesOf(actor, voter, 'sent', candidate).some(isVote))
      throw new WrongDecision(`${voter} has voted for ${candidate}`);
    if (requests.length === 0) throw new Stall(`no request of ${candidate} has reached ${voter}`);
  },

  async hasRejected(actor, [node, leader]) {
    const { term } = actor.stage.view.of(node);
    // In the other protocols, a leader may ask for a promise on each new connection.
    const unfit = actor.stage.view.protocol ? /Response/ : /Vote|Response/;
    const isOld = ({ kind, message }: WireEvent) =>
      !unfit.test(kind) && message.term < term && message.term !== NO_TERM;
    // Some servers tell a deposed leader their term by a success without entries.
    const isSuccess = ({ message }: WireEvent) =>
      message.kind === 'AppendEntriesResponse' && message.success === true && message.index !== 0;
    const old = messagesOf(actor, node, 'delivered', leader).filter(isOld);
    if (old.length === 0) throw new Stall(`no request of an earlier term has reached ${node}`);
    await untilAnswered(actor, () => hasReplied(actor, old));
    const obedient = messagesOf(actor, node, 'sent', leader).find(isSuccess);
    // Raft's heartbeat takes the path of its entries. In the other protocols, it has a handler of its own.
    if (!obedient && actor.stage.view.protocol && !old.some(({ message }) => message.entries))
      throw new Stall(`no proposal of an earlier epoch has reached ${node}`);
    if (!obedient) return;
    // The steps of the harm must follow it, if it has gone back to that term.
    actor.stage.view.of(node).term = obedient.message.term;
    throw new WrongDecision(`${node} has obeyed ${leader}`);
  },

  async doesNotLead(actor, [node]) {
    if (actor.decision.before(node).role === 'leader') throw new Stall(`${node} led before`);
    const { stage, decision } = actor;
    const leads = () => hasLed(actor, node);
    await linger(actor, leads);
    const isAnswer = ({ phase, to, kind }: WireEvent) =>
      phase === 'delivered' && to === node && /VoteResponse/.test(kind);
    const answeredAt = decision.events.findLastIndex(isAnswer);
    const hasTried = answeredAt >= 0 || messagesOf(actor, node, 'sent').some(isCampaign);
    // A winner may send nothing until its next tick. Only another campaign shows that the node has not won.
    const goal = (event: WireEvent | undefined) =>
      leads() || (event?.phase === 'sent' && event.from === node && isCampaign(event));
    const wait = { goal, withinUs: electionUs(actor) };
    // No rival must depose it meanwhile. But a failure detector needs its messages to choose a candidate.
    const campaigns = !leads() && (await (hasTried ? stage.until(wait) : stage.watch(wait)));
    if (hasTried && !campaigns && !leads()) {
      // A leader without heartbeats sends nothing until it has something to propose.
      void actor.operations.write(node, 1);
      await untilAnswered(actor, leads);
    }
    if (leads())
      throw wrongWith(actor, 'election', messagesOf(actor, node, 'delivered').filter(isVote), `${node} leads`);
    const yields = (event: WireEvent) => event.phase === 'sent' && event.from === node && isVote(event);
    // Where the nodes change views together, they move on only once a view has failed.
    const mayBeCutShort = answeredAt < 0 || stage.view.traits.campaignsAlone;
    if (mayBeCutShort && decision.events.slice(answeredAt + 1).some(yields))
      throw new Stall(`${node} has voted for another node instead`);
    if (hasTried) return;
    // Where an election comes before the promises, too few nodes never get as far as a request.
    const heard = messagesOf(actor, node, 'delivered');
    if (!stage.view.protocol || campaigns || heard.length === 0 || heard.some(isCampaign))
      throw new Stall(`${node} has asked for no vote`);
  },

  async keepsTerm(actor, [node]) {
    const { stage, decision } = actor;
    const { term } = decision.before(node);
    // An answer may repeat the term of its request, and a pre-vote may name the next term.
    const isRequest = (event: WireEvent | undefined): event is WireEvent =>
      event?.phase === 'sent' &&
      event.from === node &&
      ['PreVote', 'RequestVote', 'AppendEntries'].includes(event.kind);
    await stage.until({ goal: isRequest, missed: `${node} sent nothing that shows its term` });
    const fallen = decision.events.find(
      (event) => isRequest(event) && event.message.term < term && event.message.term > 0,
    );
    if (!fallen) return;
    // The steps of the harm must follow it there.
    Object.assign(stage.view.of(node), {
      term: fallen.message.term - Number(fallen.kind === 'PreVote'),
      role: 'candidate',
    });
    throw new WrongDecision(`${node} has gone back from term ${term}`);
  },

  async hasCommittedNothing(actor, [node]) {
    const { stage, decision } = actor;
    const own = stage.view.of(node);
    if (decision.before(node).role !== 'leader' || own.lastIndex <= decision.committedIndex)
      throw new Stall(`no message has shown ${node} as a leader with an uncommitted entry`);
    const isWrong = () => Math.max(own.commitIndex, actor.committedIndex) > decision.committedIndex;
    const hasLeft = await untilShown(actor, node, isWrong);
    if (isWrong()) throw wrongWith(actor, 'commit', acknowledgementsTo(actor, node), `${node} has committed an entry`);
    if (hasLeft) throw new Stall(`${node} has stepped down before it showed its commit index`, 'likely');
  },

  async hasNotAcknowledged(actor, [node]) {
    const { stage, operations, writtenIndex = Infinity } = actor;
    const isWrong = () => operations.latest?.isAcknowledged === true;
    await untilShown(actor, node, isWrong, operations.latest?.answer);
    // Its client's answer may wait for a slow state machine.
    const isUncommitted = stage.view.of(node).commitIndex < writtenIndex;
    await untilAnswered(actor, () => isUncommitted || isWrong(), operations.latest?.answer);
    if (isWrong())
      throw wrongWith(actor, 'commit', acknowledgementsTo(actor, node), `${node} has acknowledged the update`);
    if (stage.view.of(node).lastIndex < writtenIndex && operations.latest?.endedUs !== undefined)
      throw new Stall(`${node} has refused the update`);
  },

  async hasAcknowledgedNothing(actor, [node]) {
    const { lastIndex } = actor.decision.before(node);
    const isNew = ({ message }: WireEvent) => (message.index ?? 0) > lastIndex;
    const isWrong = () => messagesOf(actor, node, 'sent').some(isNew);
    await untilAnswered(actor, isWrong);
    if (isWrong()) throw new WrongDecision(`${node} has acknowledged more than it had`);
    if (!messagesOf(actor, node, 'delivered').some((event) => isNew(event) || event.kind === 'Other'))
      throw new Stall(`nothing new has reached ${node}`);
  },

  async stillLeads(actor, [node]) {
    const goal = () => hasLed(actor, node) || actor.stage.view.of(node).role !== 'leader';
    await actor.stage.watch({ goal, withinUs: electionUs(actor) });
    if (!hasLed(actor, node)) throw new Stall(`${node} has stepped down`);
    await untilRead(actor);
  },

  async wasBehind(actor, [node]) {
    const { decision } = actor;
    if (decision.before(node).knownCommit >= decision.committedIndex) throw new Stall(`${node} knew of all commits`);
    await untilRead(actor);
  },

  async hasAnswered({ stage, operations }, [node]) {
    const answers = operations.latestReads;
    await stage.watch({ goal: () => false, or: answers, missed: `${node} did not answer` });
    const served = (await answers).map((answer) => answer?.type === 'ok' && (answer.node ?? node) === node);
    // A client's next read may fail if an election has closed its connection.
    if (stage.view.traits.servesOnlyInSync ? !served.includes(true) : served.includes(false))
      throw new Stall(`${node} has not served the read`);
  },

  async hasGotSnapshot(actor, [node]) {
    if (!messagesOf(actor, node, 'delivered').some(mayBeSnapshot))
      throw new Stall(`${node} has got no snapshot that Assay could see`, 'surely');
  },

  recovers: (actor) => actor.recover(),
  recoversWithout: (actor, [node]) => actor.recover(node),
} satisfies Pick<StepTable, keyof typeof WITNESSES>;
