import type { Tolerance } from '../../core/contracts/tolerance.js';
import type { FaultEvent, RunEvent } from '../../core/history/events.js';
import type { MachineLagEvent } from '../../core/history/liveness-events.js';
import { isNonFatalReport } from '../../core/history/sanitizer-reports.js';
import { Timeline } from '../../core/history/timeline.js';
import { mostTraitors, type NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { affectsOnlyNodes, nodesOf } from '../../core/ports/faults.js';
import { MemberViews } from './member-views.js';
import { TcpBackoffTracker } from './tcp-waits.js';

/**
 * Upper bound on how long a healed fault can still have an effect: Linux's longest TCP retransmission timeout
 * (`TCP_RTO_MAX`).
 */
export const LONGEST_AFTERMATH_US = usFromMs(120_000);

/** The nemesis name of the `kill` with which a run starts a crashed node again. */
export const CRASH_RESTART_NEMESIS = 'restart after a crash';

/** The same for a node that has stopped on purpose. Every run does that by itself, so no schedule records it. */
export const STALL_RESTART_NEMESIS = 'restart after a stalled disk';

/** Whether the fault only starts a node again that had ended by itself. */
export function isRestartNemesis(nemesis: string): boolean {
  return nemesis === CRASH_RESTART_NEMESIS || nemesis === STALL_RESTART_NEMESIS;
}

/**
 * Tracks which faults are in force, which nodes are unhealthy, and how much time the machine has lost. Every liveness
 * rule reads this tracker, which receives each event before the rules do.
 */
export class HealthTracker {
  readonly timeline = new Timeline();
  readonly members = new MemberViews(this.timeline);
  /** The removals whose heal failed to add the nodes back. */
  private readonly abandoned: FaultEvent[] = [];
  /**
   * For each fault: the start of the disturbance that it belongs to. A fault that begins before the previous one has
   * settled (see {@link settledUs}) continues the same disturbance.
   */
  private readonly disturbedUs = new Map<number, Micros>();
  private unsettled = { fromUs: 0, untilUs: 0 };
  private readonly lags: MachineLagEvent[] = [];
  /** The kinds of all faults so far, in order of first occurrence. */
  readonly kinds = new Set<FaultEvent['fault']['kind']>();
  /** Nodes that have been made Byzantine at some point. Their status reports cannot be trusted. */
  readonly traitors: ReadonlySet<NodeId> = this.timeline.traitors;
  /** Those of them that have had a twin or amnesia, from the moment that it began. */
  readonly copied: ReadonlySet<NodeId> = this.timeline.copied;
  /** The nodes that count as faulty since a restart, because the system is not `durable`, or until they have recovered. */
  readonly forgetful = new Set<NodeId>();
  /** The nodes that have crashed, and that the run has not started again. */
  readonly crashed = new Set<NodeId>();
  private unconfirmed: string | undefined;
  /**
   * Whether a probe failed to confirm that a network fault was healed. That is always the harness's failure, never the
   * system's.
   */
  hasUnhealedLinks = false;
  /** The nodes that may not have got the request that ends `slow-apply`, and have not been restarted since. */
  readonly slowMachines = new Set<NodeId>();
  /** When a fault last began or ended. */
  changedUs: Micros = 0;
  /** When the load ended, and with it all nemeses. */
  loadEndUs: Micros | undefined;
  /** No limit runs while a connection that it needs is waiting. */
  readonly tcp = new TcpBackoffTracker();
  /** The state just before the latest fault event. */
  before: { readonly changedUs: Micros; readonly wasCalm: boolean; readonly whyUnhealthy: string | undefined } = {
    changedUs: 0,
    wasCalm: true,
    whyUnhealthy: undefined,
  };

  /** @param promise what the system tolerates. Default: only crashes. */
  constructor(
    readonly promise?: Required<Tolerance>,
    private readonly recoversFromPeers = false,
  ) {}

  observe(event: RunEvent | MachineLagEvent): void {
    if (event.kind === 'fault') this.observeFault(event);
    else if (event.kind === 'phase' && event.phase === 'heal') this.loadEndUs = event.timeUs;
    else if (event.kind === 'status') this.members.observe(event);
    else if (event.kind === 'lag') this.lags.push(event);
    else if (event.kind === 'crash' && !isNonFatalReport(event)) this.crashed.add(event.node);
    else if (event.kind === 'note' && event.excuse === 'stalled-disk' && event.crash && !event.crash.hasSurvived)
      this.crashed.add(event.crash.node);
    else if (event.kind === 'note' && event.recovered !== undefined) this.forgetful.delete(event.recovered);
    else if (event.kind === 'note' && event.tcpWaitsUntilUs !== undefined) this.tcp.observe(event);
    else this.timeline.observe(event);
  }

  /** How many traitors so many nodes tolerate. An adapter with scripted lies need not promise it. */
  toleratedAmong(nodes: number): number {
    return this.promise?.traitors ?? (this.copied.size > 0 ? 0 : mostTraitors(nodes));
  }

  /** Whether a twin or amnesia is in force. A traitor may then keep an honest node in the dark. */
  get isBetrayed(): boolean {
    const { copied, timeline } = this;
    // A traitor's first fault is recorded only some time after it has begun.
    const isTurning = (node: NodeId) => !timeline.had({ node, kind: 'byzantine' });
    return (
      copied.size > 0 &&
      (timeline.inForce.some(({ fault }) => fault.kind === 'byzantine') || [...copied].some(isTurning))
    );
  }

  /**
   * By how much a limit on an outage grows. Each traitor may lead in turn and must be deposed, and each change of leader
   * may double the timeout.
   */
  get slowdown(): number {
    return 2 ** this.copied.size;
  }

  /** Why the cluster may be unhealthy although no fault is in force: "n2 crashed". */
  get whyUnhealthy(): string | undefined {
    const [node] = this.crashed;
    return node === undefined ? this.unconfirmed : `${node} crashed`;
  }

  /** The faults that were injected and not healed. */
  inForce(): FaultEvent[] {
    return this.timeline.inForce.map(({ inject }) => inject);
  }

  /** The faults in force, plus the removals after which the harness gave up adding the nodes back. */
  unhealed(): FaultEvent[] {
    return [...this.abandoned, ...this.inForce()];
  }

  /** Whether every fault so far is healed. */
  get isCalm(): boolean {
    return this.abandoned.length + this.timeline.inForce.length === 0;
  }

  /**
   * The time from which healed faults can no longer affect a real machine. A fault may have effects after its heal for
   * as long as it lasted, because TCP has backed off exponentially and nodes must catch up.
   */
  get settledUs(): Micros {
    return this.unsettled.untilUs;
  }

  /**
   * How much of this interval the harness or a node spent waiting for an overloaded machine. Always 0 in virtual time.
   */
  lostUs(fromUs: Micros, toUs: Micros): Micros {
    let sumUs = 0;
    for (const { sinceUs, timeUs, lostUs } of this.lags) {
      const sharedUs = Math.min(toUs, timeUs) - Math.max(fromUs, sinceUs);
      if (sharedUs > 0) sumUs += (lostUs * sharedUs) / (timeUs - sinceUs);
    }
    return Math.round(sumUs);
  }

  /** The length of this interval minus {@link lostUs}. */
  usableUs(fromUs: Micros, toUs: Micros): Micros {
    return toUs - fromUs - this.lostUs(fromUs, toUs);
  }

  private observeFault(event: FaultEvent): void {
    const { id, phase, fault, probe, timeUs, beganUs = 0 } = event;
    this.before = { changedUs: this.changedUs, wasCalm: this.inForce().length === 0, whyUnhealthy: this.whyUnhealthy };
    this.changedUs = timeUs;
    this.kinds.add(fault.kind);
    this.timeline.observe(event);
    if (leavesNodesRemoved(event)) this.abandoned.push(event);
    if (isRestartNemesis(event.nemesis) && phase === 'inject')
      for (const node of nodesOf(fault)) this.crashed.delete(node);
    const forgets = this.promise?.durable === false || this.recoversFromPeers;
    if ((hasTrait(fault.kind, 'may-crash') || hasTrait(fault.kind, 'restarts')) && forgets)
      for (const node of nodesOf(fault)) this.forgetful.add(node);
    // Nobody expects a traitor to come back.
    if (phase === 'heal' && !probe.confirmed && fault.kind !== 'byzantine' && !affectsOnlyNodes(this.copied, fault)) {
      this.unconfirmed ??= `Assay could not confirm the end of ${fault.kind}`;
      this.hasUnhealedLinks ||= 'links' in fault;
      if (fault.kind === 'slow-apply') for (const node of fault.nodes) this.slowMachines.add(node);
    }
    if (hasTrait(fault.kind, 'kills')) for (const node of nodesOf(fault)) this.slowMachines.delete(node);

    const { fromUs, untilUs } = this.unsettled;
    const sinceUs = Math.min(this.disturbedUs.get(id) ?? beganUs, beganUs < untilUs ? fromUs : beganUs);
    this.disturbedUs.set(id, sinceUs);
    if (phase === 'heal')
      this.unsettled = { fromUs: sinceUs, untilUs: timeUs + Math.min(timeUs - sinceUs, LONGEST_AFTERMATH_US) };
  }
}

/** Whether the harness has given up adding removed nodes back. Such "outsiders" no longer count towards a quorum. */
export function leavesNodesRemoved({ phase, probe, fault }: FaultEvent): boolean {
  return phase === 'heal' && !probe.confirmed && fault.kind === 'remove-member';
}
