import { setImmediate } from 'node:timers/promises';
import type { Cluster, ClusterOptions, ServerLog } from '../backends/cluster.js';
import type { Catalogue } from '../catalogue/catalogue.js';
import { withPluginStack } from '../catalogue/plugin-stack.js';
import type { CatchUp } from '../checkers/catch-up.js';
import { causesFirst } from '../checkers/crashes.js';
import { RunCounts } from '../checkers/evidence/run-counts.js';
import type { CheckResult } from '../contracts/checker.js';
import { LEADER_WORDS } from '../contracts/node-words.js';
import type { DataFile } from '../contracts/server-logs.js';
import type { WorkloadRun } from '../contracts/workload.js';
import type { Phase, RunEvent } from '../history/events.js';
import { AssayError, messageOf } from '../kernel/errors.js';
import { type NodeId, nodeIds } from '../kernel/ids.js';
import { Random } from '../kernel/random.js';
import { type Micros, usFromMs } from '../kernel/units.js';
import { renderView } from '../report/run-html.js';
import { buildRunView } from '../report/run-view/build-run-view.js';
import { KeptEvents } from '../report/run-view/kept-events.js';
import { Storyteller, storyText } from '../report/story/storyteller.js';
import { compress } from '../store/compress.js';
import {
  HISTORY_FILE,
  REPORT_FILE,
  type ResultsStore,
  type RunFolder,
  TRACE_FILE,
  timeStamp,
} from '../store/results.js';
import type { RunOptions, RunRecord } from '../store/run-record.js';
import { SCHEDULE_FILE, STORY_FILE, scheduleText } from '../store/schedule-file.js';
import { verdictOf } from '../verdict/run-verdict.js';
import { checkServerLogs } from './check-server-logs.js';
import { Cues } from './cues.js';
import type { IsolatedChecker } from './isolated-checker.js';
import { narrate } from './narrative.js';
import { hasSteadyClocks, plannedKinds, planRun, type RunPlan } from './plan-run.js';
import { scheduledFaults } from './plan-schedule.js';
import { PluginWatch } from './plugin-watch.js';
import type { Progress } from './progress.js';
import { Recorder } from './recorder.js';
import { replayCommand, replayFileCommand } from './replay-command.js';
import { createWorkloadAndCheckers } from './run-checkers.js';
import { RunPhases } from './run-phases.js';
import { unusedOptions } from './unused-options.js';
import { harnessFacts } from './versions.js';

export interface RunEnvironment {
  readonly catalogue: Catalogue;
  /** Store that gets the run's folder; if undefined, no files are written and only the record is returned. */
  readonly store?: ResultsStore;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
  /** Receives every event of the history and the trace. */
  readonly onEvent?: (event: RunEvent) => void;
  readonly onSend?: ClusterOptions['onSend'];
  /** Whether to hash the event stream of a simulated run that is not stored; a stored one is always hashed. */
  readonly hashed?: boolean;
  /**
   * Whether to delete the trace, by far the largest file, of a simulated run: a replay restores it. `true` means that of
   * every valid run; a function decides for each run.
   */
  readonly dropReplayableTrace?: boolean | ((record: RunRecord) => boolean);
}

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

/** `20261123T140501-raft-sim-register-42`: sorts by start time. */
function runName(options: RunOptions, startedAt: Date): string {
  return `${timeStamp(startedAt)}-${options.system}-${options.backend}-${options.workload}-${options.seed}`;
}

/** Time between reports of progress. */
const PROGRESS_INTERVAL_MS = 200;

class Run {
  private readonly plan: RunPlan;
  private readonly plugins = new PluginWatch((error) => this.keepError(error));
  private readonly random: Random;
  private readonly workload: WorkloadRun;
  private readonly checkers: readonly IsolatedChecker[];
  private readonly catchUp: CatchUp | undefined;
  private readonly folder: RunFolder | undefined;
  private readonly recorder: Recorder;
  private readonly storyteller: Storyteller | undefined;
  private readonly kept = new KeptEvents();
  private readonly cues = new Cues();
  private readonly runCounts = new RunCounts();
  private readonly facts: Record<string, string> = harnessFacts();
  /** The nodes' logs, if the system's adapter reads them. */
  private readonly logs = new Map<NodeId, ServerLog>();
  /** The nodes' data files, if the system's adapter reads them. */
  private readonly files = new Map<NodeId, readonly DataFile[]>();
  private cluster: Cluster | undefined;
  private phases: RunPhases | undefined;
  private phase: Progress['phase'] = 'starting';
  private progressText: string | undefined;
  private durationUs: Micros = 0;
  /** Effects of a known bug, counted by the backend. If undefined, the nodes' statuses are counted instead. */
  private bugEffects: RunRecord['counts']['bugEffects'];
  private error: RunRecord['error'];

  constructor(
    given: RunPlan,
    private readonly environment: RunEnvironment,
    private readonly startedAt: Date,
  ) {
    const plan = this.plugins.watching(given);
    this.plan = plan;
    const { options, leftOut, system, workload: planned } = plan;
    const notOffered = planned.uses?.filter((f) => !system.offers.includes(f)) ?? [];
    const notTested = [
      ...leftOut.map(({ nemesis, kind, reason }) => `${nemesis} without ${kind} (${reason})`),
      ...notOffered.map((f) => `${planned.name} without ${f} (the client of ${system.name} does not offer it)`),
    ];
    if (notTested.length > 0) this.facts.notTested = notTested.join('; ');
    const notUsed = unusedOptions(plan);
    if (notUsed.length > 0) this.facts.notUsed = notUsed.join('; ');
    this.random = new Random(options.seed);
    const { workload, checkers, catchUp } = createWorkloadAndCheckers(plan, this.random.fork('workload'));
    this.workload = workload;
    this.checkers = checkers;
    this.catchUp = catchUp;
    // Created last, so that a plugin that throws leaves no empty folder.
    this.folder = environment.store?.create(runName(options, startedAt));
    const { schedule } = options;
    if (schedule) this.folder?.write(SCHEDULE_FILE, scheduleText({ ...options, schedule }));
    this.storyteller = schedule?.shows && new Storyteller(schedule.shows, system.words);
    this.recorder = new Recorder({
      onEvent: (event) => {
        this.storyteller?.observe(event);
        environment.onEvent?.(event);
      },
      onStored: (event, bytes) => this.kept.observe(event, bytes),
      folder: this.folder,
      hashed: plan.traits.replayable && (environment.hashed === true || this.folder !== undefined),
      // A caller that relies on a replay for the trace can do so for the end of the history.
      buffered: plan.traits.replayable && environment.dropReplayableTrace === true,
      checkers,
      observer: this.runCounts,
    });
  }

  async execute(): Promise<RunRecord> {
    this.folder?.writeRecord(this.record(false, []));
    const ticker = setInterval(() => this.reportProgress(), PROGRESS_INTERVAL_MS);
    try {
      await this.keepingError(() => this.runCluster());
      await this.keepingError(() => this.recorder.close());
      this.enter('checking');
      const checks = await this.check();
      const record = this.record(true, checks);
      this.enter('reporting');
      await this.keepingError(() => this.writeFiles(record));
      if (this.error === record.error) return record;
      // The harness failed to write the report, so the run cannot be valid. A violation outranks this failure.
      return { ...record, verdict: verdictOf(checks, this.error), ...(this.error && { error: this.error }) };
    } finally {
      clearInterval(ticker);
    }
  }

  /** Starts the cluster, takes it through the run's phases and removes it. */
  private async runCluster(): Promise<void> {
    const { plan, environment, random, folder, recorder, workload } = this;
    const { signal } = environment;
    this.reportProgress();
    const scheduled = scheduledFaults(plan.options);
    const timing = plan.options.schedule?.timing;
    const cluster = await plan.backend.start({
      system: plan.system,
      isUsers: plan.options.usersPlugins?.some(({ kind }) => kind === 'system') === true,
      systemOptions: plan.systemOptions,
      upgrades: [
        ...plan.nemeses.flatMap(({ upgrade }) => (upgrade === undefined ? [] : [upgrade])),
        ...scheduled.flatMap((fault) => (fault.kind === 'upgrade' ? [fault.options] : [])),
      ],
      nodes: nodeIds(plan.options.nodes),
      random: random.fork(timing ? `cluster ${timing}` : 'cluster'),
      kinds: plannedKinds(plan),
      calmFromUs: () => this.phases?.calmFromUs() ?? 0,
      ...(folder && { folder: folder.path }),
      onTrace: recorder.recordTrace,
      onSend: this.sendListener(),
      ...(plan.system.logSteps && { onLog: (node: NodeId, log: ServerLog) => this.logs.set(node, log) }),
      ...(plan.system.dataFiles && {
        onDataFiles: (node: NodeId, files: readonly DataFile[]) => this.files.set(node, files),
      }),
      onCrash: (event) => recorder.record(event),
      onNote: (text) => this.note(text),
      onProgress: (text) => {
        this.progressText = text;
        this.reportProgress();
      },
      signal,
    });
    this.progressText = undefined;
    this.cluster = cluster;
    Object.assign(this.facts, cluster.facts);
    const phases = new RunPhases({
      plan,
      cluster,
      workload,
      recorder,
      cues: this.cues,
      isCatchingUp: () => this.catchUp?.isWaiting(cluster.clock.nowUs()) === true,
      random,
      signal,
      enter: (phase) => this.enterRecorded(phase),
      note: (text) => this.note(text),
      onWorkloadError: (error) => this.keepError(error),
    });
    this.phases = phases;
    try {
      await untilAborted(
        cluster.run(() => phases.run()),
        signal,
      );
    } finally {
      phases.stop();
      this.durationUs = cluster.clock.nowUs();
      this.bugEffects = cluster.bugEffects?.();
      await cluster[Symbol.asyncDispose]();
    }
  }

  private sendListener(): ClusterOptions['onSend'] {
    const { onSend } = this.environment;
    if (this.plan.nemeses.every(({ cue }) => cue !== 'message')) return onSend;
    return (timeUs, link, message) => {
      onSend?.(timeUs, link, message);
      this.cues.sent(link, message);
    };
  }

  private async check(): Promise<CheckResult[]> {
    const checks: CheckResult[] = [];
    for (const checker of this.checkers) {
      this.progressText = checker.name;
      this.reportProgress();
      await this.keepingError(async () => {
        checks.push(await checker.conclude(this.plan.options.checkBudgetMs, this.environment.signal));
      });
    }
    await this.keepingError(() => {
      const { system, systemOptions, options } = this.plan;
      const { logs, files } = this;
      const check = checkServerLogs({ system, systemOptions, nodes: nodeIds(options.nodes), logs, files });
      if (check) checks.push(check);
    });
    // Node reports a rejected promise only between tasks.
    if (this.plan.options.usersPlugins) await setImmediate();
    const tolerated = this.plugins.conclude();
    return causesFirst(tolerated ? [...checks, tolerated] : checks);
  }

  private async writeFiles(record: RunRecord): Promise<void> {
    const { folder } = this;
    if (!folder) return;
    folder.writeRecord(record);
    if (record.story) folder.write(STORY_FILE, storyText(record.story));
    const dropsTrace = this.plan.traits.replayable && this.isTraceDropped(record);
    const kept = dropsTrace ? [HISTORY_FILE] : [HISTORY_FILE, TRACE_FILE];
    // The report is rendered meanwhile, from the original files.
    const compressed = Promise.all(kept.map((name) => compress(folder.file(name))));
    try {
      folder.write(REPORT_FILE, await renderView(await buildRunView(folder.path, {}, this.kept.outline)));
      if (dropsTrace) folder.remove(TRACE_FILE);
    } finally {
      for (const replaceOriginal of await compressed) replaceOriginal();
    }
  }

  private isTraceDropped(record: RunRecord): boolean {
    const { dropReplayableTrace: drop = false } = this.environment;
    return typeof drop === 'function' ? drop(record) : drop && record.verdict === 'valid';
  }

  /** Runs a step and keeps its error for the record, which then cannot be valid. */
  private async keepingError(step: () => void | Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      this.keepError(error);
    }
  }

  /** Keeps the first error only: later ones follow from it. */
  private keepError(thrown: unknown): void {
    const error = this.error ? thrown : this.plugins.blame(thrown);
    this.error ??= {
      code: error instanceof AssayError ? error.code : 'harness',
      message: error instanceof AssayError ? withPluginStack(error) : messageOf(error),
      ...(error instanceof AssayError && error.wayOut !== undefined && { wayOut: error.wayOut }),
    };
    if (process.env.ASSAY_DEBUG === '1') console.error(error);
  }

  private record(finished: boolean, checks: CheckResult[]): RunRecord {
    const { options, system } = this.plan;
    const verdict = verdictOf(checks, this.error);
    const counts = this.counts();
    const story = this.storyteller?.tell(checks);
    const streamHash = finished ? this.recorder.digest() : undefined;
    return {
      format: 1,
      id: this.folder?.id ?? runName(options, this.startedAt),
      options,
      ...(system.words && { words: system.words }),
      ...(hasSteadyClocks(this.plan) && { steadyClocks: true }),
      startedAt: this.startedAt.toISOString(),
      finished,
      durationUs: this.durationUs,
      wallMs: Date.now() - this.startedAt.getTime(),
      verdict,
      narrative: finished
        ? narrate({ options, verdict, checks, counts, error: this.error }, this.servedUs())
        : ['This run has not ended: it is still going on, or its harness was killed.'],
      ...(story && { story }),
      checks,
      counts,
      facts: this.facts,
      replay: options.schedule
        ? replayFileCommand(this.folder?.file(SCHEDULE_FILE) ?? SCHEDULE_FILE)
        : replayCommand(options),
      ...(streamHash !== undefined && { streamHash }),
      ...(this.error && { error: this.error }),
    };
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
      ...(treasons.length > 0 && { treasons }),
    };
  }

  private enterRecorded(phase: Phase): void {
    this.recorder.record({ kind: 'phase', timeUs: this.cluster?.clock.nowUs() ?? 0, phase });
    this.enter(phase);
  }

  private enter(phase: Progress['phase']): void {
    this.phase = phase;
    this.progressText = undefined;
    this.reportProgress();
  }

  private note(text: string): void {
    this.recorder.record({ kind: 'note', timeUs: this.cluster?.clock.nowUs() ?? 0, text });
  }

  private reportProgress(): void {
    const { options, system } = this.plan;
    const { ok, fail, info } = this.runCounts;
    const leader = this.phases?.leader();
    const loadStartUs = this.phases?.loadStartUs;
    this.environment.onProgress({
      phase: this.phase,
      ...(this.progressText !== undefined && { text: this.progressText }),
      elapsedUs: loadStartUs === undefined ? 0 : (this.cluster?.clock.nowUs() ?? loadStartUs) - loadStartUs,
      totalUs: usFromMs(options.timeLimitMs),
      ok,
      fail,
      info,
      faults: this.phases?.faultsInForce() ?? [],
      ...(leader !== undefined && { leader: { word: (system.words ?? LEADER_WORDS).leader, node: leader } }),
    });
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
