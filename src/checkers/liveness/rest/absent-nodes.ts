import type { FaultEvent, RunEvent } from '../../../core/history/events.js';
import type { QuiescenceEvent } from '../../../core/history/liveness-events.js';
import { enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { type FaultKind, nodesOf } from '../../../core/ports/faults.js';
import type { HealthTracker } from '../health.js';
import type { ConvergenceGoal, PendingRequest, UnmetGoal } from './pending.js';
import type { LatestStatuses } from './statuses.js';

const STAYED_DOWN = 'stayed-down';

/** The wait is at least this long, and this many times as long as the cluster's first start. */
const LEAST = { us: usFromMs(120_000), starts: 4 } as const;

/** After a larger jump of a clock, nobody waits for a node that may be waiting for that clock. */
const LONGEST_JUMP_US = usFromMs(300_000);

const POLL_US = usFromMs(1000);

/** After these, a correct node may refuse to serve until an operator acts: it has seen damage, or is no member. */
const MAY_REFUSE: readonly FaultKind[] = ['bit-flip', 'disk-unreadable', 'disk-error', 'remove-member'];

export interface AbsenceOptions {
  /** The longest of the run's limits for a start and for a recovery. */
  readonly limitMs: number;
  /** The faults that the system is not designed to survive. */
  readonly unsurvivable: readonly string[];
}

/** Follows the history, to know the nodes that were up before a fault stopped them, and have not been up since. */
export class AbsentNodes {
  private readonly wereUp = new Set<NodeId>();
  /** For each absent node, the first heal after which it should have come back. */
  private readonly heals = new Map<NodeId, FaultEvent>();
  private readonly mayRefuse = new Set<NodeId>();
  private firstStartUs: Micros = 0;
  private jumpUs: Micros = 0;

  constructor(
    private readonly health: HealthTracker,
    private readonly options: AbsenceOptions,
  ) {}

  observe(event: RunEvent): void {
    if (event.kind === 'phase' && event.phase === 'load') this.firstStartUs = event.timeUs;
    else if (event.kind === 'fault') this.observeFault(event);
    else if (event.kind === 'status' && event.status.up) {
      this.wereUp.add(event.node);
      this.heals.delete(event.node);
      this.mayRefuse.delete(event.node);
    } else if (event.kind === 'note' && event.excuse === 'no-member' && event.crash)
      this.mayRefuse.add(event.crash.node);
  }

  /** Undefined if no node is absent, or if a correct one might be. It may wait for a peer that has reason to stay away. */
  goal(statuses: LatestStatuses, nowUs: Micros): NodesReturnGoal | undefined {
    const { health, options, heals, jumpUs } = this;
    const isDisturbed = !health.isCalm || health.hasUnhealedLinks || health.crashed.size + health.traitors.size > 0;
    const isAllowed = [...health.kinds].some((kind) => options.unsurvivable.includes(kind));
    if (heals.size === 0 || isDisturbed || isAllowed || this.mayRefuse.size > 0 || jumpUs > LONGEST_JUMP_US)
      return undefined;
    // With exponential backoff, the next try may be as far off as the first lies back.
    const backoffUs = nowUs - Math.min(...[...heals.values()].map(({ beganUs = 0 }) => beganUs));
    const limitUs = Math.max(LEAST.us, LEAST.starts * this.firstStartUs, usFromMs(options.limitMs), backoffUs);
    return new NodesReturnGoal(new Map(heals), statuses, nowUs + limitUs + jumpUs);
  }

  private observeFault(event: FaultEvent): void {
    const { fault, phase } = event;
    if (fault.kind === 'clock-jump') this.jumpUs = Math.max(this.jumpUs, usFromMs(Math.abs(fault.byMs)));
    if (phase !== 'heal') return;
    for (const node of nodesOf(fault).filter((each) => this.wereUp.has(each))) {
      const wasStopped = hasTrait(fault.kind, 'takes-away') || hasTrait(fault.kind, 'restarts');
      // A node that a failed call has stopped is started again on a sound disk. Only then can that heal fail.
      const wasRestarted = fault.kind === 'disk-error' && !event.probe.confirmed;
      if (MAY_REFUSE.includes(fault.kind) && !wasRestarted) this.mayRefuse.add(node);
      else if ((wasStopped || wasRestarted) && !this.heals.has(node)) this.heals.set(node, event);
    }
  }
}

/** The goal that the absent nodes come back. */
export class NodesReturnGoal implements ConvergenceGoal {
  /** The time of the latest poll at which a node was still absent. */
  absentUs: Micros = 0;

  constructor(
    private readonly absent: Map<NodeId, FaultEvent>,
    private readonly statuses: LatestStatuses,
    readonly untilUs: Micros,
  ) {}

  observe({ kind, timeUs }: QuiescenceEvent): void {
    if (kind !== 'statuses') return;
    for (const node of this.absent.keys()) if (this.statuses.of(node).up) this.absent.delete(node);
    if (this.absent.size > 0) this.absentUs = timeUs;
  }

  pending(): PendingRequest | undefined {
    return this.absent.size === 0 || this.lack() ? undefined : { kind: 'statuses', pauseUs: POLL_US };
  }

  lack(): UnmetGoal | undefined {
    const [heal] = this.absent.values();
    if (!heal || this.absentUs < this.untilUs) return undefined;
    const { fault, timeUs, beganUs = timeUs } = heal;
    const nodes = [...this.absent.keys()];
    const said = `${enumerated(nodes)} had not come back ${formatDuration(this.absentUs - beganUs)} after the ${fault.kind} fault was healed at ${showTime(beganUs)}`;
    return { rule: STAYED_DOWN, weight: 'invalid', said, nodes };
  }
}
