import { planOf } from '../../../../spec/pbft/certificates.js';
import { assignmentsOf } from '../../../../spec/pbft/execution.js';
import type { PbftMessage, PrePrepare } from '../../../../spec/pbft/messages.js';
import { carriedAt } from '../../../../spec/pbft/pre-prepares.js';
import {
  type Digest,
  type History,
  itemAt,
  type Replica,
  type SignedViewChange,
} from '../../../../spec/pbft/replica.js';
import { primaryIn } from '../../../../spec/pbft/setting.js';
import { isCommitted, isPrepared } from '../../../../spec/pbft/votes.js';
import { requestName } from '../../../../spec/pbft/words.js';
import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { withFields } from '../../../core/kernel/with-fields.js';
import { NO_INDEX } from '../../trace-reader.js';
import { isBetweenWatermarks, type Mailbox, mustKeepMessages } from '../network/mailbox.js';
import type { DutyChecker, MissedDuty, WatchedReplica } from './duties.js';

/**
 * A step that the replica must take before it handles its next message, provided that the replicas in `of` are honest.
 */
interface Demand extends Pick<MissedDuty, 'since' | 'of'> {
  /** The rule of the specification that allows the step. */
  readonly name: string;
  /** The step, described for a report: "enter view 3". */
  readonly step: string;
  /** The cause of the demand: "the NEW-VIEW of n2". */
  readonly after?: string;
  isMet?(state: Replica): boolean;
}

/**
 * Returns the digest of the replica's own checkpoint at this sequence number. Undefined unless the replica took that
 * checkpoint since its latest start and it is not stable yet.
 */
export function ownCheckpoint({ state, self }: WatchedReplica, sequence: number): History | undefined {
  return state.checkpoints.find((votes) => votes.sequence === sequence && votes.replicas.includes(self))?.history;
}

/**
 * Checks that a replica acts promptly. The specification lets a replica wait forever, but a real one must take every
 * step that a message forces before it handles its next message. Each restart of the replica gets a new instance.
 */
export class PromptnessChecker {
  /** The batches that the replica is known to have. */
  readonly batches = new Set<Digest | null>([null]);
  private demands: Demand[] = [];
  /** Sequence numbers at which something has changed since the last message. */
  private readonly touched: number[] = [];
  /**
   * With MACs only: pre-prepares that the replica may be unable to authenticate until PREPAREs vouch for them. For each
   * sequence number, the last one that came directly from the primary.
   */
  private readonly offered = new Map<number, PrePrepare>();
  /** The digests of the CHECKPOINTs that the replica must count, by sequence number and author. */
  private readonly checkpoints = new Map<number, History[]>();
  private toldViewChange: SignedViewChange | undefined;

  constructor(
    private readonly duties: DutyChecker,
    private readonly node: WatchedReplica,
    private readonly mailbox: Mailbox,
  ) {}

  /**
   * Reports the demands that are not met. Called when the replica receives its next message, which is their deadline.
   */
  settle(): void {
    const { demands, touched, node } = this;
    for (let sequence = touched.pop(); sequence !== undefined; sequence = touched.pop()) {
      const open = touched.includes(sequence) ? undefined : this.openAt(sequence);
      if (open !== undefined) demands.push(open);
    }
    if (demands.length === 0) return;
    this.demands = [];
    for (const demand of demands) {
      if (demand.isMet?.(node.state)) continue;
      const { name, step, after, isMet: _, ...rest } = demand;
      const statement = 'A replica must finish reacting to one message before it handles the next message.';
      const did = `did not ${step}${after ? ` after ${after}` : ''}, and moved on to the next message`;
      this.duties.report(node, {
        ...rest,
        rule: { name, section: 'without delay', statement },
        due: `only to ${step}`,
        did,
      });
    }
  }

  private demand(demand: Demand): void {
    const { eventNumber, current } = this.node;
    this.demands.push(withFields(demand, { since: { eventNumber, timeUs: current.timeUs } }));
  }

  /**
   * Returns the step that is due at this sequence number, if any (§4.2). A batch with enough votes must prepare or
   * commit, and a decided batch must be executed once it is next in order.
   */
  private openAt(sequence: number): Demand | undefined {
    const { state, self } = this.node;
    const { view, executed, committed } = state;
    const { setting } = this.duties.cluster;
    const { votes } = this.mailbox;
    if (!mustKeepMessages(setting.bounds.window, state, sequence)) return undefined;
    const slot = itemAt(state.slots, sequence);
    if (sequence <= executed.length && (slot === undefined || slot.phase === 'committed')) return undefined;
    const learnt = itemAt(committed, sequence, (decision) => decision.view === null);
    const decided = learnt ?? (slot?.phase === 'committed' ? slot : undefined);
    if (decided && sequence === executed.length + 1 && this.batches.has(decided.digest))
      return { name: 'Execute', step: `execute sequence number ${sequence}` };
    if (
      slot?.phase === 'pre-prepared' &&
      isPrepared(setting, self, view, votes.certain('Prepare', view, slot, primaryIn(setting, view)))
    )
      return { name: 'HandlePrepare', step: `prepare sequence number ${sequence} in view ${view}` };
    if (slot?.phase === 'prepared' && isCommitted(setting, votes.certain('Commit', view, slot, self)))
      return { name: 'HandleCommit', step: `commit sequence number ${sequence} in view ${view}` };
    if (learnt || sequence <= executed.length || sequence > votes.lastDecided) return undefined;
    const isReported = votes
      .all({ type: 'Decided', sequence })
      .some((vote) => votes.certain('Decided', 0, vote, NO_INDEX) >= setting.quorums.weak);
    return isReported
      ? { name: 'LearnDecision', step: `accept the decision for sequence number ${sequence}` }
      : undefined;
  }

  afterStep(event: PbftStep): void {
    const { node, touched, batches } = this;
    const { interval, isReference } = this.duties.settings;
    switch (event.name) {
      case 'AcceptPrePrepare':
        if (event.requests !== null) batches.add(event.digest);
        touched.push(event.sequence);
        break;
      case 'AcceptBatch':
        batches.add(event.digest);
        touched.push(node.state.executed.length + 1);
        break;
      case 'Prepared':
      case 'CommittedLocal':
      case 'LearnDecision':
        touched.push(event.sequence);
        break;
      case 'InstallState':
      case 'Execute': {
        const { sequence } = event;
        touched.push(sequence + 1);
        if (event.name === 'InstallState' || interval === undefined || sequence % interval !== 0) break;
        const isMet = ({ low }: Replica): boolean => low >= sequence || ownCheckpoint(node, sequence) !== undefined;
        this.demand({
          name: 'Execute',
          step: `take checkpoint ${sequence}`,
          after: `executing sequence number ${sequence}`,
          isMet,
        });
        break;
      }
      case 'TakeCheckpoint':
        this.demandCounted(event.sequence);
        break;
      case 'StabilizeCheckpoint': {
        // Forget the batches that the replica no longer needs, because it may have dropped them.
        const needed = new Set(assignmentsOf(node.state).map(({ digest }) => digest));
        for (const digest of batches) if (digest !== null && !needed.has(digest)) batches.delete(digest);
        for (const known of [this.checkpoints, this.offered])
          for (const sequence of known.keys()) if (sequence <= event.sequence) known.delete(sequence);
        break;
      }
      case 'StartViewChange':
        this.demandBeginning();
        break;
      case 'EnterView': {
        const { view, stable, proposals } = event;
        this.demand({
          name: 'HandleNewView',
          step: `accept all pre-prepares in the NEW-VIEW for view ${view}`,
          after: 'entering it',
          isMet: (state) =>
            state.view !== view ||
            proposals.every(({ sequence }) => sequence <= state.low || itemAt(state.slots, sequence)),
        });
        // §4.4: a replica that has taken the checkpoint with which the view begins must declare it stable. Otherwise it
        // could vote below that checkpoint again.
        const own = ownCheckpoint(node, stable);
        const signers = this.others((other) => this.mailbox.checkpoints.mayHave(stable, own as string, other));
        if (isReference && own !== undefined && this.isQuorum(signers))
          this.demandStable('HandleNewView', stable, `entering view ${view}, which begins with that checkpoint`);
      }
    }
  }

  afterSend(message: PbftMessage): void {
    if (message.type !== 'ViewChange' || message.from !== this.node.self) return;
    if (this.toldViewChange?.view === message.content.view) return;
    this.toldViewChange = message.content;
    if (this.duties.cluster.setting.bounds.macs) this.demandBeginning();
  }

  /**
   * Records the steps that a received message demands.
   *
   * @param carrier the replica that delivered the message, which need not be its author
   */
  afterReceive(message: PbftMessage, carrier: number, content: unknown): void {
    const { node, duties, mailbox } = this;
    const { state } = node;
    const { setting } = duties.cluster;
    const { from } = message;
    switch (message.type) {
      case 'PrePrepare':
        if (from !== primaryIn(setting, message.view) || !state.active || message.view !== state.view) break;
        if (carriedAt(state, message.sequence) || !isBetweenWatermarks(setting, state, message.sequence)) break;
        // Demand acceptance only if both author and carrier are honest. Only the digest is signed, so a traitor that
        // forwards the pre-prepare can attach another batch.
        if (!setting.bounds.macs) this.demandAccept(message, [from, carrier], '');
        else if (carrier === from && duties.settings.isReference) this.offered.set(message.sequence, message);
        this.demandVouched(message.sequence);
        break;
      case 'Prepare':
      case 'Commit':
      case 'Decided':
        this.touched.push(message.sequence);
        if (message.type === 'Prepare') this.demandVouched(message.sequence);
        break;
      case 'Checkpoint': {
        const { sequence, history } = message;
        const { interval = 1 } = duties.settings;
        if (sequence <= state.low || sequence > state.low + setting.bounds.window || sequence % interval !== 0) break;
        const votes = this.checkpoints.get(sequence) ?? [];
        votes[from] ??= history;
        this.checkpoints.set(sequence, votes);
        this.demandCounted(sequence);
        break;
      }
      case 'ViewChange': {
        // §4.5.2: a replica must join a view change once f+1 others have sent VIEW-CHANGEs for later views, because at
        // least one of them is honest.
        const of = this.others((other) => (mailbox.viewChanges[other]?.latest ?? NO_INDEX) > state.view);
        const after = `VIEW-CHANGEs from ${duties.names(of)} for views above ${state.view}`;
        if (of.length >= setting.quorums.weak)
          this.demand({
            name: 'HandleViewChange',
            step: 'join the view change',
            after,
            of,
            isMet: ({ view }) => view > state.view,
          });
        this.demandBeginning();
        break;
      }
      case 'NewView': {
        const { view } = message;
        if (from !== primaryIn(setting, view)) break;
        const after = `the NEW-VIEW of ${duties.names([from])}`;
        this.demand({ name: 'HandleNewView', step: `enter view ${view}`, after, of: [from], isMet: hasEntered(view) });
        break;
      }
      case 'Other': {
        // A relayed proof that matches the replica's own checkpoint must make it stable, even if the proof's authors
        // had sent the replica other digests before.
        const proven = message.kind === 'StableProof' ? mailbox.provenBy(state, content) : undefined;
        if (proven && ownCheckpoint(node, proven.sequence) === proven.history)
          this.demandStable('HandleCheckpoint', proven.sequence, 'a proof with the CHECKPOINTs of a quorum');
      }
    }
  }

  private others(fits: (other: number) => boolean): number[] {
    return this.duties.cluster.setting.honest.filter((other) => other !== this.node.self && fits(other));
  }

  private isQuorum(others: readonly number[]): boolean {
    return others.length + 1 >= this.duties.cluster.setting.quorums.quorum;
  }

  private demandAccept({ from, view, sequence, digest }: PrePrepare, of: readonly number[], vouchers: string): void {
    this.demand({
      name: 'AcceptPrePrepare',
      of,
      step: `accept digest ${requestName(digest)} at sequence number ${sequence}`,
      after: `the pre-prepare of ${this.duties.names([from])}${vouchers}`,
      isMet: (state) => state.view > view || state.low >= sequence || itemAt(state.slots, sequence) !== undefined,
    });
  }

  /**
   * Demands that the replica accept a pending pre-prepare once f+1 others have sent PREPAREs for it. Its requests are
   * then authentic, even if their MACs for this replica are invalid (thesis §3.2.2).
   */
  private demandVouched(sequence: number): void {
    const offered = this.offered.get(sequence);
    if (offered === undefined) return;
    const { weak } = this.duties.cluster.setting.quorums;
    const isOpen = itemAt(this.node.state.slots, sequence) === undefined;
    if (isOpen && this.mailbox.votes.certain('Prepare', offered.view, offered, offered.from) < weak) return;
    this.offered.delete(sequence);
    if (isOpen) this.demandAccept(offered, [offered.from], ` and ${weak} PREPAREs that vouch for its requests`);
  }

  private demandCounted(sequence: number): void {
    const own = ownCheckpoint(this.node, sequence);
    // The demand holds only if all these voters are honest. A traitor may have sent another digest earlier, while the
    // checkpoint was too far ahead for this check to record the vote.
    const of = this.others((other) => this.checkpoints.get(sequence)?.[other] === own);
    if (own !== undefined && this.isQuorum(of))
      this.demandStable('HandleCheckpoint', sequence, `CHECKPOINTs of ${this.duties.names(of)}`, of);
  }

  private demandStable(name: string, sequence: number, after: string, of: readonly number[] = []): void {
    this.demand({
      name,
      step: `declare checkpoint ${sequence} stable`,
      after,
      of,
      isMet: ({ low }) => low >= sequence,
    });
  }

  /** Demands that the primary begin its view once it has the VIEW-CHANGEs of a quorum of honest replicas (§4.4). */
  private demandBeginning(): void {
    const { duties, mailbox, toldViewChange: own } = this;
    const { setting } = duties.cluster;
    const { view, active } = this.node.state;
    if (active || primaryIn(setting, view) !== this.node.self) return;
    const of = this.others((other) => duties.isHonest(other) && mailbox.viewChanges[other]?.latest === view);
    if (!this.isQuorum(of)) return;
    if (setting.bounds.macs) {
      // With MACs, demand the view only if the VIEW-CHANGEs determine what to propose. Those of a quorum may not be
      // enough, and the primary then waits for more (thesis §3.2.4).
      const claims = of.flatMap((other) => mailbox.viewChanges[other]?.only(view) ?? []);
      if (!duties.settings.isReference || own?.view !== view || claims.length + 1 < setting.quorums.quorum) return;
      if (planOf(setting, [own, ...claims]) === undefined) return;
    }
    this.demand({
      name: 'NewView',
      step: `begin view ${view}`,
      after: `VIEW-CHANGEs of ${duties.names(of)}`,
      of,
      isMet: hasEntered(view),
    });
  }
}

function hasEntered(view: number): (state: Replica) => boolean {
  return (state) => state.view > view || (state.view === view && state.active);
}
