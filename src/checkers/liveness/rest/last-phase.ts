import type { NodeWords } from '../../../core/contracts/node-words.js';
import type { QuiescenceEvent } from '../../../core/history/liveness-events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import { readOrUpdateOf } from '../availability.js';
import type { CatchUpChecker } from '../catch-up.js';
import type { FarBehindChecker } from '../far-behind.js';
import type { HealthTracker } from '../health.js';
import type { AbsentNodes, NodesReturnGoal } from './absent-nodes.js';
import { Convergence } from './convergence.js';
import { IdleRequestChecker, type IdleRequestOptions } from './idle-requests.js';
import type { MembershipEvidence } from './members.js';
import { catchUpGoal, farBehindGoal, lateCatchUpGoal, rejoinGoal } from './node-goals.js';
import type { ConvergenceGoal } from './pending.js';
import {
  anyUpdateGoal,
  everyKindSucceeds,
  type IsOverdue,
  retryGoal,
  writingTransactionGoal,
} from './service-goals.js';
import { SettledGoal, type SettledOptions } from './settled.js';
import type { StandstillDetector } from './standstill.js';
import { LatestStatuses } from './statuses.js';
import { UNCONDITIONAL_OPERATIONS, type UnservedOperations } from './unserved.js';

/**
 * How long a correct cluster may need in virtual time to serve again, once faults and load have ended and it has
 * drained its backlog.
 */
const VIRTUAL = {
  leastUs: usFromMs(300_000),
  /**
   * A multiple of the run's length. With exponential backoff, a timeout may have grown as long as the run, and it may
   * expire several times.
   */
  runs: 4,
  elections: 10,
  mostBacklogUs: usFromMs(6 * 3_600_000),
} as const;

/**
 * The limit of the whole search for convergence, in the longest waits for one goal and in elections. Each goal has its
 * own time, and a node that catches up gets more with each step, so without it the phase could go on for days.
 */
const WHOLE = {
  waits: 2,
  elections: 50,
  /** The share of it for which Assay waits for a node that may be far behind. */
  farBehind: 0.75,
} as const;

/** The longest wait in real time, even if the machine stays overloaded. */
const MOST_REAL_US = usFromMs(60_000);

/** What the run has shown when its last phase begins. */
export interface RunSoFar
  extends Pick<SettledOptions, 'leader' | 'electionUs' | 'meanLeadUs' | 'mayStayDown' | 'traitors'>,
    IdleRequestOptions {
  /** Without those that have had a twin or amnesia. */
  readonly nodes: readonly NodeId[];
  readonly words: NodeWords;
  readonly virtualTime: boolean;
  /** Whether the nodes are guests of the simulator. A second of theirs may cost a real one. Default: false. */
  readonly hasGuests?: boolean;
  readonly recoveryMs: number;
  readonly operationTimeoutMs: number;
  readonly health: HealthTracker;
  readonly unserved: UnservedOperations;
  readonly members: MembershipEvidence;
  /** Only in virtual time, where no busy machine can delay a start. */
  readonly absentNodes?: AbsentNodes | undefined;
  /** Only for guests, whose waiting is costly. */
  readonly standstill?: StandstillDetector | undefined;
  /**
   * Whether a liveness rule is already violated. The phase then only determines whether the cluster is stuck or merely
   * slow.
   */
  readonly wasSlow: boolean;
  /**
   * Whether the workload is built in, so that it is known which operations must succeed. A correct cluster may always
   * refuse an operation of a user's workload, such as a write to a read-only key.
   */
  readonly knowsOperations: boolean;
  /** Whether the system promises to answer lone requests. */
  readonly promisesLoneRequests: boolean;
  /** Whether the history shows that the cluster recovered. */
  readonly hasRecovered: boolean;
  /** Why the nodes cannot be expected to agree. */
  readonly excuse: string | undefined;
  /** `waited` is true if the run already waited for the nodes to catch up before this phase. */
  readonly catchUp: { readonly rule: CatchUpChecker; readonly waited: boolean } | undefined;
  /** Undefined if the nodes report no status. */
  readonly farBehind?: FarBehindChecker | undefined;
}

/** Judges the last phase of a run: the faults are healed, the load has ended, and the cluster must converge. */
export class LastPhaseChecker {
  readonly statuses: LatestStatuses;
  readonly convergence: Convergence;
  readonly loneRequests: IdleRequestChecker;
  /** Undefined if the nodes need not agree. */
  readonly settled: SettledGoal | undefined;
  private readonly comeback: NodesReturnGoal | undefined;
  /** The nodes that served an update. */
  readonly serving = new Set<NodeId>();
  /** When the latest unsuccessful operation was invoked. */
  unservedUs: Micros = 0;
  /** Whether an operation had an unknown outcome, as on a node that is overloaded. */
  hadTimeouts = false;
  end: Extract<QuiescenceEvent, { kind: 'rested' }> | undefined;
  private nowUs: Micros;

  constructor(
    readonly run: RunSoFar,
    readonly startUs: Micros,
  ) {
    this.nowUs = startUs;
    this.statuses = new LatestStatuses(run.nodes);
    this.loneRequests = new IdleRequestChecker(this.statuses, run);
    this.comeback = run.absentNodes?.goal(this.statuses, startUs);
    const mustAgree = !run.wasSlow && run.excuse === undefined;
    this.settled = mustAgree ? new SettledGoal(run.health, run.members, this.statuses, run, this.comeback) : undefined;
    this.convergence = new Convergence(run.wasSlow ? this.goalsIfSlow() : this.goals());
  }

  /** When the harness stops asking whether the cluster has converged. */
  get deadlineUs(): Micros {
    const { virtualTime, nodes, operationTimeoutMs, electionUs } = this.run;
    const realUs = MOST_REAL_US + (nodes.length + 1) * usFromMs(operationTimeoutMs) + this.startUs;
    const [fromUs, waitUs] = virtualTime ? [this.drainedUs, this.virtualWaitUs] : [this.startUs, realUs];
    return Math.max(fromUs + WHOLE.waits * waitUs, this.comeback?.untilUs ?? 0) + WHOLE.elections * electionUs;
  }

  /** Whether the nodes are to be polled after each failure, because their statuses may prove a standstill. */
  get watchesStandstill(): boolean {
    const { wasSlow, excuse, standstill } = this.run;
    return wasSlow && excuse === undefined && standstill?.applies === true;
  }

  observe(event: QuiescenceEvent): void {
    const { standstill, farBehind } = this.run;
    this.nowUs = event.timeUs;
    standstill?.observe(event);
    if (event.kind === 'asked' && event.answer.type === 'ok') farBehind?.countOperation();
    if (event.kind === 'statuses') {
      this.statuses.update(event.changed);
      if (farBehind && this.settled) this.statuses.tell(farBehind, event.timeUs);
    } else if (event.kind === 'rested') this.end = event;
    else if (event.kind === 'asked') {
      const { answer, operation, sinceUs } = event;
      this.hadTimeouts ||= answer.type === 'info';
      if (answer.type !== 'ok') this.unservedUs = sinceUs;
      else if (answer.node !== undefined && readOrUpdateOf(operation) === 'update') this.serving.add(answer.node);
    }
    this.convergence.observe(event);
    this.loneRequests.observe(event);
  }

  private goals(): ConvergenceGoal[] {
    const { unserved, virtualTime, knowsOperations, hasRecovered, catchUp, farBehind, electionUs } = this.run;
    const { settled, statuses, patience, mayStillRecover, startUs } = this;
    const farUs = (): Micros => startUs + WHOLE.farBehind * (this.deadlineUs - startUs);
    // Repeat the unserved operations only in the simulator: a real server may rightly refuse a duplicate, such as a row
    // whose key already exists.
    const repeats = virtualTime && (knowsOperations || !hasRecovered);
    const operations = repeats ? unserved.operations().filter(({ f }) => UNCONDITIONAL_OPERATIONS.has(f)) : [];
    return [
      ...operations.map((operation) => retryGoal(operation, patience)),
      ...(hasRecovered ? everyKindSucceeds(unserved.kinds, { patience, electionUs, knowsOperations }) : []),
      ...(hasRecovered && knowsOperations && unserved.areWritesRefused
        ? [writingTransactionGoal((sinceUs, nowUs) => patience(sinceUs, nowUs) && !mayStillRecover(nowUs))]
        : []),
      ...(settled && catchUp && !catchUp.waited ? [catchUpGoal(catchUp.rule, statuses)] : []),
      // The first includes the second.
      ...[settled ?? this.comeback ?? []].flat(),
      ...(settled && farBehind ? [farBehindGoal(farBehind, () => this.nowUs, farUs)] : []),
    ];
  }

  private goalsIfSlow(): ConvergenceGoal[] {
    const { unserved, catchUp, standstill } = this.run;
    const { statuses, patience } = this;
    const forService: IsOverdue = (sinceUs, nowUs) =>
      patience(sinceUs, nowUs) || (this.watchesStandstill && standstill?.isProven(sinceUs) === true);
    const rule = catchUp?.waited ? catchUp.rule : undefined;
    return [
      // Check the lagging nodes before any new update is sent. An update would hide a node that catches up only when
      // there is new traffic.
      ...(rule?.leftBehind().length ? [lateCatchUpGoal(rule, statuses, patience)] : []),
      ...unserved.operations().map((operation) => retryGoal(operation, forService)),
      ...(unserved.hadUpdates ? [anyUpdateGoal(forService)] : []),
      ...(rule ? [lateCatchUpGoal(rule, statuses, patience)] : []),
      ...(rule?.notAdded() ?? []).map((node) => rejoinGoal(node, statuses, patience)),
    ];
  }

  /**
   * When a correct cluster has worked off its backlog, in virtual time. The estimate grows with each operation that a
   * dead cluster leaves unanswered, so guests get no more time for it than their history took.
   */
  private get drainedUs(): Micros {
    const { hasGuests, unserved } = this.run;
    return this.startUs + Math.min(hasGuests ? this.startUs : VIRTUAL.mostBacklogUs, unserved.backlogUs);
  }

  private get virtualWaitUs(): Micros {
    return Math.max(VIRTUAL.leastUs, VIRTUAL.runs * this.startUs, VIRTUAL.elections * this.run.electionUs);
  }

  private readonly mayStillRecover = (nowUs: Micros): boolean => {
    const { health, unserved, recoveryMs } = this.run;
    return health.usableUs(unserved.recoveryUs, nowUs) < usFromMs(recoveryMs);
  };

  /**
   * Decides when to stop waiting. Virtual time is cheap, so the limit is generous. In real time, the limit is extended
   * by the time that the machine has lost.
   */
  private readonly patience: IsOverdue = (sinceUs, nowUs) => {
    const { nodes, virtualTime, unserved, health, recoveryMs, operationTimeoutMs, wasSlow } = this.run;
    if (virtualTime) return nowUs >= Math.max(sinceUs, this.drainedUs) + this.virtualWaitUs;
    const isPastLimit = !wasSlow || health.usableUs(unserved.recoveryUs, this.unservedUs) > 1.1 * usFromMs(recoveryMs);
    // After timeouts, allow one operation timeout for each node, plus one. The client may time out at every follower
    // before it finds the leader.
    const askingUs = (this.hadTimeouts && !wasSlow ? nodes.length + 1 : 2) * usFromMs(operationTimeoutMs);
    return (isPastLimit && health.usableUs(sinceUs, nowUs) >= askingUs) || nowUs - sinceUs >= MOST_REAL_US + askingUs;
  };
}
