import { release, type } from 'node:os';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { Exchange, LineProtocol } from '../../core/contracts/program.js';
import type { NodeStatus } from '../../core/history/events.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Faults } from '../../core/ports/faults.js';
import type { AddressOf, Requests } from '../../core/ports/requests.js';
import { isSdkNotice } from '../assertions/sdk-files.js';
import { type Cluster, type ClusterOptions, resolveClusterOptions } from '../cluster.js';
import { CrashReports } from '../crashes/crash-reports.js';
import { stopSignalOf } from '../graceful-stop.js';
import { overloadChecksOf } from '../lines/findings.js';
import type { Limits } from '../lines/limits.js';
import { RunFileWriter } from '../lines/saved-files.js';
import { delayableRequests } from '../network/delayable-requests.js';
import { RequestDelays } from '../network/request-delays.js';
import { STATUS_TIMEOUT_MS } from '../patience.js';
import { RunClock } from '../run-clock.js';
import { saveLog } from '../saved-log.js';
import { withTimeLimit } from '../time-limit.js';
import { abilitiesFor } from './abilities.js';
import { MessageCarrier } from './carrier.js';
import type { ResolvedCommand } from './command.js';
import { CpuWaitMeter } from './cpu-wait-meter.js';
import type { ClockLibrary } from './faults/clock-library.js';
import { ProcessFaults } from './faults/faults.js';
import { WallClock } from './faults/wall-clock.js';
import { readLogFiles } from './log-files.js';
import { notReadyError } from './not-ready.js';
import { RestartableNode } from './restartable-node.js';
import { RealScheduler } from './scheduler.js';
import { Fifo } from './streams/fifo.js';
import type { InputBudget } from './streams/input.js';
import { NodeLog } from './streams/node-log.js';
import type { ClusterTempFolder } from './workspace.js';

export interface ClusterParts {
  readonly command: ResolvedCommand;
  readonly protocol: LineProtocol;
  readonly workspace: ClusterTempFolder;
  readonly clockLibrary: ClockLibrary;
  readonly limits: Limits;
}

export class ProcessCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly clock = new RunClock();
  readonly requests: Requests;
  readonly faults: Faults;
  readonly facts: Readonly<Record<string, string>>;
  readonly address: AddressOf = () => {
    throw new AssayError('plugin', 'nodes that talk over stdin and stdout have no addresses', 'Use `requests`.');
  };
  private readonly machines = new Map<NodeId, RestartableNode>();
  private readonly wallClocks = new Map<NodeId, WallClock>();
  private readonly scheduler: RealScheduler;
  private readonly carrier: MessageCarrier;
  private readonly coreWaits = new CpuWaitMeter();
  private readonly saved: RunFileWriter;
  private readonly exchange: Exchange;
  /**
   * Rejects when the harness fails in a callback, such as a timer or a stream handler, where the run's own code cannot
   * catch the error.
   */
  private readonly failed: Promise<never>;
  private fail: (error: unknown) => void = () => {};
  private removal: Promise<void> | undefined;

  constructor(
    private readonly options: ClusterOptions,
    private readonly parts: ClusterParts,
  ) {
    const { nodes, random } = options;
    const { command, protocol, clockLibrary, limits } = parts;
    const { clock, machines, wallClocks } = this;
    this.nodes = nodes;
    this.facts = { program: [command.file, ...command.args].join(' '), kernel: `${type()} ${release()}` };
    this.failed = new Promise((_, reject) => {
      this.fail = reject;
    });
    // Without a handler, Node would end the process if `failed` rejects before anything awaits it.
    this.failed.catch(() => {});
    const scheduler = new RealScheduler(clock, this.fail);
    const carrier = new MessageCarrier(scheduler, options, limits.underWay);
    this.scheduler = scheduler;
    this.carrier = carrier;
    this.saved = new RunFileWriter(options, limits.saved);
    this.exchange = protocol.connect({
      mayHaveFailedWrite: options.mayHaveFailedWrite,
      votersAt: options.votersAt,
      inRealTime: true,
      nodes,
      workload: options.workload,
      clock,
      random: random.fork('protocol'),
      write: (node, line) => machines.get(node)?.write(line, !carrier.isDelivering) ?? false,
      carry: (link, parcel) => carrier.carry(link, parcel),
      save: (file, line) => {
        this.saved.add(file, line);
        options.onSave?.(file, line);
      },
      note: options.onNote,
      stop: (error) => this.fail(error),
    });
    const late = new RequestDelays(random.fork('late'));
    this.requests = delayableRequests(this.exchange.requests, late, clock);
    const abilities = abilitiesFor('reason' in clockLibrary ? clockLibrary.reason : undefined);
    this.faults = new ProcessFaults({ abilities, machines, wallClocks, carrier, late });
  }

  /** @throws AssayError `not-ready` as soon as one node has failed to start */
  async start(): Promise<void> {
    const { signal } = this.options;
    const budget = { used: 0, nodes: this.nodes.length };
    for (const node of this.nodes) this.addMachine(node, budget);
    const interrupt = () => this.fail(new AssayError('harness', 'the run was interrupted'));
    signal.addEventListener('abort', interrupt);
    if (signal.aborted) interrupt();
    const starts = [...this.machines.values()].map(async (machine) => {
      const { confirmed, detail } = await machine.start();
      if (confirmed) return;
      await machine.stop();
      throw notReadyError(machine, detail);
    });
    await this.run(() => Promise.all(starts)).finally(() => signal.removeEventListener('abort', interrupt));
  }

  async status(node: NodeId): Promise<NodeStatus> {
    if (!this.machines.get(node)?.isRunning) return { up: false };
    if (this.options.system.lacksStatus) return { up: true };
    const status = this.options.system.status(this.exchange.requests, node, this.nodes, this.address);
    return await withTimeLimit(this.clock, usFromMs(STATUS_TIMEOUT_MS), status, () => ({ up: false }));
  }

  lagUs(): Micros {
    const pids = [...this.machines.values()].flatMap(({ pid }) => pid ?? []);
    return Math.max(this.scheduler.behindUs(), this.coreWaits.longestUs(pids));
  }

  run<T>(main: () => Promise<T>): Promise<T> {
    return Promise.race([main(), this.failed]);
  }

  checks(): CheckResult[] {
    const verdicts = this.exchange.conclude();
    this.saved.flush();
    const ofNodes = [...this.machines.values()].flatMap(({ findings, ports }) => [
      ...findings,
      ...ports.log.findings(),
    ]);
    return [...verdicts, ...overloadChecksOf([...ofNodes, ...this.carrier.findings(), ...this.saved.findings()])];
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.removal ??= this.remove();
    return this.removal;
  }

  private addMachine(node: NodeId, budget: InputBudget): void {
    const { command, workspace, clockLibrary, limits } = this.parts;
    const { clock, exchange, carrier } = this;
    const files = workspace.filesOf(node);
    const wallClock = 'path' in clockLibrary ? new WallClock(clockLibrary.path, files.folder) : undefined;
    if (wallClock) this.wallClocks.set(node, wallClock);
    const mostLog = { bytes: limits.logs / this.nodes.length, lines: limits.logLines };
    const machine = new RestartableNode({
      node,
      command,
      files,
      clock,
      limits,
      budget,
      crashes: new CrashReports(node, this.options, this.options.system),
      stopSignal: stopSignalOf(resolveClusterOptions(this.options), node),
      exchange,
      env: wallClock?.env ?? {},
      log: new NodeLog(node, new Fifo(files.stderr), clock, mostLog, this.options.onStderr),
      guard: workspace.guard,
      hasRoom: () => carrier.hasRoom(),
      onLine: (line) => void (isSdkNotice(line) || exchange.read(node, line)),
      onSdk: this.options.onSdk,
      onNote: this.options.onNote,
      onError: this.fail,
    });
    this.machines.set(node, machine);
  }

  private async remove(): Promise<void> {
    const { onLog, onNote } = this.options;
    const machines = [...this.machines.values()];
    const stoppingUs = this.clock.nowUs();
    this.scheduler.stop();
    try {
      await Promise.all(machines.map((machine) => machine.stop()));
      for (const { id, ports } of machines) {
        const lines = ports.log.lines();
        onLog?.(id, { lines, isCutOff: ports.log.isCutOff });
        saveLog(this.options, id, lines);
        for (const bytes of readLogFiles(this.options.system.logFiles ?? [], ports.files.data))
          ports.crashes.reportLogFile(bytes, stoppingUs, undefined);
      }
      this.saved.flush();
    } finally {
      for (const { ports } of machines) ports.log.close();
      await this.parts.workspace.remove().catch((error) => onNote(`the nodes' folders were left: ${messageOf(error)}`));
    }
  }
}
