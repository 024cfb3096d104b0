import type { Cluster } from '../../backends/cluster.js';
import { type Answer, type Client, type ClientContext, isolationOf, promiseOf } from '../../core/contracts/system.js';
import type { Operation, Outcome, ProcessId } from '../../core/history/events.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { withoutUndefined } from '../../core/kernel/optional.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { countClientProcesses } from '../../results/store/run-record.js';
import { isTimed } from '../../results/store/scripts.js';
import { CombinedRun } from '../catalogue/combined/combined-run.js';
import type { InjectorContext } from '../cluster/fault-injector.js';
import type { RunContext } from '../context/run-context.js';
import type { RunPlan } from '../plan/plan-run.js';
import { ClientLoad, type FinalReadRetries, RETRY_PAUSES_US } from './client-load.js';
import { listedOperations } from './listed-operations.js';
import { OutageThrottle } from './outage-throttle.js';
import { PinnedClients } from './pinned-clients.js';
import { ReadProbes } from './read-probes.js';
import { RecoveryWatch } from './recovery-watch.js';
import { originalOperation } from './targeted-operation.js';
import { UnknownOutcomes } from './unknown-outcomes.js';
import { untilReadable } from './until-readable.js';

/** Longest wait for the first answer of a cluster whose adapter has no `status`. */
const FIRST_ANSWER_TIMEOUT_MS = 30_000;

/** Time between checks for operations whose client broke its own timeout. */
const EXPIRY_INTERVAL_US = 1_000_000;

/** The first id for client processes of the last phase. It is higher than the id of any client process of the load. */
const FIRST_LATE_PROCESS = 1_000_000_000;

/** How many of the run's first operations are repeated in the last phase. With most workloads, that includes an update. */
const LONE_OPERATIONS = 4;

type OwnContext = Pick<ClientContext<unknown>, 'timeoutMs'> & Partial<ClientContext<unknown>>;

/** Creates a run's clients, and connects their load to the workload and the hooks. */
export class Clients {
  readonly recovery = new RecoveryWatch();
  readonly firstOperations: Operation[] = [];
  /** Undefined before {@link start}. */
  started: ClientLoad | undefined;
  ofNodes: PinnedClients | undefined;
  /** Undefined unless the run judges whether reads need an update. */
  readonly readProbes: ReadProbes | undefined;
  private lateProcess = FIRST_LATE_PROCESS;
  private isOver = false;

  constructor(
    private readonly run: RunContext,
    private readonly cluster: Cluster,
  ) {
    const { readsFirst } = run.liveness;
    this.readProbes = readsFirst && run.workload.readsOf && new ReadProbes(cluster.clock, this.load, readsFirst);
    run.hooks.add({
      droppedOperations: () => this.started?.dropped ?? 0,
      onStop: () => {
        this.isOver = true;
        this.started?.close();
        this.ofNodes?.close();
      },
    });
  }

  /** For those who act only once the load has started. */
  readonly load = (): ClientLoad => this.started as ClientLoad;

  /** A client whose operations are not part of the history. */
  readonly newUnrecorded = (own: OwnContext): Client => this.newClient(this.lateProcess++, own);

  /** Time for a few elections, or for one that is declared to be slow. The clients' timeout is all that every run knows. */
  get electionsMs(): number {
    const { plan, liveness } = this.run;
    return Math.max(2 * plan.options.operationTimeoutMs, Math.ceil(1.5 * (liveness.limits.electionMs ?? 0)));
  }

  get pauses(): InjectorContext['pauses'] {
    if (!this.run.plan.options.nodeClients) return undefined;
    return {
      beforePause: (nodes) => this.ofNodes?.beforePause(nodes),
      beforeResume: (nodes) => this.ofNodes?.beforeResume(nodes),
    };
  }

  /** Without `status`, only an answer to a read shows that the cluster has formed. */
  async untilFirstAnswer(): Promise<void> {
    const { workload, options } = this.run.plan;
    if (!workload.needs.includes('write') || !workload.needs.includes('read')) return;
    const client = this.newUnrecorded({ timeoutMs: options.operationTimeoutMs });
    const limitMs = options.startTimeoutMs ?? FIRST_ANSWER_TIMEOUT_MS;
    if (!(await untilReadable(client, this.cluster.clock, limitMs)))
      this.run.note(`no read succeeded within ${limitMs / 1000} s of the start`);
  }

  start(): ClientLoad {
    const { plan, recorder, random, workload, environment } = this.run;
    const { options } = plan;
    const { clock, nodes } = this.cluster;
    const { operationTimeoutMs: timeoutMs, schedule } = options;
    const skip = (skipped: Operation) => this.tellWorkload(skipped, { type: 'fail', error: 'not in the schedule' });
    const invoked = (operation: Operation): Operation => {
      if (!this.combined?.isAside(operation)) this.recovery.onInvoke(operation);
      return operation;
    };
    const common = { clock, recorder, skip, combined: this.combined, onOutcome: this.onOutcome };
    const all = countClientProcesses(options);
    // Other workloads keep leases or locks alive, which takes their steady load.
    const spares = this.run.sparesRequests && workload.readsOf !== undefined;
    // A timed schedule lists only the operations that were invoked.
    const throttle = spares && !isTimed(options) ? new OutageThrottle(timeoutMs) : undefined;
    if (throttle) this.run.hooks.add({ onEvent: (event) => throttle.observe(event) });
    const load = new ClientLoad({
      ...common,
      concurrency: options.concurrency,
      processes: { first: 0, all },
      operationTimeoutMs: timeoutMs,
      choice: plan.system.stickyClients || options.lean ? random.fork('free clients') : undefined,
      reusesClientsOf: spares ? nodes : undefined,
      throttle,
      // `place` is left out in the simulator, where it would change the events of existing seeds.
      newClient: (process) =>
        this.newClient(process, plan.traits.replayable ? { timeoutMs } : { timeoutMs, place: process % all }),
      keepsNodes: hasSessions(plan),
    });
    this.started = load;
    this.leaveFullKeys(load);
    const expire = (): void => {
      load.expireOverdue();
      this.ofNodes?.expireOverdue();
      if (!this.isOver) clock.setTimer(EXPIRY_INTERVAL_US, expire);
    };
    clock.setTimer(EXPIRY_INTERVAL_US, expire);
    const listed = schedule?.operations;
    const draw = listedOperations(
      workload,
      schedule ?? {},
      skip,
      (number, simpler) => environment.onDraw?.({ number, timeUs: clock.nowUs(), simpler }),
      this.run.roles,
    );
    if (options.nodeClients) {
      const newClient = (process: ProcessId, home: NodeId): Client => this.newClient(process, { timeoutMs, home });
      this.ofNodes = new PinnedClients({ ...common, options, nodes, newClient, draw: () => invoked(workload.next()) });
      this.ofNodes.start();
    }
    load.start({
      fixed: listed && { afterUs: listed.map(({ atUs }) => atUs), forUs: usFromMs(options.timeLimitMs) },
      ratePerSecond: options.rate,
      random: random.fork('arrivals'),
      nextOperation: (part) => invoked(draw(part)),
    });
    return load;
  }

  /** How final reads that begin now are retried. */
  finalRetries(): FinalReadRetries {
    const { plan, liveness, hasGuests } = this.run;
    const { recoveryMs } = plan.options;
    const isSticky = plan.system.stickyClients === true;
    return {
      untilUs: this.cluster.clock.nowUs() + liveness.health.slowdown * usFromMs(recoveryMs),
      pauseUs: isSticky ? RETRY_PAUSES_US.sticky : RETRY_PAUSES_US.usual,
      // The requests of guests are costly.
      longestPauseUs: hasGuests ? RETRY_PAUSES_US.longest : undefined,
      isSticky,
      leavesNodeAtOnce: !plan.traits.virtualTime || (isSticky && hasGuests),
    };
  }

  private get combined(): CombinedRun | undefined {
    return this.run.workload instanceof CombinedRun ? this.run.workload : undefined;
  }

  /** Renews the workload's keys whenever one has too many unknown outcomes for its checker. */
  private leaveFullKeys(load: ClientLoad): void {
    const { workload, hooks } = this.run;
    if (!workload.mostUnknown) return;
    const renew = (): void => workload.renewKeys?.();
    const unknown = new UnknownOutcomes(workload.mostUnknown, () => {
      // The load renews the keys before its next operation, so that a schedule can record that. The clients of single
      // nodes draw their operations separately, and need the new keys now.
      if (this.ofNodes) renew();
      load.renewKeys(renew);
    });
    hooks.add({ onEvent: unknown.observe });
  }

  private readonly onOutcome = (operation: Operation, answer: Answer, invokedUs: Micros): void => {
    // Recovery, triggers and audits all take a success for a sign that the cluster serves.
    if (!this.combined?.isAside(operation)) {
      if (answer.type === 'ok') this.recovery.onSuccess(operation, invokedUs);
      if (this.firstOperations.length < LONE_OPERATIONS) this.firstOperations.push(operation);
      this.run.hooks.emit('onOutcome', operation, answer, invokedUs);
    }
    this.tellWorkload(operation, answer);
  };

  private newClient(process: ProcessId, own: OwnContext): Client {
    const { plan, hooks } = this.run;
    const { address, clock, requests, nodes, identities } = this.cluster;
    const random = this.run.random.fork('clients').fork(String(process));
    const usual = withoutUndefined({
      nodes,
      requests,
      address,
      clock,
      random,
      id: `c${process}`,
      identities,
    });
    const client = plan.system.client(
      Object.assign(usual, ...hooks.ask('clientContext'), own, { options: plan.systemOptions }),
    );
    return this.run.workload.wrapClient?.(client) ?? client;
  }

  /** An error goes into the run's record, because no caller could catch it during the load. */
  private tellWorkload(operation: Operation, answer: Outcome): void {
    try {
      this.run.workload.learn?.(originalOperation(operation), answer);
    } catch (cause) {
      const what = `workload ${this.run.plan.workload.name} threw in learn: ${messageOf(cause)}`;
      this.run.keepError(new AssayError('plugin', what, undefined, { cause }));
    }
  }
}

/** Whether the system promises an order only within a session, which a move to another node may end. */
function hasSessions({ system, systemOptions, workloadOptions }: RunPlan): boolean {
  const own = Object.entries(workloadOptions).filter(([name]) => /(^|\.)isolation$/.test(name));
  const levels = [isolationOf(system, systemOptions), ...own.map(([, level]) => String(level))];
  return promiseOf(system, systemOptions) === 'sequential' || levels.some((each) => each.startsWith('strong-session'));
}
