import type { NodeId } from '../../../core/kernel/ids.js';
import { fits, lastIndexOf, type MessagePattern } from '../../../core/ports/message-patterns.js';
import type { NodeView, WireEvent } from '../../context/trackers/cluster-view.js';
import { type Actor, linger, REACTION_US, type StepTable } from './actor.js';
import { between, type Opening, Stall } from './stage.js';

const ANSWER = { kind: 'AppendEntriesResponse' } as const;

/** How many updates are in flight at once. Each keeps a client. */
const WAVE = 6;

/** After so many messages that a step cannot use, the leader is taken to send no others. */
const MOST_UNFIT = 4;

/** "Almost a batch" leaves room for so many entries. A batch that is measured in bytes varies. */
const BATCH_ROOM = 8;

/** The leader's term, its links to some followers, and the check that nobody has left that term. */
class Replication {
  readonly leader: NodeView;
  readonly term: number;

  /** @throws Stall unless the node leads */
  constructor(
    private readonly actor: Actor,
    private readonly node: NodeId,
    private readonly followers: readonly NodeId[],
  ) {
    this.leader = actor.stage.view.of(node);
    this.term = this.leader.term;
    this.requireLeader();
  }

  /** The index that the leader's log has, or will show once it can send. */
  get target(): number {
    const expected = this.actor.expected.get(this.node);
    return Math.max(this.leader.lastIndex, expected?.term === this.term ? expected.index : 0);
  }

  openings(): Opening[] {
    const { node, followers, term } = this;
    return between(node, followers, [{ term }], [{ term }, ANSWER]);
  }

  hasReached(index: number): boolean {
    return this.followers.every((follower) => (this.leader.matched.get(follower) ?? -1) >= index);
  }

  /** Sends updates to the leader. The result says whether all have succeeded. */
  async write(count: number): Promise<boolean> {
    const { expected, operations } = this.actor;
    const entry = { term: this.term, index: this.target + 1 };
    expected.set(this.node, entry);
    const isWritten = await operations.write(this.node, count);
    // It may have refused them, or have passed them on.
    if (expected.get(this.node) === entry) expected.delete(this.node);
    return isWritten;
  }

  async until(goal: (event?: WireEvent) => boolean, missed: string, openings = () => this.openings()): Promise<void> {
    const { stage } = this.actor;
    const isDone = (event: WireEvent | undefined): boolean => {
      if (goal(event)) return true;
      this.requireLeader();
      const ahead = this.followers.find((follower) => stage.view.of(follower).term > this.term);
      if (ahead) throw new Stall(`${ahead} has moved on to a later term`);
      return false;
    };
    await stage.until({ openings, goal: isDone, missed, withinUs: stage.context.patienceUs / 3 });
  }

  untilReplicated(): Promise<void> {
    return this.until(() => this.hasReached(this.target), `${this.node} got no acknowledgement of its whole log`);
  }

  isSending(event: WireEvent | undefined): event is WireEvent {
    return event?.phase === 'sent' && event.from === this.node && event.kind === 'AppendEntries';
  }

  private requireLeader(): void {
    if (this.leader.role === 'candidate' && this.leader.isPreCandidate && this.actor.stage.view.ledTerm === this.term)
      throw new Stall(`${this.node} has stepped down for lack of a quorum`, 'likely');
    if (this.leader.role !== 'leader' || this.leader.term !== this.term) throw new Stall(`${this.node} does not lead`);
  }
}

/** Waits for a snapshot on its way to the follower. Servers name it in many ways, so any unknown message may be one. */
async function untilSnapshot(replication: Replication, follower: NodeId): Promise<void> {
  const goal = (event?: WireEvent): boolean => {
    if (replication.hasReached(replication.target))
      throw new Stall(`${follower} has caught up without a snapshot that Assay could see`, 'surely');
    return event?.to === follower && (event.kind === 'InstallSnapshot' || event.kind === 'Other');
  };
  await replication.until(goal, `${follower} was sent no snapshot`);
}

/** A leader's messages that leave a log as it was at the start: they end there, or they begin later and are rejected. */
function heartbeatsOf(term: number, { commonIndex }: Actor): MessagePattern[] {
  return [
    { term, maxIndex: commonIndex },
    { term, minPrevious: commonIndex + 1 },
  ];
}

async function commit(actor: Actor, node: NodeId, followers: readonly NodeId[], count: number): Promise<void> {
  const replication = new Replication(actor, node, followers);
  const { stage } = actor;
  for (let [left, refusals] = [count, 0]; left > 0; ) {
    // A new leader may refuse updates until it has committed an entry of its term.
    if (refusals > 0) await replication.until((event) => replication.isSending(event), `${node} sent nothing`);
    await stage.steer(replication.openings());
    const written = replication.write(Math.min(left, WAVE));
    await replication.untilReplicated().catch((error) => {
      const isBehind = error instanceof Stall && followers.some((follower) => stage.isHeld(node, follower));
      throw isBehind ? new Stall('no later message overtakes the held one', 'likely') : error;
    });
    await stage.watch({ goal: () => false, or: written, missed: 'no client was answered' });
    if (await written) left -= WAVE;
    else if (++refusals >= MOST_UNFIT) throw new Stall(`${node} has not acknowledged an update`);
  }
  await replication.untilReplicated();
  // The checks of messages know only the commits that a leader has announced.
  const { leader } = replication;
  const goal = (event: WireEvent | undefined) => leader.commitIndex >= leader.lastIndex || replication.isSending(event);
  await stage.watch({ goal });
}

export const LOG_STEPS = {
  async write(actor, [node], { count }) {
    // A deposed leader that has already stepped down refuses the update, which a later step will notice.
    if (actor.stage.view.of(node).role === 'leader') void new Replication(actor, node, []).write(count);
    else void actor.operations.write(node, count);
    await linger(actor, () => false, []);
  },

  replicate: (actor, [node, ...followers]) => new Replication(actor, node, followers).untilReplicated(),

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
      const end = lastIndexOf(event.message) ?? 0;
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

  async commitBatch(actor, [node, ...followers]) {
    const { batchSize } = actor.stage.view;
    if (batchSize <= BATCH_ROOM) throw new Stall('no message has shown the end of a batch', 'surely');
    await commit(actor, node, followers, batchSize - BATCH_ROOM);
  },

  async heartbeat(actor, [node]) {
    const replication = new Replication(actor, node, []);
    await linger(actor, () => false);
    const goal = (event: WireEvent | undefined) => replication.isSending(event) || replication.leader.role !== 'leader';
    await actor.stage.watch({ goal, withinUs: actor.stage.context.patienceUs / 8 });
  },

  async snapshot(actor, [node, follower]) {
    const replication = new Replication(actor, node, [follower]);
    await untilSnapshot(replication, follower);
    await replication.untilReplicated();
  },

  async read({ stage, operations }, [node]) {
    await stage.steer([]);
    await stage.watch({ goal: () => false, or: operations.read(node), withinUs: REACTION_US });
  },

  async readWith({ stage, operations }, [node, ...others]) {
    const { term, role } = stage.view.of(node);
    await stage.steer(between(node, others, [{ term }], [{ term }, ANSWER]));
    const withinUs = role === 'leader' ? stage.context.patienceUs / 8 : REACTION_US;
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

  async reject(actor, [node, follower]) {
    const replication = new Replication(actor, node, [follower]);
    const passes = [{ term: replication.term, minPrevious: actor.stage.view.of(follower).lastIndex + 1 }];
    const goal = (event?: WireEvent) =>
      event?.phase === 'delivered' &&
      event.from === follower &&
      event.message.type === ANSWER.kind &&
      event.message.success === false &&
      event.message.term === replication.term;
    // A heartbeat may have to wake the leader's replication.
    const openings = () => between(node, [follower], [...passes, { term: replication.term, maxIndex: 0 }], [ANSWER]);
    await replication.until(goal, `${follower} rejected nothing`, openings);
  },

  async onlyHeartbeats(actor, [node, follower]) {
    const replication = new Replication(actor, node, [follower]);
    const passes = heartbeatsOf(replication.term, actor);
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
    if (lastIndex > electedAt && actor.stage.view.of(from).lastIndex > replication.target)
      throw new Stall(`the first entry of ${to} replaces the longer log of ${from}`, 'surely');
    const isNews = replication.target > (replication.leader.matched.get(from) ?? Infinity);
    const pattern = { ...ANSWER, term: replication.term, ...(isNews && { minIndex: replication.target }) };
    actor.stage.held.push({ from, to, pattern });
    let heartbeats = 0;
    const goal = (event?: WireEvent): boolean => {
      if (!isNews && event?.phase === 'delivered' && event.to === from && ++heartbeats >= MOST_UNFIT)
        throw new Stall('Assay cannot read the answers to heartbeats', 'surely');
      return event?.phase === 'sent' && event.from === from && event.to === to && fits(event.message, [pattern]);
    };
    await replication.until(goal, `${from} sent no acknowledgement`);
  },

  async holdSnapshot(actor, [from, to]) {
    const replication = new Replication(actor, from, [to]);
    for (const kind of ['InstallSnapshot', 'Other'] as const)
      actor.stage.held.push({ from, to, pattern: { kind, term: replication.term } });
    await untilSnapshot(replication, to);
  },
} satisfies Partial<StepTable>;
