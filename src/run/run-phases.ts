import type { Cluster } from '../backends/cluster.js';
import { serviceOf } from '../checkers/liveness/availability.js';
import type { Liveness } from '../checkers/liveness/liveness.js';
import { nodeTraitsOf } from '../core/contracts/node-traits.js';
import { type Answer, type Client, type ClientContext, isolationOf, promiseOf } from '../core/contracts/system.js';
import type { WorkloadRun } from '../core/contracts/workload.js';
import type { DigestEvent, FaultEvent, Operation, Outcome, Phase, ProcessId } from '../core/history/events.js';
import type { LivenessEvent, RestStep } from '../core/history/liveness-events.js';
import { AssayError, invariant, messageOf } from '../core/kernel/errors.js';
import type { NodeId } from '../core/kernel/ids.js';
import type { Random } from '../core/kernel/random.js';
import { formatDuration, type Micros, usFromMs } from '../core/kernel/units.js';
import { sleep } from '../core/ports/clock.js';
import { hasTrait } from '../core/ports/fault-kinds.js';
import type { Fault, Faults } from '../core/ports/faults.js';
import { nodesOf } from '../core/ports/faults.js';
import { processesOf } from '../results/store/run-record.js';
import { Audit } from './audit/audit.js';
import type { ClientProgram } from './client-program/client-program.js';
import type { RunEnvironment } from './environment.js';
import { Aim } from './faults/aim.js';
import { ChangedMembers } from './faults/changed-members.js';
import { sparingCompanions } from './faults/companion-faults.js';
import { CrashRestarts } from './faults/crash-restarts.js';
import type { Cues } from './faults/cues.js';
import { type EpisodeLimits, episodeLimit } from './faults/episode-limit.js';
import { Episodes } from './faults/episodes.js';
import { FaultInjector } from './faults/fault-injector.js';
import { FaultSequences } from './faults/fault-sequences.js';
import type { FaultyNodes } from './faults/faulty-nodes.js';
import { refusingDamage } from './faults/file-damage.js';
import { MajorityFirst } from './faults/majority-first.js';
import { NemesisRounds } from './faults/nemesis-rounds.js';
import { listedOperations, playFaults } from './faults/play-schedule.js';
import type { ScheduleWatch } from './faults/schedule-watch.js';
import { SyncWatch } from './faults/sync-watch.js';
import { type Contacts, TwinMeetings } from './faults/twin-meetings.js';
import { createWorkload } from './judge/run-checkers.js';
import { asDrawn } from './load/aimed.js';
import { ClientLoad, RETRY_PAUSES_US } from './load/client-load.js';
import { FaultLoad } from './load/fault-load.js';
import { NodeClients } from './load/node-clients.js';
import { RecoveryWatch } from './load/recovery-watch.js';
import { Replicas } from './load/replicas.js';
import { Rivals } from './load/rivals.js';
import { leanIntervalUs, StatusPoller } from './load/status-poller.js';
import { untilReadable } from './load/until-readable.js';
import type { PlannedNemesis } from './plan/plan-nemesis.js';
import { isLeaderless, type RunPlan, reportsLeader } from './plan/plan-run.js';
import type { Recorder } from './record/recorder.js';
import { converge } from './rest/converge.js';
import { examine } from './rest/examine.js';
import { ObservedCluster } from './rest/observed-cluster.js';

/** Longest wait for a first leader; after it, load and faults start without one. */
const LEADER_TIMEOUT_MS = 10_000;

/** Longest wait for the first answer of a cluster whose adapter has no `status`. */
const FIRST_ANSWER_TIMEOUT_MS = 30_000;

/** Time between checks for operations whose client broke its own timeout. */
const EXPIRY_INTERVAL_US = 1_000_000;

/** The first id for client processes of the last phase. It is higher than the id of any client process of the load. */
const FIRST_LATE_PROCESS = 1_000_000_000;

/**
 * Limits how far {@link RunPhases.leaveAlone} extends a wait to make up for a slow machine: to `times` its length, or
 * by `moreUs` if that is longer.
 */
const MOST_QUIET = { times: 5, moreUs: usFromMs(30_000) } as const;

/**
 * How many of the run's first operations are repeated in the last phase. With most workloads, that includes an update.
 */
const LONE_OPERATIONS = 4;

export interface PhasesContext {
  readonly plan: RunPlan;
  readonly cluster: Cluster;
  readonly clientProgram?: ClientProgram | undefined;
  readonly workload: WorkloadRun;
  readonly recorder: Recorder;
  readonly cues: Cues;
  readonly faulty: FaultyNodes;
  /** Only if a nemesis gives guests traitors. */
  readonly contacts: Contacts | undefined;
  readonly scheduleWatch: ScheduleWatch | undefined;
  readonly liveness: Liveness;
  /** Records an event of the last phase, and passes it to `liveness`. */
  readonly recordLater: (event: LivenessEvent) => void;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly enter: (phase: Phase) => void;
  readonly note: (text: string) => void;
  readonly hasEvidence: () => boolean;
  /** Whether a standstill is proven. The run then only tries its final reads, and calls `endStuck`. */
  readonly isStuck: () => boolean;
  readonly endStuck: () => void;
  readonly episodeLimits: EpisodeLimits | undefined;
  readonly onEpisodeEnd?: () => void;
  readonly onFaultBegun?: (id: number, fault: Fault, timeUs: Micros) => void;
  readonly onDraw: RunEnvironment['onDraw'];
  /** Receives errors of the workload's `learn`, which is called during the load, where no caller could catch them. */
  readonly onWorkloadError: (error: AssayError) => void;
}

/** What a run asks of its phases, whether it has clients or test commands. */
export type Phases = Pick<
  RunPhases,
  | 'run'
  | 'stop'
  | 'members'
  | 'restarts'
  | 'loadStartUs'
  | 'droppedOperations'
  | 'elapsedUs'
  | 'leader'
  | 'faultsInForce'
  | 'calmFromUs'
> &
  Partial<Pick<RunPhases, 'rest' | 'episodes' | 'sequences' | 'isChangeHopeless' | 'meetings'>>;

/**
 * Takes a started cluster through the phases of a run: `setup` (wait for a leader), `load` (operations and faults),
 * `heal`, `recovery` (wait until the cluster serves again), `final` (the workload's last reads, and nodes catch up), `end`.
 * Then comes the last phase, {@link rest}, which is not part of the history.
 */
export class RunPhases {
  private readonly injector: FaultInjector;
  private readonly nemeses: NemesisRounds;
  private readonly majorityFirst: MajorityFirst | undefined;
  /** Undefined unless a nemesis gives guests traitors. */
  readonly meetings: TwinMeetings | undefined;
  readonly sequences: FaultSequences;
  readonly members: ChangedMembers;
  /** Undefined before the load, and in a run without episodes. */
  episodes: Episodes | undefined;
  /** Undefined before the load, and unless the run restarts crashed nodes. */
  restarts: CrashRestarts | undefined;
  private readonly audit: Audit | undefined;
  /** Only in a run with episodes. */
  private readonly faultLoad: FaultLoad | undefined;
  /** Adds operations that bring threads to the places that faults wait for. */
  private readonly aimLoad: FaultLoad | undefined;
  private readonly rivals: Rivals | undefined;
  private readonly poller: StatusPoller;
  private readonly replicas: Replicas;
  private readonly syncs: SyncWatch;
  private readonly clientRandom: Random;
  private load: ClientLoad | undefined;
  private nodeClients: NodeClients | undefined;
  private readonly firstOperations: Operation[] = [];
  private finalReads: Operation[] = [];
  private lateProcess = FIRST_LATE_PROCESS;
  private isOver = false;
  /** Start of the `load` phase; undefined before it. */
  loadStartUs: Micros | undefined;

  constructor(private readonly context: PhasesContext) {
    const { plan, cluster, recorder, cues, liveness, random, note, signal } = context;
    const { clock, nodes } = cluster;
    this.clientRandom = random.fork('clients');
    this.syncs = new SyncWatch(clock);
    const addOperation = (node?: NodeId) =>
      node === undefined ? this.load?.addOperation() : void this.load?.ask({ node, takes: () => true });
    const faultLoad = plan.nemeses.some(({ episode }) => episode)
      ? new FaultLoad(clock, random.fork('fault load'), addOperation)
      : undefined;
    this.faultLoad = faultLoad;
    this.aimLoad = plan.nemeses.some(({ at }) => at?.name === 'any')
      ? (faultLoad ?? new FaultLoad(clock, random.fork('fault load'), addOperation))
      : faultLoad;
    const { lean, rate } = plan.options;
    this.replicas = this.newReplicas((event) => this.isOver || recorder.record(event));
    const traitors = liveness.health.copied;
    this.poller = new StatusPoller({
      nodes,
      traitors,
      leanIntervalUs: lean ? leanIntervalUs(nodes.length, rate, liveness.limits.electionMs) : undefined,
      onNewLeader: () => this.load && faultLoad?.onNewLeader(),
      status: (node) => cluster.status(node),
      clock,
      onStatus: (node, status) => {
        const event = { kind: 'status', timeUs: clock.nowUs(), node, status } as const;
        const syncUs = this.syncs.latestUs();
        recorder.record(syncUs === undefined ? event : { ...event, syncUs });
        if (status.applied) this.replicas.afterStatus();
      },
    });
    const pauses = {
      beforePause: (paused: readonly NodeId[]) => this.nodeClients?.beforePause(paused),
      beforeResume: (paused: readonly NodeId[]) => this.nodeClients?.beforeResume(paused),
    };
    // Other simulated runs keep the events of their seeds.
    const asksAtRestart =
      plan.options.audits || !plan.traits.virtualTime || nodeTraitsOf(plan.system).program !== undefined;
    const record = (event: FaultEvent): void => {
      recorder.record(event);
      faultLoad?.onFault(event);
      this.audit?.onFault(event);
      // A node shows what it has forgotten only until the others correct it, and two reports are needed to be sure.
      const isRestart = event.phase === 'heal' && hasTrait(event.fault.kind, 'may-end');
      if (isRestart) for (const node of nodesOf(event.fault)) this.poller.hurry(node, 2);
      // The leader repairs a short log within a heartbeat.
      if (isRestart && asksAtRestart) for (const node of nodesOf(event.fault)) this.poller.askForLog(node);
      this.replicas.afterFault(event);
      // The run waits for these reports.
      if (event.phase === 'heal' && liveness.healedMajority) for (const node of nodes) this.poller.hurry(node, 2);
    };
    this.members = new ChangedMembers(nodes.length, plan.system);
    this.injector = new FaultInjector({
      clock,
      faults: faultsOf(context),
      faulty: context.faulty,
      record,
      members: this.members,
      traitors,
      onBegin: context.onFaultBegun,
      onJoining: (node) => cues.joining(node),
      ...(plan.options.nodeClients && { pauses }),
    });
    this.majorityFirst =
      liveness.healedMajority &&
      new MajorityFirst({
        clock,
        signal,
        injector: this.injector,
        random: random.fork('majority'),
        judge: liveness.healedMajority,
        cluster: liveness.quorumRule,
        hasEvidence: context.hasEvidence,
        load: () => this.load as ClientLoad,
        leader: () => this.poller.leader() ?? this.poller.lastLeader,
      });
    const audit = plan.options.audits && faultLoad ? this.newAudit(faultLoad) : undefined;
    this.audit = audit;
    const rivals = {
      clock,
      nodes,
      workload: context.workload,
      random: random.fork('rivals'),
      load: () => this.load as ClientLoad,
      maySkip:
        context.workload.readsOf !== undefined || !plan.options.usersPlugins?.some(({ kind }) => kind === 'workload'),
      cues,
    };
    this.rivals = plan.nemeses.some(({ at }) => at) ? new Rivals(rivals) : undefined;
    this.meetings =
      context.contacts &&
      new TwinMeetings({
        clock,
        signal,
        contacts: context.contacts,
        operationTimeoutMs: plan.options.operationTimeoutMs,
        recoveryMs: plan.options.recoveryMs,
        load: () => this.load as ClientLoad,
        isAway: (node) => this.injector.isAway(node, []),
        isUpSince: (node, timeUs) => this.poller.isUpSince(node, timeUs),
      });
    this.nemeses = new NemesisRounds(
      {
        clock,
        nodes,
        random: random.fork('nemesis'),
        cues,
        aim: new Aim({ clock, nodes, functions: cluster.functions, load: this.aimLoad, signal }),
        rivals: this.rivals,
        leader: () => this.poller.leader(),
        leaderless: isLeaderless(plan),
        note,
        signal,
        beforeFault: faultLoad && (() => faultLoad.beforeFault()),
        beforeHeal: audit && ((healed) => audit.reads.beforeHeal(healed)),
        majorityFirst: this.majorityFirst,
        meetings: this.meetings,
      },
      this.injector,
    );
    this.sequences = new FaultSequences(
      {
        clock,
        nodes,
        note,
        signal,
        random: random.fork('sequences'),
        recoveryMs: plan.options.recoveryMs,
        startTimeoutMs: plan.options.startTimeoutMs,
        awaitsVerdict: () => liveness.healedMajority?.awaits(clock.nowUs()) === 'service',
        renewKeys: () => context.workload.renewKeys?.(),
        leaders: () => this.poller.leaders(),
        hasEvidence: context.hasEvidence,
        electionsMs: this.electionsMs,
        probing: faultLoad && ((waiting) => faultLoad.probing(waiting)),
        leaderless: isLeaderless(plan),
      },
      this.injector,
      this.nemeses,
    );
  }

  private newAudit(faultLoad: FaultLoad): Audit {
    const { plan, cluster, workload, cues, liveness, random, note, signal } = this.context;
    return new Audit({
      cluster,
      workload,
      cues,
      faultLoad,
      note,
      signal,
      injector: this.injector,
      random: random.fork('audit'),
      load: () => this.load as ClientLoad,
      leader: () => this.leader(),
      suspects: () => liveness.status.returnedWithLess(),
      quorum: liveness.quorumRule.quorum,
      recoveryMs: plan.options.recoveryMs,
      awaitsVerdict: () => liveness.healedMajority?.awaits(cluster.clock.nowUs()) === 'service',
    });
  }

  private newReplicas(record: (event: DigestEvent) => void): Replicas {
    const { plan, cluster, liveness } = this.context;
    return new Replicas({
      system: plan.system,
      cluster,
      judge: liveness.status,
      traitors: liveness.health.copied,
      record,
    });
  }

  /** Time for a few elections. The clients' timeout is all that every run knows of that. */
  private get electionsMs(): number {
    return 2 * this.context.plan.options.operationTimeoutMs;
  }

  /** Time since the load began; 0 before that. */
  elapsedUs(): Micros {
    const nowUs = this.context.cluster.clock.nowUs();
    return nowUs - (this.loadStartUs ?? nowUs);
  }

  leader(): NodeId | undefined {
    return this.poller.leader();
  }

  /** Descriptions of the faults in force. */
  faultsInForce(): string[] {
    return this.injector.inForce();
  }

  /** See {@link FaultInjector.calmFromUs}. */
  calmFromUs(): Micros {
    return this.injector.calmFromUs;
  }

  /** Whether to stop waiting for a membership change that has been requested since `askedUs`. */
  isChangeHopeless(askedUs: Micros): boolean {
    const { cluster, liveness } = this.context;
    const nowUs = cluster.clock.nowUs();
    const calmUs = this.faultsInForce().length > 0 ? nowUs : this.calmFromUs();
    return liveness.membership?.isHopeless(Math.max(askedUs, calmUs), nowUs) ?? false;
  }

  /** Operations that were due but never invoked, because every client was busy. */
  get droppedOperations(): number {
    return this.load?.dropped ?? 0;
  }

  async run(): Promise<void> {
    const { plan, cluster, workload, liveness, recorder, enter, note, signal } = this.context;
    const { clock } = cluster;
    const { timeLimitMs, recoveryMs, schedule, pacesFinalReads } = plan.options;

    enter('setup');
    void this.poller.watch().catch((error) => note(`the nodes' status is no longer polled: ${messageOf(error)}`));
    if (cluster.syncDisk && liveness.needsSyncs) {
      void this.syncs.watch(cluster.syncDisk.bind(cluster));
    }
    const { clientProgram } = this.context;
    if (!plan.system.lacksStatus) await untilLeader(this.context, () => this.leader());
    if (clientProgram) await clientProgram.start();
    if (plan.system.lacksStatus) await this.waitForAnswer();
    if (schedule?.delayUs) await sleep(clock, schedule.delayUs);
    const recovery = new RecoveryWatch();
    const load = this.startLoad(recovery);

    enter('load');
    const loadStartUs = clock.nowUs();
    this.loadStartUs = loadStartUs;
    if (restartsCrashed(plan)) this.restarts = new CrashRestarts(clock, this.injector);
    const loadEndUs = loadStartUs + usFromMs(timeLimitMs);
    const throughout = plan.nemeses.filter(({ episode }) => episode === undefined);
    const faults = schedule
      ? [
          playFaults(schedule.faults, {
            clock,
            injector: this.injector,
            signal,
            leader: () => this.leader(),
            functions: cluster.functions,
            endUs: loadEndUs,
            watch: this.context.scheduleWatch,
          }),
        ]
      : this.play(throughout, loadEndUs, this.faultLoad && this.playEpisodes(recovery));
    await Promise.all([...faults, sleep(clock, loadEndUs - clock.nowUs())]);
    const restartsEnded = this.restarts?.stop();
    // Even an idle `await` can change the order of events, and a run that needed no restart is replayed without them.
    if (this.restarts?.wasUsed) await restartsEnded;
    this.aimLoad?.stop();
    this.audit?.reads.stop();
    if (this.faultLoad || this.restarts?.wasUsed || this.meetings?.waitedUs || (this.majorityFirst && !schedule)) {
      this.faultLoad?.stop();
      // End on a whole millisecond, as the time limit of this run's schedule does.
      await sleep(clock, 1000 - ((clock.nowUs() - loadStartUs) % 1000));
    }

    enter('heal');
    clientProgram?.endLoad();
    // Stop the node clients now, so that their load does not delay the recovery.
    const nodeClientsEnded = this.nodeClients?.stop();
    await this.injector.healEverything();

    enter('recovery');
    const isStuck = this.context.isStuck();
    const patienceMs = isStuck ? Math.min(recoveryMs, this.electionsMs) : liveness.health.slowdown * recoveryMs;
    const recoveryDeadlineUs = clock.nowUs() + usFromMs(patienceMs);
    recovery.begin(clock.nowUs());
    while (!recovery.isDone && clock.nowUs() < recoveryDeadlineUs) await sleep(clock, usFromMs(50));
    // Remember the result now: `isDone` can become false again, for example when the workload issues its first read.
    const hasRecovered = recovery.isDone;
    if (isStuck && !hasRecovered) return this.context.endStuck();
    await (nodeClientsEnded ? Promise.all([load.stop(), nodeClientsEnded]) : load.stop());

    // If the system allows stale reads, wait before the final reads, so that the replicas can converge.
    const mayBeStale =
      promiseOf(plan.system, plan.systemOptions) !== 'linearizable' ||
      isolationOf(plan.system, plan.systemOptions) !== 'strict-serializable';
    if (mayBeStale) await this.leaveAlone(usFromMs(recoveryMs));

    const quietMs = workload.quietMs?.();
    if (quietMs !== undefined) await this.leaveAlone(this.untilClocksCatchUp() + usFromMs(quietMs));

    enter('final');
    this.finalReads = workload.finalReads();
    const isSticky = plan.system.stickyClients === true;
    const retries = {
      untilUs: clock.nowUs() + liveness.health.slowdown * usFromMs(recoveryMs),
      pauseUs: isSticky ? RETRY_PAUSES_US.sticky : RETRY_PAUSES_US.usual,
      ...(pacesFinalReads && { longestPauseUs: RETRY_PAUSES_US.longest }),
      isSticky,
      // Other simulated runs keep retrying at the same node, because leaving would change the events of existing seeds.
      leavesNodeAtOnce: !plan.traits.virtualTime || (isSticky && pacesFinalReads === true),
    };
    const refused = await load.performAll(this.finalReads, retries);
    while (!isStuck && (hasRecovered || recovery.isDone) && liveness.catchUp?.isWaiting(clock.nowUs()))
      await sleep(clock, usFromMs(50));
    if (refused.length > 0) {
      recorder.endHash(clock.nowUs());
      await load.performAnywhere(refused, cluster.nodes, retries);
    }
    this.stop();
    enter('end');
    if (isStuck) this.context.endStuck();
  }

  /** Starts the rounds and the sequences of these nemeses. Steps with `after=rounds` also wait for `episodes`. */
  private play(nemeses: readonly PlannedNemesis[], untilUs: Micros, episodes?: Promise<void>): Promise<unknown>[] {
    this.majorityFirst?.expect(nemeses);
    const own = this.nemeses.run(
      nemeses.filter(({ after }) => after === undefined),
      untilUs,
    );
    const rounds = episodes ? Promise.all([own, episodes]) : own;
    const steps = nemeses.filter(({ after }) => after !== undefined);
    return [rounds, this.sequences.run(steps, rounds)];
  }

  private playEpisodes(recovery: RecoveryWatch): Promise<void> {
    const { plan, cluster, episodeLimits, isStuck, signal } = this.context;
    const isWithinLimits = episodeLimit(episodeLimits, () => Number.parseInt(cluster.systemCalls?.() ?? '0', 10));
    const hasLeader = this.leader() !== undefined;
    this.episodes = new Episodes(plan.nemeses, {
      clock: cluster.clock,
      recovery,
      recoveryMs: plan.options.recoveryMs,
      play: (nemeses, untilUs) => Promise.all(this.play(nemeses, untilUs)),
      isInOrder: (sinceUs) => !hasLeader || this.poller.hasLeaderSince(sinceUs),
      addOperation: () => this.faultLoad?.add(1),
      audit: this.audit,
      mayGoOn: (played) => {
        this.context.onEpisodeEnd?.();
        return !signal.aborted && !this.injector.hasLostNode && !isStuck() && isWithinLimits(played);
      },
    });
    return this.episodes.run();
  }

  /**
   * The last phase, after {@link run}: without load, one client issues the pending requests until the cluster has
   * converged. In virtual time, a cluster that promises to serve lone requests is then examined.
   */
  async rest(): Promise<void> {
    const { plan, cluster, liveness, random, recordLater } = this.context;
    const { system, options, traits } = plan;
    const record = (step: RestStep) => recordLater({ ...step, timeUs: cluster.clock.nowUs() });
    record({ kind: 'rest' });
    const { lastPhase, limits, asksEachNode } = liveness;
    invariant(lastPhase, () => 'the last phase has not begun');
    const { convergence, statuses, settled, loneRequests } = lastPhase;
    const common = {
      system,
      observed: new ObservedCluster(cluster, statuses, record),
      newClient: (context: Parameters<RunPhases['newClient']>[1]) => this.newClient(this.lateProcess++, context),
    };
    await converge(convergence, {
      ...common,
      asksEachNode,
      pollsAfterFailure: lastPhase.watchesStandstill,
      virtualTime: traits.virtualTime,
      operationTimeoutMs: options.operationTimeoutMs,
      isOver: () => cluster.clock.nowUs() >= lastPhase.deadlineUs,
      newWorkload: () => createWorkload(plan, random.fork('second look')),
    });
    const hasConverged = !convergence.pending() && !convergence.failure;
    // Before the examination, whose updates could overwrite a difference.
    if (hasConverged) await this.newReplicas(recordLater).compareAtRest();
    // Skip the examination when replaying a run from before the check of membership changes, so that the run keeps its
    // verdict.
    const electionMs = traits.virtualTime && options.judgesChanges !== false ? limits.atRestMs : undefined;
    // A traitor need not answer a lone request, nor hand over its leadership.
    const isHonest = liveness.health.copied.size === 0;
    if (electionMs !== undefined && reportsLeader(plan) && settled && hasConverged && isHonest) {
      await examine(loneRequests, { ...common, electionMs, reads: this.finalReads, operations: this.firstOperations });
    }
    record({ kind: 'rested' });
  }

  /** Stops polling and timers and closes the clients, also after {@link run} was interrupted. */
  stop(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.load?.close();
    this.nodeClients?.close();
    this.poller.stop();
    this.replicas.stop();
    this.syncs.stop();
  }

  /**
   * Waits without sending any request. On a real machine, time in which the harness or a node waited for the machine
   * does not count.
   */
  private leaveAlone(durationUs: Micros): Promise<void> {
    const { plan, cluster, liveness } = this.context;
    const { clock } = cluster;
    if (plan.options.lean) this.poller.pauseUntil(clock.nowUs() + durationUs);
    if (plan.traits.virtualTime) return sleep(clock, durationUs);
    const fromUs = clock.nowUs();
    const latestUs = fromUs + Math.max(MOST_QUIET.times * durationUs, durationUs + MOST_QUIET.moreUs);
    const wait = async (): Promise<void> => {
      const nowUs = clock.nowUs();
      const leftUs = Math.min(durationUs - liveness.health.usableUs(fromUs, nowUs), latestUs - nowUs);
      if (leftUs > 0) await sleep(clock, Math.max(leftUs, usFromMs(50))).then(wait);
    };
    return wait();
  }

  /**
   * How long until the wall clocks catch up. After a forward jump is undone, nodes that take their timers from the wall
   * clock stall until it reaches the jumped time again.
   */
  private untilClocksCatchUp(): Micros {
    const { plan, cluster, note } = this.context;
    const leftUs = this.injector.latestWallUs - cluster.clock.nowUs();
    if (leftUs <= 0 || !plan.system.mayFailUnder?.(plan.systemOptions)['clock-jump']) return 0;
    note(`the final reads wait ${formatDuration(leftUs)} longer, for timers that were set while a clock was ahead`);
    return leftUs;
  }

  /** Without `status`, only an answer to a read shows that the cluster has formed. */
  private async waitForAnswer(): Promise<void> {
    const { plan, cluster, note } = this.context;
    if (!plan.workload.needs.includes('write') || !plan.workload.needs.includes('read')) return;
    const client = this.newClient(this.lateProcess++, { timeoutMs: plan.options.operationTimeoutMs });
    const limitMs = plan.options.startTimeoutMs ?? FIRST_ANSWER_TIMEOUT_MS;
    if (!(await untilReadable(client, cluster.clock, limitMs)))
      note(`no read succeeded within ${limitMs / 1000} s of the start`);
  }

  private startLoad(recovery: RecoveryWatch): ClientLoad {
    const { plan, cluster, recorder, cues, random, workload } = this.context;
    const { options } = plan;
    const { clock } = cluster;
    const onOutcome = (operation: Operation, answer: Answer, invokedUs: Micros): void => {
      if (answer.type === 'ok') recovery.onSuccess(operation, invokedUs);
      if (answer.type === 'ok') this.faultLoad?.onSuccess();
      if (answer.type === 'ok' && serviceOf(operation) === 'update') cues.acknowledged(answer.node);
      if (answer.type === 'ok') this.replicas.afterSuccess();
      if (this.firstOperations.length < LONE_OPERATIONS) this.firstOperations.push(operation);
      this.audit?.reads.onOutcome(operation, answer);
      if (options.audits && answer.type === 'ok' && operation.node) this.replicas.afterRead(operation.node);
      this.rivals?.onOutcome(operation, answer);
      this.sequences.onOutcome(operation, answer, invokedUs);
      this.tellWorkload(operation, answer);
    };
    const skip = (skipped: Operation) => this.tellWorkload(skipped, { type: 'fail', error: 'not in the schedule' });
    const load = new ClientLoad({
      clock,
      recorder,
      concurrency: options.concurrency,
      processes: { first: 0, all: processesOf(options) },
      operationTimeoutMs: options.operationTimeoutMs,
      choice: plan.system.stickyClients || options.lean ? random.fork('free clients') : undefined,
      newClient: (process) =>
        this.newClient(process, {
          timeoutMs: options.operationTimeoutMs,
          // `place` is left out in the simulator, where it would change the events of existing seeds.
          ...(!plan.traits.replayable && { place: process % processesOf(options) }),
        }),
      onOutcome,
      skip,
      keepsNodes: hasSessions(plan),
    });
    this.load = load;
    const expire = () => {
      load.expireOverdue();
      this.nodeClients?.expireOverdue();
      if (!this.isOver) clock.setTimer(EXPIRY_INTERVAL_US, expire);
    };
    clock.setTimer(EXPIRY_INTERVAL_US, expire);
    const listed = options.schedule?.operations;
    const draw = listedOperations(workload, options.schedule ?? {}, skip, (number, simpler) =>
      this.context.onDraw?.({ number, timeUs: clock.nowUs(), simpler }),
    );
    if (options.nodeClients) {
      this.nodeClients = new NodeClients({
        clock,
        recorder,
        options,
        nodes: cluster.nodes,
        onOutcome,
        skip,
        newClient: (process, home) => this.newClient(process, { timeoutMs: options.operationTimeoutMs, home }),
        draw: () => {
          const operation = workload.next();
          recovery.onInvoke(operation);
          return operation;
        },
      });
      this.nodeClients.start();
    }
    load.start({
      ...(listed && { fixed: { afterUs: listed.map(({ atUs }) => atUs), forUs: usFromMs(options.timeLimitMs) } }),
      ratePerSecond: options.rate,
      random: random.fork('arrivals'),
      nextOperation: () => {
        const operation = draw();
        recovery.onInvoke(operation);
        return operation;
      },
    });
    return load;
  }

  private newClient(
    process: ProcessId,
    own: Pick<ClientContext<unknown>, 'timeoutMs'> & Partial<ClientContext<unknown>>,
  ): Client {
    const { system, systemOptions } = this.context.plan;
    const { address, clock, requests, nodes, identities } = this.context.cluster;
    return system.client({
      nodes,
      requests,
      address,
      clock,
      random: this.clientRandom.fork(String(process)),
      id: `c${process}`,
      ...(identities && { identities }),
      ...(this.context.clientProgram && { inProgram: this.context.clientProgram.client }),
      ...own,
      options: systemOptions,
    });
  }

  private tellWorkload(operation: Operation, answer: Outcome): void {
    const { plan, workload, onWorkloadError } = this.context;
    try {
      workload.learn?.(asDrawn(operation), answer);
    } catch (error) {
      onWorkloadError(
        new AssayError('plugin', `workload ${plan.workload.name} threw in learn: ${messageOf(error)}`, undefined, {
          cause: error,
        }),
      );
    }
  }
}

/** The cluster's faults, without those that this run must refuse. */
export function faultsOf({ plan, cluster }: PhasesContext): Faults {
  const possible = plan.traits.virtualTime ? cluster.faults : refusingDamage(cluster.faults);
  return sparingCompanions(possible, cluster.programs?.companions);
}

export async function untilLeader(
  { plan, cluster, note }: PhasesContext,
  leader: () => NodeId | undefined,
): Promise<void> {
  if (!reportsLeader(plan)) return;
  const { clock } = cluster;
  const deadlineUs = clock.nowUs() + usFromMs(LEADER_TIMEOUT_MS);
  while (leader() === undefined && clock.nowUs() < deadlineUs) await sleep(clock, usFromMs(50));
  if (leader() === undefined) note(`no node led within ${LEADER_TIMEOUT_MS / 1000} s of the start`);
}

/** Whether the system promises an order only within a session, which a move to another node may end. */
function hasSessions({ system, systemOptions, workloadOptions }: RunPlan): boolean {
  const levels = [isolationOf(system, systemOptions), String(workloadOptions.isolation)];
  return promiseOf(system, systemOptions) === 'sequential' || levels.some((each) => each.startsWith('strong-session'));
}

/** Nodes that may lose their state in a restart stay down, because they could then break any promise. */
export function restartsCrashed({ options, system, systemOptions }: RunPlan): boolean {
  if (!options.restartsCrashed || options.schedule || system.mayFailUnder?.(systemOptions).kill) return false;
  const intolerable = system.intolerable?.(systemOptions) ?? [];
  return intolerable === 'any' || !intolerable.includes('kill');
}
