import type { Cluster } from '../../backends/cluster.js';
import { STABLE_UPTIME_US } from '../../backends/start-and-volumes/restarts.js';
import { isAnsweredByProgram } from '../../core/contracts/adapter/program-answers.js';
import { messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { Faults } from '../../core/ports/faults.js';
import { isTimed } from '../../results/store/scripts.js';
import type { RunContext } from '../context/run-context.js';
import { rejectCompanionFaults } from '../plan/companion-faults.js';
import { refusingDamage } from '../plan/file-damage.js';
import { isLeaderless, type RunPlan, reportsLeader } from '../plan/plan-run.js';
import { isOfOtherProgram } from '../record/setup.js';
import { CrashRestarts } from './crash-restarts.js';
import { FaultInjector, type InjectorContext } from './fault-injector.js';
import { FsyncLatencyMeter } from './fsync-latency-meter.js';
import { type LeanPollIntervals, StatusPoller } from './status-poller.js';

/** Longest wait for a first leader; after it, load and faults start without one. */
const LEADER_TIMEOUT = { ms: 10_000, elections: 3 } as const;

const START_TIMEOUT_MS = 30_000;

/** What a run asks of its phases, whether it has clients or test commands. */
export interface PhaseDriver {
  readonly testbed: Testbed;
  /** Takes the cluster from `setup` to `end`. */
  perform(): Promise<void>;
  /** The last phase, which is not part of the history. */
  settle?(): Promise<void>;
}

interface TestbedOptions extends Pick<InjectorContext, 'clock' | 'traitors' | 'onJoining' | 'pauses'> {
  readonly leanIntervals?: LeanPollIntervals | undefined;
  readonly wrapFaults?: (faults: Faults) => Faults;
}

/** A started cluster with what any load needs: its status is polled, and its faults are injected and recorded. */
export class Testbed {
  readonly clock: Clock;
  readonly poller: StatusPoller;
  readonly syncs: FsyncLatencyMeter;
  readonly injector: FaultInjector;
  /** Undefined before the load, and unless the run restarts crashed nodes. */
  restarts: CrashRestarts | undefined;
  isOver = false;
  /** When a node last exited and was restarted by its policy, after the set-up. */
  private lastRestartUs: Micros = Number.NEGATIVE_INFINITY;

  constructor(
    readonly run: RunContext,
    readonly cluster: Cluster,
    options: TestbedOptions,
  ) {
    const { plan, hooks, recorder } = run;
    const { clock, leanIntervals, wrapFaults = (faults) => faults } = options;
    this.clock = clock;
    this.syncs = new FsyncLatencyMeter(clock);
    this.poller = new StatusPoller({
      clock,
      leanIntervals,
      nodes: cluster.nodes,
      traitors: run.liveness.health.copied,
      status: (node) => cluster.status(node),
      onNewLeader: () => hooks.emit('onNewLeader'),
      onStatus: (node, status) => {
        const event = { kind: 'status', timeUs: clock.nowUs(), node, status } as const;
        const syncUs = this.syncs.latestUs();
        recorder.record(syncUs === undefined ? event : { ...event, syncUs });
        hooks.emit('onStatus', status, node);
      },
    });
    const possible = plan.traits.virtualTime ? cluster.faults : refusingDamage(cluster.faults);
    this.injector = new FaultInjector({
      ...options,
      faults: wrapFaults(rejectCompanionFaults(possible, cluster.programs?.companions)),
      faulty: run.faulty,
      members: run.members,
      onBegin: (...begun) => hooks.emit('onFaultBegun', ...begun),
      onHeal: (...begun) => hooks.emit('onHealBegun', ...begun),
      record: (event) => {
        recorder.record(event);
        hooks.emit('onFault', event);
      },
    });
    hooks.add({
      calmFromUs: () => this.injector.calmFromUs,
      onEvent: (event) => {
        const isRestart = event.kind === 'note' && event.excuse === 'restarted';
        if (isRestart && run.loadStartUs !== undefined) this.lastRestartUs = event.timeUs;
      },
    });
    run.progress.testbed = this;
  }

  readonly leader = (): NodeId | undefined => this.poller.leader();

  /** Time since the load began; 0 before that. */
  elapsedUs(): Micros {
    const nowUs = this.clock.nowUs();
    return nowUs - (this.run.loadStartUs ?? nowUs);
  }

  /** The run must not end on a node that may give up again and again. It will stay up, or crash. */
  get isRestarting(): boolean {
    return this.clock.nowUs() < this.lastRestartUs + STABLE_UPTIME_US;
  }

  /** When the load reaches its time limit. */
  get loadEndUs(): Micros {
    return (this.run.loadStartUs ?? 0) + usFromMs(this.run.plan.options.timeLimitMs);
  }

  /** What all that plays faults needs of the run. */
  get faultContext() {
    const { clock, injector, leader } = this;
    const { nodes, functions } = this.cluster;
    const { plan, cues, files, avoided, note, signal, roles, facts } = this.run;
    const isOtherProgram = isOfOtherProgram(plan.options.schedule, facts);
    return {
      isOtherProgram,
      clock,
      injector,
      leader,
      nodes,
      functions,
      cues,
      files,
      avoided,
      note,
      signal,
      roles,
      leaderless: isLeaderless(plan),
    };
  }

  enterSetup(): void {
    const { run } = this;
    run.enter('setup');
    this.poller.watch().catch((error) => {
      run.note(`the nodes' status is no longer polled: ${messageOf(error)}`);
      // The checks would go on with the node's last status, and so blame the node or miss its mistakes.
      if (!this.isOver && !run.signal.aborted) run.fail(error);
    });
  }

  async untilLeader(): Promise<void> {
    const { run, clock, leader } = this;
    for (const hook of run.hooks.named('beforeLeader')) await hook();
    if (!reportsLeader(run.plan)) return;
    // The start could not wait for a leader that only a client program reports.
    const { startTimeoutMs = START_TIMEOUT_MS } = run.plan.options;
    const electingMs = Math.max(LEADER_TIMEOUT.ms, LEADER_TIMEOUT.elections * (run.liveness.limits.electionMs ?? 0));
    const limitMs = electingMs + (isAnsweredByProgram(run.plan.system, 'status') ? startTimeoutMs : 0);
    const deadlineUs = clock.nowUs() + usFromMs(limitMs);
    while (leader() === undefined && clock.nowUs() < deadlineUs) await sleep(clock, usFromMs(50));
    if (leader() === undefined) run.note(`no node led within ${limitMs / 1000} s of the start`);
  }

  enterLoad(): void {
    const { run, clock } = this;
    run.enter('load');
    run.loadStartUs = clock.nowUs();
    // Shrinking may have removed that node.
    const first = this.cluster.nodes.find((node) => node === run.plan.options.schedule?.firstLeader);
    run.roles?.align(first, this.leader());
    if (!restartsCrashed(run.plan)) return;
    const restarts = new CrashRestarts(clock, this.injector);
    this.restarts = restarts;
    run.hooks.add({
      onNodeDown: (node) => restarts.onCrash(node),
      prolongsLoad: () => restarts.wasUsed,
      playedOptions: () => ({ restartsCrashed: restarts.wasUsed || undefined }),
    });
  }

  /** Stops the load, the polls and the timers. Idempotent. */
  stop(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.run.hooks.emit('onStop');
    this.poller.stop();
    this.syncs.stop();
  }
}

/** Nodes that may lose their state in a restart stay down, because they could then break any promise. */
function restartsCrashed({ options, system, systemOptions }: RunPlan): boolean {
  if (!options.restartsCrashed || isTimed(options) || system.mayFailUnder?.(systemOptions).kill) return false;
  const intolerable = system.intolerable?.(systemOptions) ?? [];
  return intolerable === 'any' || !intolerable.includes('kill');
}
