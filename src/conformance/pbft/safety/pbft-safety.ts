import type { PbftMessage } from '../../../../spec/pbft/messages.js';
import { primaryOf, quorumsOf } from '../../../../spec/pbft/quorums.js';
import { provedBy, type Replica } from '../../../../spec/pbft/replica.js';
import type { JudgedProperty } from '../../../core/contracts/property.js';
import { OF_PBFT } from '../../../core/contracts/property-catalogue.js';
import { pbftProperties } from '../../../core/contracts/trace-properties.js';
import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { count, grouped } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { RefusedStep } from '../../engine/refusals.js';
import { type Breach, type Mistake, SafetyChecker, type SafetyFindings } from '../../engine/safety-checker.js';
import { missingStartsReason } from '../../verdict.js';
import { type Witness, Witnesses } from '../../witnesses.js';
import { withShortDigests } from '../digest-words.js';
import type { WatchedReplica } from '../duties/duties.js';
import type { Mailbox } from '../network/mailbox.js';
import { hashOf, toSpecDigest } from '../network/messages.js';
import { CheckpointChecker } from './checkpoints.js';
import { pbftMistakes } from './mistakes.js';
import { RequestChecker } from './requests.js';
import { SAFETY_RULES, type SafetyRule } from './rules.js';

/** A digest or a hash on which all honest replicas must agree, and the verb for how a replica came to it. */
interface Agreed extends Witness {
  readonly value: string | number;
  readonly how: string;
}

/** For each step that counts votes: their type, and the rule that a forged one breaks. */
const VOTES = {
  Prepared: ['Prepare', 'QuorumAuth'],
  CommittedLocal: ['Commit', 'CommitAuthentic'],
  LearnDecision: ['Decided', 'DecisionAuthentic'],
} as const;

/** How many votes that seem to be forged are kept. */
const KEPT = 1 << 14;

/**
 * PBFT's invariants over the honest replicas, and the rules that they depend on. The specification forgets what a stable
 * checkpoint covers, and promises nothing with more than f traitors, so decisions are also compared over the whole trace.
 */
export class PbftSafety extends SafetyChecker<Replica, PbftMessage, SafetyRule> {
  /** Set by `pbft-steps`. */
  mailboxes: readonly Mailbox[] = [];
  private readonly requests: RequestChecker = new RequestChecker(this);
  private readonly decisions = new Witnesses<Agreed>();
  private readonly states = new Witnesses<Agreed>();
  private readonly checkpoints: CheckpointChecker;
  private readonly prepared = new Witnesses<Witness & Pick<Replica, 'view' | 'starts'> & { readonly digest: string }>();
  /** The messages that arrived before an honest author had sent them, each as its hash XOR its receiver. */
  private readonly unsent = new Set<number>();
  /** The steps that counted them. If events are not in order, the sends and the traitors are known only at the end. */
  private readonly suspected: { hash: number; from: number; breach: Breach<SafetyRule> & { timeUs: Micros } }[] = [];
  private provedBefore = 0;
  private readonly counts = { messages: 0, executed: 0, 'views entered': 0, 'checkpoints found stable': 0 };

  constructor(
    nodes: readonly NodeId[],
    private readonly inOrder: boolean,
  ) {
    super('pbft-safety', nodes, SAFETY_RULES);
    this.checkpoints = new CheckpointChecker(this, inOrder);
  }

  override finish(): void {
    this.checkpoints.finish();
    const { sent, nodes } = this.engine;
    for (const { hash, from, breach } of this.suspected)
      if (!sent.has(hash) && !nodes[from]?.isTraitor && !this.mayLackEvents(from, breach.timeUs)) this.report(breach);
  }

  override report(breach: Breach<SafetyRule>): void {
    super.report({ ...breach, title: withShortDigests(breach.title), story: breach.story.map(withShortDigests) });
  }

  /**
   * After a refused step, a replica may have replaced a certificate that it did have when the request committed. And
   * the votes that the specification sends for such a step are not the replica's.
   */
  override awaits(invariant: string, of: 'state' | 'step'): boolean {
    const needsLegalSteps = invariant === 'CommittedImpliesPrepared' || invariant === 'NoVoteAfterViewChange';
    return (!needsLegalSteps || this.engine.refusals.total === 0) && super.awaits(invariant, of);
  }

  beforeEvent({ state }: WatchedReplica): void {
    this.provedBefore = provedBy(state);
  }

  afterEvent(node: WatchedReplica): void {
    const { counts, requests, checkpoints } = this;
    const {
      self,
      state,
      current: { message },
    } = node;
    const event = node.current.event as PbftStep;
    switch (event.name) {
      case 'Send':
      case 'Receive':
        counts.messages++;
        if (message && event.name === 'Receive') this.received(message, node.current.digest);
        if (message?.type === 'Other' && message.kind === 'StableProof' && provedBy(state) > this.provedBefore) {
          const { digest } = event.message as { readonly digest: string };
          checkpoints.relies(self, provedBy(state), digest, 'accepted a proof of checkpoint', 'InstallStable');
        }
        break;
      case 'AcceptPrePrepare':
      case 'AcceptBatch':
        if (event.requests !== null) requests.accepted(self, event.digest, event.requests);
        break;
      case 'Prepared':
        this.checkVotes(self, event);
        this.checkPrepared(node, event);
        break;
      case 'CommittedLocal':
        this.checkVotes(self, event);
        this.decided(self, event, 'committed');
        break;
      case 'LearnDecision':
        this.checkVotes(self, event);
        this.decided(self, event, 'learnt');
        break;
      case 'Execute':
        counts.executed = Math.max(counts.executed, event.sequence);
        this.decided(self, event, 'executed');
        requests.executed(self, event);
        this.reached(self, event.sequence, event.stateHash, 'executed everything up to');
        break;
      case 'TakeCheckpoint':
        checkpoints.holds(self, event.sequence, event.digest);
        break;
      case 'InstallState':
        checkpoints.relies(self, event.sequence, event.digest, 'installed the state of checkpoint', 'InstallStable');
        checkpoints.holds(self, event.sequence, event.digest, 'installed');
        this.reached(self, event.sequence, event.stateHash, 'installed the state after');
        break;
      case 'InitReplica':
        if (event.stable > 0) checkpoints.holds(self, event.stable, event.digest);
        this.reached(self, event.stable, event.stateHash, 'started with the state after');
        break;
      case 'StabilizeCheckpoint':
        counts['checkpoints found stable']++;
        checkpoints.relies(
          self,
          event.sequence,
          event.digest,
          'counted a quorum for checkpoint',
          'StableCheckpointCert',
        );
        break;
      case 'EnterView':
        counts['views entered']++;
        checkpoints.relies(
          self,
          event.stable,
          undefined,
          `entered view ${event.view} with checkpoint`,
          'InstallStable',
        );
        break;
    }
  }

  private decided(self: number, { sequence, digest }: { sequence: number; digest: string }, how: string): void {
    const own = { index: sequence, self, timeUs: this.nowUs, value: digest, how };
    const first = this.decisions.earlier(own);
    if (first === undefined || first.value === digest) return;
    const differs = `${how} a different batch at sequence number ${sequence}`;
    this.disagree('Agreement', first, own, differs, (value) => `digest ${value} at sequence number ${sequence}`);
  }

  private reached(self: number, sequence: number, hash: number, how: string): void {
    const own = { index: sequence, self, timeUs: this.nowUs, value: hash, how };
    const first = this.states.earlier(own);
    if (first === undefined || first.value === hash) return;
    const differs = `has a different state after sequence number ${sequence}`;
    this.disagree(
      'StateHash',
      first,
      own,
      differs,
      (value) => `sequence number ${sequence}; its state was ${value.toString(16)}`,
    );
  }

  private disagree(
    rule: SafetyRule,
    first: Agreed,
    own: Agreed,
    differs: string,
    what: (value: Agreed['value']) => string,
  ): void {
    this.report({
      rule,
      title: `${this.ids[own.self]} ${differs} than ${this.ids[first.self]}`,
      nodes: rule === 'StateHash' ? [own.self, first.self] : [first.self, own.self],
      story: [first, own].map((each) => this.told(each, `${each.how} ${what(each.value)}`)),
    });
  }

  private checkPrepared(
    { self, starts }: WatchedReplica,
    { view, sequence, digest }: PbftStep & { name: 'Prepared' },
  ): void {
    const own = { index: sequence, self, timeUs: this.nowUs, view, starts, digest };
    const first = this.prepared.earlier(own);
    if (first === undefined || first.view > view) return;
    // A restart may erase a certificate whose COMMIT was never sent.
    if (first.view < view || first.starts !== this.engine.nodes[first.self]?.starts) this.prepared.set(own);
    else if (first.digest !== digest) {
      const at = `for sequence number ${sequence} in view ${view}`;
      const [one, other] = [first, own].map((each) => ({ ...each, value: each.digest, how: 'prepared' })) as Agreed[];
      this.disagree(
        'PreparedUnique',
        one as Agreed,
        other as Agreed,
        `prepared a different digest ${at}`,
        (value) => `digest ${value} ${at}`,
      );
    }
  }

  /** Finds the forged votes that a step counts. A replica may receive such votes, as long as it ignores them. */
  private checkVotes(self: number, event: PbftStep & { name: keyof typeof VOTES }): void {
    if (this.unsent.size === 0) return;
    const { sequence, digest, by } = event;
    const view = 'view' in event ? event.view : undefined;
    const [ofBackups, rule] = VOTES[event.name];
    for (const id of by) {
      const from = this.ids.indexOf(id);
      const isProposal = ofBackups === 'Prepare' && from === primaryOf(view ?? 0, this.ids.length);
      const type = isProposal ? 'PrePrepare' : ofBackups;
      const hash = hashOf({ from, to: self, type, view, sequence, digest: toSpecDigest(digest) } as PbftMessage);
      if (from === self || !this.unsent.has(hash ^ self)) continue;
      const vote = `${isProposal ? 'pre-prepare' : type.toUpperCase()} from ${id} for sequence number ${sequence}${view === undefined ? '' : ` in view ${view}`}`;
      const { nowUs: timeUs } = this;
      const breach = {
        rule,
        title: `${this.ids[self]} counts a ${vote}, which ${id} had not sent`,
        nodes: [self, from],
        timeUs,
        story: [
          this.told({ self, timeUs }, `counted a ${vote} with digest ${digest}`),
          `${id} is honest, and had not sent that vote when it arrived.`,
        ],
      };
      if (!this.inOrder) {
        if (this.suspected.length < KEPT) this.suspected.push({ hash, from, breach });
        continue;
      }
      this.report(breach);
      const isPrepared = this.engine.nodes[from]?.state.prepared.some(
        (own) => own.sequence === sequence && own.digest === digest,
      );
      if (type === 'Commit' && !isPrepared)
        this.report({ ...breach, rule: 'CommittedImpliesPrepared', title: `${breach.title} or prepared` });
    }
  }

  private received({ from, to, type }: PbftMessage, hash: number): void {
    const { sent, nodes } = this.engine;
    if (type === 'Other' || sent.has(hash) || nodes[from]?.isTraitor) return;
    if (this.unsent.size < KEPT) this.unsent.add(hash ^ to);
  }

  protected mistakesIn(refusal: RefusedStep<Replica>, node: WatchedReplica): Mistake<SafetyRule>[] {
    // The check keeps no votes far above the watermarks, so they seem to be missing.
    const mayLackVotes = this.isBroken('WatermarksHold');
    return pbftMistakes(this.ids, this.mailboxes[node.self] as Mailbox, refusal, node).filter(
      ([rule]) => !mayLackVotes || !rule.includes('Auth'),
    );
  }

  properties(): JudgedProperty[] {
    const { counts, engine, ids } = this;
    const all = pbftProperties(counts.executed, counts['views entered'], counts['checkpoints found stable']);
    if (engine.nodes.filter(({ isTraitor }) => isTraitor).length <= quorumsOf(ids.length).faulty)
      return this.confirmedByCuts(all, OF_PBFT.NewViewJustified);
    // Only the specification's invariant compares a new view with the commits before it, and it promises nothing then.
    const lacks = 'there were more traitors than PBFT tolerates';
    return all.map((each) =>
      each.name === OF_PBFT.NewViewJustified.name ? { ...each, lacks: each.lacks ?? lacks } : each,
    );
  }

  protected findings(): SafetyFindings {
    const { ids, counts } = this;
    const { events, nodes } = this.engine;
    const { faulty } = quorumsOf(ids.length);
    const traitors = ids.filter((_, self) => nodes[self]?.isTraitor);
    const consumed = `${count(events, 'trace event')} of ${count(ids.length - traitors.length, 'honest replica')} with ${grouped(counts.executed)} executed sequence numbers`;
    return {
      facts: {
        traceEvents: events,
        ...counts,
        restarts: this.restarts,
        'states compared': this.states.compared,
        traitors: traitors.join(', ') || 'none',
      },
      ifInvalid: 'Not PBFT',
      unknownReasons: [
        events === 0 && 'The trace is empty, so no rule was checked.',
        missingStartsReason(this.silent, consumed),
        counts.executed === 0 &&
          `No honest replica executed a request, so few rules were checked. The trace has ${count(events, 'event')}.`,
      ],
      ifValid: `All rules hold over ${consumed}.`,
      remark:
        this.hasViolation && traitors.length > faulty
          ? ` There were ${traitors.length} traitors. PBFT tolerates only ${faulty} among ${ids.length} replicas.`
          : '',
    };
  }
}
