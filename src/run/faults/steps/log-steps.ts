import type { NodeId } from '../../../core/kernel/ids.js';
import { fits, type MessagePattern } from '../../../core/ports/message-patterns.js';
import type { WireEvent } from '../../context/trackers/cluster-view.js';
import { type Actor, electionUs, linger, REACTION_US, requireQuorum, type StepTable } from './actor.js';
import { ANSWER, Replication } from './replication.js';
import { between, MissingFeature, Stall } from './stage.js';

const NOT_OVERTAKEN = 'no later message overtakes the held one';

/** How many updates are in flight at once. Each keeps a client. */
const WAVE = 6;

/** After so many messages that a step cannot use, the leader is taken to send no others. */
const MOST_UNFIT = 4;

/** A leader may repeat its entries with a heartbeat. After more, it may miss its quorum. */
const OFFERED_HEARTBEATS = 2;

/** "Almost a batch" leaves room for so many entries. A batch that is measured in bytes varies. */
const BATCH_ROOM = 8;

/** A leader's messages that leave a log as it was at the start: they end there, or they begin later and are rejected. */
function heartbeatsOf(term: number, { commonIndex }: Actor): MessagePattern[] {
  return [
    { term, maxIndex: commonIndex },
    { term, minPrevious: commonIndex + 1 },
  ];
}

async function write(actor: Actor, node: NodeId, count: number, hasSameKey = false): Promise<void> {
  // A deposed leader that has already stepped down refuses the update, which a later step will notice.
  if (actor.stage.view.of(node).role === 'leader') void new Replication(actor, node, []).write(count, hasSameKey);
  else void actor.operations.write(node, count, hasSameKey);
  // A follower may pass it on, in a message that is none of Raft's.
  const { leader = node } = actor.stage.view;
  const forwards = actor.stage.view.of(node).role === 'follower' && leader !== node;
  await linger(
    actor,
    () => false,
    forwards ? [{ from: node, to: leader, passes: [{ kind: 'Other' }], isExact: true }] : [],
  );
}

async function commit(
  actor: Actor,
  node: NodeId,
  followers: readonly NodeId[],
  count: number,
  hasSameKey = false,
): Promise<void> {
  const replication = new Replication(actor, node, followers);
  const { stage } = actor;
  requireQuorum(actor, 'commit', followers.length + 1);
  if (stage.view.traits.servesOnlyInSync) await replication.untilReplicated();
  for (let [left, refusals] = [count, 0]; left > 0; ) {
    // A new leader may refuse updates until it has committed an entry of its term.
    if (refusals > 0) await replication.until((event) => replication.isSending(event), `${node} sent nothing`);
    await stage.steer(replication.openings());
    const written = replication.write(Math.min(left, WAVE), hasSameKey);
    await replication.untilReplicated().catch((error) => {
      const isBehind = error instanceof Stall && followers.some((follower) => stage.isHeld(node, follower));
      throw isBehind ? new Stall(NOT_OVERTAKEN, 'likely') : error;
    });
    await stage.watch({ goal: () => false, or: written, missed: 'no client was answered' });
    if (await written) left -= WAVE;
    else if (++refusals >= MOST_UNFIT) throw new Stall(`${node} has not acknowledged an update`);
  }
  await replication.untilReplicated();
  // The checks of messages know only the commits that a leader has announced.
  const { leader } = replication;
  actor.committedIndex = leader.lastIndex;
  const goal = (event: WireEvent | undefined) => leader.commitIndex >= leader.lastIndex || replication.isSending(event);
  await stage.watch({ goal });
}

/**
 * Opens a leader's links to a node that need not answer, until it has acknowledged the log or the leader has had time to repeat it.
 *
 * @returns whether the last entry has arrived
 */
async function offerLog(actor: Actor, node: NodeId, follower: NodeId): Promise<boolean> {
  const replication = new Replication(actor, node, [follower]);
  const { target } = replication;
  const sentTo = new Map<NodeId, number>();
  let hasArrived = false;
  const goal = (event?: WireEvent): boolean => {
    if (event?.phase === 'delivered' && event.from === node) hasArrived ||= (event.message.index ?? 0) >= target;
    // The messages to the others show how many heartbeats have passed.
    if (replication.isSending(event) && event.to !== follower) sentTo.set(event.to, (sentTo.get(event.to) ?? 0) + 1);
    return replication.hasReached(target) || Math.max(0, ...sentTo.values()) >= OFFERED_HEARTBEATS;
  };
  await actor.stage.until({ openings: () => replication.openings(), goal, withinUs: electionUs(actor) / 4 });
  await actor.stage.watch({ goal: (event) => goal(event) && replication.hasReached(target), withinUs: REACTION_US });
  return hasArrived;
}

export const LOG_STEPS = {
  write: (actor, [node], { count }) => write(actor, node, count),
  writeSameKey: (actor, [node]) => write(actor, node, 1, true),

  replicate: (actor, [node, ...followers]) => new Replication(actor, node, followers).untilAllReplicated(),

  async sendLog(actor, [node, follower]) {
    if (!(await offerLog(actor, node, follower)))
      throw new Stall(`the last entry of ${node} has not reached ${follower}`);
  },

  async offerLog(actor, [node, follower]) {
    await offerLog(actor, node, follower);
  },

  async replicateOld(actor, [node, follower]) {
    const replication = new Replication(actor, node, [follower]);
    const { term, leader } = replication;
    const { electedAt } = leader;
    const { lastIndex } = actor.stage.view.of(follower);
    if (lastIndex >= electedAt) throw new Stall(`${node} has no entry of an earlier term that ${follower} lacks`);
    // What the follower lacks may begin with committed entries.
    const wanted =
      1 + Math.max(lastIndex, ...actor.stage.context.nodes.map((each) => actor.stage.view.of(each).commitIndex));
    let [unfit, isUnderWay] = [0, false];
    const goal = (event?: WireEvent): boolean => {
      if (!replication.isSending(event) || event.to !== follower)
        return replication.hasReached(Math.min(wanted, electedAt));
      const end = event.message.index ?? 0;
      const known = actor.stage.view.of(follower).lastIndex;
      const wouldFit = end > known && !fits(event.message, [{ minPrevious: known + 1 }]);
      isUnderWay ||= wouldFit && end <= electedAt;
      if (wouldFit && end > electedAt && known < wanted && (isUnderWay || ++unfit >= MOST_UNFIT))
        throw new Stall(`${node} sends an entry of its own term with the old ones`, 'surely');
      return false;
    };
    // The follower rejects what comes after its log. Once the old entries are under way, a reset could lose their answer.
    const openings = () => {
      const passes = [{ term, maxIndex: electedAt }, ...(isUnderWay ? [] : [{ term, minPrevious: lastIndex + 1 }])];
      return between(node, [follower], passes, [{ term }, ANSWER]).map((each) => ({ ...each, isExact: isUnderWay }));
    };
    await replication.until(goal, `${node} got no acknowledgement of its old entries`, openings);
    if (actor.stage.view.of(follower).followedTerm === term)
      throw new Stall(`${follower} has acknowledged an entry of this term too`);
  },

  async leaveHole(actor, [node, follower]) {
    if (!actor.stage.view.hasHoles) throw new MissingFeature('the server accepts only whole logs');
    const replication = new Replication(actor, node, [follower]);
    const { term, target } = replication;
    const openings = between(node, [follower], [{ term, minPrevious: target + 1 }], [ANSWER]);
    // The first entry is lost with its connection, and so may be the next.
    for (let left = MOST_UNFIT; !replication.hasReached(target + 2); left--) {
      if (left < 0) throw new Stall(`${follower} has acknowledged no entry behind the hole`);
      await actor.stage.steer(openings);
      void replication.write(1);
      await linger(actor, () => replication.hasReached(target + 2), openings);
    }
  },

  async overwrite(actor, [node, follower]) {
    const replication = new Replication(actor, node, [follower]);
    const { lastIndex } = actor.stage.view.of(follower);
    if (lastIndex <= actor.commonIndex)
      throw new Stall(`no message has shown an entry of ${follower} that the others lack`);
    await replication.untilReplicated();
  },

  async reachOnce({ stage }, [node, other]) {
    const { role, term } = stage.view.of(node);
    if (role !== 'leader') throw new Stall(`${node} has stepped down`, 'likely');
    let isDelivered = false;
    const goal = (event: WireEvent | undefined): boolean => {
      if (event?.phase !== 'delivered') return false;
      isDelivered ||= event.from === node && event.to === other && event.kind === 'AppendEntries';
      return isDelivered;
    };
    const out = [{ from: node, to: other, passes: [{ term }] }];
    const hasLeft = (): boolean => {
      if (stage.view.of(node).role !== 'leader') throw new Stall(`${node} has stepped down`, 'likely');
      return false;
    };
    await stage.until({
      openings: () => out,
      goal: (event) => goal(event) || hasLeft(),
      missed: `${node} sent nothing`,
    });
    // A correct node may ignore a deposed leader.
    await stage.until({
      openings: () => [{ from: other, to: node, passes: [{ belowTerm: term + 1 }, ANSWER], isExact: true }],
      goal: (event) => event?.phase === 'delivered' && event.to === node && event.kind === ANSWER.kind,
      withinUs: REACTION_US,
    });
  },

  commit: (actor, [node, ...followers], { count }) => commit(actor, node, followers, count),

  commitSameKey: (actor, [node, ...followers]) => commit(actor, node, followers, 1, true),

  async retry(actor, [node]) {
    const { stage, operations } = actor;
    const { clock, nodes } = stage.context;
    const replication = new Replication(
      actor,
      node,
      nodes.filter((each) => each !== node),
    );
    const [first, fromUs] = [operations.first, clock.nowUs()];
    const { lastIndex } = replication.leader;
    if (!first) throw new Stall('there was no update');
    await stage.until({
      openings: () => replication.openings(),
      goal: () => false,
      or: first.answer,
      missed: 'a client was still waiting',
    });
    const { isAcknowledged, hasMoved, askedUs, endedUs = fromUs } = first;
    if (isAcknowledged && (hasMoved || replication.leader.lastIndex > lastIndex)) return;
    // Nobody retries if the update succeeded without a new entry, if it failed as soon as its leader crashed, or if it
    // failed only long after the next leader could be reached.
    if (isAcknowledged || endedUs - askedUs < 4 * REACTION_US || endedUs - fromUs > electionUs(actor) / 2)
      throw new MissingFeature('neither clients nor followers retry an update');
    throw new Stall('the update was given up before the next leader could get it');
  },

  async commitBatch(actor, [node, ...followers]) {
    const { batchSize } = actor.stage.view;
    if (batchSize <= BATCH_ROOM) throw new Stall('no message has shown the end of a batch', 'surely');
    await commit(actor, node, followers, batchSize - BATCH_ROOM);
  },

  async heartbeat(actor, [node]) {
    const replication = new Replication(actor, node, []);
    await linger(actor, () => false);
    const goal = (event: WireEvent | undefined) => replication.isSending(event) || replication.leader.role !== 'leader';
    await actor.stage.watch({ goal, withinUs: electionUs(actor) });
  },

  async read({ stage, operations }, [node]) {
    await stage.steer([]);
    await stage.watch({ goal: () => false, or: operations.read(node), withinUs: REACTION_US });
  },

  async readWith({ stage, operations }, [node, ...others]) {
    const { term, role } = stage.view.of(node);
    await stage.steer(between(node, others, [{ term }], [{ term }, ANSWER]));
    const withinUs = role === 'leader' ? electionUs({ stage }) : REACTION_US;
    await stage.watch({ goal: () => false, or: operations.read(node), withinUs });
  },

  async readWithHeartbeats(actor, [node, ...others]) {
    const { stage, operations } = actor;
    const passes = [...heartbeatsOf(stage.view.of(node).term, actor), ANSWER];
    // What must not pass is lost first, and takes its connection with it.
    await linger(actor, () => false, between(node, others, passes, passes));
    await stage.watch({ goal: () => false, or: operations.read(node), withinUs: 3 * REACTION_US });
  },

  async keep(actor, [node, follower]) {
    actor.stage.kept.push(...new Replication(actor, node, [follower]).openings());
    await actor.stage.steer([]);
  },

  async lose(actor, [node, follower]) {
    const { stage } = actor;
    const replication = new Replication(actor, node, [follower]);
    const goal = (event?: WireEvent) => event?.phase === 'delivered' && event.from === node && event.to === follower;
    await replication.until(goal, `${follower} got no heartbeat`).catch((error) => {
      throw error instanceof Stall && stage.isHeld(node, follower) ? new Stall(NOT_OVERTAKEN, 'surely') : error;
    });
    await linger(actor, () => false);
    stage.kept = stage.kept.filter(({ from, to }) => from !== follower && to !== follower);
    await stage.steer([]);
  },

  async reject(actor, [node, follower]) {
    const replication = new Replication(actor, node, [follower]);
    const passes = [{ term: replication.term, minPrevious: actor.stage.view.of(follower).lastIndex + 1 }];
    const goal = (event?: WireEvent) =>
      event?.phase === 'delivered' &&
      event.from === follower &&
      event.kind === ANSWER.kind &&
      event.message.success === false &&
      event.message.term === replication.term;
    // A heartbeat may have to wake the leader's replication.
    const openings = () => between(node, [follower], [...passes, { term: replication.term, maxIndex: 0 }], [ANSWER]);
    await replication.until(goal, `${follower} rejected nothing`, openings);
  },

  async onlyHeartbeats(actor, [node, follower]) {
    const replication = new Replication(actor, node, [follower]);
    // An answer would tell a deposed leader the term before any heartbeat does.
    const passes = heartbeatsOf(replication.term, actor).map((each) => ({ ...each, kind: 'AppendEntries' }) as const);
    let [unfit, isFresh] = [0, false];
    const goal = (event?: WireEvent): boolean => {
      if (event?.from !== node || event.to !== follower || event.kind !== 'AppendEntries') return false;
      if (event.phase === 'delivered') return isFresh && event.message.term === replication.term;
      isFresh ||= fits(event.message, passes);
      if (!isFresh && ++unfit >= MOST_UNFIT) throw new Stall(`${node} sends its entries with each heartbeat`, 'surely');
      return false;
    };
    await actor.stage.steer([]);
    // Some leaders send a message without entries only to confirm a read.
    void actor.operations.read(node);
    await replication.until(goal, `${follower} got no heartbeat`, () => between(node, [follower], passes, [ANSWER]));
    await linger(actor, () => false);
  },

  async holdEntry(actor, [from, to]) {
    const replication = new Replication(actor, from, [to]);
    const pattern = { kind: 'AppendEntries', term: replication.term, minIndex: replication.target + 1 } as const;
    const held = { from, to, pattern: pattern as MessagePattern };
    actor.stage.held.push(held);
    await actor.stage.steer(replication.openings());
    void replication.write(1);
    const goal = (event?: WireEvent) =>
      replication.isSending(event) && event.to === to && fits(event.message, [pattern]);
    await replication.until(goal, `${from} sent ${to} no entry`);
    held.pattern = { ...pattern, maxIndex: replication.leader.lastIndex };
  },

  async holdAcknowledgement(actor, [from, to]) {
    const replication = new Replication(actor, to, [from]);
    const { lastIndex, electedAt } = replication.leader;
    const follower = actor.stage.view.of(from);
    if (lastIndex > electedAt && follower.lastIndex > replication.target)
      throw new Stall(`the first entry of ${to} replaces the longer log of ${from}`, 'surely');
    const isNews = replication.target > (replication.leader.matched.get(from) ?? Infinity);
    const pattern = { ...ANSWER, term: replication.term, ...(isNews && { minIndex: replication.target }) };
    actor.stage.held.push({ from, to, pattern });
    let heartbeats = 0;
    const goal = (event?: WireEvent): boolean => {
      if (!isNews && event?.phase === 'delivered' && event.to === from && ++heartbeats >= MOST_UNFIT)
        throw new Stall('Assay cannot read the answers to heartbeats', 'surely');
      // It may be waiting on its link already.
      if (!event)
        return isNews && follower.followedTerm === replication.term && follower.lastIndex >= replication.target;
      return event.phase === 'sent' && event.from === from && event.to === to && fits(event.message, [pattern]);
    };
    await replication.until(goal, `${from} sent no acknowledgement`);
  },
} satisfies Partial<StepTable>;
