import { allMarked, type CheckResult, notChecked, notJudged } from '../../core/contracts/checker.js';
import { LEADER_WORDS } from '../../core/contracts/node-words.js';
import { declaredMessages } from '../../core/contracts/quorums.js';
import { promiseOf, type System } from '../../core/contracts/system.js';
import type { RunEvent } from '../../core/history/events.js';
import type { LivenessEvent } from '../../core/history/liveness-events.js';
import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { StatusJudge } from '../nodes/status/reported-status.js';
import { AVAILABILITY_CHECK, Availability } from './availability.js';
import { CATCH_UP_CHECK, CatchUpChecker, MIN_CATCH_UP_LIMIT_MS } from './catch-up.js';
import { ClientErrorTracker } from './client-errors.js';
import { FarBehindChecker } from './far-behind.js';
import { HEALED_MAJORITY_CHECK, HealedMajorityChecker } from './healed-majority.js';
import { HealthTracker } from './health.js';
import { LagUnderLoad, LEFT_BEHIND_RULE } from './lag-under-load.js';
import { LeaderTracker } from './leaderships.js';
import { type ProgressLimits, progressLimitsOf } from './limits.js';
import { measuredSteadyService } from './measured-steadiness.js';
import { MEMBERSHIP_CHECK, MembershipChecker } from './membership-changes.js';
import { isConfirmed } from './pending-faults.js';
import type { ProgressRule } from './progress-rule.js';
import { healthyQuorum, type QuorumRule } from './quorum.js';
import { BlockedReadsCheck } from './reads-first.js';
import { RefusedMemberChanges } from './refused-changes.js';
import { AbsentNodes } from './rest/absent-nodes.js';
import { LastPhaseChecker } from './rest/last-phase.js';
import { MembershipEvidence } from './rest/members.js';
import { SLOW_SERVICE_CHECKS, withLastPhase, withoutLastPhase } from './rest/results.js';
import { StandstillDetector } from './rest/standstill.js';
import { UnservedOperations } from './rest/unserved.js';
import { steadyService } from './steady-service.js';

export interface LivenessOptions {
  readonly system: System;
  readonly systemOptions: Record<string, unknown>;
  readonly nodes: readonly NodeId[];
  readonly virtualTime: boolean;
  /** Whether the nodes are guests of the simulator. Default: false. */
  readonly hasGuests?: boolean;
  /** Whether the run has few operations and few statuses. Default: false. */
  readonly isLean?: boolean;
  /** Whether the run heals a majority first. Default: false. */
  readonly healsMajorityFirst?: boolean;
  /** Whether the recovery begins with reads alone, which the system must serve. Default: false. */
  readonly readsFirst?: boolean;
  readonly timeLimitMs: number;
  readonly recoveryMs: number;
  readonly concurrency?: number;
  readonly startTimeoutMs?: number | undefined;
  readonly operationTimeoutMs: number;
  /** Whether the nodes themselves report who the leader is. */
  readonly reportsLeader: boolean;
  readonly changesMembers: boolean;
  readonly hasUsersWorkload: boolean;
  /** The check of the nodes' statuses. It also gets the digests of the last phase. */
  readonly status: StatusJudge;
}

/** How many election times a node may stay at one commit index, unless its system declares `catchUpMs`. */
const CATCH_UP_ELECTIONS = 10;

const NEVER_WAITED = 'the run never reached the phase in which Assay waits for nodes to catch up while updates succeed';

/** The checks that can find a violation during the load. */
const LOAD_CHECKS: readonly string[] = ['steady-service', HEALED_MAJORITY_CHECK, CATCH_UP_CHECK, MEMBERSHIP_CHECK];

/**
 * Combines all liveness checks, for a live run and for its stored files alike. It receives each event of the history
 * before its {@link rules} do, and then the events of the last phase.
 */
export class LivenessChecks {
  readonly health: HealthTracker;
  readonly limits: ProgressLimits;
  /** The rules that judge the history. */
  readonly rules: readonly ProgressRule[];
  /** The catch-up rule, if it is among the {@link rules}. The run waits for it after the final reads. */
  readonly catchUp: CatchUpChecker | undefined;
  readonly membership: MembershipChecker | undefined;
  /** Only in a run that heals a majority first, if the system promises that a majority serves. */
  readonly healedMajority: HealedMajorityChecker | undefined;
  /** Only in the simulator, for a built-in workload and nodes that report their leader. `availability` tells its finding. */
  readonly readsFirst: BlockedReadsCheck | undefined;
  /** Whether the run must measure the machine's disk for `steady-service`. */
  readonly needsSyncs: boolean;
  /** Undefined until the last phase has begun. */
  lastPhase: LastPhaseChecker | undefined;
  /** Why the run has no last phase. */
  private skipped: string | undefined;
  private readonly availability: Availability;
  /**
   * The catch-up rule if the run does not wait for lagging nodes after the final reads. It is then judged in the last
   * phase.
   */
  private readonly lateCatchUp: CatchUpChecker | undefined;
  /** Undefined if the nodes report no status. */
  private readonly farBehind: FarBehindChecker | undefined;
  private readonly refusedChanges: RefusedMemberChanges | undefined;
  private readonly leaderships: LeaderTracker;
  private readonly members = new MembershipEvidence();
  readonly clientErrors = new ClientErrorTracker();
  private readonly unserved: UnservedOperations;
  private readonly absentNodes: AbsentNodes | undefined;
  private readonly standstill: StandstillDetector | undefined;

  constructor(private readonly options: LivenessOptions) {
    const { system, systemOptions, nodes, virtualTime, recoveryMs, timeLimitMs, operationTimeoutMs } = options;
    this.limits = progressLimitsOf(system, systemOptions, nodes.length);
    const health = new HealthTracker(this.limits.byzantine, system.recoversFromPeers);
    this.health = health;
    this.leaderships = new LeaderTracker(health);
    const { steadiness, catchUpMs, membershipChangeMs, electionMs = 0 } = this.limits;
    this.unserved = new UnservedOperations(operationTimeoutMs);
    this.standstill = options.hasGuests ? new StandstillDetector(this.limits) : undefined;
    const intolerable = system.intolerable?.(systemOptions) ?? [];
    const unsurvivable = [Object.keys(system.mayFailUnder?.(systemOptions) ?? {}), intolerable].flat();
    const absence = { unsurvivable, limitMs: Math.max(recoveryMs, options.startTimeoutMs ?? 0, catchUpMs ?? 0) };
    this.absentNodes = virtualTime && !system.mayStayDown ? new AbsentNodes(health, absence) : undefined;

    const excuses = Object.entries(system.mayFailUnder?.(systemOptions) ?? {})
      .filter(([, { treatment }]) => treatment === 'safety-only')
      .map(([kind, { reason }]) => [kind, reason] as const);
    const { quorum, servingAmong } = this.limits;
    const cluster = { nodes, quorum, servingAmong, outsidersStayDown: system.returnsEmpty === true };
    const electionUs = (): Micros => usFromMs(electionMs) || this.leaderships.electionUs;
    const judgesReads = options.readsFirst && virtualTime && options.reportsLeader && !options.hasUsersWorkload;
    const readsFirst = judgesReads ? new BlockedReadsCheck(health, { nodes, electionUs }) : undefined;
    this.readsFirst = readsFirst;
    this.availability = new Availability(health, {
      recoveryMs,
      concurrency: options.concurrency,
      cluster,
      excuses: new Map(excuses),
      readsFirst,
    });

    const trustsStatus = !system.guessesRoles?.(systemOptions);
    const underLoadMs = Math.max(MIN_CATCH_UP_LIMIT_MS, catchUpMs ?? CATCH_UP_ELECTIONS * electionMs, recoveryMs);
    const underLoad = new LagUnderLoad(health, usFromMs(underLoadMs), () => this.isExcused);
    // The limit grows with the run's length: a longer run produces a larger snapshot, and TCP backs off for longer.
    const patienceMs = Math.max(underLoadMs, recoveryMs + timeLimitMs);
    const catchUp = new CatchUpChecker(health, nodes, patienceMs, () => options.status.reportsCounter(), underLoad);
    const isPromised = trustsStatus && catchUpMs !== undefined;
    this.catchUp = isPromised && virtualTime ? catchUp : undefined;
    this.lateCatchUp = (virtualTime ? !isPromised && options.reportsLeader : isPromised) ? catchUp : undefined;
    // Each node may count for itself if the nodes have no common log.
    const hasOneLog = !steadiness?.sharded && promiseOf(system, systemOptions) !== 'eventual';
    this.farBehind = trustsStatus
      ? new FarBehindChecker(health, {
          nodes,
          witnesses: declaredMessages(system, systemOptions)?.witnesses ?? [],
          patienceUs: usFromMs(underLoadMs),
          electionUs,
          comparesCommits: () => !isPromised && hasOneLog && !options.status.reportsCounter(),
          isExcused: () => this.isExcused,
        })
      : undefined;

    const limitMs = virtualTime && options.changesMembers ? membershipChangeMs : undefined;
    this.membership =
      limitMs === undefined ? undefined : new MembershipChecker(health, limitMs, steadiness?.partialPartitions);
    this.refusedChanges = options.changesMembers ? new RefusedMemberChanges(health, cluster, virtualTime) : undefined;

    this.healedMajority =
      options.healsMajorityFirst && (isPromised || (trustsStatus && steadiness))
        ? new HealedMajorityChecker(health, {
            cluster: this.quorumRule,
            patienceMs: underLoadMs,
            operationTimeoutMs,
            backsOff: steadiness?.backsOff === true || system.programOfClient !== undefined,
            judgesLaggards: () => this.judgesLaggards,
            isExcused: () => this.isExcused,
          })
        : undefined;

    const steady = trustsStatus ? this.steadyRule() : undefined;
    this.needsSyncs = steady !== undefined && !virtualTime;
    this.rules = [steady, this.healedMajority, this.catchUp, this.membership, this.availability].filter(
      (rule) => rule !== undefined,
    );
  }

  observe(event: RunEvent): void {
    this.health.observe(event);
    this.leaderships.observe(event);
    this.readsFirst?.observe(event);
    this.members.observe(event);
    this.refusedChanges?.observe(event);
    this.absentNodes?.observe(event);
    this.unserved.observe(event);
    this.clientErrors.observe(event);
    this.standstill?.observe(event);
    this.lateCatchUp?.observe(event);
    this.farBehind?.observe(event);
  }

  observeLater(event: LivenessEvent): void {
    if (event.kind === 'lag') this.health.observe(event);
    else if (event.kind === 'digest') this.status.observeAtRest(event);
    else if (event.kind === 'rest') this.lastPhase = this.beginLastPhase(event.timeUs);
    else if (event.kind === 'rested' && event.skipped !== undefined) this.skipped = event.skipped;
    else if (event.kind !== 'crash' && event.kind !== 'note' && event.kind !== 'assertion')
      this.lastPhase?.observe(event);
  }

  get status(): StatusJudge {
    return this.options.status;
  }

  /** Names the faults that the harness never healed, if they prevent the cluster from serving. */
  unhealed(): string | undefined {
    return this.availability.unhealed();
  }

  /** Whether a simulated node must reach the commit index of the others. */
  get judgesLaggards(): boolean {
    return this.catchUp !== undefined && !this.health.isBetrayed && !this.status.reportsCounter();
  }

  /** Whether even a correct cluster may not serve now: a node has crashed, or a fault's effect may outlast it. */
  get isExcused(): boolean {
    return (this.health.whyUnhealthy ?? this.availability.excuse) !== undefined;
  }

  /** Whether the faults in force leave a quorum that should serve, so that `steady-service` would judge an outage. */
  get expectsService(): boolean {
    const { quorum, servingAmong, steadiness } = this.limits;
    const found = this.isExcused
      ? undefined
      : healthyQuorum(this.health, { nodes: this.options.nodes, quorum, servingAmong });
    return found !== undefined && (found.isSealed || steadiness?.partialPartitions === true);
  }

  /** Whether the history violates `healed-majority` or `membership`. That is certain only once the load has ended. */
  hasStoodStill(): boolean {
    if (this.refusedChanges?.anomalies.length) return true;
    return this.healedMajority?.hasStoodStill === true || this.membership?.conclude().verdict === 'invalid';
  }

  /** Whether the history violates one of the {@link SLOW_SERVICE_CHECKS}. */
  wasSlow(): boolean {
    return this.rules.some((rule) => SLOW_SERVICE_CHECKS.includes(rule.name) && rule.conclude().verdict === 'invalid');
  }

  /** Whether the history has a violation that would not count if the run were cut off now. */
  needsEndForVerdict(): boolean {
    return [this.availability, this.catchUp].some((rule) => rule?.conclude().verdict === 'invalid');
  }

  /**
   * Whether the harness must retry a refused request on the next node, because the system's clients do not fail over by
   * themselves.
   */
  get asksEachNode(): boolean {
    return this.options.system.stickyClients === true || this.unserved.areRefusedAtHome;
  }

  /** Completes the results of a run's checks with the findings of the last phase. Only digests count after a cut. */
  conclude(checks: readonly CheckResult[], isCutOff = false): CheckResult[] {
    const { lastPhase, skipped, status } = this;
    const withDigests = (check: CheckResult) =>
      check.checker === status.name && status.hasDigests() ? status.conclude() : check;
    const ofHistory = (this.refusedChanges?.addTo(checks) ?? checks).map(withDigests);
    if (isCutOff) {
      const lags = this.lateCatchUp?.foundUnderLoad().length ? this.lateCatchUpResult() : [];
      const kept = [...ofHistory, ...lags].map((check) => this.keepingConfirmed(check));
      return withoutLastPhase(kept, 'the run was cut off before its end');
    }
    const judged = [...this.withFarBehind([...ofHistory, ...this.lateCatchUpResult()]), ...this.unjudgedMajority()];
    const all = skipped === undefined ? withLastPhase(judged, lastPhase) : withoutLastPhase(judged, skipped);
    // Move the added checks next to the other liveness checks.
    all.splice(
      checks.findIndex(({ checker }) => checker === AVAILABILITY_CHECK) + 1 || checks.length,
      0,
      ...all.splice(checks.length),
    );
    return all.map((check) => this.servedElsewhere(check) ?? check);
  }

  /** What a quorum is for `healed-majority`. */
  get quorumRule(): QuorumRule {
    const { quorum, servingAmong } = this.limits;
    return { nodes: this.options.nodes, quorum, servingAmong, modelsRemovals: true, faulty: this.health };
  }

  /**
   * Chooses the `steady-service` rule. On a real machine it applies only if the system declares how long a stall it
   * tolerates.
   */
  private steadyRule(): ProgressRule | undefined {
    const { system, nodes, virtualTime, operationTimeoutMs, reportsLeader, isLean = false } = this.options;
    const { steadiness, quorum, servingAmong, catchUpMs } = this.limits;
    const sparesHeals = this.healedMajority !== undefined;
    const clientsBackOff = system.programOfClient !== undefined;
    const isReal = !virtualTime;
    const common = {
      nodes,
      quorum,
      servingAmong,
      catchUpMs,
      operationTimeoutMs,
      words: system.words,
      isReal,
      isLean,
      sparesHeals,
      clientsBackOff,
    };
    if (steadiness && (virtualTime || steadiness.toleratedStallMs !== undefined))
      return steadyService(this.health, { ...steadiness, ...common, hidesTerms: system.reportedTerm === 'applied' });
    const isUndeclared = !system.steadiness && !system.electionMs;
    return isUndeclared && virtualTime && reportsLeader
      ? measuredSteadyService(this.health, this.leaderships, common)
      : undefined;
  }

  private beginLastPhase(startUs: Micros): LastPhaseChecker {
    const { options, health, limits, leaderships, availability } = this;
    const { system, nodes, reportsLeader, virtualTime } = options;
    const [lasting] = health.inForce();
    const rule = this.catchUp ?? this.lateCatchUp;
    const mayChange = !limits.keepsLeader || limits.steadiness?.sharded || system.reportedTerm === 'applied';
    const isPromised = limits.electionMs !== undefined && virtualTime;
    return new LastPhaseChecker(
      {
        ...options,
        nodes: nodes.filter((node) => !health.copied.has(node)),
        health,
        unserved: this.unserved,
        members: this.members,
        absentNodes: this.absentNodes,
        mayStayDown: system.mayStayDown === true && health.kinds.size > 0,
        traitors: limits.byzantine?.traitors ?? 0,
        standstill: this.standstill,
        words: system.words ?? LEADER_WORDS,
        leader:
          !reportsLeader || !leaderships.hasSeenLeader
            ? 'none'
            : mayChange
              ? 'any'
              : isPromised
                ? 'promised'
                : 'lasting',
        electionUs: limits.electionMs === undefined ? leaderships.electionUs : usFromMs(limits.electionMs),
        meanLeadUs: leaderships.meanLeadUs,
        promisesLoneRequests: limits.atRestMs !== undefined && reportsLeader,
        promisesEachAnswer: system.atRestMs !== undefined,
        spareNodes: nodes.length - this.limits.quorum,
        wasSlow: this.wasSlow(),
        knowsOperations: !options.hasUsersWorkload,
        hasRecovered: availability.conclude().verdict === 'valid' && availability.excuse === undefined,
        excuse: health.whyUnhealthy ?? (lasting && `${lasting.fault.kind} was never healed`) ?? availability.excuse,
        farBehind: this.farBehind,
        catchUp: rule && (rule === this.catchUp || rule.applies) ? { rule, waited: rule === this.catchUp } : undefined,
      },
      startUs,
    );
  }

  /** For a run that was cut off: declares which violations its missing end could not have undone. */
  private keepingConfirmed(check: CheckResult): CheckResult {
    if (check.verdict !== 'invalid' || !LOAD_CHECKS.includes(check.checker)) return check;
    // `catch-up` omits the lags under load if a node is behind at the end.
    const lags = (check.checker === CATCH_UP_CHECK && this.catchUp?.foundUnderLoad()) || [];
    const anomalies = [...new Set([...check.anomalies, ...lags])].map((anomaly) =>
      isConfirmed(anomaly, this.health) ? { ...anomaly, isSafety: true } : anomaly,
    );
    return { ...check, anomalies };
  }

  /** Completes the result of `catch-up` by {@link farBehind}, or adds it. */
  private withFarBehind(checks: readonly CheckResult[]): readonly CheckResult[] {
    const { lastPhase, farBehind } = this;
    const other = checks.find(({ checker }) => checker === CATCH_UP_CHECK);
    const hasWaited = lastPhase?.settled && !lastPhase.convergence.pending() && !lastPhase.convergence.failure;
    const result = farBehind?.complete(other, hasWaited ? undefined : (lastPhase?.run.excuse ?? NEVER_WAITED));
    if (!result) return checks;
    return other ? checks.map((check) => (check === other ? result : check)) : [...checks, result];
  }

  private unjudgedMajority(): CheckResult[] {
    if (!this.options.healsMajorityFirst || this.healedMajority) return [];
    const why =
      'the system does not promise that a majority keeps serving clients. Declare `electionMs` in the adapter';
    return [notJudged(HEALED_MAJORITY_CHECK, why)];
  }

  /** The result of {@link lateCatchUp}. Empty unless the nodes report a commit index. */
  private lateCatchUpResult(): CheckResult[] {
    const { lateCatchUp: rule, lastPhase } = this;
    if (!rule?.applies) return [];
    const result = rule.conclude();
    const isProven = lastPhase?.convergence.failure?.rule === LEFT_BEHIND_RULE && !this.farBehind?.violation;
    // If a traitor stays, the result itself says why it is not judged.
    if (isProven || (result.verdict === 'valid' && (lastPhase?.settled || this.health.isBetrayed))) return [result];
    const [lag] = rule.foundUnderLoad();
    if (lag && result.anomalies.includes(lag)) {
      if (this.limits.catchUpMs !== undefined) return [result];
      const summary = `Suspicious: ${lag.title}. Declare \`catchUpMs\` in the adapter to make this a violation.`;
      return [{ ...result, verdict: 'valid', caveat: 'warning', summary, ...allMarked(result, 'no-promise') }];
    }
    return [{ ...result, ...notChecked(NEVER_WAITED), ...allMarked(result, 'no-promise') }];
  }

  /**
   * Downgrades an `availability` violation to a warning if the workload's clients were merely stuck on nodes that do
   * not serve. The cluster as a whole has recovered if another node served a new client in the last phase.
   */
  private servedElsewhere(check: CheckResult): CheckResult | undefined {
    const { lastPhase, unserved } = this;
    if (check.checker !== AVAILABILITY_CHECK || check.verdict !== 'invalid' || !this.asksEachNode) return undefined;
    if (!lastPhase?.end || lastPhase.convergence.pending() || lastPhase.convergence.failure) return undefined;
    // Keep the violation if requests timed out and the clients can fail over. Such clients would have found the serving
    // node, so the timeouts suggest that it failed them too.
    if (lastPhase.hadTimeouts && !this.options.system.stickyClients) return undefined;
    const { nodes: failed } = unserved.failures;
    const unasked = [...lastPhase.serving].filter((node) => !failed.has(node));
    if (unasked.length === 0 || failed.size === 0 || failed.has(undefined)) return undefined;
    const summary = `After the faults, the workload's clients reached only nodes that did not serve requests. However, ${enumerated(unasked)} served a new client.`;
    return { ...check, verdict: 'valid', caveat: 'warning', summary, ...allMarked(check, 'other-node-served') };
  }
}
