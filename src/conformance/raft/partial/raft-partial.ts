import { partialTraceProperties } from '../../../core/contracts/judged-properties.js';
import type { PartialTraceResult } from '../../../core/contracts/trace-specification.js';
import { replayEvent } from '../../../core/history/raft/network-trace.js';
import type { PartialTraceEvent } from '../../../core/history/raft/schema.js';
import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { RaftJudge } from '../../quorum/raft/judge.js';
import { foreignEventsReason, verdictOnTrace } from '../../verdict.js';
import { ClusterFacts } from './cluster.js';
import { type EventContext, type PartialContext, type RecordedEvent, reportContradiction } from './context.js';
import {
  becomeCandidate,
  becomeFollower,
  becomeLeader,
  checkCampaigned,
  checkHasCommittedEntries,
  checkNotLeadingAgain,
  compareTermAfterStart,
  noteStoredTerm,
  observeLeader,
  observeRole,
  observeTerm,
  observeVote,
  roleOf,
  ruleOutLeaderRole,
  termOf,
  updateTerm,
} from './elections.js';
import { ExchangedMessages } from './exchanged-messages.js';
import { excusedInWords, RuleResults, uncheckedInWords } from './findings.js';
import { allowLateHandling, checkSend, describeMessage, recordReceive } from './messages.js';
import { PartialNode } from './node.js';
import type { TraceContents } from './observed.js';
import { type PossibleState, UNKNOWN_STATE } from './possible-state.js';
import { atLeast } from './range.js';
import {
  afterUnrecordedElection,
  checkLeadersLastEntry,
  observeAppliedEntries,
  observeAppliedIndex,
  observeCommitIndex,
  observeLastIndex,
  observeLastTerm,
  onAppend,
} from './replication.js';
import { PARTIAL_RULES } from './rules.js';
import { findSelfContradiction } from './self-contradiction.js';
import { allowUnrecordedInstall, checkSnapshotIndex, onInstallSnapshot } from './snapshots.js';
import { onNodeStart } from './starts.js';
import { allowancesInWords } from './unrecorded-changes.js';

/**
 * Checks a partial trace against the specification, as far as the trace allows. It keeps the set of states that each
 * node may be in, and applies each event as a step to all of them. A step that none of them allows is a violation.
 * Unrecorded events may have happened, unless the node records their kind completely (`Observed`).
 *
 * Unlike `raft-steps`, it does not report steps that a node should have taken. Each node's events must be in order, but
 * the nodes may be read in any order.
 */
export class PartialRaftChecker {
  private readonly nodes: ReadonlyMap<NodeId, PartialNode>;
  private readonly context: PartialContext;
  /** Undefined if no node records all its sends, so that no receipt can be shown to be forged. */
  private readonly messages: ExchangedMessages | undefined;
  /**
   * Set if the network recorded the trace. It then handles all events, because they are not in the order of the nodes'
   * own steps.
   */
  private readonly network: RaftJudge | undefined;
  private events = 0;
  /** Number of events whose node is not in the cluster, or that could not be read. */
  private foreign = 0;
  private readonly strangers = new Set<string>();
  /** Number of steps by name. */
  private readonly taken = new Map<string, number>();

  constructor(nodes: readonly NodeId[], observations: TraceContents) {
    // Use `nodes` as the fixed set of voters, unless the trace records voters or configurations itself, or mentions
    // nodes outside the cluster.
    const more = [...observations.named].some((id) => !nodes.includes(id));
    const { configurations, tellsVoters, unrecorded } = observations;
    const voters = tellsVoters || configurations.any || more ? undefined : nodes;
    const recorded = configurations.any ? configurations : undefined;
    this.nodes = new Map(
      nodes.map((id) => [id, new PartialNode(id, voters, observations.of(id), recorded, unrecorded.fewestVoters)]),
    );
    const findings = new RuleResults(observations.inRunTime);
    this.context = { observations, cluster: new ClusterFacts(), findings };
    const hasSends = [...this.nodes.values()].some(({ observed }) => observed.has('sends'));
    this.messages = hasSends ? new ExchangedMessages() : undefined;
    this.network = observations.network && new RaftJudge({ ...observations.network, nodes, file: '' }, findings);
  }

  observe(event: PartialTraceEvent): void {
    this.events++;
    const node = this.nodes.get(event.node);
    if (node === undefined) {
      this.foreign++;
      this.strangers.add(event.node);
      return;
    }
    this.taken.set(event.name, (this.taken.get(event.name) ?? 0) + 1);
    if (this.network !== undefined) {
      node.eventNumber++;
      this.network.file = event.file;
      replayEvent(event, this.network);
      return;
    }
    if (node.count(event)) allowLateHandling(node);
    const { observations, cluster, findings } = this.context;
    const at = { observations, cluster, findings, node, event };
    const violations = findings.violations.total;
    const contradiction = findSelfContradiction(observations, event);
    node.isImpossible = contradiction !== undefined;
    this.step(at);
    compareTermAfterStart(at);
    noteStoredTerm(at);
    // Report at most one violation per step.
    if (findings.violations.total > violations) return;
    if (contradiction === undefined) checkNotLeadingAgain(at);
    else {
      findings.checked(contradiction.rule);
      reportContradiction(at, contradiction);
    }
  }

  private step(at: EventContext): void {
    const { node, event } = at;
    switch (event.name) {
      case 'InitState':
        onNodeStart(at, event);
        break;
      case 'UpdateTerm':
        updateTerm(at, event);
        if (event.term === undefined) becomeFollower(node);
        break;
      case 'BecomeFollower':
        updateTerm(at, event);
        becomeFollower(node);
        if (event.leader != null && event.term !== undefined) observeLeader(at, event.term, event.leader);
        break;
      case 'BecomePreCandidate':
        if (event.term !== undefined) observeTerm(at, event.term);
        observeRole(at, 'pre-candidate');
        break;
      case 'BecomeCandidate':
        becomeCandidate(at, event.term);
        break;
      case 'BecomeLeader':
        updateTerm(at, event, this.leadsKnownTerm(node, ['BecomeCandidate']));
        becomeLeader(at, event.voters);
        break;
      case 'Vote':
        updateTerm(at, event);
        if (event.candidate !== undefined) observeVote(at, event.candidate);
        break;
      case 'Append':
        if (event.term !== undefined) observeTerm(at, event.term);
        onAppend(at, event);
        break;
      case 'AdvanceCommit':
        updateTerm(
          at,
          event,
          event.leader ? this.leadsKnownTerm(node) : event.leader === false || node.observed.has('roles'),
        );
        if (event.leader) observeRole(at, 'leader');
        else if (!node.observed.has('roles')) {
          if (event.leader === false) ruleOutLeaderRole(node);
          else node.become([...node.states, ...node.states.map(afterUnrecordedElection)]);
        }
        if (event.commitIndex !== undefined) observeCommitIndex(at, event.commitIndex, { advanced: true });
        else node.become(node.states.map((state) => ({ ...state, commit: atLeast(state.commit.from) })));
        break;
      case 'Apply':
        if (event.from !== undefined) allowUnrecordedInstall(at, event.from - 1);
        observeAppliedEntries(at, event);
        break;
      case 'Durable':
        node.synced(event);
        break;
      case 'TakeSnapshot':
      case 'Compact':
        checkSnapshotIndex(at, event);
        break;
      case 'InstallSnapshot':
        onInstallSnapshot(at, event);
        break;
      case 'TransferLeadership':
      case 'ResumeLeadership':
        updateTerm(at, event, this.leadsKnownTerm(node));
        observeRole(at, 'leader');
        break;
      case 'State': {
        const { unseenRestarts } = node;
        this.state(at, event);
        if (node.unseenRestarts === unseenRestarts) break;
        // One field revealed a restart. All fields belong to the new process, including those checked before it, so
        // check them again.
        node.states = [UNKNOWN_STATE];
        this.state(at, event);
        break;
      }
      case 'Send':
        this.messages?.send(node, event.to, event.message);
        checkSend(at, event.to, event.message);
        break;
      case 'Receive':
        checkCampaigned(at);
        this.messages?.receive(node, event.from, event.message, event);
        recordReceive(at, event.from, event.message);
        break;
    }
  }

  /**
   * Whether a leader is certainly still in the last term that its trace shows. That is so if the trace records all role
   * changes, or every occurrence of one of these `steps`.
   */
  private leadsKnownTerm(node: PartialNode, steps = ['BecomeCandidate', 'BecomeLeader']): boolean {
    return node.observed.has('roles') || steps.some((name) => this.context.observations.hasEach(name));
  }

  /** Handles a `State` event: checks each variable that it records. */
  private state(at: EventContext, event: RecordedEvent<'State'>): void {
    const { node } = at;
    if (event.voters !== undefined && node.voters !== undefined && `${event.voters}` !== `${node.voters}`) {
      // Note the change of voters, so that majority checks are relaxed. The previous voters may have elected the node,
      // or acknowledged the entries that it has committed since its last event.
      node.newVotersIn = event.term ?? termOf(node);
      node.committedIn = undefined;
    }
    node.voters = event.voters ?? node.voters;
    updateTerm(at, event);
    const role = roleOf(at, event);
    if (role !== undefined) observeRole(at, role);
    if (event.votedFor !== undefined) observeVote(at, event.votedFor);
    if (event.lastIndex !== undefined) observeLastIndex(at, event.lastIndex);
    if (event.lastTerm !== undefined) observeLastTerm(at, event.lastTerm);
    if (event.role === 'leader' && event.term !== undefined) {
      checkHasCommittedEntries(at, event.term, 'was');
      checkLeadersLastEntry(at, event);
    }
    // Ignore a commit index of 0 from a process that has recovered its state machine. Such a process may report 0 until
    // a leader sends it a higher index (thesis §3.8).
    const recovered = ({ commit, applied }: PossibleState) =>
      (event.applied ?? 0) > 0 ? (event.applied ?? 0) <= applied.to : commit.from > 0;
    const isUntold = event.commitIndex === 0 && !node.hasCommitted && node.states.some(recovered);
    const commitIndex = isUntold ? undefined : event.commitIndex;
    if (commitIndex !== undefined) observeCommitIndex(at, commitIndex);
    if (event.applied !== undefined) {
      if (commitIndex === undefined) allowUnrecordedInstall(at, event.applied);
      observeAppliedIndex(at, event.applied, { knowsCommit: commitIndex !== undefined });
    }
  }

  /**
   * Returns the verdict. Called once, after the last event.
   *
   * @param unread number of lines that could not be read
   * @param kinds a description of those lines, for the summary
   */
  conclude(unread: number, kinds = ''): PartialTraceResult {
    this.receivedWasSent();
    this.foreign += unread;
    this.events += unread;
    const { findings, observations, cluster } = this.context;
    const { events, foreign } = this;
    const missing = observations.missing();
    const facts: Record<string, number | string> = { consumed: events - foreign, foreign };
    for (const [step, times] of this.taken) facts[`step ${step}`] = times;
    const unchecked = findings.unchecked(observations);
    Object.assign(facts, findings.facts(unchecked), observations.unrecorded.facts());
    for (const what of missing) facts[`not recorded: ${what}`] = '';
    const excused = findings.excused();
    const ignored = observations.unread().join(', ');
    if (ignored !== '') facts.ignored = ignored;
    const remarks = [
      kinds === ''
        ? ''
        : `Unknown events: ${kinds}. The traces of the nodes that recorded these events are treated as incomplete.`,
      ...excusedInWords(excused),
      ...allowancesInWords(facts),
      ignored === '' ? '' : `Ignored, because the trace is partial: ${ignored}.`,
      missing.length === 0 ? '' : `Not recorded: ${missing.join(', ')}.`,
      uncheckedInWords(unchecked),
    ].filter((remark) => remark !== '');
    const consumed = `${count(events, 'step')} of ${count(this.nodes.size, 'node')}`;
    const strangers = this.strangers.size > 0 ? ` (their nodes: ${[...this.strangers].sort().join(', ')})` : '';
    const silent = [...this.nodes.values()].filter(({ eventNumber }) => eventNumber === 0).map(({ id }) => id);
    const result = verdictOnTrace({
      checker: 'raft-partial',
      facts,
      properties: partialTraceProperties(facts, 'recorded steps'),
      violations: findings.violations,
      marked: findings.marked(),
      ifInvalid: 'Not steps of Raft',
      unknownReasons: [
        events === 0 && 'The trace is empty, so no step was checked.',
        foreignEventsReason(foreign, events, strangers),
        silent.length > 0 && `${silent.join(', ')} recorded nothing, so the trace (${consumed}) is incomplete.`,
        !findings.checkedAny && `The trace (${consumed}) has too little information to check any rule.`,
        cluster.leaders.size === 0 &&
          !this.network?.hasLeader &&
          `The trace (${consumed}) has no leader, so hardly any rule was checked.`,
      ],
      ifValid: `All ${consumed} are steps of the specification, as far as the trace records them.`,
    });
    const needs = unchecked.flatMap((rule) => rule.needs);
    return {
      ...result,
      summary: [result.summary, ...remarks].join(' '),
      ...(result.verdict === 'valid' && excused.size > 0 && { caveat: 'warning' }),
      ...(needs.length > 0 && {
        parts: { lead: result.summary, remarks, checked: findings.checkedInFull(unchecked), needs },
      }),
    };
  }

  /** Reports each received message that was never sent. The network neither forges nor changes messages (§2). */
  private receivedWasSent(): void {
    if (this.messages === undefined) return;
    for (const receiver of this.nodes.values()) {
      for (const sender of this.nodes.values()) {
        if (!sender.observed.has('sends') || !sender.observed.hasOnlyProcess) continue;
        for (const { message, number, event, states } of this.messages.forged(receiver, sender)) {
          if (!this.context.observations.sends(message.type)) continue;
          this.context.findings.add(receiver, event, {
            rule: PARTIAL_RULES.receivedWasSent,
            allowed: `to receive only messages that ${sender.id} sent to it`,
            did: `received ${describeMessage(message)} from ${sender.id}, which never sent it`,
            at: { event, number, states },
          });
        }
        if (this.messages.passed(sender.id, receiver.id)) this.context.findings.checked(PARTIAL_RULES.receivedWasSent);
      }
    }
  }
}
