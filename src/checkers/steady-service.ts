import type { Anomaly, Checker, CheckResult } from '../contracts/checker.js';
import { LEADER_WORDS, type NodeWords } from '../contracts/node-words.js';
import type { Steadiness } from '../contracts/steadiness.js';
import type { RunEvent, StatusEvent } from '../history/events.js';
import { count, enumerated } from '../kernel/count.js';
import type { NodeId } from '../kernel/ids.js';
import { formatDuration, type Micros, msFromUs, showTime, usFromMs } from '../kernel/units.js';
import { type Service, serviceOf } from './availability.js';
import { LeaderChanges } from './evidence/leader-changes.js';
import { HealthyQuorum } from './healthy-quorum.js';
import { leavesLinksUnhealed } from './unhealed-links.js';

export interface SteadyServiceOptions extends Steadiness {
  readonly nodes: readonly NodeId[];
  readonly operationTimeoutMs: number;
  readonly words?: NodeWords | undefined;
}

/**
 * The limits, in elections. Correct protocols stay far below them: in two hours of undisturbed time, no leader that had served
 * clients for half an election was replaced, and two leader changes in a row were the most.
 */
const ELECTIONS = {
  /** Time for which a leader must have served clients without a pause before its replacement counts as needless. */
  served: 2,
  /** Number of leader changes between two changes of the faults. */
  inARow: 5,
  /** Time until clients are served again, besides the time limit of one operation. */
  outage: 3,
} as const;

/**
 * Time after which the harness surely knows of a new leader. It asks each node every 250 ms, which is long compared with the
 * shortest elections.
 */
const KNOWN_AFTER_US = usFromMs(600);

/** Time that a client gives a node that does not answer, before it asks the next one. It may meet all silent nodes twice. */
const SILENT_NODE_MS = 200;

/** A time in which no fault began or ended, and a quorum of healthy nodes was connected. */
interface CalmPeriod {
  readonly fromUs: Micros;
  readonly quorum: readonly NodeId[];
  /** Since when clients have been served without a pause, and when they were served last. */
  servedFromUs: Micros;
  servedUs: Micros;
  /** False as long as earlier faults may still delay the next election. */
  countsOutages: boolean;
  readonly changes: { readonly timeUs: Micros; readonly leader: NodeId }[];
  /** For each kind of operation: the first invocation since one last succeeded. */
  readonly waitingUs: Map<Service, Micros>;
}

/**
 * Checks what clients get while a minority is down or cut off: the others must serve them and keep their leader. It judges
 * only while no fault begins or ends, because every such change may cost an election.
 */
export function steadyService(options: SteadyServiceOptions): Checker {
  return new SteadyServiceChecker(options);
}

class SteadyServiceChecker implements Checker {
  readonly name = 'steady-service';
  readonly reads = 'history';
  private readonly healthy: HealthyQuorum;
  private readonly leaders = new LeaderChanges();
  private readonly words: NodeWords;
  private readonly electionUs: Micros;
  private readonly outageUs: Micros;
  private readonly backsOff: boolean;
  /** For each kind of operation: how many are in progress, and when the last one ended. */
  private readonly attempts: Readonly<Record<Service, { open: number; endedUs: Micros }>> = {
    read: { open: 0, endedUs: 0 },
    update: { open: 0, endedUs: 0 },
  };
  private period: CalmPeriod | undefined;
  /** Whether clients work and no node has crashed. */
  private judging = false;
  /** Whether the load has ended, and with it all faults. */
  private hasEnded = false;
  /** When clients were served last, also while nothing was judged. */
  private servedUs: Micros = 0;
  /** Violations, unless it turns out that a fault had begun by then. */
  private anomalies: Anomaly[] = [];
  /** The periods that have ended. */
  private judged: { readonly fromUs: Micros; readonly untilUs: Micros }[] = [];
  private longestWaitUs: Micros = 0;

  constructor(options: SteadyServiceOptions) {
    const { nodes, quorum, electionMs, backsOff = false, operationTimeoutMs, words = LEADER_WORDS } = options;
    this.healthy = new HealthyQuorum(nodes, quorum);
    this.words = words;
    this.electionUs = usFromMs(electionMs);
    const searchMs = Math.max(operationTimeoutMs, nodes.length * SILENT_NODE_MS);
    this.outageUs = usFromMs(searchMs) + ELECTIONS.outage * this.electionUs;
    this.backsOff = backsOff;
  }

  observe(event: RunEvent): void {
    switch (event.kind) {
      case 'phase':
        this.endPeriod(event.timeUs);
        this.judging = event.phase === 'load';
        this.hasEnded = event.phase === 'heal' || this.hasEnded;
        this.servedUs = event.timeUs;
        this.beginPeriod(event.timeUs);
        break;
      case 'crash':
        this.endPeriod(event.timeUs);
        this.judging = false;
        break;
      case 'fault':
        // Histories of older versions do not say when the fault began, so what was before it does not count.
        this.endPeriod(event.beganUs ?? 0);
        if (leavesLinksUnhealed(event)) this.judging = false;
        this.forgetSince(event.beganUs ?? 0);
        this.healthy.observe(event);
        this.beginPeriod(event.timeUs, event.beganUs);
        break;
      case 'status':
        this.observeStatus(event);
        break;
      case 'invoke':
        this.observeInvocation(serviceOf(event), event.timeUs);
        break;
      case 'ok':
      case 'fail':
      case 'info': {
        const service = serviceOf(event);
        this.attempts[service].open--;
        this.attempts[service].endedUs = event.timeUs;
        // A node that refuses an operation, such as a cas of another value, serves its client too.
        const isServed = event.kind === 'ok' || (event.kind === 'fail' && event.node !== undefined);
        if (isServed) this.observeAnswer(service, event.timeUs);
        break;
      }
      default:
        break;
    }
  }

  conclude(): CheckResult {
    const [first] = this.anomalies;
    const judgedUs = this.judged.reduce((sum, { fromUs, untilUs }) => sum + untilUs - fromUs, 0);
    const facts = { judgedMs: msFromUs(judgedUs), longestWaitMs: msFromUs(this.longestWaitUs) };
    const base = { checker: this.name, facts, anomalies: this.anomalies };
    if (first && !this.hasEnded) {
      // The event of a fault comes late, so a fault may have been the cause.
      const summary =
        'The run was interrupted, so it is not known whether a fault had begun when clients were not served well.';
      return { ...base, verdict: 'unknown', summary, anomalies: [] };
    }
    if (first) return { ...base, verdict: 'invalid', summary: `${first.title}.` };
    const summary =
      judgedUs === 0
        ? 'Faults changed so often that no healthy majority was ever left alone.'
        : `For ${formatDuration(judgedUs)} a healthy majority was left alone. It served clients and kept its ${this.words.leader}.`;
    return { ...base, verdict: 'valid', summary };
  }

  /** @param disturbedUs when the change began with which the period begins */
  private beginPeriod(fromUs: Micros, disturbedUs = fromUs): void {
    const quorum = this.judging ? this.healthy.find() : undefined;
    if (!quorum) return;
    const served = { servedFromUs: fromUs, servedUs: fromUs };
    const countsOutages = !this.backsOff || disturbedUs - this.servedUs <= this.electionUs;
    this.period = { fromUs, quorum, ...served, countsOutages, changes: [], waitingUs: new Map() };
  }

  private endPeriod(untilUs: Micros): void {
    const { period } = this;
    this.period = undefined;
    if (!period || untilUs <= period.fromUs) return;
    for (const service of period.waitingUs.keys()) {
      const { open, endedUs } = this.attempts[service];
      this.endWait(period, service, open > 0 ? untilUs : Math.min(untilUs, endedUs));
    }
    this.judged.push({ fromUs: period.fromUs, untilUs });
  }

  /** Takes back what was found after a fault began. Its event comes only once a probe has confirmed the fault, which may take long. */
  private forgetSince(beganUs: Micros): void {
    this.anomalies = this.anomalies.filter(({ toUs = 0 }) => toUs <= beganUs);
    this.judged = this.judged
      .filter(({ fromUs }) => fromUs < beganUs)
      .map(({ fromUs, untilUs }) => ({ fromUs, untilUs: Math.min(untilUs, beganUs) }));
  }

  private observeInvocation(service: Service, timeUs: Micros): void {
    const { period } = this;
    const attempts = this.attempts[service];
    // Without an attempt, nobody knows whether the cluster would have served it. So the wait begins anew.
    const hasPaused = attempts.open === 0 && timeUs - attempts.endedUs > this.electionUs;
    attempts.open++;
    if (!period?.countsOutages) return;
    if (hasPaused) this.endWait(period, service, attempts.endedUs);
    if (!period.waitingUs.has(service)) period.waitingUs.set(service, timeUs);
  }

  private observeAnswer(service: Service, timeUs: Micros): void {
    const { period } = this;
    this.servedUs = timeUs;
    if (!period) return;
    period.countsOutages = true;
    if (timeUs - period.servedUs > this.electionUs / 4) period.servedFromUs = timeUs;
    period.servedUs = timeUs;
    this.endWait(period, service, timeUs);
  }

  private endWait(period: CalmPeriod, service: Service, untilUs: Micros): void {
    const sinceUs = period.waitingUs.get(service);
    if (sinceUs === undefined) return;
    period.waitingUs.delete(service);
    const waitUs = untilUs - sinceUs;
    this.longestWaitUs = Math.max(this.longestWaitUs, waitUs);
    if (waitUs <= this.outageUs) return;
    this.anomalies.push({
      kind: 'outage',
      title: `no ${service} succeeded from ${showTime(sinceUs)} to ${showTime(untilUs)}, although ${enumerated(period.quorum)} were healthy and connected`,
      story: [
        this.calmSince(period),
        `${showTime(sinceUs)}: a client invoked the first ${service} that was not served.`,
        `${showTime(untilUs)}: after ${formatDuration(waitUs)}, still no ${service} had succeeded. The limit is ${formatDuration(this.outageUs)}.`,
      ],
      operations: [],
      nodes: period.quorum,
      fromUs: sinceUs,
      toUs: Math.min(untilUs, sinceUs + this.outageUs),
    });
  }

  private observeStatus(event: StatusEvent): void {
    const { timeUs, node, status } = event;
    const before = this.leaders.changes;
    this.leaders.observe(event, 'load');
    const { period } = this;
    if (!period || this.leaders.changes === before) return;
    const leader = status.role === 'leader' ? node : (status.leader ?? node);
    const lastUs = period.changes.at(-1)?.timeUs ?? period.fromUs;
    period.changes.push({ timeUs, leader });
    const servedFromUs = Math.max(lastUs, period.servedFromUs);
    const isNeedless = period.servedUs - servedFromUs > ELECTIONS.served * this.electionUs + KNOWN_AFTER_US;
    if (isNeedless) this.anomalies.push(this.needlessChange(period, leader, servedFromUs, timeUs));
    else if (period.changes.length === ELECTIONS.inARow) this.anomalies.push(this.tooManyChanges(period, timeUs));
  }

  private needlessChange(period: CalmPeriod, leader: NodeId, servedFromUs: Micros, timeUs: Micros): Anomaly {
    const { words } = this;
    return {
      kind: 'needless-leader-change',
      title: `${leader} became ${words.leader} at ${showTime(timeUs)} without need: ${enumerated(period.quorum)} were healthy and connected, and served clients`,
      story: [
        this.calmSince(period),
        `${showTime(servedFromUs)} to ${showTime(period.servedUs)}: clients were served without a pause, so there was a working ${words.leader}.`,
        `${showTime(timeUs)}: ${leader} is the ${words.leader} of a new ${words.term}.`,
      ],
      operations: [],
      nodes: period.quorum,
      fromUs: servedFromUs,
      toUs: timeUs,
    };
  }

  private tooManyChanges(period: CalmPeriod, timeUs: Micros): Anomaly {
    const { words } = this;
    return {
      kind: 'leader-churn',
      title: `${count(period.changes.length, words.change)} from ${showTime(period.fromUs)} to ${showTime(timeUs)}, although ${enumerated(period.quorum)} were healthy and connected`,
      story: [
        this.calmSince(period),
        ...period.changes.map(
          (each) => `${showTime(each.timeUs)}: ${each.leader} is the ${words.leader} of a new ${words.term}.`,
        ),
      ],
      operations: [],
      nodes: period.quorum,
      fromUs: period.fromUs,
      toUs: timeUs,
    };
  }

  private calmSince({ fromUs, quorum }: CalmPeriod): string {
    return `From ${showTime(fromUs)} on, ${enumerated(quorum)} were healthy and connected, and no fault began or ended.`;
  }
}
