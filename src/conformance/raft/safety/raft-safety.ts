import type { RaftMessage } from '../../../../spec/raft/messages.js';
import type { Server } from '../../../../spec/raft/server.js';
import type { JudgedProperty } from '../../../core/contracts/property.js';
import { raftProperties } from '../../../core/contracts/trace-properties.js';
import type { FaultEvent } from '../../../core/history/events.js';
import type { BuiltInStep } from '../../../core/history/trace.js';
import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { RefusedStep } from '../../engine/refusals.js';
import { type Mistake, SafetyChecker, type SafetyFindings } from '../../engine/safety-checker.js';
import { missingStartsReason } from '../../verdict.js';
import { TraceToSpec } from '../traced-messages.js';
import { LeadersAndCommits } from './commits.js';
import { ConfigurationChecker } from './configurations.js';
import { raftMistakes } from './mistakes.js';
import { ReadChecker } from './reads.js';
import { type RaftRule, SAFETY_RULES } from './rules.js';
import { StateChecker } from './states.js';
import { TimerChecker } from './timers/timers.js';
import type { RaftNode, Timeouts } from './timers/timing.js';
import { type Stickiness, Voter } from './voter.js';

/**
 * The highest rate at which a node's clock can be made to run (src/consensus/node/http-api.ts). At that rate, an
 * election timeout passes this many times faster.
 */
const FASTEST_CLOCK = 100;

export interface RaftSafetyContext {
  readonly nodes: readonly NodeId[];
  /** Whether nodes that hear from a leader may ignore candidates. */
  readonly stickToLeader: boolean;
  /** Shortest election timeout, if nodes that hear from a leader ignore candidates (thesis §4.2.3). */
  readonly stickToLeaderUs?: Micros | undefined;
  /**
   * Whether the nodes' clocks run at the same rate as the events' timestamps. Only then can the check require a node to
   * ignore candidates for the whole timeout. Default: false.
   */
  readonly steadyClocks?: boolean | undefined;
  /**
   * Whether leaders serve reads by lease. A node must then also ignore candidates for {@link stickToLeaderUs} after a
   * restart. Default: false.
   */
  readonly leases?: boolean | undefined;
  /** Whether events of different nodes come in the order in which they happened, as in the simulator; default: false. */
  readonly inOrder?: boolean | undefined;
  /**
   * The nodes' timeouts. Set them only if time is virtual and `afterFault` is called for every fault. Default: timers
   * are not checked.
   */
  readonly timeouts?: Timeouts | undefined;
}

/** Raft's five safety properties (Figure 3 of the paper), and the nodes' duties from which they follow. */
export class RaftSafety extends SafetyChecker<Server, RaftMessage, RaftRule> {
  /** The mapping shares it, so that a member that is not in the trace has one number. */
  readonly translation: TraceToSpec;
  private readonly past: LeadersAndCommits = new LeadersAndCommits(this);
  private readonly states: StateChecker = new StateChecker(this);
  private readonly reads: ReadChecker;
  private readonly configurations: ConfigurationChecker;
  private readonly timers: TimerChecker | undefined;
  private readonly stickiness: Stickiness;
  private readonly voters: Voter[] = [];
  private messages = 0;
  /** The log of the node that is restarting, from before the restart. */
  private earlierLog: Server['log'] = [];

  constructor(context: RaftSafetyContext) {
    const { nodes, stickToLeader, stickToLeaderUs, steadyClocks = false, leases = false, inOrder = false } = context;
    super('raft-safety', nodes, SAFETY_RULES);
    const mayIgnore = stickToLeader || stickToLeaderUs !== undefined;
    const mustIgnoreUs = stickToLeaderUs && stickToLeaderUs / (steadyClocks ? 1 : FASTEST_CLOCK);
    this.stickiness = { mayIgnore, mustIgnoreUs, outlastsRestarts: steadyClocks && leases };
    this.translation = new TraceToSpec(nodes);
    this.reads = new ReadChecker(this, this.past, inOrder);
    this.configurations = new ConfigurationChecker(this, this.translation);
    this.timers = context.timeouts && new TimerChecker(this, context.timeouts, mayIgnore);
  }

  protected override afterFault(event: FaultEvent): void {
    this.timers?.findings.afterFault(event);
  }

  override finish(): void {
    this.timers?.finish();
    // The engine takes no cut while a receipt lacks its send.
    const logs = this.engine.nodes.map((node) => node.shown('log'));
    for (const [one, left] of logs.entries())
      for (const [other, right] of logs.entries())
        if (one < other && !this.isBroken('LogMatching')) this.past.match(one, left, other, right);
  }

  beforeEvent(node: RaftNode): void {
    const { name } = node.current;
    this.timers?.beforeEvent(node);
    this.voters[node.self]?.beforeEvent();
    if (name === 'Send' || name === 'Receive') {
      this.messages++;
      if (name === 'Receive') this.configurations.receives(node);
      return;
    }
    const event = node.current.event as BuiltInStep;
    if (event.name === 'Append') this.past.appends(node, event.from);
    else if (event.name === 'InitState') {
      this.configurations.restores(node, event.snapshotIndex, event.snapshotTerm, event.configuration);
      this.past.restarts(node, event);
      this.earlierLog = node.shown('log');
    } else if (event.name === 'InstallSnapshot') {
      this.configurations.restores(node, event.index, event.term, event.configuration);
      this.past.installs(node, event.index);
    }
  }

  afterEvent(node: RaftNode): void {
    if (node.current.message !== undefined) return;
    const { past, states, reads } = this;
    const { self } = node;
    const event = node.current.event as BuiltInStep;
    switch (event.name) {
      case 'Append':
        this.timers?.logChanged(node, event);
        break;
      case 'AdvanceCommit':
        past.committed(node, event.term, event.commitIndex);
        this.timers?.logChanged(node, event);
        break;
      case 'Apply':
        states.reached(self, event.from + event.entries.length - 1, event.stateHash, 'applied');
        break;
      case 'BecomeLeader':
        past.elected(node, event.term, event.voters);
        reads.elected(self, event.term);
        break;
      case 'InitState':
        this.voters[self] = new Voter(this, node, this.stickiness);
        this.configurations.started(node);
        past.match(self, this.earlierLog, self, node.state.log);
        states.reached(self, event.snapshotIndex, event.stateHash, 'recovered');
        reads.forget(self);
        break;
      case 'UseConfiguration':
        this.configurations.adopts(node, event.configuration);
        break;
      case 'TakeSnapshot':
        states.reached(self, event.index, event.stateHash, 'took');
        break;
      case 'InstallSnapshot':
        states.reached(self, event.index, event.stateHash, 'installed');
        break;
      case 'ReadRequest':
        reads.arrives(self, event.read);
        break;
      case 'ServeRead':
        reads.serves(self, event);
        break;
    }
  }

  /** Once a node has committed a wrong entry or removed a right one, its commit index proves nothing about the others. */
  override awaits(invariant: string, of: 'state' | 'step'): boolean {
    const isSpoilt = this.isBroken('StateMachineSafety') || this.isBroken('CommittedLogAppendOnly');
    const readsCommits = invariant === 'StateMachineSafety' || invariant === 'LeaderCompleteness';
    return !(isSpoilt && readsCommits) && super.awaits(invariant, of);
  }

  protected mistakesIn(refusal: RefusedStep<Server>, node: RaftNode): Mistake<RaftRule>[] {
    return raftMistakes(this, refusal, node);
  }

  properties(): JudgedProperty[] {
    return raftProperties(this.past.leaders.size, this.past.highest?.index ?? 0);
  }

  protected findings(): SafetyFindings {
    const { events } = this.engine;
    const { shown } = this.configurations;
    const [leaders, committed] = [this.past.leaders.size, this.past.highest?.index ?? 0];
    const consumed = `${count(events, 'trace event')} with ${count(leaders, 'successful election')} and ${count(committed, 'committed entry')}`;
    return {
      facts: {
        traceEvents: events,
        messages: this.messages,
        leaders,
        committed,
        restarts: this.restarts,
        ...(shown > 0 && { configurationsShown: shown }),
        ...this.states.facts(),
        ...this.reads.facts(),
        ...this.timers?.facts(),
      },
      marked: this.timers?.findings.marked ?? [],
      ifInvalid: 'Not Raft',
      unknownReasons: [
        events === 0 && 'The trace is empty, so no rule was checked.',
        missingStartsReason(this.silent, consumed),
        committed === 0 &&
          `No entry was committed in the trace, so hardly any rule was checked. The trace has ${consumed}.`,
      ],
      ifValid: `Raft's safety properties hold over ${consumed}.`,
    };
  }
}
