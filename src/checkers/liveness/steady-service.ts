import { type Anomaly, type CheckResult, notChecked } from '../../core/contracts/checker.js';
import { NEEDS_LONG_FAULT } from '../../core/contracts/judged-properties.js';
import { LEADER_WORDS, type NodeWords } from '../../core/contracts/node-words.js';
import { claim } from '../../core/contracts/property.js';
import { OF_CLUSTER } from '../../core/contracts/property-catalogue.js';
import type { Steadiness } from '../../core/contracts/steadiness.js';
import type { CompletionEvent, ProcessId, RunEvent, StatusEvent } from '../../core/history/events.js';
import { isAside } from '../../core/history/events.js';
import { lifetimeMsOf } from '../../core/history/lifetime.js';
import { isNonFatalReport } from '../../core/history/sanitizer-reports.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { formatDuration, type Micros, msFromUs, showTime, usFromMs } from '../../core/kernel/units.js';
import type { Link } from '../../core/ports/faults.js';
import { LeaderChangeCounter } from '../common/leader-changes.js';
import { readOrUpdateOf } from './availability.js';
import { ElectionTimeMeter } from './election-clock.js';
import { ElectionTimes } from './election-times.js';
import type { HealthTracker } from './health.js';
import { LeaderlessMeter } from './leaderless.js';
import { MachineLagJudge } from './machine-lag.js';
import { resultOfFindings } from './pending-faults.js';
import type { ProgressRule } from './progress-rule.js';
import { healthyQuorum, type QuorumRule } from './quorum.js';
import { quorumMayNeedLink } from './tcp-waits.js';

export interface SteadyServiceOptions extends Steadiness, Pick<QuorumRule, 'servingAmong'> {
  readonly nodes: readonly NodeId[];
  readonly quorum: number;
  readonly operationTimeoutMs: number;
  /** How long a node may need to catch up, once a traitor has kept it in the dark. Default: 0. */
  readonly catchUpMs?: number | undefined;
  readonly words?: NodeWords | undefined;
  /** Whether the nodes ran on a real machine, which may delay them by itself. Default: false. */
  readonly isReal?: boolean;
  /**
   * Whether the clients may wait longer after each failed connection, as libraries do. They then come back up to twice as
   * late as the cluster. Default: false.
   */
  readonly clientsBackOff?: boolean;
  /** Whether the run has few operations and few statuses. Default: false. */
  readonly isLean?: boolean;
  /**
   * Whether `healed-majority` judges how soon a quorum serves after a heal. It is more patient, because the quorum may
   * need a node that must catch up first. Default: false.
   */
  readonly sparesHeals?: boolean;
  /** Whether nodes report the term of their last applied entry. Default: false. */
  readonly hidesTerms?: boolean;
}

/**
 * The limits, mostly as multiples of the election time. Correct protocols stay far below them. Measured over two hours
 * of undisturbed time, no leader was replaced once it had served clients for half an election time, and there were
 * never more than two leader changes in a row.
 */
const ELECTIONS = {
  /** Replacing a leader counts as needless once it has served clients continuously for this long. */
  served: 2,
  /** This many leader changes within one {@link CalmPeriod} are a violation. */
  inARow: 5,
  /** Time until clients must be served again, in addition to the timeout of one operation. */
  outage: 3,
} as const;

/** Wider limits for a real machine, where one thread of a server may stall without any sign. */
const REAL = {
  /** Factor for the longest outage. */
  outage: 2,
  /** This many needless leader changes within one {@link CalmPeriod} are a violation. */
  needless: 3,
} as const;

/**
 * Time after which the harness surely knows of a new leader. It polls each node every 250 ms, which is long compared
 * with the shortest elections.
 */
const KNOWN_AFTER_US = usFromMs(600);

/**
 * How long a client waits for an unresponsive node before it tries the next one. It may hit every unresponsive node
 * twice.
 */
const SILENT_NODE_MS = 200;

/** In a lean run, an outage counts only if this many operations began in it. Fewer may all have met a faulty node. */
const LEAST_LEAN_ATTEMPTS = 12;

/**
 * A kind of operation whose outages are measured separately, such as `read`. A sharded system also has one for each
 * key, such as `read of k3`.
 */
type Service = string;

/** How many operations of a kind are in progress, and when the last one ended. */
interface Attempts {
  open: number;
  /** How many began since the latest wait did. */
  inWait: number;
  /** What the {@link ElectionTimeMeter} read when that wait began. */
  electingUs: Micros;
  endedUs: Micros;
}

/** A time in which no fault began or ended, and a quorum of healthy nodes was connected. */
interface CalmPeriod {
  readonly fromUs: Micros;
  readonly quorum: readonly NodeId[];
  /**
   * Whether the leader must stay. False if other nodes can still reach the quorum, because one of them may then depose
   * its leader.
   */
  readonly keepsLeader: boolean;
  /** The longest outage that is allowed. */
  readonly outageUs: Micros;
  /** The start of the current stretch of uninterrupted service, and the time at which a client was last served. */
  servedFromUs: Micros;
  servedUs: Micros;
  /**
   * Whether outages are measured yet. False while the backoff from earlier faults may still delay the next election.
   */
  countsOutages: boolean;
  readonly isUnderFault: boolean;
  /** If the first wait for each kind of operation is not judged: the kinds that have been served. */
  readonly served: Set<Service> | undefined;
  readonly changes: { readonly timeUs: Micros; readonly leader: NodeId }[];
  needlessChanges: number;
  /** The failed reads since an operation succeeded, and when they first went on for longer than an outage may. */
  refusing?: { readonly fromUs: Micros; readonly untilUs: Micros } | undefined;
  refusedTooLongUs?: Micros;
  /** Undefined if the quorum may rightly stay without a leader for long, or its statuses may be late. */
  readonly leaderless: LeaderlessMeter | undefined;
  /** For each kind of operation: the latest invocation that the quorum left unserved. Only on a real machine. */
  readonly unservedUs: Map<Service, Micros>;
  /** For each kind of operation: the time of the first invocation since its last success. */
  readonly waitingUs: Map<Service, Micros>;
}

/**
 * Checks the service while a minority is down or cut off: the remaining nodes must serve clients and keep their leader.
 * It judges only periods in which no fault begins or ends, because each such event may cost an election. On a real
 * machine it also needs evidence that the machine kept up: see {@link MachineLagJudge}.
 */
export function steadyService(health: HealthTracker, options: SteadyServiceOptions): ProgressRule {
  return new SteadyServiceChecker(health, options);
}

/** The longest time for which a healthy majority of a cluster of this size may serve no read, or no update. */
export function longestOutageMs(
  {
    electionMs,
    operationTimeoutMs,
    isReal,
    clientsBackOff,
  }: Pick<SteadyServiceOptions, 'electionMs' | 'operationTimeoutMs' | 'isReal' | 'clientsBackOff'>,
  nodes: number,
): number {
  const searchMs = Math.max(operationTimeoutMs, nodes * SILENT_NODE_MS);
  return (searchMs + ELECTIONS.outage * electionMs) * (isReal ? REAL.outage : 1) * (clientsBackOff ? 2 : 1);
}

class SteadyServiceChecker implements ProgressRule {
  readonly name = 'steady-service';
  readonly reads = 'history';
  readonly class = 'liveness';
  private readonly rule: QuorumRule;
  private readonly toleratedStallUs: Micros;
  private readonly leaders = new LeaderChangeCounter();
  private readonly words: NodeWords;
  private readonly electionUs: Micros;
  private readonly outageUs: Micros;
  private readonly catchUpUs: Micros;
  private readonly backsOff: boolean;
  private readonly failedElections: number;
  private readonly hidesTerms: boolean;
  /** Only if elections may fail. */
  private readonly electionClock: ElectionTimeMeter | undefined;
  private readonly sparesHeals: boolean;
  private readonly settlesUs: Micros;
  private readonly isSharded: boolean;
  private readonly leastAttempts: number;
  private readonly judgesPartialPartitions: boolean;
  /**
   * Whether the operation timeout is too short for a client to find a key's leader. In a sharded system, it may have to
   * search for every operation.
   */
  private readonly isTooHasty: boolean;
  private readonly operationTimeoutUs: Micros;
  /** Undefined in the simulator. */
  private readonly machine: MachineLagJudge | undefined;
  private readonly elections: ElectionTimes | undefined;
  /** The times at which a stall ended a calm period. */
  private stallsUs: Micros[] = [];
  private readonly invokedUs = new Map<ProcessId, Micros>();
  /** The processes whose operation is meant to stay open. It neither waits for service, nor shows any. */
  private readonly lasting = new Set<ProcessId>();
  private readonly attempts = new Map<Service, Attempts>();
  private period: CalmPeriod | undefined;
  /** Whether the load is running and no node has crashed. */
  private judging = false;
  /** When a client was last served, including outside calm periods. */
  private servedUs: Micros = 0;
  /** Provisional violations. One is withdrawn if it turns out that a fault had already begun. */
  private anomalies: Anomaly[] = [];
  /** The periods that have ended. */
  private judged: { readonly fromUs: Micros; readonly untilUs: Micros; readonly period: CalmPeriod }[] = [];
  private longestWaitUs: Micros = 0;
  /** Since when TCP has been waiting, and for how long it had before. */
  private tcpSinceUs: Micros | undefined;
  private tcpWaitedUs: Micros = 0;
  private readonly roles = new Map<NodeId, StatusEvent['status']['role']>();

  constructor(
    private readonly health: HealthTracker,
    options: SteadyServiceOptions,
  ) {
    const { nodes, quorum, electionMs, backsOff = false, operationTimeoutMs, words = LEADER_WORDS } = options;
    this.rule = { nodes, quorum, servingAmong: options.servingAmong };
    this.words = words;
    this.electionUs = usFromMs(electionMs);
    // Cap the tolerated stall at half the operation timeout. Otherwise clients with a short timeout would give up
    // during stalls that the cluster itself tolerates.
    const toleratedStallMs = Math.min(options.toleratedStallMs ?? 0, operationTimeoutMs / 2);
    this.toleratedStallUs = usFromMs(toleratedStallMs);
    this.machine = options.isReal ? new MachineLagJudge(health, toleratedStallMs) : undefined;
    this.outageUs = usFromMs(longestOutageMs(options, nodes.length));
    this.catchUpUs = usFromMs(options.catchUpMs ?? 0);
    this.operationTimeoutUs = usFromMs(operationTimeoutMs);
    this.backsOff = backsOff || options.clientsBackOff === true;
    this.sparesHeals = options.sparesHeals === true;
    this.failedElections = options.failedElections ?? 0;
    this.hidesTerms = options.hidesTerms === true;
    if (this.failedElections > 0) this.electionClock = new ElectionTimeMeter(this.electionUs, this.hidesTerms);
    this.settlesUs = usFromMs(options.settlesMs ?? 0);
    this.leastAttempts = options.isLean ? LEAST_LEAN_ATTEMPTS : 0;
    this.isSharded = options.sharded === true;
    this.judgesPartialPartitions = options.partialPartitions === true && !options.isReal;
    const { slowElections } = options;
    const timesElections = slowElections !== undefined && !options.isReal && !options.isLean && !this.isSharded;
    this.elections = timesElections ? new ElectionTimes(health, this.electionUs, slowElections) : undefined;
    this.isTooHasty = this.isSharded && operationTimeoutMs < nodes.length * SILENT_NODE_MS;
  }

  observe(event: RunEvent): void {
    if (isAside(event)) return;
    if (this.machine) this.observeMachine(this.machine, event);
    this.observeTcp(event.timeUs);
    switch (event.kind) {
      case 'phase':
        this.endPeriod(event.timeUs);
        this.judging = event.phase === 'load' && !this.isTooHasty;
        this.servedUs = event.timeUs;
        this.beginPeriod(event.timeUs);
        break;
      case 'crash':
        if (isNonFatalReport(event)) break;
        this.endPeriod(event.timeUs);
        this.judging = false;
        break;
      case 'fault':
        // End the period when the fault began. Histories of older versions do not record `beganUs`, so everything
        // before the fault is discarded.
        this.endPeriod(event.beganUs ?? 0);
        if (this.health.hasUnhealedLinks) this.judging = false;
        this.forgetSince(event.beganUs ?? 0);
        this.beginPeriod(event.timeUs, event.beganUs);
        this.elections?.observeFault(
          event,
          this.period?.keepsLeader && !this.period.served ? this.period.quorum : undefined,
        );
        break;
      case 'status':
        if (!this.isSharded) this.observeStatus(event);
        this.elections?.observeStatus(event);
        break;
      case 'invoke':
        if (lifetimeMsOf(event) > 0) this.lasting.add(event.process);
        else for (const service of this.servicesOf(event)) this.observeInvocation(service, event.timeUs);
        break;
      case 'ok':
      case 'fail':
      case 'info': {
        if (this.lasting.delete(event.process)) break;
        const isServed = event.kind === 'ok' || this.isRefusal(event);
        for (const service of this.servicesOf(event)) {
          this.attemptsOf(service).open--;
          this.attemptsOf(service).endedUs = event.timeUs;
          if (isServed) this.observeAnswer(service, event.timeUs);
          else this.observeUnserved(service, event);
        }
        if (event.kind === 'fail' && isServed && this.period) this.observeRefusal(this.period, event);
        if (event.kind === 'fail' && event.f === 'read' && isServed) this.observeRefusedRead(event.timeUs);
        if (event.kind === 'ok' && this.period) this.observeSuccess(this.period, event.timeUs);
        break;
      }
      default:
        break;
    }
  }

  conclude(): CheckResult {
    const anomalies = this.anomalies.concat(this.elections?.anomaly(this.words) ?? []);
    const judgedUs = this.judged.reduce((sum, { fromUs, untilUs }) => sum + untilUs - fromUs, 0);
    const underFaultsUs = this.judged
      .map(({ fromUs, untilUs, period }) => ({ lengthUs: untilUs - fromUs, period }))
      .filter(({ lengthUs, period }) => period.isUnderFault && lengthUs > this.settlesUs + period.outageUs)
      .reduce((sum, { lengthUs }) => sum + lengthUs, 0);
    const facts = {
      judgedMs: msFromUs(judgedUs),
      judgedUnderFaultsMs: msFromUs(underFaultsUs),
      longestWaitMs: msFromUs(this.longestWaitUs),
      ...this.elections?.facts(),
      ...(this.machine && { stalls: this.stallsUs.length }),
    };
    const properties = [claim(OF_CLUSTER.service, underFaultsUs > 0 ? 1 : 0, 'run', NEEDS_LONG_FAULT)];
    const base = { checker: this.name, facts, anomalies, properties };
    if (anomalies.length > 0) return resultOfFindings(base, this.health, 'Service to clients was disrupted');
    const { length } = this.stallsUs;
    const ofTcp =
      this.tcpWaitedUs > 0
        ? ` For ${formatDuration(this.tcpWaitedUs)}, TCP was still waiting to retransmit, so that time was not checked.`
        : '';
    const stalls = length === 0 ? ofTcp : ` The machine or a node stalled ${count(length, 'time')}.`;
    const refused = this.judged.find(({ untilUs, period }) => (period.refusedTooLongUs ?? Infinity) <= untilUs)?.period;
    if (refused) {
      const summary = `By ${showTime(refused.refusedTooLongUs ?? 0)}, reads had failed and no operation had succeeded for over ${formatDuration(refused.outageUs)}, although ${enumerated(refused.quorum)} were healthy and connected. The clients may not have found the ${this.words.leader}.`;
      return { ...base, verdict: 'valid', caveat: 'warning', summary };
    }
    const unjudged = this.whyNotJudged();
    if (unjudged !== undefined) return { ...base, ...unjudged, summary: `${unjudged.summary}${stalls}` };
    const summary = `For ${formatDuration(judgedUs)} a healthy majority was undisturbed. ${this.whatHeld()}${stalls}`;
    return { ...base, verdict: 'valid', summary };
  }

  private whyNotJudged(): ReturnType<typeof notChecked> | undefined {
    const { machine, judged } = this;
    if (this.isTooHasty)
      return notChecked(
        'clients give up on an operation before they have had time to try every node; raise --operation-timeout',
      );
    if (machine && !machine.seesStalls)
      return notChecked(
        'the election timeout or --operation-timeout is so short that a brief stall of this machine could look like an outage of the cluster; raise these timeouts',
      );
    const lengthOf = ({ fromUs, untilUs }: (typeof judged)[number]) => untilUs - fromUs;
    const [longest] = judged.toSorted((left, right) => lengthOf(right) - lengthOf(left));
    const longestUs = longest ? lengthOf(longest) : 0;
    if (!longest || longestUs <= 0)
      return notChecked(`a healthy majority was never undisturbed${machine ? ' on a responsive machine' : ''}`);
    if (judged.every((each) => lengthOf(each) <= this.settlesUs + each.period.outageUs)) {
      const judgesLeaders =
        !machine && this.seesLeaders() && longestUs > Math.max(this.settlesUs, this.needlessAfterUs());
      const kept = judgesLeaders ? ` No working ${this.words.leader} was replaced in those periods.` : '';
      const summary = `Outages were not checked: that requires ${formatDuration(this.settlesUs + longest.period.outageUs)} in which no fault changes${machine ? ' and nothing stalls' : ''}, and the longest such period was ${formatDuration(longestUs)}.${kept}`;
      return { ...notChecked('no fault lasted long enough'), summary };
    }
    const wasServed = judged.some(({ period }) => period.servedUs > period.fromUs);
    return wasServed ? undefined : notChecked('no operation succeeded while a healthy majority was undisturbed');
  }

  private whatHeld(): string {
    const { words, judged } = this;
    const seesLeaders = this.seesLeaders();
    if (this.machine) return `Outages ${seesLeaders ? `and ${words.change}s ` : ''}stayed within their limits.`;
    if (!seesLeaders) return 'The majority served clients.';
    const changed = judged.some(({ untilUs, period }) => period.changes.some(({ timeUs }) => timeUs <= untilUs));
    return `The majority served clients and ${changed ? `replaced no working ${words.leader}` : `kept its ${words.leader}`}.`;
  }

  private seesLeaders(): boolean {
    return this.leaders.known && this.judged.every(({ period }) => period.keepsLeader);
  }

  private needlessAfterUs(): Micros {
    return ELECTIONS.served * this.electionUs + KNOWN_AFTER_US;
  }

  private waitsForTcp(nowUs: Micros): boolean {
    const { health, rule, roles } = this;
    if (nowUs >= health.tcp.untilUs) return false;
    const found = healthyQuorum(health, rule);
    // A node that can still reach the quorum may be its leader.
    const quorum = found?.isSealed ? found.nodes : rule.nodes;
    // A system that serves with a cut between two followers needs no connection between them.
    const sparesFollowers =
      this.judgesPartialPartitions && !health.promise && found?.nodes.some((node) => roles.get(node) === 'leader');
    const isSpare = ({ from, to }: Link): boolean =>
      from !== to && [from, to].every((node) => roles.get(node) === 'follower');
    return (
      nowUs <
      health.tcp.untilUsOn((link) => quorumMayNeedLink(quorum, rule.nodes, link) && !(sparesFollowers && isSpare(link)))
    );
  }

  /** A connection that resumes late is like a late heal: it may cost an election. */
  private observeTcp(nowUs: Micros): void {
    const { tcpSinceUs, judging } = this;
    if (judging && this.waitsForTcp(nowUs)) {
      this.tcpSinceUs ??= nowUs;
      this.endPeriod(nowUs);
    } else if (tcpSinceUs !== undefined) {
      this.tcpWaitedUs += nowUs - tcpSinceUs;
      this.tcpSinceUs = undefined;
      this.beginPeriod(nowUs);
    }
  }

  /**
   * Handles stalls of a real machine. A stall counts like a fault: it ends the calm period, and a new period begins
   * after it.
   */
  private observeMachine(machine: MachineLagJudge, event: RunEvent): void {
    const stalledUs = this.period && machine.stalledSince(this.period.quorum, event.timeUs);
    if (stalledUs !== undefined) {
      this.endPeriod(stalledUs);
      this.forgetSince(stalledUs);
      this.stallsUs.push(event.timeUs);
    }
    if (event.kind === 'invoke') this.invokedUs.set(event.process, event.timeUs);
    if (event.kind === 'fault') {
      // Forget the stalls seen since this fault began: a node that was being killed only looked stalled.
      this.stallsUs = this.stallsUs.filter((timeUs) => timeUs < (event.beganUs ?? 0));
      if (!event.probe.confirmed && !event.probe.accepted) this.judging = false;
    }
    if (event.kind === 'status') {
      machine.observeStatus(event);
      if (!this.period) this.beginPeriod(event.timeUs);
    }
  }

  /**
   * Whether a failure is a deliberate refusal, such as a `cas` that found another value. A refusal counts as service.
   * It is recognized as a prompt `fail` that names a node.
   *
   * Clients of real servers also report such failures after a timeout, or when the node has no leader. Only reads
   * reveal those cases, because a read is never refused. So on a real machine, a failed read does not count as a
   * refusal.
   */
  private isRefusal({ kind, f, node, process, timeUs }: CompletionEvent): boolean {
    if (this.machine && f === 'read') return false;
    const tookUs = timeUs - (this.invokedUs.get(process) ?? timeUs);
    return kind === 'fail' && node !== undefined && tookUs < this.operationTimeoutUs / 2;
  }

  private observeUnserved(service: Service, { node, process, timeUs }: CompletionEvent): void {
    const { period } = this;
    const invokedUs = this.invokedUs.get(process);
    if (!period || invokedUs === undefined) return;
    // Count the failure only if the request went to the quorum. If the completion names no node, assume so if it came
    // within twice the timeout. After that the harness abandons the client, which may have been holding a lock without
    // contacting any node.
    const askedQuorum =
      node === undefined ? timeUs - invokedUs < 2 * this.operationTimeoutUs : period.quorum.includes(node);
    if (askedQuorum) period.unservedUs.set(service, Math.max(invokedUs, period.unservedUs.get(service) ?? 0));
  }

  /** @param disturbedUs when the injection or heal that starts this period began */
  private beginPeriod(fromUs: Micros, disturbedUs = fromUs): void {
    const found = this.judging && this.tcpSinceUs === undefined ? healthyQuorum(this.health, this.rule) : undefined;
    const hasTraitors = this.health.copied.size > 0;
    if (!found || !(found.isAlone || this.judgesPartialPartitions || (hasTraitors && found.isSealed))) return;
    const { nodes: quorum, isAlone } = found;
    if (this.machine?.vouchesFor(quorum, fromUs) === false) return;
    const served = { servedFromUs: fromUs, servedUs: fromUs };
    const countsOutages = !(this.backsOff || hasTraitors) || disturbedUs - this.servedUs <= this.electionUs;
    const { electionUs, outageUs, failedElections, hidesTerms } = this;
    const limits = { electionUs, outageUs: outageUs + failedElections * electionUs, hidesTerms };
    this.period = {
      fromUs,
      quorum,
      keepsLeader: isAlone,
      isUnderFault: hasTraitors || this.health.inForce().length > 0,
      outageUs: hasTraitors ? this.health.slowdown * this.outageUs + this.catchUpUs : this.outageUs,
      ...served,
      countsOutages,
      served: this.sparesHeals && this.health.kinds.size > 0 ? new Set() : undefined,
      changes: [],
      needlessChanges: 0,
      leaderless:
        isAlone && !this.machine && !this.backsOff ? new LeaderlessMeter(quorum, this.roles, limits) : undefined,
      unservedUs: new Map(),
      waitingUs: new Map(),
    };
  }

  private endPeriod(untilUs: Micros): void {
    const { period } = this;
    this.period = undefined;
    if (!period || untilUs <= period.fromUs) return;
    for (const service of period.waitingUs.keys()) {
      const { open, endedUs } = this.attemptsOf(service);
      this.endWait(period, service, open > 0 ? untilUs : Math.min(untilUs, endedUs));
    }
    this.judged.push({ fromUs: period.fromUs, untilUs, period });
  }

  /**
   * Withdraws the violations and judged time since `beganUs`. This is needed because a fault is recorded only once its
   * probe has confirmed it, which may be long after it began.
   */
  private forgetSince(beganUs: Micros): void {
    this.anomalies = this.anomalies.filter(({ toUs = 0 }) => toUs <= beganUs);
    this.judged = this.judged
      .filter(({ fromUs }) => fromUs < beganUs)
      .map((each) => ({ ...each, untilUs: Math.min(each.untilUs, beganUs) }));
  }

  private servicesOf(operation: { readonly f: string; readonly key?: string }): Service[] {
    const kind = readOrUpdateOf(operation);
    return this.isSharded && operation.key !== undefined ? [kind, `${kind} of ${operation.key}`] : [kind];
  }

  private attemptsOf(service: Service): Attempts {
    return getOrAdd(this.attempts, service, () => ({ open: 0, inWait: 0, electingUs: 0, endedUs: 0 }));
  }

  private observeInvocation(service: Service, timeUs: Micros): void {
    const { period } = this;
    const attempts = this.attemptsOf(service);
    // Restart the measured wait if no client had a request in flight for longer than an election. It is unknown whether
    // the cluster would have served in that time.
    const hasPaused = attempts.open === 0 && timeUs - attempts.endedUs > this.electionUs;
    attempts.open++;
    if (!period?.countsOutages || period.served?.has(service) === false) return;
    if (timeUs < period.fromUs + this.settlesUs) return;
    if (hasPaused) this.endWait(period, service, attempts.endedUs);
    attempts.inWait = period.waitingUs.has(service) ? attempts.inWait + 1 : 1;
    if (period.waitingUs.has(service)) return;
    period.waitingUs.set(service, timeUs);
    attempts.electingUs = this.electionClock?.read(period.quorum, timeUs) ?? 0;
  }

  private observeAnswer(service: Service, timeUs: Micros): void {
    const { period } = this;
    this.servedUs = timeUs;
    if (!period) return;
    period.countsOutages = true;
    period.served?.add(service);
    this.endWait(period, service, timeUs);
  }

  /** A refusal is an answer, so it proves no outage. But nothing except refusals is no service either. */
  private observeRefusedRead(timeUs: Micros): void {
    const { period } = this;
    if (!period || timeUs < period.fromUs + this.settlesUs) return;
    const { refusing, outageUs } = period;
    // The cluster may have been able to serve while nobody asked.
    const fromUs = refusing && timeUs - refusing.untilUs <= outageUs / 2 ? refusing.fromUs : timeUs;
    period.refusing = { fromUs, untilUs: timeUs };
    if (timeUs - fromUs > outageUs) period.refusedTooLongUs ??= timeUs;
  }

  /** Followers refuse too. But if the statuses show that nobody leads, no client could have found a leader. */
  private observeRefusal(period: CalmPeriod, { node = '', timeUs }: CompletionEvent): void {
    if (!this.leaders.known || timeUs < period.fromUs + this.settlesUs) return;
    const overdue = period.leaderless?.observeRefusal(node, timeUs);
    if (!overdue) return;
    const { fromUs, limitUs } = overdue;
    const { leader } = this.words;
    this.anomalies.push({
      kind: 'outage',
      title: `${enumerated(period.quorum)} had no ${leader} from ${showTime(fromUs)} to ${showTime(timeUs)}, although they were healthy and connected`,
      story: [
        this.calmSince(period),
        `${showTime(fromUs)}: one of them refused a client, and none of them said that it was ${leader}.`,
        ...this.membersAt(period, timeUs),
        `${showTime(timeUs)}: after ${formatDuration(timeUs - fromUs)}, that was still so. The limit is ${formatDuration(limitUs)}.`,
      ],
      operations: [],
      nodes: period.quorum,
      fromUs,
      toUs: timeUs,
      waited: { fromUs, toUs: timeUs },
    });
  }

  /** Only a success shows a working leader. Nodes without one may refuse every request at once. */
  private observeSuccess(period: CalmPeriod, timeUs: Micros): void {
    if (timeUs - period.servedUs > this.electionUs / 4) period.servedFromUs = timeUs;
    period.servedUs = timeUs;
    period.refusing = undefined;
    period.leaderless?.reset();
  }

  private endWait(period: CalmPeriod, service: Service, untilUs: Micros): void {
    const sinceUs = period.waitingUs.get(service);
    if (sinceUs === undefined) return;
    period.waitingUs.delete(service);
    const waitUs = untilUs - sinceUs;
    const electingUs = (this.electionClock?.read(period.quorum, untilUs) ?? 0) - this.attemptsOf(service).electingUs;
    const outageUs = period.outageUs + Math.min(Math.max(0, electingUs), this.failedElections * this.electionUs);
    this.longestWaitUs = Math.max(this.longestWaitUs, waitUs);
    if (waitUs <= outageUs || this.attemptsOf(service).inWait < this.leastAttempts) return;
    // On a real machine, report the outage only if the quorum itself left a request unserved late in it. With few
    // clients, all of them may have spent that time on nodes that are cut off.
    if (this.machine && (period.unservedUs.get(service) ?? 0) < sinceUs + outageUs / REAL.outage) return;
    this.anomalies.push({
      kind: 'outage',
      title: `no ${service} succeeded from ${showTime(sinceUs)} to ${showTime(untilUs)}, although ${enumerated(period.quorum)} were healthy and connected`,
      story: [
        this.calmSince(period),
        `${showTime(sinceUs)}: a client invoked the first ${service} that was not served.`,
        ...this.membersAt(period, sinceUs + outageUs),
        `${showTime(untilUs)}: after ${formatDuration(waitUs)}, still no ${service} had succeeded. The limit is ${formatDuration(outageUs)}.`,
      ],
      operations: [],
      nodes: period.quorum,
      fromUs: sinceUs,
      toUs: Math.min(untilUs, sinceUs + outageUs),
      waited: { fromUs: sinceUs, toUs: untilUs },
      ...(this.machine && { late: { fromUs: sinceUs, toUs: untilUs, byUs: waitUs - outageUs } }),
    });
  }

  private observeStatus(event: StatusEvent): void {
    const { timeUs, node, status } = event;
    this.roles.set(node, status.role);
    this.period?.leaderless?.observeStatus(event);
    this.electionClock?.observe(event, this.period?.quorum ?? []);
    const before = this.leaders.changes;
    this.leaders.observe(event, 'load');
    const { period } = this;
    if (!period?.keepsLeader || this.leaders.changes === before) return;
    const leader = status.role === 'leader' ? node : (status.leader ?? node);
    const lastUs = period.changes.at(-1)?.timeUs ?? period.fromUs;
    period.changes.push({ timeUs, leader });
    const servedFromUs = Math.max(lastUs, period.servedFromUs);
    const hasSettled = period.servedUs > period.fromUs + this.settlesUs;
    const isNeedless = hasSettled && period.servedUs - servedFromUs > this.needlessAfterUs();
    if (isNeedless) period.needlessChanges++;
    const isOneTooMany = isNeedless && period.needlessChanges >= (this.machine ? REAL.needless : 1);
    if (isOneTooMany) this.anomalies.push(this.needlessChange(period, leader, servedFromUs, timeUs));
    else if (period.changes.length === ELECTIONS.inARow) this.anomalies.push(this.tooManyChanges(period, timeUs));
  }

  private needlessChange(period: CalmPeriod, leader: NodeId, servedFromUs: Micros, timeUs: Micros): Anomaly {
    const { words } = this;
    return {
      kind: 'needless-leader-change',
      title: `${leader} became ${words.leader} at ${showTime(timeUs)}, although no ${words.change} was needed: ${enumerated(period.quorum)} were healthy and connected, and served clients`,
      story: [
        this.calmSince(period),
        `${showTime(servedFromUs)} to ${showTime(period.servedUs)}: clients were served without a pause, so there was a working ${words.leader}.`,
        `${showTime(timeUs)}: ${leader} is the ${words.leader} of a new ${words.term}.`,
      ],
      operations: [],
      nodes: period.quorum,
      fromUs: servedFromUs,
      toUs: timeUs,
      ...this.stallsFor(period, timeUs),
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
      ...this.stallsFor(period, timeUs),
    };
  }

  /** On a real machine, records how much lost time would excuse the leader changes: one tolerated stall for each. */
  private stallsFor({ fromUs, changes }: CalmPeriod, toUs: Micros): Pick<Anomaly, 'late'> {
    return this.machine ? { late: { fromUs, toUs, byUs: changes.length * this.toleratedStallUs } } : {};
  }

  private membersAt({ quorum }: CalmPeriod, atUs: Micros): string[] {
    return this.health.members.describe(quorum, this.rule.nodes, atUs);
  }

  private calmSince({ fromUs, quorum }: CalmPeriod): string {
    const responsive = this.machine ? " Those nodes responded in time, and so did the machine's disk." : '';
    return `From ${showTime(fromUs)} on, ${enumerated(quorum)} were healthy and connected, and no fault began or ended.${responsive}`;
  }
}
