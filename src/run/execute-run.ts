import { setImmediate } from 'node:timers/promises';
import type { Cluster, ClusterOptions } from '../backends/cluster.js';
import { CRASHES, causesFirst, crashes } from '../checkers/crashes.js';
import { hasMetFaults } from '../checkers/evidence/evidence.js';
import { RunCounts } from '../checkers/evidence/run-counts.js';
import { LIVELOCK, STANDSTILL_CHECKS } from '../checkers/liveness/checks.js';
import type { CommandCounter } from '../checkers/test-commands/command-counts.js';
import { checkServerLogs } from '../conformance/server-logs.js';
import type { CheckResult } from '../core/contracts/checker.js';
import type { MemberChanges } from '../core/contracts/member-changes.js';
import { patchedMutant } from '../core/contracts/mutant.js';
import { areGuests, nodeTraitsOf } from '../core/contracts/node-traits.js';
import { wordsOf } from '../core/contracts/node-words.js';
import type { OwnSteps } from '../core/contracts/own-steps.js';
import type { DataFile, ServerLog } from '../core/contracts/server-logs.js';
import { ownNamesOf } from '../core/contracts/system.js';
import type { WorkloadRun } from '../core/contracts/workload.js';
import type { AssertionEvent } from '../core/history/assertions.js';
import { describeCrash } from '../core/history/crash-words.js';
import type { CrashEvent, Excuse } from '../core/history/events.js';
import { enumerated } from '../core/kernel/count.js';
import { AssayError } from '../core/kernel/errors.js';
import { type NodeId, runNodes } from '../core/kernel/ids.js';
import { Random } from '../core/kernel/random.js';
import { type Micros, showTime } from '../core/kernel/units.js';
import type { Fault } from '../core/ports/faults.js';
import { RunWriter } from '../results/run-writer.js';
import { asWriteError, type RunFolder } from '../results/store/results.js';
import type { RunOptions, RunRecord } from '../results/store/run-record.js';
import { GuestStory } from '../results/story/guest-story.js';
import { Storyteller } from '../results/story/storyteller.js';
import { verdictOf } from '../results/verdict/run-verdict.js';
import { isOnlySlow } from '../results/verdict/slow-service.js';
import { withClientBlamed } from './client-program/blame.js';
import type { ClientProgram } from './client-program/client-program.js';
import { CutOff } from './cut-off.js';
import type { RunEnvironment } from './environment.js';
import { awaitedFunctions } from './faults/aim.js';
import { Cues, DISK_CUES } from './faults/cues.js';
import { FaultyNodes } from './faults/faulty-nodes.js';
import { ScheduleWatch } from './faults/schedule-watch.js';
import { Contacts } from './faults/twin-meetings.js';
import { Circumstances } from './judge/circumstances.js';
import { DeadCluster } from './judge/dead-cluster.js';
import type { IsolatedChecker } from './judge/isolated-checker.js';
import { LikelyCause } from './judge/likely-cause.js';
import { LivelockWatch } from './judge/livelock-watch.js';
import { narrate } from './judge/narrative.js';
import { awaitsLeaderChange, createWorkloadAndCheckers, quorumForCounts } from './judge/run-checkers.js';
import { SdkReports } from './judge/sdk-reports.js';
import { UnservingNodes } from './judge/unserving-nodes.js';
import { ViolationWatch } from './judge/violation-watch.js';
import { omissionsOf } from './plan/omissions.js';
import { hasSteadyClocks, plannedKinds, planRun, type RunPlan } from './plan/plan-run.js';
import { scheduledFaults } from './plan/plan-schedule.js';
import { PluginWatch } from './plugin-watch.js';
import { REVISION } from './record/corrections.js';
import { joinListeners, type Listeners } from './record/listeners.js';
import { ProgressReporter } from './record/progress.js';
import { recordedError, unsaved } from './record/recorded-error.js';
import { Recorder } from './record/recorder.js';
import { createFolder, placeOf, writeSchedule } from './record/run-folder.js';
import { ServerVersions } from './record/server-version.js';
import { harnessFacts } from './record/versions.js';
import { LivenessLog } from './rest/liveness-log.js';
import { type Phases, type PhasesContext, RunPhases } from './run-phases.js';

/**
 * Executes one run and returns its record. If the harness fails on the way (the Docker engine dies, the disk is full),
 * the record has an `error` and the verdict that the checkers still reached.
 *
 * @throws AssayError before anything starts: for unknown names, bad options, unsupported faults, an unusable backend or
 * results folder
 */
export async function executeRun(options: RunOptions, environment: RunEnvironment): Promise<RunRecord> {
  const plan = await planRun(options, environment.catalogue);
  return new Run(plan, environment, new Date()).execute();
}

/** Whether this run's trace is to be deleted, because the caller can restore it by a replay. */
export function dropsTrace(
  { dropReplayableTrace: drop }: Pick<RunEnvironment, 'dropReplayableTrace'>,
  record: RunRecord,
): boolean {
  return typeof drop === 'function' ? drop(record) : drop === true && record.verdict === 'valid';
}

class Run {
  private readonly plan: RunPlan;
  private readonly plugins = new PluginWatch((error) => this.keepError(error));
  private readonly random: Random;
  private readonly workload: WorkloadRun;
  private readonly checkers: readonly IsolatedChecker[];
  private readonly livenessLog: LivenessLog;
  private readonly folder: RunFolder | undefined;
  private readonly recorder: Recorder;
  private readonly ownSteps: OwnSteps | undefined;
  private readonly storyteller: Storyteller | undefined;
  private readonly guestStory: GuestStory | undefined;
  private readonly scheduleWatch: ScheduleWatch | undefined;
  private readonly livelock: LivelockWatch | undefined;
  private readonly writer: RunWriter | undefined;
  private readonly cues = new Cues();
  private readonly faulty: FaultyNodes;
  private readonly contacts: Contacts | undefined;
  private readonly runCounts: RunCounts;
  private readonly facts: Record<string, string>;
  private lastNotes: readonly string[] = [];
  /** A second crash checker, for crashes that happen after the recorder is closed. */
  private readonly lateCrashes = crashes();
  private readonly sdk = new SdkReports(
    (event) => this.recordAnyTime(event),
    (machine, atUs) => this.recorder.timeline.isCopied(machine, atUs),
  );
  /** The logs of nodes that have one. */
  private readonly logs = new Map<NodeId, ServerLog>();
  /** The nodes' data files, if the system's adapter reads them. */
  private readonly files = new Map<NodeId, readonly DataFile[]>();
  private readonly likelyCause: LikelyCause;
  private readonly circumstances: Circumstances;
  private readonly unserving = new UnservingNodes();
  private readonly versions = new ServerVersions();
  private readonly progress: ProgressReporter;
  private readonly cutOff: CutOff;
  private cluster: Cluster | undefined;
  private clientProgram: ClientProgram | undefined;
  private phases: Phases | undefined;
  /** Only in a run of test commands. */
  private readonly commands: CommandCounter | undefined;
  private durationUs: Micros = 0;
  private firstFaultUs: Micros | undefined;
  /**
   * How often an injected bug took effect, as counted by the backend. If undefined, the counts come from the nodes'
   * statuses.
   */
  private bugEffects: RunRecord['counts']['bugEffects'];
  private error: RunRecord['error'];
  /** The first failed write to the run's folder. It becomes the run's error only after the checks. */
  private writeError: unknown;
  private readonly diskFailed = new AbortController();

  constructor(
    given: RunPlan,
    private readonly environment: RunEnvironment,
    private readonly startedAt: Date,
  ) {
    const plan = this.plugins.watching(given);
    this.plan = plan;
    const { options, system } = plan;
    this.runCounts = new RunCounts(options.nodes, quorumForCounts(plan));
    this.facts = { ...harnessFacts(), ...omissionsOf(plan) };
    const ownNames = ownNamesOf(system);
    if (ownNames.length > 0) this.facts.hostNames = ownNames.map((pair) => pair.join(' is ')).join(', ');
    this.progress = new ProgressReporter(plan, this.runCounts, environment.onProgress);
    this.faulty = new FaultyNodes(plan);
    const hasTraitors = plan.nemeses.some(({ kinds }) => kinds.includes('byzantine'));
    this.contacts = hasTraitors && areGuests(system, plan.traits) ? new Contacts() : undefined;
    this.likelyCause = new LikelyCause(plan);
    this.circumstances = new Circumstances(wordsOf(system, plan.systemOptions));
    this.random = new Random(options.seed);
    const { workload, checkers, liveness, commands } = createWorkloadAndCheckers(
      plan,
      this.random.fork('workload'),
      () => this.phases?.droppedOperations ?? 0,
      () => this.memberChanges,
      () => this.phases?.meetings?.waitedUs ?? 0,
    );
    this.workload = workload;
    this.commands = commands;
    this.ownSteps = system.ownSteps?.(plan.systemOptions);
    this.checkers = checkers;
    this.livenessLog = new LivenessLog(liveness, environment);
    this.guestStory = options.schedule?.shows && areGuests(system, plan.traits) ? new GuestStory() : undefined;
    // A schedule that is meant to show another violation must be left to reach it.
    const mayLock = areGuests(system, plan.traits) && (options.schedule?.shows?.checker ?? LIVELOCK) === LIVELOCK;
    this.livelock =
      mayLock && !commands ? new LivelockWatch(options, liveness, (what) => this.endAtLivelock(what)) : undefined;
    // Created last, so that a plugin that throws leaves no empty folder.
    this.folder = environment.store && createFolder(environment.store, options, startedAt);
    this.writer = this.folder && new RunWriter(this.folder);
    const { schedule } = options;
    // The shrinker's tries are not stored, but it needs to know what their power failures lost.
    const losesFiles = this.guestStory && schedule?.faults.some(({ fault }) => fault.kind === 'power');
    const isWatched = (schedule?.shows && this.folder) || losesFiles || schedule?.faults.some(({ after }) => after);
    this.scheduleWatch =
      schedule && isWatched && plan.traits.replayable
        ? new ScheduleWatch(schedule, areGuests(system, plan.traits))
        : undefined;
    this.storyteller =
      schedule?.shows &&
      new Storyteller(
        schedule.shows,
        system.words,
        this.ownSteps?.teller(runNodes(options)),
        system.guessesRoles?.(plan.systemOptions),
        ownNames,
      );
    const { limits = {} } = environment;
    // Close the recorder at the cut only in virtual time: real nodes deliver their traces only when they are removed.
    this.cutOff = new CutOff(limits, this.endingSignal(), () => {
      if (plan.traits.virtualTime) this.recorder.isClosed = true;
    });
    const awaitsSilence = limits.endsAtViolation === 'if-silent';
    const watch =
      limits.endsAtViolation &&
      new ViolationWatch({
        plan,
        checkers: [...checkers, this.sdk.checker],
        awaitsSilence,
        memberChanges: () => this.memberChanges,
        onViolation: () => this.endAtViolation(),
      });
    const onSilence = (isHealed: boolean): void => {
      const hasCrashed = this.lateCrashes.hasViolation?.() || this.sdk.checker.hasPanic();
      if (isHealed && hasCrashed) this.cutOff.end('standstill');
      else if (watch && awaitsSilence) watch.onSilence();
    };
    const endsInSilence = (options.thrifty && !schedule?.shows) || awaitsSilence;
    const dead = endsInSilence ? new DeadCluster(options, liveness, onSilence) : undefined;
    this.recorder = new Recorder({
      onEvent: (event) => {
        this.storyteller?.observe(event);
        this.guestStory?.onEvent(event);
        this.scheduleWatch?.listeners.onEvent(event);
        const isHonest = !this.recorder.timeline.isHearsay(event);
        if (isHonest) this.livelock?.observe(event);
        if (event.kind !== 'trace') this.lateCrashes.observe(event);
        if (event.kind !== 'trace') this.sdk.observe(event);
        if (event.kind !== 'trace') this.likelyCause.observe(event);
        if (event.kind === 'fault') this.firstFaultUs ??= event.beganUs;
        if (event.kind === 'crash' && !event.hasSurvived) this.phases?.restarts?.onCrash(event.node);
        if (isHonest) this.circumstances.observe(event);
        this.unserving.observe(event);
        this.versions.observe(event);
        environment.onEvent?.(event);
        this.cutOff.observe(event);
        if (watch && isHonest) watch.observe(event);
        dead?.observe(event);
      },
      onStored: (event, bytes) => this.writer?.observe(event, bytes),
      onWriteError: (error) => this.keepWriteError(error),
      folder: this.folder,
      hashed: plan.traits.replayable && (environment.hashed === true || this.folder !== undefined),
      // Buffer the history only if a replay can restore a lost end. With a user's plugin it may not: a plugin that hung
      // the run would hang the replay too.
      buffered: plan.traits.replayable && (environment.dropReplayableTrace === true || !options.usersPlugins),
      hasOwnSteps: this.ownSteps !== undefined,
      checkers,
      observers: [this.runCounts, liveness],
    });
  }

  async execute(): Promise<RunRecord> {
    this.folder?.writeRecord(this.record(false, []));
    const ticker = this.progress.keepReporting();
    try {
      const found = await this.runAndCheck();
      const played = { options: this.playedOptions(), cutOff: this.cutOff.cut };
      const checks = (await this.environment.review?.(found, this.error, played)) ?? found;
      if (this.writeError !== undefined) this.error ??= recordedError(this.writeError);
      const finished = this.record(true, checks);
      const record = this.environment.amend?.(finished) ?? finished;
      this.environment.onUse?.('assay');
      if (this.environment.needsReport?.(record) === false) return record;
      this.progress.enter('reporting');
      try {
        await this.writeFiles(record);
        return record;
      } catch (error) {
        if (process.env.ASSAY_DEBUG === '1') console.error(error);
        const failed = unsaved(record, error);
        this.writer?.salvage(failed, this.plan.traits.replayable);
        return failed;
      }
    } finally {
      clearInterval(ticker);
    }
  }

  private async runAndCheck(): Promise<CheckResult[]> {
    const { virtualTime } = this.plan.traits;
    const removeCluster = async () => {
      if (this.clientProgram) await this.keepingError(() => this.clientProgram?.stop());
      await this.keepingError(() => this.cluster?.[Symbol.asyncDispose]());
      if (this.folder)
        this.clientProgram?.saveLog({ folder: this.folder.path, onWriteError: (error) => this.keepWriteError(error) });
    };
    if (!virtualTime) this.livenessLog.measure();
    await this.keepingError(() => this.cutOff.during(() => this.runCluster()));
    // With real nodes, the last phase (`rest`) comes before the checks: the checks need the nodes' logs, which arrive
    // only when the cluster is removed. A simulated cluster can stand still during the checks, so its last phase comes
    // after them, and only if the history is safe.
    if (!virtualTime) {
      await this.rest([]);
      this.livenessLog.stopMeasuring();
      await removeCluster();
    }
    await this.keepingError(() => this.recorder.close());
    this.progress.enter('checking');
    this.environment.onUse?.('checks');
    let checks = this.sdk.addTo(await this.check());
    if (virtualTime) {
      await this.rest(checks);
      checks = await this.withLateCrashes(checks);
      await removeCluster();
      checks = this.sdk.addTo(checks);
    }
    if (this.cluster?.functions) this.environment.onFunctions?.(this.cluster.functions, this.firstFaultUs);
    checks = this.cutOff.judged(checks, this.checkers) ?? this.livenessLog.conclude(checks, this.error);
    const ofClient = this.clientProgram?.conclude();
    if (ofClient) checks = withClientBlamed([...checks, ofClient]);
    checks = this.likelyCause.addTo(checks);
    // Yield to the event loop, so that a plugin's unhandled rejections are seen before the verdict. Node reports them
    // only between tasks.
    if (this.plan.options.usersPlugins) await setImmediate();
    checks = this.unserving.addTo(this.circumstances.addTo(checks), this.recorder.timeline.withoutCopied(this.logs));
    Object.assign(this.facts, this.versions.facts(this.plan.system.name, this.folder ? this.logs.values() : []));
    const tolerated = this.plugins.conclude();
    return causesFirst(tolerated ? [...checks, tolerated] : checks);
  }

  /**
   * A simulated run needs no disk, and goes on after a failed write: it may still find a violation. Real nodes may share
   * the full disk, so their run ends.
   */
  private endingSignal(): AbortSignal {
    const { signal } = this.environment;
    return this.plan.traits.virtualTime ? signal : AbortSignal.any([signal, this.diskFailed.signal]);
  }

  private keepWriteError(thrown: unknown): void {
    this.writeError ??= asWriteError(this.folder?.path ?? '', thrown);
    if (this.plan.traits.virtualTime) return;
    this.error ??= recordedError(this.writeError);
    this.diskFailed.abort(this.writeError);
  }

  private endAtViolation(): void {
    // Cut the run off only while it is in progress. Before its first phase, a cluster that fails to start should end
    // with its own error instead.
    const { phase = 'end' } = this.runCounts;
    if (phase !== 'end') this.cutOff.end('violation');
  }

  /** Whether the run waits no more for its cluster. Minutes of stuck guests cost much, and would show the same again. */
  private endsAtStandstill(): boolean {
    const { system, traits, options } = this.plan;
    const wanted = options.schedule?.shows?.checker;
    const mayEnd = areGuests(system, traits) && (wanted === undefined || STANDSTILL_CHECKS.includes(wanted));
    return mayEnd && this.livenessLog.liveness.hasStoodStill();
  }

  private endAtLivelock(what: string): void {
    // The note is an event, so that a repeat which ends after as many events gets this far too.
    this.note(what);
    this.endAtViolation();
  }

  /** Starts the cluster and takes it through the run's phases. */
  private async runCluster(): Promise<void> {
    const { plan, environment, random, folder, recorder, workload } = this;
    const { signal } = this.cutOff;
    this.progress.enter('starting');
    environment.onUse?.('starts');
    const scheduled = scheduledFaults(plan.options);
    const timing = plan.options.schedule?.timing;
    const readsAssertions = areGuests(plan.system, plan.traits)
      ? plan.options.assertions
      : !nodeTraitsOf(plan.system).hosted;
    const cluster = await plan.backend.start({
      system: plan.system,
      isUsers: plan.options.usersPlugins?.some(({ kind }) => kind === 'system') === true,
      systemOptions: plan.systemOptions,
      isLean: plan.options.lean,
      isThrifty: plan.options.thrifty === true,
      tellsMembers: plan.options.tellsMembers === true,
      hasFreeLogs: plan.options.freeLogs === true,
      seesFunctions:
        environment.onFunctions !== undefined ||
        environment.awaitedFunctions !== undefined ||
        [...plan.nemeses, ...(plan.options.schedule?.faults ?? [])].some(({ at }) => at),
      awaitedFunctions: [...awaitedFunctions(plan), ...(environment.awaitedFunctions ?? [])],
      holdsThreads: plan.options.holdsThreads,
      upgrades: [
        ...plan.nemeses.flatMap(({ upgrade }) => (upgrade === undefined ? [] : [upgrade])),
        ...scheduled.flatMap((fault) => (fault.kind === 'upgrade' ? [fault.options] : [])),
      ],
      nodes: runNodes(plan.options),
      workload: plan.workload.name,
      random: random.fork(timing ? `cluster ${timing}` : 'cluster'),
      kinds: plannedKinds(plan),
      startTimeoutMs: plan.options.startTimeoutMs,
      calmFromUs: () => this.phases?.calmFromUs() ?? 0,
      isChangeHopeless: (askedUs) => this.phases?.isChangeHopeless?.(askedUs) ?? false,
      ...(folder && { folder: folder.path }),
      onWriteError: (error) => this.keepWriteError(error),
      onTrace: recorder.recordTrace,
      ...this.nodeListeners(),
      onAnswer: this.commands && ((node) => this.cues.answered(node)),
      onStderr: environment.onStderr,
      onSave: environment.onSave,
      onlooker: environment.onlooker,
      onLog: (node, log) => {
        this.logs.set(node, log);
        environment.onLog?.(node, log);
      },
      ...(plan.system.dataFiles && {
        onDataFiles: (node: NodeId, files: readonly DataFile[]) => this.files.set(node, files),
      }),
      onCrash: (event) => this.onCrash(event),
      onSdk: readsAssertions ? this.sdk.receive : undefined,
      onNote: (text, excuse) => this.note(text, excuse),
      onProgress: (text) => this.progress.say(text),
      onBusy: () => {
        this.cutOff.look();
        this.progress.reportIfDue();
      },
      signal,
    });
    this.cluster = cluster;
    if (plan.traits.virtualTime && plan.options.usersPlugins) this.plugins.keepTime(cluster.clock);
    this.livenessLog.follow(cluster);
    Object.assign(this.facts, cluster.facts);
    const stopping = plan.traits.virtualTime ? cluster : this.cutOff.withStoppingClock(cluster);
    if (plan.system.programOfClient && !this.commands) {
      const { ClientProgram } = await import('./client-program/client-program.js');
      this.clientProgram = new ClientProgram(plan, stopping, ({ kind, what }) => {
        if (kind !== 'late') this.note(`the client program ${what}, and is started again`);
      });
    }
    const context: PhasesContext = {
      plan,
      cluster: stopping,
      clientProgram: this.clientProgram,
      workload,
      recorder,
      cues: this.cues,
      faulty: this.faulty,
      contacts: this.contacts,
      scheduleWatch: this.scheduleWatch,
      liveness: this.livenessLog.liveness,
      recordLater: this.livenessLog.record,
      random,
      signal,
      enter: (phase) => {
        recorder.record({ kind: 'phase', timeUs: cluster.clock.nowUs(), phase });
        this.progress.enter(phase);
        if (phase === 'load' || phase === 'heal') environment.onUse?.(phase === 'load' ? 'load' : 'rest');
      },
      note: (text) => this.note(text),
      hasEvidence: () => hasMetFaults(this.runCounts, awaitsLeaderChange(plan)),
      isStuck: () => this.endsAtStandstill(),
      endStuck: () => this.cutOff.end('standstill'),
      episodeLimits: environment.limits?.episodes,
      onEpisodeEnd: () => environment.onEpisodeEnd?.(cluster.clock.nowUs(), Object.fromEntries(this.runCounts.faults)),
      onFaultBegun: (id, fault, timeUs) => {
        this.sdk.onFaultBegun(id, fault, timeUs);
        this.announceTraitors(fault, timeUs);
      },
      onDraw: environment.onDraw,
      onWorkloadError: (error) => this.keepError(error),
    };
    const phases = this.commands ? await this.commandPhases(context, this.commands) : new RunPhases(context);
    this.phases = phases;
    this.progress.follow(phases);
    try {
      await untilAborted(
        cluster.run(() => phases.run()),
        signal,
      );
    } finally {
      phases.stop();
      this.durationUs = this.cutOff.cut?.atUs ?? cluster.clock.nowUs();
      this.bugEffects = cluster.bugEffects?.();
      const systemCalls = cluster.systemCalls?.();
      if (systemCalls !== undefined) this.facts.systemCalls = systemCalls;
      Object.assign(this.facts, cluster.caveats?.(), omissionsOf(plan, this.faulty.untested));
    }
  }

  private async commandPhases(context: PhasesContext, counter: CommandCounter): Promise<Phases> {
    const { CommandPhases } = await import('./commands/command-phases.js');
    const onWriteError = (error: unknown) => this.keepWriteError(error);
    return new CommandPhases({
      ...context,
      lastNotes: () => this.lastNotes,
      counter,
      folder: this.folder,
      onWriteError,
      sdk: this.sdk,
    });
  }

  /** The listeners that observe the nodes until the run is being judged. */
  private nodeListeners(): Pick<ClusterOptions, 'onSend' | 'onLogLine' | 'onDiskStep' | 'onDiskLoss' | 'onCall'> {
    const { cues, recorder } = this;
    const awaited = new Set(this.plan.nemeses.map(({ cue }) => cue));
    const awaitsDisk = DISK_CUES.some((cue) => awaited.has(cue));
    const ofCues: Listeners = {
      ...((awaited.has('message') || awaited.has('join') || awaitsDisk) && {
        onSend: (_, link, sent) => cues.sent(link, sent),
      }),
      ...(awaitsDisk && { onDiskStep: (_, node, step, path) => cues.stepped(node, step, path) }),
    };
    const ofOrders: Listeners = awaited.has('rare')
      ? { onSend: (_, { from }, sent) => cues.orders.sent(from, sent) }
      : {};
    const { onSend, onLogLine, onDiskStep, onDiskLoss, onCall } = joinListeners(
      this.environment,
      this.guestStory,
      this.scheduleWatch?.listeners,
      this.livelock,
      { onDiskLoss: this.circumstances.onDiskLoss },
      ofCues,
      ofOrders,
      this.contacts,
      this.plan.options.holdsThreads ? { onDiskStep: (_, node, step) => cues.countStep(node, step) } : {},
    );
    const whileOpen = <Args extends unknown[]>(listener: ((...args: Args) => void) | undefined) =>
      listener && ((...args: Args) => void (recorder.isClosed || listener(...args)));
    return {
      onSend: whileOpen(onSend),
      onLogLine: whileOpen(onLogLine),
      onDiskStep: whileOpen(onDiskStep),
      onDiskLoss: whileOpen(onDiskLoss),
      onCall: whileOpen(onCall),
    };
  }

  private get memberChanges(): MemberChanges | undefined {
    return this.phases?.members.changes;
  }

  private async check(): Promise<CheckResult[]> {
    const checks: CheckResult[] = [];
    for (const checker of this.checkers) {
      this.progress.say(checker.name);
      await this.keepingError(async () => {
        const budgetMs = this.cutOff.checkBudgetMs(this.plan.options.checkBudgetMs);
        checks.push(await checker.conclude(budgetMs, this.environment.signal));
      });
    }
    await this.keepingError(() => {
      const { system, systemOptions, options } = this.plan;
      const { memberChanges } = this;
      const { timeline } = this.recorder;
      const [logs, files] = [timeline.withoutCopied(this.logs), timeline.withoutCopied(this.files)];
      const check = checkServerLogs({ system, systemOptions, nodes: runNodes(options), logs, files, memberChanges });
      if (check) checks.push(check);
    });
    await this.keepingError(() => {
      checks.push(...(this.cluster?.checks?.() ?? []));
    });
    if (this.livelock?.check) checks.push(this.livelock.check);
    return checks;
  }

  /**
   * Takes the cluster through the last phase, unless that phase could show nothing new.
   *
   * @param checks the results known so far
   */
  private async rest(checks: readonly CheckResult[]): Promise<void> {
    const { cluster, phases, livenessLog } = this;
    let skipped = this.whyNoRest(checks);
    const rest = phases?.rest?.bind(phases);
    if (skipped === undefined && cluster && rest) {
      this.progress.say('whether the cluster converges');
      this.environment.onUse?.('rest');
      const { throws } = this.plugins;
      // If a plugin throws in this phase, the run gets a warning instead of an error.
      const hasThrown = () => this.plugins.throws > throws;
      try {
        await this.cutOff.during(() => untilAborted(cluster.run(rest), this.cutOff.signal));
      } catch (error) {
        if (!hasThrown()) this.keepError(error);
      }
      this.environment.onUse?.('checks');
      skipped = hasThrown() ? 'a plugin threw' : this.whyNoRest([]);
    }
    if (skipped !== undefined) livenessLog.skip(skipped, this.durationUs);
  }

  private whyNoRest(checks: readonly CheckResult[]): string | undefined {
    const { liveness } = this.livenessLog;
    const verdict = verdictOf(checks, undefined);
    if (this.error || this.cutOff.cut) return 'the run did not finish';
    if (this.commands) return 'Assay has no client in a run of test commands';
    if (this.environment.limits?.afterLoadUs !== undefined) return 'the run was meant to end early';
    if (this.clientProgram?.isMostlyBroken) return 'the client program did not work';
    if (this.plugins.hasThrownIn('status')) return 'the adapter threw in `status`';
    if (verdict === 'invalid' && (this.environment.needsOnlyVerdict || !isOnlySlow({ verdict, checks: [...checks] })))
      return 'the run was invalid already';
    const unhealed = liveness.unhealed();
    return unhealed && `the harness never healed ${unhealed}`;
  }

  /** Hosted nodes record themselves when they turn. */
  private announceTraitors(fault: Fault, timeUs: Micros): void {
    if (fault.kind !== 'byzantine' || nodeTraitsOf(this.plan.system).hosted) return;
    const traitors = fault.nodes.filter((node) => !this.recorder.timeline.isCopied(node));
    if (traitors.length === 0) return;
    const text = `${enumerated(traitors)} ${traitors.length > 1 ? 'are traitors' : 'is a traitor'} from now on, and not judged`;
    this.recorder.record({ kind: 'note', timeUs, text, traitors });
  }

  /** A traitor's crash is no violation, and excuses nothing that the honest nodes do. */
  private onCrash(event: CrashEvent): void {
    if (!this.recorder.timeline.isCopied(event.node, event.timeUs)) return void this.recordAnyTime(event);
    if (this.recorder.isClosed) return;
    this.note(`the traitor ${describeCrash(event, `at ${showTime(event.timeUs)}`)}`, 'traitor');
    if (!event.hasSurvived) this.phases?.restarts?.onCrash(event.node);
  }

  /** Records an event that counts even if it comes after the history has ended. */
  private recordAnyTime(event: CrashEvent | AssertionEvent): void {
    if (!this.recorder.isClosed) return void this.recorder.record(event);
    this.lateCrashes.observe(event);
    this.sdk.observe(event);
    this.livenessLog.record(event);
  }

  private async withLateCrashes(checks: readonly CheckResult[]): Promise<CheckResult[]> {
    const crashed = await this.lateCrashes.conclude(0);
    return checks.map((check) => (check.checker === CRASHES && crashed.verdict === 'invalid' ? crashed : check));
  }

  private async writeFiles(record: RunRecord): Promise<void> {
    if (this.folder && this.scheduleWatch) writeSchedule(this.folder, record.options);
    await this.writer?.complete(record, {
      livenessEvents: this.livenessLog.events,
      dropsTrace: this.plan.traits.replayable && dropsTrace(this.environment, record),
    });
  }

  /** Runs a step. If it throws, the error goes into the run's record, and the run cannot be valid. */
  private async keepingError(step: () => void | Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      this.keepError(error);
    }
  }

  /** Stores an error for the run's record. Only the first is kept, because later ones follow from it. */
  private keepError(thrown: unknown): void {
    const error = this.error ? thrown : this.plugins.blame(thrown);
    this.error ??= recordedError(error);
    if (process.env.ASSAY_DEBUG === '1') console.error(error);
  }

  private record(finished: boolean, checks: CheckResult[]): RunRecord {
    const { system, systemOptions } = this.plan;
    const schedule = this.scheduleWatch?.annotated(checks);
    const options = { ...this.playedOptions(), ...(schedule && { schedule }) };
    const words = wordsOf(system, systemOptions);
    const verdict = verdictOf(checks, this.error);
    const { id, replay } = placeOf(options, this.startedAt, this.folder);
    const counts = this.counts();
    const story = this.storyteller?.tell(checks, this.guestStory);
    const mutant = patchedMutant(system.mutants ?? [], options.systemOptions.mutant);
    const { assertions } = this.sdk;
    const streamHash = finished ? this.recorder.digest(this.facts.systemCalls) : undefined;
    return {
      format: 1,
      id,
      options,
      ...(words && { words }),
      ...(this.ownSteps && { ownSpecification: this.ownSteps.specification }),
      ...(mutant && { mutant }),
      ...(this.memberChanges && { memberChanges: this.memberChanges }),
      ...(hasSteadyClocks(this.plan) && { steadyClocks: true }),
      ...(this.plan.traits.virtualTime && { virtualTime: true, revision: REVISION }),
      ...(nodeTraitsOf(system).program && { workingFolder: process.cwd() }),
      startedAt: this.startedAt.toISOString(),
      finished,
      durationUs: this.durationUs,
      wallMs: Date.now() - this.startedAt.getTime(),
      verdict,
      narrative: finished
        ? narrate({ options, verdict, checks, counts, error: this.error }, this.servedUs())
        : ['This run has not ended: it is still in progress, or its harness was killed.'],
      ...(story && { story }),
      checks,
      ...(assertions && { assertions }),
      counts,
      facts: this.facts,
      replay,
      ...(streamHash !== undefined && { streamHash }),
      ...(this.cutOff.cut && { cutOff: this.cutOff.cut }),
      ...(this.error && { error: this.error }),
    };
  }

  /** The run's options without the episodes that it left out, and without restarts if it needed none. They give the same events. */
  private playedOptions(): RunOptions {
    const { restartsCrashed: _, ...plain } = this.plan.options;
    const options = this.phases?.restarts?.wasUsed ? this.plan.options : plain;
    const leftOut = this.phases?.episodes?.leftOut.map(({ spec }) => spec) ?? [];
    return { ...options, nemeses: options.nemeses.filter((spec) => !leftOut.includes(spec)) };
  }

  /** Time from the start of the load to the end of the run; short if the run was interrupted or the harness failed. */
  private servedUs(): Micros {
    const startUs = this.phases?.loadStartUs;
    return startUs === undefined ? 0 : this.durationUs - startUs;
  }

  private counts(): RunRecord['counts'] {
    const { ok, fail, info, okDuringFaults, leaders, faults } = this.runCounts;
    const treasons = this.runCounts.traitors.list();
    const bugEffects = this.bugEffects ?? this.runCounts.bugEffects.counts();
    return {
      ok,
      fail,
      info,
      shed: this.phases?.droppedOperations ?? 0,
      okDuringFaults,
      leaderChanges: leaders.changes,
      faults: Object.fromEntries(faults),
      traceEvents: this.recorder.traceEvents,
      ...(Object.keys(bugEffects).length > 0 && { bugEffects }),
      ...(this.faulty.spared > 0 && { spared: this.faulty.spared }),
      ...(treasons.length > 0 && { treasons }),
      ...(this.commands && { commands: this.commands.counts }),
    };
  }

  private note(text: string, excuse?: Excuse): void {
    this.lastNotes = [...this.lastNotes.slice(-4), text];
    this.recorder.record({ kind: 'note', timeUs: this.cluster?.clock.nowUs() ?? 0, text, ...(excuse && { excuse }) });
  }
}

/** Rejects as soon as the user interrupts, even if `work` never settles. */
function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const interrupted = () =>
    new AssayError('harness', 'the run was interrupted', 'What was recorded until then is kept.');
  return new Promise<T>((resolve, reject) => {
    const abort = () => reject(interrupted());
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
