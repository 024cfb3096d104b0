import type { NodeId } from '../../../core/kernel/ids.js';
import { NO_TERM } from '../../../core/ports/message-patterns.js';
import type { NodeView, WireEvent } from '../../context/trackers/cluster-view.js';
import { type Actor, electionUs } from './actor.js';
import { between, type Opening, Stall } from './stage.js';

export const ANSWER = { kind: 'AppendEntriesResponse' } as const;

/** The leader's term, its links to some followers, and the check that nobody has left that term. */
export class Replication {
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
  async write(count: number, hasSameKey = false): Promise<boolean> {
    const { expected, operations } = this.actor;
    const entry = { term: this.term, index: this.target + 1, atMost: this.target + count };
    expected.set(this.node, entry);
    this.actor.writtenIndex = entry.index;
    const isWritten = await operations.write(this.node, count, hasSameKey);
    // It may have refused them, or have passed them on.
    if (expected.get(this.node) === entry) expected.delete(this.node);
    if (isWritten) this.actor.committedIndex = Math.max(this.actor.committedIndex, entry.index);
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

  /**
   * The same, for all updates that wait. A leader with small batches shows the rest of its log only after an acknowledgement,
   * and one that joins updates has fewer entries than updates.
   */
  async untilAllReplicated(): Promise<void> {
    const { stage, expected } = this.actor;
    const mayGrow = (): boolean => {
      const { term, atMost = 0 } = expected.get(this.node) ?? {};
      return term === this.term && this.target < atMost;
    };
    const goal = () => !this.hasReached(this.target);
    do await this.untilReplicated();
    while (mayGrow() && (await stage.watch({ goal, withinUs: electionUs(this.actor) / 8 })));
  }

  /** A heartbeat may name no epoch. */
  isSending(event: WireEvent | undefined): event is WireEvent {
    return (
      event?.phase === 'sent' &&
      event.from === this.node &&
      (event.kind === 'AppendEntries' || event.message.term === NO_TERM)
    );
  }

  private requireLeader(): void {
    if (this.leader.role === 'candidate' && this.leader.isPreCandidate && this.actor.stage.view.ledTerm === this.term)
      throw new Stall(`${this.node} has stepped down for lack of a quorum`, 'likely');
    if (this.leader.role !== 'leader' || this.leader.term !== this.term) throw new Stall(`${this.node} does not lead`);
  }
}
