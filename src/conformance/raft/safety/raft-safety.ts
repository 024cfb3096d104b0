import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import type { FaultEvent, RunEvent } from '../../../core/history/events.js';
import type { BuiltInStep } from '../../../core/history/trace.js';
import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { missingStartsReason, verdictOnTrace } from '../../verdict.js';
import { RaftReader } from '../reader.js';
import { checkApply } from './apply.js';
import { ClusterFacts } from './cluster.js';
import { advanceCommit, checkLeaderCompleteness } from './commit.js';
import { ConfigurationUseChecker } from './configurations-in-use.js';
import { onDurable } from './durability.js';
import { checkDuty } from './duties.js';
import { becomeLeader, recordCandidacy, recordVote } from './elections.js';
import { append, installSnapshot } from './log.js';
import { checkSend, recordReceive } from './messages.js';
import { ReadChecker } from './reads.js';
import { checkSnapshotState, checkStateAfterApply, comparedStateCounts } from './states.js';
import { enterTerm, initState } from './terms.js';
import { TimerChecker } from './timers/timers.js';
import type { Timeouts } from './timers/timing.js';

/**
 * The highest rate at which a node's clock can be made to run (src/consensus/node/http-api.ts). At that rate, an
 * election timeout passes this many times faster.
 */
const FASTEST_CLOCK = 100;

export interface RaftSafetyContext {
  readonly nodes: readonly NodeId[];
  /** Whether nodes that hear from a leader may ignore candidates. Default: whether {@link stickToLeaderUs} is given. */
  readonly stickToLeader?: boolean | undefined;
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
  /** Number of entries that are kept after all nodes have compacted them; default: 16,384. */
  readonly keptEntries?: number | undefined;
}

/**
 * Checks the trace of a whole cluster against Raft's five safety properties (Figure 3 of the paper), and against the
 * per-node rules that imply them.
 *
 * Each node's events must be in order. Events of different nodes may be interleaved in any way, because clocks differ
 * and containers deliver their traces late. So a rule uses either a single node's events, or facts that stay true:
 * which node led a term, and what was committed at an index. It compares two such facts as soon as both are known. Two
 * rules about reads need the real order, and are skipped without it.
 *
 * The trace of a killed node may lack its last events. So a missing event counts as a violation only if the same
 * process takes a later step. A rule such as "vote once per term" is checked on a node's own events only between two
 * restarts.
 */
export function raftSafety(context: RaftSafetyContext, reader = new RaftReader(context.nodes)): Checker {
  return new RaftSafety(context, reader);
}

class RaftSafety implements Checker {
  readonly name = 'raft-safety';
  readonly reads = 'trace';
  readonly class = 'safety';
  readonly hasViolation = () => this.cluster.violations.total > 0;
  private readonly cluster: ClusterFacts;
  private readonly servedReads: ReadChecker;
  private readonly sticksOverRestarts: boolean;
  private readonly inUse: ConfigurationUseChecker;
  private readonly timers: TimerChecker | undefined;
  private events = 0;
  private messages = 0;

  constructor(
    {
      nodes,
      stickToLeader = false,
      stickToLeaderUs,
      steadyClocks = false,
      leases = false,
      inOrder = false,
      timeouts,
      keptEntries,
    }: RaftSafetyContext,
    private readonly reader: RaftReader,
  ) {
    this.servedReads = new ReadChecker(inOrder);
    const ignoresCandidatesUs =
      stickToLeaderUs === undefined ? undefined : stickToLeaderUs / (steadyClocks ? 1 : FASTEST_CLOCK);
    this.sticksOverRestarts = steadyClocks && leases;
    this.cluster = new ClusterFacts(
      nodes,
      ignoresCandidatesUs,
      keptEntries,
      stickToLeader || stickToLeaderUs !== undefined,
    );
    this.inUse = new ConfigurationUseChecker(this.cluster);
    this.timers = timeouts && new TimerChecker(this.cluster, timeouts);
  }

  afterFault(event: FaultEvent): void {
    this.timers?.afterFault(event);
  }

  observe(observed: RunEvent): void {
    const { cluster, reader } = this;
    const event = reader.read(observed);
    if (event === undefined) return;
    const node = cluster.members[reader.node];
    if (node === undefined) return;
    this.events++;
    cluster.violations.step = event;
    const { timeUs } = reader;
    cluster.nowUs = timeUs;
    const timers = this.timers?.nodes[reader.node];
    timers?.beforeStep(event as BuiltInStep, reader);
    if (node.duty !== null) checkDuty(cluster, node, node.duty, event);
    switch (event.name) {
      case 'Send':
        this.messages++;
        checkSend(cluster, node, event.to, reader);
        break;
      case 'Receive':
        this.messages++;
        this.inUse.receives(node, timeUs);
        recordReceive(cluster, node, reader);
        break;
      case 'Append':
        enterTerm(cluster, node, event.term);
        append(cluster, node, event.from, event.entries);
        timers?.logChanged();
        break;
      case 'Durable':
        onDurable(cluster, node, event.term, event.votedFor, event.lastIndex);
        break;
      case 'AdvanceCommit':
        enterTerm(cluster, node, event.term);
        advanceCommit(cluster, node, event.commitIndex, event.leader);
        timers?.logChanged();
        break;
      case 'Apply':
        checkApply(cluster, node, event.from, event.entries);
        checkStateAfterApply(cluster, node, event.stateHash);
        break;
      case 'UpdateTerm':
        enterTerm(cluster, node, event.term);
        break;
      case 'BecomeFollower':
        enterTerm(cluster, node, event.term);
        node.leading = false;
        break;
      case 'BecomePreCandidate':
        enterTerm(cluster, node, event.term);
        node.leading = false;
        break;
      case 'BecomeCandidate':
        enterTerm(cluster, node, event.term);
        node.forgetPeers();
        recordCandidacy(cluster, node, event.term);
        break;
      case 'Vote':
        enterTerm(cluster, node, event.term);
        recordVote(cluster, node, event.term, event.candidate);
        break;
      case 'BecomeLeader':
        enterTerm(cluster, node, event.term);
        becomeLeader(cluster, node, event.term, event.voters);
        this.servedReads.elected(node.id, event.term, timeUs);
        break;
      case 'InitState':
        initState(cluster, node, event);
        this.inUse.starts(node, timeUs);
        // A restarted node cannot know when it last renewed a leader's lease, so assume that it just did. In term 0 it
        // has renewed none.
        if (this.sticksOverRestarts && event.term > 0) node.heardFromLeaderUs = timeUs;
        checkSnapshotState(cluster, node, { ...event, index: event.snapshotIndex }, 'recovered');
        this.servedReads.forget(node.id);
        break;
      case 'UseConfiguration':
        this.inUse.adopts(node, event.configuration, timeUs);
        break;
      case 'TakeSnapshot':
        checkSnapshotState(cluster, node, event, 'took');
        break;
      case 'Compact':
        node.compact(event.index);
        this.forget();
        break;
      case 'InstallSnapshot':
        installSnapshot(cluster, node, event);
        checkSnapshotState(cluster, node, event, 'installed');
        break;
      case 'ReadRequest':
        enterTerm(cluster, node, event.term);
        this.servedReads.arrives(cluster, node.id, event.read);
        break;
      case 'ServeRead':
        enterTerm(cluster, node, event.term);
        this.servedReads.serves(cluster, event);
        break;
    }
  }

  private forget(): void {
    const { cluster } = this;
    const index = cluster.compactedIndex();
    if (index === undefined) return;
    // Check this rule now, because it needs the entries that are about to be forgotten.
    checkLeaderCompleteness(cluster);
    cluster.forget(index);
  }

  conclude(): CheckResult {
    const { cluster } = this;
    const { violations } = cluster;
    checkLeaderCompleteness(cluster);
    const silent = cluster.members.filter((node) => !node.started).map((node) => node.id);
    const facts = {
      traceEvents: this.events,
      messages: this.messages,
      leaders: cluster.leaders.size,
      committed: cluster.highestCommit,
      restarts: cluster.restarts,
      ...(this.inUse.shown > 0 && { configurationsShown: this.inUse.shown }),
      ...comparedStateCounts(cluster),
      ...this.servedReads.facts(),
      ...this.timers?.conclude(),
      ...violations.byRule(),
    };
    const consumed = `${count(this.events, 'trace event')} with ${count(cluster.leaders.size, 'successful election')} and ${count(cluster.highestCommit, 'committed entry')}`;
    return verdictOnTrace({
      checker: this.name,
      facts,
      violations,
      marked: this.timers?.findings.marked ?? [],
      ifInvalid: 'Not Raft',
      unknownReasons: [
        this.events === 0 && 'The trace is empty, so no rule was checked.',
        missingStartsReason(silent, consumed),
        cluster.highestCommit === 0 &&
          `No entry was committed in the trace, so hardly any rule was checked. The trace has ${consumed}.`,
      ],
      ifValid: `Raft's safety properties hold over ${consumed}.`,
    });
  }
}
