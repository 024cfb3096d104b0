import { setTimeout as wait } from 'node:timers/promises';
import { z } from 'zod';
import type { RunKeys } from '../../consensus/node/keys/run-keys.js';
import { canAskStatus } from '../../core/contracts/adapter/program-answers.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { forNode } from '../../core/contracts/system.js';
import { ANY_CLIENT_PORT } from '../../core/contracts/test-commands.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import { mergeCausally } from '../../core/history/causal-merge.js';
import type { Excuse, NodeStatus } from '../../core/history/events.js';
import type { TraceEvent } from '../../core/history/trace.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Identities } from '../../core/ports/keys.js';
import type { MachineId } from '../../core/ports/programs.js';
import type { AddressOf, Requests } from '../../core/ports/requests.js';
import { AfterStartCaller } from '../after-starts.js';
import type { SdkListener } from '../assertions/messages.js';
import { notifyHealedCommand, SDK_LIBRARY } from '../assertions/sdk-files.js';
import type { Cluster, ResolvedClusterOptions } from '../cluster.js';
import { type LogLine, plainText } from '../crashes/log-line.js';
import { httpRequests } from '../http-requests.js';
import { type OverloadFinding, overloadChecksOf } from '../lines/findings.js';
import { STATUS_TIMEOUT_MS } from '../patience.js';
import { RunClock } from '../run-clock.js';
import { saveDataFiles, saveLog } from '../saved-log.js';
import type { ClusterMachine } from '../start-and-volumes/machines.js';
import { PORTLESS_START_US, RestartPolicy } from '../start-and-volumes/restarts.js';
import { startInOrder } from '../start-and-volumes/start-order.js';
import { withTimeLimit } from '../time-limit.js';
import { stepsReader, stepsSink } from '../written-steps.js';
import { abilitiesFor } from './abilities.js';
import { countAnswers } from './answer-counter.js';
import { NodeCapture } from './capture/node-capture.js';
import { PeerCapture } from './capture/peer-capture.js';
import { DockerCompanion } from './companion.js';
import { ContainerCrashes } from './container-crashes.js';
import { DATA_DIR } from './containers/first-files.js';
import { describeEndedHelpers } from './containers/helpers.js';
import { removeRun } from './containers/leftovers.js';
import { fillsFile, storedPart, unsearchedLog } from './containers/log-limits.js';
import { isSameLine } from './containers/log-lines.js';
import type { NodeContainer } from './containers/node-container.js';
import type { PublishedPorts } from './containers/published-ports.js';
import { SdkCollector } from './containers/sdk-collector.js';
import type { UnexpectedExit } from './containers/server-process.js';
import { type Engine, engineLostError, isEngineLost } from './engine/engine.js';
import { wasSignalled, watchEvents } from './engine/events.js';
import { settleAllOrThrow } from './engine/settle-all.js';
import { DockerFaults } from './faults/faults.js';
import { NodeClockFaults } from './faults/node-clock.js';
import type { NodeUpgradesContext } from './faults/node-upgrades.js';
import { SidecarClient } from './faults/sidecars.js';
import { TraitorSwitch } from './faults/traitor-switch.js';
import { TRACE_FILE } from './node-spec.js';
import { DockerProgramRunner } from './programs.js';
import { agreedLeader, describeAnswers, startsWithLeader } from './readiness.js';
import { serverTraitsOf } from './server.js';
import { setUpCluster } from './set-up.js';
import { ClockOffset, readTrace } from './trace.js';

/**
 * Default timeout for all nodes to answer and agree on a leader. It also applies to the wait before the system's
 * set-up.
 */
const READY_TIMEOUT_MS = 30_000;
/**
 * A restarted node must answer within this time, or within the run's start timeout if that is longer. Otherwise the
 * restart counts as failed.
 */
const SERVING_TIMEOUT_MS = 15_000;
const STOP_GRACE_SECONDS = 2;

const LOG_LINES_SHOWN = 16;
/** Lines read from the log of a crashed server: it may print the stacks of all its threads after the reason. */
const LOG_LINES_READ = 5000;

const machineClockSchema = z.object({ clock: z.object({ machineUs: z.number() }) });

/** What a cluster is made of, once its sidecars run. */
export interface ClusterParts {
  readonly engine: Engine;
  readonly run: string;
  readonly containers: ReadonlyMap<NodeId, NodeContainer>;
  /** `hasCommand`: whether a command runs from its start. */
  readonly companions: readonly { readonly container: NodeContainer; readonly hasCommand: boolean }[];
  readonly machines: readonly ClusterMachine[];
  /** The sidecar that has the run's volumes. */
  readonly keeper: string;
  readonly publishedPorts: PublishedPorts;
  readonly facts: Readonly<Record<string, string>>;
  readonly keys: RunKeys | undefined;
  /** The command that a node runs when the system's options change. */
  readonly commandOf: NodeUpgradesContext['commandOf'];
  /** How far the engine's wall clock is ahead of the harness's. */
  readonly engineAheadMs: number;
}

function containerLost(what: string, exitCode: string | number): AssayError {
  return new AssayError(
    'harness',
    `${what} ended with code ${exitCode}`,
    'Either another program stopped the container, or the machine ran out of memory. Repeat the run.',
  );
}

export class DockerCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly clock = new RunClock();
  readonly requests;
  readonly faults: DockerFaults;
  readonly programs: DockerProgramRunner | undefined;
  readonly identities?: Identities;
  readonly facts: Readonly<Record<string, string>>;
  /**
   * Nodes that clients may send requests to. Nodes known to be down are left out, because a request to one would only
   * add an operation with an unknown outcome.
   */
  private readonly serving = new Set<NodeId>();
  /**
   * Sends the harness's own requests. Unlike clients' requests, these may go to nodes that are not in `serving` yet.
   */
  private readonly direct;
  /** The nodes, and then the companions. */
  private readonly machines: ReadonlyMap<MachineId, NodeContainer>;
  private readonly companions: ReadonlyMap<MachineId, DockerCompanion>;
  private readonly sdk: SdkCollector | undefined;
  private readonly sidecars: SidecarClient;
  private readonly capture: PeerCapture | undefined;
  private readonly afterStarts: AfterStartCaller;
  private readonly control;
  private readonly clocks: ReadonlyMap<NodeId, NodeClockFaults>;
  private readonly behaviours: ReadonlyMap<NodeId, TraitorSwitch>;
  /**
   * The offset between the clock of the nodes' machine and the run's clock. All nodes share one offset, so that their
   * events stay in order.
   */
  private readonly machineClock = new ClockOffset();
  private readonly crashes: ContainerCrashes;
  private readonly restarts: ReadonlyMap<MachineId, RestartPolicy>;
  /** Nodes that have answered at least once. */
  private readonly haveAnswered = new Set<NodeId>();
  private readonly haveListened = new Set<NodeId>();
  /** The first line of each machine's log. */
  private readonly firstLines = new Map<MachineId, LogLine>();
  private readonly overloads: OverloadFinding[] = [];
  private readonly lost: Promise<never>;
  private lose: (error: Error) => void = () => undefined;
  private stopWatching: (() => void) | undefined;
  private removal: Promise<void> | undefined;

  constructor(
    private readonly options: ResolvedClusterOptions,
    private readonly parts: ClusterParts,
    private readonly cancelRemovalAtExit: () => void,
  ) {
    const { engine, containers, facts, keys, engineAheadMs, commandOf } = parts;
    const { system, nodes, random } = options;
    this.nodes = nodes;
    this.facts = facts;
    if (keys) this.identities = keys;
    this.lost = new Promise((_, reject) => {
      this.lose = reject;
    });
    // Without a handler, Node would end the process if `lost` rejects before anything awaits it.
    this.lost.catch(() => undefined);
    const { image, guest, hosted } = nodeTraitsOf(options.system);
    const onSdk: SdkListener = (timeUs, id, message) => {
      options.onSdk?.(timeUs, id, message, this.machines.has(id) ? programs.diskTroubleOf(id, timeUs) : {});
      if (message.kind === 'stop-faults' && options.isSettingUp())
        programs.start(id, { args: notifyHealedCommand(message.pid), onOutput() {}, onEnd() {} });
    };
    this.sdk = options.onSdk && new SdkCollector(engine, parts.keeper, this.clock, onSdk, options.onNote);
    const programs = new DockerProgramRunner(
      parts.companions.map(({ container }) => container.id),
      { engine, clock: this.clock, sdk: this.sdk, containerOf: (id) => this.container(id), onError: this.lose },
    );
    this.programs = hosted ? undefined : programs;
    this.crashes = new ContainerCrashes(options, programs.companions, this.clock, engineAheadMs);
    this.restarts = new Map(
      parts.machines.map((startAndVolumes) => [
        startAndVolumes.id,
        new RestartPolicy(startAndVolumes.id, startAndVolumes, { ...options, clock: this.clock }),
      ]),
    );
    this.companions = new Map(
      parts.companions.map(({ container, hasCommand }) => [
        container.id,
        new DockerCompanion(container, hasCommand, programs, this.crashes, this.restartsOf(container.id)),
      ]),
    );
    this.machines = new Map([
      ...containers,
      ...parts.companions.map(({ container }) => [container.id, container] as const),
    ]);
    const server = image ?? guest;
    const ports = { portsOf: (node: NodeId) => server && forNode(server, node) };
    this.requests = httpRequests(
      (node, port) => (this.serving.has(node) ? this.address(node, port) : undefined),
      ports,
    );
    this.direct = httpRequests(this.address, ports);
    this.control = httpRequests((node) => this.container(node).controlAddress);
    const waiting = { clock: this.clock, calmFromUs: options.calmFromUs, electionMs: options.electionMs };
    this.clocks = new Map(
      [...containers].map(([id, node]) => [id, new NodeClockFaults(node, this.direct, this.control, waiting)]),
    );
    this.behaviours = new Map([...containers].map(([id, node]) => [id, new TraitorSwitch(node, this.direct, waiting)]));
    this.sidecars = new SidecarClient(engine, this.control, (node) => this.container(node).sidecar);
    this.afterStarts = new AfterStartCaller({ system, onNote: options.onNote, listens: (node) => this.listens(node) });
    this.capture =
      options.onPeerTraffic &&
      new PeerCapture({
        captures: [...containers.values()].map((node) => new NodeCapture(engine, node)),
        sidecars: this.sidecars,
        originUs: 1000 * (this.clock.wallMs() + engineAheadMs) - this.clock.nowUs(),
        onPeerTraffic: options.onPeerTraffic,
      });
    for (const [id, { process }] of containers) {
      process.beforeStart = () => this.capture?.starting(id);
      process.onStart = () => {
        this.restartsOf(id).started();
        this.afterStarts.started(id);
      };
    }
    this.faults = new DockerFaults({
      ...waiting,
      system: system.name,
      abilities: abilitiesFor(system),
      nodes: this.machines,
      companions: programs.companions,
      clocks: this.clocks,
      behaviours: this.behaviours,
      commandOf,
      options: options.systemOptions as OptionValues,
      leader: { system, nodes, ...waiting, requests: this.direct, address: this.address },
      sidecars: this.sidecars,
      peerPorts: serverTraitsOf(system).peerPorts,
      onCuts: (node, senders) => this.capture?.cut(node, senders),
      dataDir: DATA_DIR,
      startTimeoutMs: options.startTimeoutMs,
      random: random.fork('power'),
      onDown: (node) => this.serving.delete(node),
      untilServing: (id) => this.companions.get(id)?.isUp() ?? this.untilServing(id),
      answers: async (id) =>
        await (this.companions.get(id)?.isUp() ?? this.ask(this.direct, id, 300).then(({ up }) => up)),
    });
  }

  readonly address: AddressOf = (node, port) =>
    port === undefined ? this.container(node).clientAddress : this.container(node).namedAddress(port);

  /** Why the libraries for clock jumps and slow disks do not reach one of the servers; undefined if they reach all. */
  get whyNoLibraries(): string | undefined {
    return [...this.parts.containers.values()].find(({ whyNoLibraries }) => whyNoLibraries)?.whyNoLibraries;
  }

  async start(): Promise<void> {
    const { engine, run, containers } = this.parts;
    this.stopWatching = await watchEvents(engine, run, {
      onExit: (name, exitCode) => this.onContainerExit(name, exitCode),
      onLost: (detail) => this.lose(engineLostError(detail)),
    });
    await Promise.all([...containers.values()].map((node) => node.steps?.follow(this.clock)));
    await settleAllOrThrow([this.capture?.start(), this.createMachines()]);
    await this.startMachines();
    const { system, onProgress } = this.options;
    if (system.setUp || system.afterStart) {
      onProgress('waiting for all nodes');
      // A server may count as down until `afterStart` has run.
      await this.untilReady(() => true, system.afterStart && (async (node) => ({ up: await this.listens(node) })));
      onProgress(`setting up ${system.name}`);
      await this.setUp();
    }
    onProgress(startsWithLeader(system) ? 'waiting for a leader' : 'waiting for all nodes');
    await this.untilReady((statuses) => !startsWithLeader(system) || agreedLeader(statuses) !== undefined);
    const { peerPorts } = serverTraitsOf(system);
    await Promise.all([...containers.values()].map((node) => node.examineLibraries(peerPorts)));
    for (const node of this.nodes) this.serving.add(node);
    await Promise.all(this.nodes.map((node) => this.readMachineClock(node)));
    // Flush the servers' disks before any fault. Install scripts rarely fsync a server's configuration, but a real
    // machine would have flushed it long before a power loss.
    await Promise.all([...containers.values()].map((node) => node.syncOwnDisk()));
    await Promise.all([...this.machines.values()].map((machine) => this.noteFirstLine(machine)));
  }

  checks(): CheckResult[] {
    return overloadChecksOf(this.overloads);
  }

  countAnswers(): Promise<number | undefined> {
    const { containers, companions } = this.parts;
    return countAnswers(
      [...containers.values()],
      companions.map(({ container }) => container),
    );
  }

  /** All are created before one starts. Otherwise the engine would fill a volume from an image after a job has run. */
  private async createMachines(): Promise<void> {
    const { sdk } = this;
    const collecting = sdk?.start();
    const libraries = new Map<string, Promise<boolean>>();
    const create = async (machine: NodeContainer) => {
      await machine.createServer();
      if (!sdk) return;
      const hasLibrary = await getOrAdd(libraries, machine.spec.image, () => machine.hasFile(SDK_LIBRARY));
      if (hasLibrary || this.options.runsCommands) await machine.linkSdkTools(hasLibrary);
      await collecting;
      await sdk.add(machine.id, machine.uid);
    };
    await settleAllOrThrow([collecting, ...[...this.machines.values()].map(create)]);
  }

  private async startMachines(): Promise<void> {
    const { clock, programs } = this;
    const { signal, startTimeoutMs = READY_TIMEOUT_MS } = this.options;
    const start = (id: MachineId) => (this.companions.get(id) ?? this.container(id).process).start();
    if (!programs) return void (await Promise.all(this.nodes.map(start)));
    const starts = startInOrder(this.parts.machines, {
      clock,
      programs,
      limitUs: usFromMs(startTimeoutMs),
      start,
      exitCodeOf: async (id) => {
        signal.throwIfAborted();
        if (this.companions.has(id)) return this.companions.get(id)?.exitCode;
        const node = this.container(id);
        return (await node.process.examine()) === 'stopped' ? await node.exitCode() : this.restartsOf(id).exitCodeOfJob;
      },
      healthCheckOf: (id) => this.container(id).healthCheck,
      onNote: this.options.onNote,
      lastLines: async (id) => (await this.lastLines(id)).trimStart(),
    });
    await Promise.race([starts, this.lost]);
  }

  private async setUp(): Promise<void> {
    const { system, systemOptions, signal } = this.options;
    await setUpCluster({
      system,
      options: systemOptions,
      nodes: this.nodes,
      requests: this.direct,
      address: this.address,
      clock: this.clock,
      execute: async (node, command) => await this.container(node).executeBesideServer(command, 'server'),
      signal,
      startTimeoutMs: this.options.startTimeoutMs,
      afterStarts: this.afterStarts,
      lost: this.lost,
      lastLines: (node) => this.lastLines(node),
    });
  }

  async run<T>(main: () => Promise<T>): Promise<T> {
    return await Promise.race([main(), this.lost]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.removal ??= this.remove();
    return this.removal;
  }

  /** Removes a cluster that failed to start, after searching its logs for the reason. */
  async discard(): Promise<void> {
    this.afterStarts.stop();
    this.stopWatching?.();
    this.programs?.close();
    const stoppingUs = this.clock.nowUs();
    const logs = [...this.machines.values()].map((machine) => this.readLog(machine, stoppingUs));
    await Promise.allSettled([...logs, this.sdk?.finish()]);
    await this.removeAll();
  }

  private async remove(): Promise<void> {
    this.afterStarts.stop();
    this.stopWatching?.();
    this.serving.clear();
    this.programs?.close();
    try {
      await this.collect().catch((error: unknown) => {
        if (isEngineLost(error)) throw error;
        this.options.onNote(`the nodes' logs and traces could not be fetched: ${messageOf(error)}`);
      });
      await this.capture?.report(this.options.interruption);
      await this.sdk?.finish();
    } finally {
      await this.removeAll();
      this.cancelRemovalAtExit();
    }
  }

  private async removeAll(): Promise<void> {
    for (const requests of [this.requests, this.direct, this.control]) requests.close();
    for (const node of this.parts.containers.values()) node.steps?.close();
    this.sdk?.close();
    this.capture?.close();
    const { refusals } = await removeRun(this.parts.engine, this.parts.run);
    for (const refusal of refusals) this.options.onNote(refusal);
    await this.parts.publishedPorts.close();
  }

  /** Stops the servers and fetches their logs and traces. */
  private async collect(): Promise<void> {
    const nodes = [...this.parts.containers.values()];
    await Promise.all(nodes.map((node) => this.readMachineClock(node.id)));
    const { dataFiles, logFiles } = this.options.system;
    if (dataFiles || logFiles) await Promise.all(nodes.map((node) => node.saveOwnDisk()));
    // The companions go first, so that they do not see the servers end.
    await Promise.all([...this.companions.values()].map(({ container }) => container.process.stop(0)));
    const stoppingUs = this.clock.nowUs();
    await Promise.all(nodes.map((node) => node.process.stop(STOP_GRACE_SECONDS)));
    // One at a time, because a log may need hundreds of megabytes.
    for (const machine of this.machines.values()) await this.readLog(machine, stoppingUs);
    for (const node of nodes) await this.readDataFiles(node);
    for (const pattern of logFiles ?? [])
      for (const node of nodes) this.crashes.examineFiles(node, await node.dataFiles(pattern), stoppingUs);
    if (nodeTraitsOf(this.options.system).hosted) {
      for (const node of nodes) await this.fetchTrace(node);
    }
    await this.readSteps(nodes);
  }

  /**
   * Reads the servers' step files. It is called only at the end of the run, because checking steps during the run would
   * slow the clients.
   */
  private async readSteps(nodes: readonly NodeContainer[]): Promise<void> {
    const events: TraceEvent[] = [];
    const reader = stepsReader(this.options, (event) => events.push(event));
    if (reader === undefined) return;
    await Promise.all(nodes.map(({ steps }) => steps?.finish()));
    for (const { id, steps } of nodes) {
      const sink = stepsSink(reader, id);
      // Reject the whole file, from time 0: a file with a problem may lack steps anywhere.
      if (steps?.problem) reader.fail(id, 0, steps.problem);
      for (const { bytes, timeUs } of steps?.pieces.splice(0) ?? []) sink(bytes, timeUs);
    }
    reader.flush();
    for (const event of mergeCausally(events)) this.options.onTrace?.(event);
  }

  /** Remembers the first line of the log. If it differs at the end of the run, the engine has dropped the beginning. */
  private async noteFirstLine(node: NodeContainer): Promise<void> {
    const [first] = await node.log();
    if (first) this.firstLines.set(node.id, first);
  }

  /** Saves a machine's log in the run's folder. If it is a server's, it looks for panics too. */
  private async readLog(node: NodeContainer, stoppingUs: Micros): Promise<void> {
    const log = await node.log();
    const stoppingMs = this.clock.wallMs() - (this.clock.nowUs() - stoppingUs) / 1000 + this.parts.engineAheadMs;
    const { onLog, onNote } = this.options;
    const isWhole = isSameLine(log[0], this.firstLines.get(node.id));
    if (!isWhole && fillsFile(log)) this.overloads.push(unsearchedLog(node.id));
    const lines = storedPart(log).map(({ text, wallMs }) => ({
      text,
      timeUs: Math.round(stoppingUs + 1000 * (wallMs - stoppingMs)),
    }));
    await this.companions.get(node.id)?.reported;
    this.crashes.examine(node, log, stoppingUs, {
      hasAnswered: this.haveAnswered.has(node.id),
      isCompanion: this.restartsOf(node.id).mayBeJob,
    });
    if (this.companions.has(node.id)) return lines.length > 0 ? saveLog(this.options, node.id, lines) : undefined;
    onLog?.(node.id, { lines, isCutOff: !isWhole || lines.length < log.length });
    for (const end of describeEndedHelpers(log, stoppingMs)) onNote(`${node.id}: ${end}; the server went on`);
    saveLog(this.options, node.id, lines);
  }

  /** Reads the data files that the system's adapter needs, and saves them in the run's folder. */
  private async readDataFiles(node: NodeContainer): Promise<void> {
    const { system, onDataFiles } = this.options;
    if (!onDataFiles) return;
    const files = [];
    for (const pattern of system.dataFiles ?? []) files.push(...(await node.dataFiles(pattern)));
    onDataFiles(node.id, files);
    saveDataFiles(this.options, node.id, files);
  }

  private async fetchTrace(node: NodeContainer): Promise<void> {
    const { onTrace, onNote } = this.options;
    if (!onTrace) return;
    const { offsetUs } = this.machineClock;
    const pieces = offsetUs === undefined ? undefined : await node.readFile(TRACE_FILE);
    if (pieces === undefined || offsetUs === undefined) {
      onNote(`${node.id} left no trace`);
      return;
    }
    const unreadable = await readTrace({ node: node.id, pieces, offsetUs, onTrace });
    if (unreadable > 0) onNote(`${unreadable} lines of ${node.id}'s trace cannot be read`);
  }

  /** Called when the engine reports that a container has ended. */
  private onContainerExit(name: string, exitCode: string): void {
    for (const node of this.machines.values()) {
      // Ignore a failure of this check: if the engine is broken, other requests to it fail too and report the error.
      if (node.server === name) node.process.examine().catch(() => undefined);
      if (node.sidecar === name) this.lose(containerLost(`The network sidecar container of ${node.id}`, exitCode));
    }
  }

  /**
   * Handles a server that ended although neither a fault nor the run had ended it.
   *
   * @returns the pause after which it starts again, if it does
   */
  async onUnexpectedExit(node: NodeContainer, end: UnexpectedExit): Promise<Micros | undefined> {
    if (this.companions.has(node.id)) return void this.lose(containerLost(`The container of ${node.id}`, end.exitCode));
    const wasServing = this.serving.delete(node.id);
    const restarts = this.restartsOf(node.id);
    const excuse = restarts.isDone(end.exitCode) ? undefined : await this.reportCrash(node, end);
    const pauseUs = restarts.pauseAfter(end.exitCode, excuse);
    if (restarts.exitCodeOfJob !== undefined) await node.becomeIdle();
    if (wasServing && pauseUs !== undefined) this.serving.add(node.id);
    return pauseUs;
  }

  private async reportCrash(node: NodeContainer, end: UnexpectedExit): Promise<Excuse | undefined> {
    const ofEnd = this.restartsOf(node.id).situationOf(end.exitCode);
    const trouble = node.troubleAt();
    const isStopping = node.process.wasTerminated();
    // The crash is reported even if its log cannot be read.
    const log = await node.log(LOG_LINES_READ).catch(() => []);
    const fromMs = end.startedMs + this.parts.engineAheadMs;
    return this.crashes.ended(node, end, log, {
      ...ofEnd,
      ...trouble,
      isStopping,
      hasAnswered: this.haveAnswered.has(node.id),
      machine: {
        wasSignalled: !isStopping && (await wasSignalled(this.parts.engine, node.server, fromMs, end.endedMs)),
        outOfMemory: end.outOfMemory,
      },
    });
  }

  /** Waits until all nodes answer and their statuses satisfy `isReady`. */
  private async untilReady(
    isReady: (statuses: ReadonlyMap<NodeId, NodeStatus>) => boolean,
    ask = (node: NodeId) => this.ask(this.direct, node, 1000),
  ): Promise<void> {
    const { signal, startTimeoutMs = READY_TIMEOUT_MS } = this.options;
    const deadline = performance.now() + startTimeoutMs;
    for (;;) {
      signal.throwIfAborted();
      const answers = this.nodes.map(async (node) => [node, await ask(node)] as const);
      const statuses = new Map(await Promise.race([Promise.all(answers), this.lost]));
      const silent = this.nodes.filter((node) => !statuses.get(node)?.up);
      for (const node of this.nodes) if (!silent.includes(node)) this.haveAnswered.add(node);
      if (silent.length === 0 && isReady(statuses)) return;
      await this.failIfGone(silent);
      if (performance.now() > deadline) {
        const within = `within ${startTimeoutMs / 1000} s`;
        const what =
          silent.length > 0
            ? `${silent.join(', ')} did not answer ${within}`
            : `the nodes did not agree on a leader ${within} (${describeAnswers(statuses)})`;
        throw await this.notReady(what, silent, 'If the server needs more time, raise --start-timeout. ');
      }
      await wait(50);
    }
  }

  /** Fails at once if one of these nodes has ended: its server will not come back. */
  private async failIfGone(silent: readonly NodeId[]): Promise<void> {
    for (const id of silent) {
      const node = this.container(id);
      if ((await node.process.examine()) !== 'stopped') continue;
      throw await this.notReady(`${id} ended with exit code ${await node.exitCode()}`, [id]);
    }
  }

  private async notReady(what: string, nodes: readonly NodeId[], hint = ''): Promise<AssayError> {
    const [id = this.nodes[0]] = nodes;
    return new AssayError(
      'not-ready',
      `The cluster did not come up: ${what}${id === undefined ? '' : await this.lastLines(id)}`,
      `${hint}Check the system's options; \`assay doctor\` examines the engine and this machine.`,
    );
  }

  /** The end of a node's log, to append to an error. */
  private async lastLines(id: NodeId): Promise<string> {
    const lines = (await this.container(id).log(2 * LOG_LINES_SHOWN)).map(plainText);
    const log = lines.filter((text) => text.trim() !== '').slice(-LOG_LINES_SHOWN);
    return log.length === 0 ? '' : `\nThe last lines of ${id}'s log:\n${log.join('\n')}`;
  }

  private async untilServing(id: NodeId): Promise<boolean> {
    const deadline = performance.now() + Math.max(SERVING_TIMEOUT_MS, this.options.startTimeoutMs ?? 0);
    while (performance.now() < deadline || this.restartsOf(id).isTrying) {
      if (this.afterStarts.isDone(id) && (await this.ask(this.direct, id, 500)).up) {
        if (this.container(id).troubleAt().member === 'empty') this.container(id).setTrouble({ member: undefined });
        await this.clocks.get(id)?.afterStart();
        await this.behaviours.get(id)?.afterStart();
        if (!this.container(id).isHeld('down')) this.serving.add(id);
        return true;
      }
      if ((await this.container(id).process.examine()) === 'stopped') return false;
      await wait(30);
    }
    // The wait timed out, but the node is running and may answer later, so let clients reach it. Otherwise their
    // requests would keep failing, and the system would be blamed.
    if (!this.container(id).isHeld('down')) this.serving.add(id);
    return false;
  }

  status(node: NodeId): Promise<NodeStatus> {
    return this.statusWithin(STATUS_TIMEOUT_MS, this.requests, node);
  }

  syncDisk(): Promise<void> {
    return this.sidecars.sync(this.nodes[0] as NodeId);
  }

  private ask(requests: Requests, node: NodeId, timeoutMs: number): Promise<NodeStatus> {
    const bounded: Requests = {
      connect: requests.connect,
      request: (id, request) => requests.request(id, { ...request, timeoutMs }),
    };
    // Allow three timeouts, because an adapter may need several requests for one status.
    return this.statusWithin(3 * timeoutMs, bounded, node);
  }

  private async statusWithin(limitMs: number, requests: Requests, node: NodeId): Promise<NodeStatus> {
    const { system } = this.options;
    const isByPort = !canAskStatus(system, this.address);
    const status = isByPort
      ? { up: await this.listens(node) }
      : await withTimeLimit(
          this.clock,
          usFromMs(limitMs),
          system.status(requests, node, this.nodes, this.address),
          () => ({
            up: false,
          }),
        );
    if (status.up) this.restartsOf(node).cameUp(!isByPort || this.haveListened.has(node));
    return status;
  }

  /**
   * Whether the server accepts connections. Its published port cannot show this, because that accepts them always. A
   * server without a `clientPort` only has to run, unless it has ever listened.
   */
  private async listens(id: NodeId): Promise<boolean> {
    const node = this.container(id);
    if (node.isHeld('paused')) return false;
    const listens = await this.sidecars.listens(id, node.clientPort).catch(() => false);
    if (listens) this.haveListened.add(id);
    if (node.clientPort !== ANY_CLIENT_PORT || this.haveListened.has(id)) return listens;
    const { state, startedMs } = await node.process.inspect();
    const mayGiveUp = this.parts.machines.some((machine) => machine.id === id && machine.restart);
    return state === 'running' && (!mayGiveUp || usFromMs(Date.now() - startedMs) > PORTLESS_START_US);
  }

  private async readMachineClock(id: NodeId): Promise<void> {
    if (!nodeTraitsOf(this.options.system).hosted) return;
    for (let sample = 0; sample < 5; sample++) {
      const askedUs = this.clock.nowUs();
      const reply = await this.direct.request(id, { method: 'GET', path: '/status', timeoutMs: 300 });
      const answeredUs = this.clock.nowUs();
      const parsed = reply.kind === 'answered' ? machineClockSchema.safeParse(reply.body) : undefined;
      if (!parsed?.success) return;
      this.machineClock.observe({ askedUs, answeredUs, machineUs: parsed.data.clock.machineUs });
    }
  }

  private restartsOf(id: MachineId): RestartPolicy {
    return this.restarts.get(id) as RestartPolicy;
  }

  private container(id: NodeId): NodeContainer {
    const container = this.machines.get(id);
    if (!container) throw new AssayError('unknown-name', `There is no node ${id}`, `Nodes: ${this.nodes.join(', ')}`);
    return container;
  }
}
