import type { Cluster } from '../../backends/cluster.js';
import { RunCounts } from '../../checkers/evidence/run-counts.js';
import type { LivenessChecks } from '../../checkers/liveness/liveness.js';
import type { CommandCounter } from '../../checkers/test-commands/command-counts.js';
import type { Checker } from '../../core/contracts/checker.js';
import { areGuests } from '../../core/contracts/node-traits.js';
import type { OwnSteps } from '../../core/contracts/own-steps.js';
import { protocolOf } from '../../core/contracts/peer-messages.js';
import { declaredQuorums, type Quorums } from '../../core/contracts/quorums.js';
import type { DataFile, ServerLog } from '../../core/contracts/server-logs.js';
import { ownNamesOf } from '../../core/contracts/system.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { AssertionEvent } from '../../core/history/assertions.js';
import type { CrashEvent, Excuse, NoteEvent, Phase } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { Random } from '../../core/kernel/random.js';
import type { Micros } from '../../core/kernel/units.js';
import { AvoidedPlaces } from '../../core/ports/places.js';
import { isSteered } from '../../core/ports/steering.js';
import { RunWriter } from '../../results/run-writer.js';
import { asWriteError, type RunFolder } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { IsolatedChecker } from '../checks/isolated-checker.js';
import { createWorkloadAndCheckers } from '../checks/run-checkers.js';
import { omissionsOf } from '../plan/omissions.js';
import { quorumForFaults, type RunPlan } from '../plan/plan-run.js';
import { scheduledFaults } from '../plan/plan-schedule.js';
import { ProgressReporter } from '../record/progress.js';
import { recordedError } from '../record/recorded-error.js';
import { Recorder } from '../record/recorder.js';
import { createFolder } from '../record/run-folder.js';
import { harnessFacts } from '../record/versions.js';
import type { RunEnvironment } from './environment.js';
import { Hooks } from './hooks.js';
import { LivenessLog } from './liveness-log.js';
import { PluginErrorWatch } from './plugin-watch.js';
import { RunLimiter } from './run-limiter.js';
import { MemberChangeTracker } from './trackers/changed-members.js';
import { GroupWire } from './trackers/cluster-view.js';
import { CueWaiter } from './trackers/cues.js';
import { FaultyNodes } from './trackers/faulty-nodes.js';
import { FileOperationWatch } from './trackers/file-operations.js';
import { NodeMapping } from './trackers/roles.js';
import { VoterTimeline } from './trackers/voter-timeline.js';

/** What the steps and the features of one run share. A feature adds itself to `hooks`. */
export class RunContext {
  readonly hooks = new Hooks();
  readonly startedAt = new Date();
  readonly plugins = new PluginErrorWatch((error) => this.keepError(error));
  readonly plan: RunPlan;
  readonly quorums: Quorums;
  readonly hasGuests: boolean;
  /** See the run's option of this name. */
  readonly sparesRequests: boolean;
  readonly random: Random;
  readonly workload: WorkloadRun;
  /** Only in a run of test commands. */
  readonly commands: CommandCounter | undefined;
  readonly ownSteps: OwnSteps | undefined;

  readonly cues = new CueWaiter();
  readonly files: FileOperationWatch;
  readonly avoided: AvoidedPlaces;
  readonly faulty: FaultyNodes;
  readonly members: MemberChangeTracker;
  readonly voters = new VoterTimeline();
  /** Only in a run with steps in Raft's words. */
  readonly raftWire: GroupWire | undefined;
  /** Only if all names in the run's schedule stand for roles. */
  readonly roles: NodeMapping | undefined;

  readonly checkers: readonly IsolatedChecker[];
  /** That one of the `checkers` which goes on after the history. */
  readonly crashes: Checker;
  readonly liveness: LivenessChecks;
  readonly livenessLog: LivenessLog;
  readonly cutOff: RunLimiter;

  readonly folder: RunFolder | undefined;
  readonly writer: RunWriter | undefined;
  readonly recorder: Recorder;
  readonly progress: ProgressReporter;
  readonly counts: RunCounts;
  readonly facts: Record<string, string>;
  readonly logs = new Map<NodeId, ServerLog>();
  readonly dataFiles = new Map<NodeId, readonly DataFile[]>();
  lastNotes: readonly string[] = [];

  /** Undefined until it has started. */
  cluster: Cluster | undefined;
  loadStartUs: Micros | undefined;
  durationUs: Micros = 0;
  /** As the backend has counted them. If undefined, the counts come from the nodes' statuses. */
  bugEffects: RunRecord['counts']['bugEffects'];
  error: RunRecord['error'];
  /** The first failed write to the run's folder. In a simulated run, it becomes the `error` only after the checks. */
  writeError: unknown;
  private readonly diskFailed = new AbortController();

  constructor(
    given: RunPlan,
    readonly environment: RunEnvironment,
  ) {
    const { hooks } = this;
    const plan = this.plugins.watching(given);
    const { options, system, traits } = plan;
    const waitedUs = (): Micros => hooks.ask('waitedUs').reduce((sum, each) => sum + each, 0);
    this.plan = plan;
    this.quorums = declaredQuorums(system, plan.systemOptions, options.nodes);
    this.hasGuests = areGuests(system, traits);
    this.sparesRequests = this.hasGuests && plan.options.lean === true && plan.options.sparesRequests !== false;
    this.counts = new RunCounts(options.nodes, quorumForFaults(plan));
    this.facts = { ...harnessFacts(), ...omissionsOf(plan) };
    const ownNames = ownNamesOf(system);
    if (ownNames.length > 0) this.facts.hostNames = ownNames.map((pair) => pair.join(' is ')).join(', ');
    this.progress = new ProgressReporter(plan, this.counts, waitedUs, environment.onProgress);
    this.files = new FileOperationWatch(options.triedFiles);
    this.avoided = new AvoidedPlaces(options.avoids);
    this.faulty = new FaultyNodes(plan);
    this.members = new MemberChangeTracker(options.nodes, system);
    this.roles = options.schedule?.firstLeader === undefined ? undefined : new NodeMapping();
    const hasSteps = plan.nemeses.some(({ nemesis }) => nemesis.raftScript) || scheduledFaults(options).some(isSteered);
    this.raftWire = hasSteps ? new GroupWire(protocolOf(system.peerMessages?.(plan.systemOptions))) : undefined;
    this.random = new Random(options.seed);
    const { workload, checkers, crashes, liveness, commands } = createWorkloadAndCheckers(
      plan,
      this.random.fork('workload'),
      () => this.droppedOperations,
      () => this.members.changes,
      waitedUs,
      environment.mustStrikeLeader,
    );
    this.workload = workload;
    this.commands = commands;
    this.checkers = checkers;
    this.crashes = crashes;
    this.liveness = liveness;
    this.livenessLog = new LivenessLog(liveness, environment);
    this.ownSteps = system.ownSteps?.(plan.systemOptions);
    // Created last, so that a plugin that throws leaves no empty folder.
    this.folder = environment.store && createFolder(environment.store, options, this.startedAt);
    this.writer = this.folder && new RunWriter(this.folder);
    const signal = traits.virtualTime
      ? environment.signal
      : AbortSignal.any([environment.signal, this.diskFailed.signal]);
    // Close the recorder at the cut only in virtual time: real nodes deliver their traces only when they are removed.
    this.cutOff = new RunLimiter(environment.limits ?? {}, signal, () => {
      if (traits.virtualTime) this.recorder.isClosed = true;
    });
    this.recorder = new Recorder({
      onEvent: (event) => {
        for (const hook of hooks.named('onEvent')) hook(event);
      },
      onTraceEvent: (event) => {
        for (const hook of hooks.named('onTraceEvent')) hook(event);
      },
      onStored: (event, bytes) => this.writer?.observe(event, bytes),
      onWriteError: this.keepWriteError,
      folder: this.folder,
      hashed: traits.replayable && (environment.hashed === true || this.folder !== undefined),
      // Buffer the history only if a replay can restore a lost end. With a user's plugin it may not: a plugin that hung
      // the run would hang the replay too.
      buffered: traits.replayable && (environment.dropReplayableTrace === true || !options.usersPlugins),
      hasOwnSteps: this.ownSteps !== undefined,
      checkers,
      observers: [this.counts, liveness],
    });
  }

  /** Aborted when the run is cut off or interrupted. */
  get signal(): AbortSignal {
    return this.cutOff.signal;
  }

  get droppedOperations(): number {
    return this.hooks.ask('droppedOperations')[0] ?? 0;
  }

  enter(phase: Phase): void {
    this.recorder.record({ kind: 'phase', timeUs: this.cluster?.clock.nowUs() ?? 0, phase });
    this.progress.enter(phase);
    this.hooks.emit('onPhase', phase);
  }

  readonly note = (text: string, excuse?: Excuse, crash?: CrashEvent): void => {
    if (excuse !== 'unclassified') this.lastNotes = [...this.lastNotes.slice(-4), text];
    const note = { kind: 'note', timeUs: this.cluster?.clock.nowUs() ?? 0, text, ...(excuse && { excuse }) } as const;
    if (crash) this.recordAnyTime({ ...note, crash });
    else this.recorder.record(note);
  };

  /** Records an event that counts even if it comes after the history has ended. */
  readonly recordAnyTime = (event: CrashEvent | NoteEvent | AssertionEvent): void => {
    if (!this.recorder.isClosed) return void this.recorder.record(event);
    this.hooks.emit('onLateEvent', event);
    this.livenessLog.record(event);
  };

  /** Runs a step. If it throws, the error goes into the run's record, and the run cannot be valid. */
  async keepingError(step: () => unknown): Promise<void> {
    try {
      await step();
    } catch (error) {
      this.keepError(error);
    }
  }

  /** Ends the run at once, with this error. */
  fail(thrown: unknown): void {
    this.keepError(thrown);
    this.cutOff.abort();
  }

  /** Stores an error for the run's record. Only the first is kept, because later ones follow from it. */
  keepError(thrown: unknown): void {
    const error = this.error ? thrown : this.plugins.blame(thrown);
    this.error ??= recordedError(error);
    if (process.env.ASSAY_DEBUG === '1') console.error(error);
  }

  /**
   * A simulated run needs no disk, and goes on after a failed write: it may still find a violation. Real nodes may share
   * the full disk, so their run ends.
   */
  readonly keepWriteError = (thrown: unknown): void => {
    this.writeError ??= asWriteError(this.folder?.path ?? '', thrown);
    if (this.plan.traits.virtualTime) return;
    this.error ??= recordedError(this.writeError);
    this.diskFailed.abort(this.writeError);
  };
}
