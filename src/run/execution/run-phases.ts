import type { Cluster } from '../../backends/cluster.js';
import { hasEnoughUnderFaults } from '../../checkers/evidence/evidence.js';
import { declaredElectionMs, isSlowElection } from '../../core/contracts/election-time.js';
import { isolationOf, promiseOf } from '../../core/contracts/system.js';
import type { Operation } from '../../core/history/events.js';
import { formatDuration, type Micros, usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';
import { leanPollIntervals } from '../cluster/status-poller.js';
import { untilTcpResumes } from '../cluster/tcp-waits.js';
import { type PhaseDriver, Testbed } from '../cluster/testbed.js';
import type { RunContext } from '../context/run-context.js';
import { untilQuiescent } from '../ending/quiescence.js';
import { Clients } from '../load/clients.js';
import { RecoveryProbes } from '../load/recovery-probes.js';
import type { RunPlan } from '../plan/plan-run.js';
import { endsAtStandstill } from './features/early-end.js';
import { maySkipDraws } from './features/fault-load.js';
import { addLoadFeatures, type EarlyFeatures } from './features/features.js';

const POLL_US = usFromMs(50);

/** By this long after the service has resumed, the polls have shown any new leader. */
const LEADER_SEEN_US = usFromMs(1000);

/**
 * Limits how far {@link RunPhases.leaveAlone} extends a wait to make up for a slow machine: to `times` its length, or
 * by `moreUs` if that is longer.
 */
const MOST_QUIET = { times: 5, moreUs: usFromMs(30_000) } as const;

/**
 * Takes a started cluster through the phases of a run: `setup` (wait for a leader), `load` (operations and faults),
 * `heal`, `recovery` (wait until the cluster serves again, reads first), `final` (the workload's last reads, and nodes catch up), `end`.
 */
export class RunPhases implements PhaseDriver {
  readonly testbed: Testbed;
  private readonly clients: Clients;
  private readonly startFaults: () => Promise<unknown>[];
  private finalReads: Operation[] = [];

  constructor(
    private readonly run: RunContext,
    cluster: Cluster,
    observers: EarlyFeatures,
  ) {
    const { options } = run.plan;
    this.clients = new Clients(run, cluster);
    this.testbed = new Testbed(run, cluster, {
      clock: cluster.clock,
      leanIntervals: options.lean
        ? leanPollIntervals(cluster.nodes.length, options, run.sparesRequests, run.liveness.limits.electionMs)
        : undefined,
      traitors: run.liveness.health.copied,
      onJoining: (node) => run.cues.joining(node),
      pauses: this.clients.pauses,
    });
    this.startFaults = addLoadFeatures(this.testbed, this.clients, observers);
  }

  /** This is one function, because even an idle `await` can change the order of a seed's events. */
  async perform(): Promise<void> {
    const { run, testbed, clients } = this;
    const { plan, hooks, workload, liveness } = run;
    const { cluster, clock } = testbed;
    const { recovery } = clients;
    const { recoveryMs, schedule } = plan.options;

    testbed.enterSetup();
    if (cluster.syncDisk && liveness.needsSyncs) void testbed.syncs.watch(cluster.syncDisk.bind(cluster));
    if (!plan.system.lacksStatus) await testbed.untilLeader();
    for (const hook of hooks.named('beforeClients')) await hook();
    if (plan.system.lacksStatus) await clients.untilFirstAnswer();
    if (schedule?.delayUs) await sleep(clock, schedule.delayUs);
    const load = clients.start();

    testbed.enterLoad();
    await Promise.all([...this.startFaults(), sleep(clock, testbed.loadEndUs - clock.nowUs())]);
    const restartsEnded = testbed.restarts?.stop();
    // A run that needed no restart is replayed without them, and so without this `await`.
    if (testbed.restarts?.wasUsed) await restartsEnded;
    hooks.emit('onLoadEnd');
    // End on a whole millisecond, as the time limit of this run's schedule does.
    if (hooks.ask('prolongsLoad').includes(true)) await sleep(clock, 1000 - (testbed.elapsedUs() % 1000));

    run.enter('heal');
    // Stop the node clients now, so that their load does not delay the recovery.
    const nodeClientsEnded = clients.ofNodes?.stop();
    await testbed.injector.healEverything();
    const resuming = untilTcpResumes(run, clock);
    if (resuming) await resuming;

    run.enter('recovery');
    const isStuck = endsAtStandstill(run);
    const patienceMs = isStuck ? Math.min(recoveryMs, clients.electionsMs) : liveness.health.slowdown * recoveryMs;
    const recoveryDeadlineUs = clock.nowUs() + usFromMs(patienceMs);
    recovery.begin(clock.nowUs());
    const period = { fromUs: clock.nowUs(), durationUs: usFromMs(patienceMs) };
    const probes = new RecoveryProbes(load, recovery, period, maySkipDraws(run));
    if (!isStuck && clients.readProbes?.areNeeded) await clients.readProbes.beforeUpdates(usFromMs(recoveryMs));
    while (!recovery.isDone && clock.nowUs() < recoveryDeadlineUs) {
      probes.poll(clock.nowUs());
      await sleep(clock, POLL_US);
    }
    // Remember the result now: `isDone` can become false again, for example when the workload issues its first read.
    const hasRecovered = recovery.isDone;
    if (isStuck && !hasRecovered) return run.cutOff.end('standstill');
    // A slow election may take the rest of the load, whose operations were to show what has survived the outage.
    // A schedule does the same, or it would not repeat its run.
    const isSlow = isSlowElection(declaredElectionMs(plan.system, plan.systemOptions, plan.options.nodes));
    const goesOn = isSlow && hasRecovered && !isStuck && !plan.options.lean && run.counts.hadOutage;
    const polledUs = clock.nowUs() + LEADER_SEEN_US;
    while (goesOn && !hasEnoughUnderFaults(run.counts, clock.nowUs() < polledUs) && clock.nowUs() < recoveryDeadlineUs)
      await sleep(clock, POLL_US);
    await (nodeClientsEnded ? Promise.all([load.stop(), nodeClientsEnded]) : load.stop());
    // Let the replicas converge before the final reads.
    if (allowsStaleReads(plan)) await this.leaveAlone(usFromMs(recoveryMs));
    const quietMs = workload.quietMs?.();
    if (quietMs !== undefined) await this.leaveAlone(this.untilClocksCatchUp() + usFromMs(quietMs));

    run.enter('final');
    this.finalReads = workload.finalReads();
    const retries = clients.finalRetries();
    const refused = await load.performAll(this.finalReads, retries);
    while (!isStuck && (hasRecovered || recovery.isDone) && liveness.catchUp?.isWaiting(clock.nowUs()))
      await sleep(clock, POLL_US);
    if (refused.length > 0) await load.performAnywhere(refused, cluster.nodes, retries);
    while (!isStuck && testbed.isRestarting) await sleep(clock, POLL_US);
    testbed.stop();

    run.enter('end');
    if (isStuck) run.cutOff.end('standstill');
  }

  settle(): Promise<void> {
    return untilQuiescent(this.testbed, this.clients, this.finalReads);
  }

  /**
   * Waits without sending any request. On a real machine, time in which the harness or a node waited for the machine
   * does not count.
   */
  private leaveAlone(durationUs: Micros): Promise<void> {
    const { plan, liveness } = this.run;
    const { clock, poller } = this.testbed;
    if (plan.options.lean) poller.pauseUntil(clock.nowUs() + durationUs);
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
    const { plan, note } = this.run;
    const leftUs = this.testbed.injector.latestWallUs - this.testbed.clock.nowUs();
    if (leftUs <= 0 || !plan.system.mayFailUnder?.(plan.systemOptions)['clock-jump']) return 0;
    note(`the final reads wait ${formatDuration(leftUs)} longer, for timers that were set while a clock was ahead`);
    return leftUs;
  }
}

function allowsStaleReads({ system, systemOptions: options }: RunPlan): boolean {
  return promiseOf(system, options) !== 'linearizable' || isolationOf(system, options) !== 'strict-serializable';
}
