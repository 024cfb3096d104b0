import type { CheckResult } from '../core/contracts/checker.js';
import type { VotersAt } from '../core/contracts/member-changes.js';
import type { PeerTraffic } from '../core/contracts/peer-messages.js';
import type { DataFile, ServerLog } from '../core/contracts/server-logs.js';
import type { Abilities, System } from '../core/contracts/system.js';
import type { BackendTraits } from '../core/contracts/traits.js';
import type { OptionValues } from '../core/contracts/upgrades.js';
import type { CrashEvent, Excuse, NodeStatus } from '../core/history/events.js';
import type { TraceEvent } from '../core/history/trace.js';
import type { NodeId } from '../core/kernel/ids.js';
import { type Optional, withoutUndefined } from '../core/kernel/optional.js';
import type { Random } from '../core/kernel/random.js';
import type { Micros } from '../core/kernel/units.js';
import type { Clock } from '../core/ports/clock.js';
import type { DiskLoss } from '../core/ports/disk-loss.js';
import { FAULT_KINDS } from '../core/ports/fault-kinds.js';
import type { FaultKind, Faults, Link } from '../core/ports/faults.js';
import type { FunctionTracer } from '../core/ports/functions.js';
import type { Identities } from '../core/ports/keys.js';
import { AvoidedPlaces } from '../core/ports/places.js';
import type { ProgramRunner } from '../core/ports/programs.js';
import type { AddressOf, Requests } from '../core/ports/requests.js';
import type { RaftWire } from '../core/ports/steering.js';
import type { SdkListener } from './assertions/messages.js';
import type { CodeHashes } from './build/build.js';
import type { DebugObserver } from './sim/cluster-internals.js';
import type { BackoffListener } from './sim/streams/backoff-tracker.js';

/** What to start, and who hears of it. */
interface ClusterSpec {
  readonly system: System;
  /** The system's options, parsed by its schema. */
  readonly systemOptions: unknown;
  readonly nodes: readonly NodeId[];
  /** The name of the run's workload. */
  readonly workload?: string;
  readonly random: Random;
  /** Timeout for starting the servers. The set-up and restart timeouts grow with it. Default: the backend's. */
  readonly startTimeoutMs?: number | undefined;
  /** Called with remarks for the run's report: a node left no trace, a log has unreadable lines. */
  readonly onNote: (text: string, excuse?: Excuse, crash?: CrashEvent) => void;
  /** Called with progress during the start: "building the image". */
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
  /** Aborted when the user interrupts, also during the removal. Unlike `signal`, not when the run ends early. */
  readonly interruption?: AbortSignal | undefined;
}

/** What a cluster must know of the faults to come. */
export interface FaultSettings {
  /** Whether a fault may have made one of the node's writes fail so far. Absent if that is unknown. */
  readonly mayHaveFailedWrite?: ((node: NodeId) => boolean) | undefined;
  /** Which nodes vote, as far as Assay's own changes of members tell. */
  readonly votersAt?: VotersAt | undefined;
  /** The declared time of an election. A slow one lengthens the waits for a leader. */
  readonly electionMs?: number | undefined;
  /** Kinds of fault that may be injected. */
  readonly kinds: readonly FaultKind[];
  /** Overrides of the system's options that nodes may be restarted with during the run. */
  readonly upgrades: readonly OptionValues[];
  /** When the latest fault ended or will end, in cluster time. Timeouts count from that moment. */
  readonly calmFromUs: () => Micros;
  /** Whether the load has yet to begin. */
  readonly isSettingUp: () => boolean;
  /** Whether to give up on a membership change, first requested at `askedUs`, before it times out. */
  readonly isChangeHopeless: (askedUs: Micros) => boolean;
}

export interface SimulatorSettings {
  /**
   * Whether the system is a user's, not a built-in one. The simulator then also watches for errors thrown in the nodes'
   * promises and timers.
   */
  readonly isUsers: boolean;
  /** Whether the run has few operations and few statuses. */
  readonly isLean: boolean;
  /** See the run's option of this name. */
  readonly pinsHost: boolean;
  /** Whether the workload is `test-commands`. The machines' programs may then ask for a time without faults. */
  readonly runsCommands: boolean;
  /** Whether the cluster should offer {@link Cluster.functions}. That changes no event. */
  readonly seesFunctions: boolean;
  /** The functions that faults will wait for, as users type them. They are seen in any library. */
  readonly awaitedFunctions: readonly string[];
  /** Whether threads may be held at functions. */
  readonly holdsThreads: boolean;
  /** See the run's option `processors`. */
  readonly processors: number | undefined;
  /** The harm that the files of guests are spared. */
  readonly avoided: AvoidedPlaces;
  /**
   * Called every few simulation events. A simulation blocks the event loop, so real timers do not fire; this callback
   * lets the caller do periodic work instead. It may abort `signal`.
   */
  readonly onBusy: () => void;
  readonly onlooker: DebugObserver | undefined;
  /** Only in a run with steps in Raft's words. */
  readonly raftWire: RaftWire | undefined;
}

/** What the nodes do during the run. These have no defaults, so that a backend watches only what is wanted. */
export interface NodeObservers {
  /**
   * Called for each message between nodes, whether the nodes record a trace or not. Only backends with the trait
   * `seesMessages` call it.
   */
  readonly onSend: (timeUs: Micros, link: Link, message: unknown) => void;
  /**
   * Receives the traffic of all TCP connections between nodes: during the run or, at the latest, while the cluster stops.
   * Listening changes no event.
   */
  readonly onPeerTraffic: (timeUs: Micros, traffic: PeerTraffic) => void;
  /** Called when a guest of the simulator writes to a companion's connection. */
  readonly onAnswer: (node: NodeId) => void;
  readonly onTcpWait: BackoffListener;
  /** Called for each line that a guest of the simulator logs. */
  readonly onLogLine: (timeUs: Micros, node: NodeId, text: string) => void;
  /** Called when a guest of the simulator has changed or synced a file. It `isStarting` until it sends something. */
  readonly onDiskStep: (timeUs: Micros, node: NodeId, step: string, path: string, isStarting?: boolean) => void;
  /** Called when a guest of the simulator has lost power. */
  readonly onDiskLoss: (timeUs: Micros, node: NodeId, losses: readonly DiskLoss[]) => void;
  /** Called when a `disk-error` fault has made a call of a guest fail. */
  readonly onDiskError: (timeUs: Micros, node: NodeId, path: string) => void;
  /** Called for each trapped system call of a Linux program in the simulator. Setting it slows the run down. */
  readonly onCall: (timeUs: Micros, node: NodeId, text: string) => void;
  /** Receives what a program writes to its stderr, in pieces, during the run. */
  readonly onStderr: (node: NodeId, bytes: Buffer) => void;
  /** Receives the real time of each turn that a simulated program takes in its first second after a restart. */
  readonly onRestartTime: (ms: number) => void;
  /** Receives each line that a `LineProtocol` saves to a file, during the run. */
  readonly onSave: (file: string, line: string) => void;
}

/** Where a cluster delivers what is judged and stored. It collects only what has a receiver. */
export interface ClusterOutputs {
  /** The run's folder, where the backend saves the nodes' logs. Undefined if the run is not saved. */
  readonly folder: string;
  /** Receives the error of a failed write to `folder`, which must not disturb the nodes. Default: it is thrown. */
  readonly onWriteError: (error: unknown) => void;
  /**
   * Receives the nodes' trace, each node's events in order: during the run or, at the latest, while the cluster stops.
   */
  readonly onTrace: (event: TraceEvent) => void;
  /** Receives the log of each server in a container, while the cluster stops. */
  readonly onLog: (node: NodeId, log: ServerLog) => void;
  /** Receives the data files that the system's adapter reads, while the cluster stops. */
  readonly onDataFiles: (node: NodeId, files: readonly DataFile[]) => void;
  /**
   * Called for each node that exited or panicked when no fault had stopped it, at the latest while the cluster stops.
   */
  readonly onCrash: (event: CrashEvent) => void;
  /**
   * Receives what the machines write in Antithesis's format, at the latest while the cluster stops. Without it, they get
   * no files for that.
   */
  readonly onSdk: SdkListener;
}

type Settings = FaultSettings & SimulatorSettings;

export interface ClusterOptions extends ClusterSpec, Optional<Settings & NodeObservers & ClusterOutputs> {}

export interface ResolvedClusterOptions extends ClusterSpec, Settings, Optional<NodeObservers & ClusterOutputs> {}

const DEFAULTS: Settings = {
  kinds: FAULT_KINDS,
  upgrades: [],
  calmFromUs: () => 0,
  isSettingUp: () => false,
  isChangeHopeless: () => false,
  isUsers: false,
  isLean: false,
  pinsHost: true,
  runsCommands: false,
  seesFunctions: false,
  awaitedFunctions: [],
  holdsThreads: false,
  processors: undefined,
  avoided: new AvoidedPlaces(),
  onBusy: () => {},
  onlooker: undefined,
  raftWire: undefined,
};

export function resolveClusterOptions(given: ClusterOptions): ResolvedClusterOptions {
  return { ...DEFAULTS, ...withoutUndefined(given) } as ResolvedClusterOptions;
}

/** A running cluster under test. The runner, nemeses and clients use it only through this interface. */
export interface Cluster extends AsyncDisposable {
  readonly nodes: readonly NodeId[];
  /** The harness's clock, which starts at 0. Virtual time in the simulator. */
  readonly clock: Clock;
  readonly requests: Requests;
  readonly address: AddressOf;
  /**
   * Asks one node for its status. A node that does not answer in time counts as down, even if the adapter would wait
   * longer.
   */
  status(node: NodeId): Promise<NodeStatus>;
  /** Writes and fsyncs a small file on the nodes' machine. Absent if that machine is simulated. */
  syncDisk?(): Promise<void>;
  /**
   * How far the backend lags behind real time. This is the delay in delivering the nodes' messages, or the longest time
   * that a node waited for a CPU core since the last call. Only real-time backends have it.
   */
  lagUs?(): Micros;
  /**
   * How many packets with data the nodes have sent to companions since the first call, or undefined if the kernel
   * cannot count them. Only a backend that cannot call `onAnswer` has it.
   */
  countAnswers?(): Promise<number | undefined>;
  readonly faults: Faults;
  /**
   * Lets a node exit in order, because the caller is about to remove it without a fault. The result ends that, and
   * starts the node again if it has exited. Only in the simulator.
   */
  letLeave?(node: NodeId): () => Promise<void>;
  /** Whether a power failure could lose a write of this node now. Only in the simulator. */
  hasUnsyncedWrites?(node: NodeId): boolean;
  /** Present if the nodes are servers. */
  readonly programs?: ProgramRunner | undefined;
  /** Only for guests of the simulator. */
  readonly functions?: FunctionTracer | undefined;
  /** Creates keys for clients, if the system uses keys. */
  readonly identities?: Identities;
  /** Facts for the report: versions, image, kernel. */
  readonly facts: Readonly<Record<string, string>>;
  /**
   * How often an enabled known bug took effect, by node, including processes that ended. Empty if no bug is enabled.
   * Missing on a backend that cannot read the counts of a killed process.
   */
  bugEffects?(): Readonly<Record<NodeId, number>>;
  /** The number and the hash of the trapped system calls so far, if the nodes are Linux programs in the simulator. */
  systemCalls?(): string | undefined;
  /** Facts about where the nodes have met the simulator's limits so far: `refused` and `replayDoubt`. */
  caveats?(): Record<string, string>;
  /** Verdicts on what only the backend saw, such as the nodes' messages. Called once, after the cluster has stopped. */
  checks?(): CheckResult[];
  /**
   * Runs `main` to its end in the cluster's time. The simulator processes its events here; other backends only await.
   * `clock` and `requests` work only inside `main`.
   */
  run<T>(main: () => Promise<T>): Promise<T>;
  /** Stops the nodes gracefully, delivers the rest of the trace and removes everything that was started. Idempotent. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** The file of an adapter, from which another process can load it. */
export interface AdapterFile {
  readonly path: string;
  readonly isBuiltIn: boolean;
}

export type BuildRequest = Pick<ClusterOptions, 'system' | 'systemOptions' | 'upgrades' | 'onProgress'>;

export interface Backend {
  readonly name: string;
  /** Read these with `traitsOf`. Default: the traits of the built-in backend with the same name, otherwise none. */
  readonly traits?: BackendTraits;
  /**
   * The faults that it can inject into this system. The runner rejects a run that asks for others.
   *
   * @param wanted faults that will be injected; the backend tests any that depend on this machine
   * @param systemOptions the system's parsed options, if they are known: a fault may not work on the program that they name
   */
  abilities(system: System, wanted?: readonly FaultKind[], systemOptions?: unknown): Promise<Abilities>;
  /** Undefined if the backend is usable on this machine; otherwise the reason and how to fix it. */
  unavailable(): Promise<{ readonly reason: string; readonly wayOut: string } | undefined>;
  /**
   * Checks that the system can be started with these options. Called before the run's folder is created.
   *
   * @throws AssayError if these options name a program or a file that the backend cannot use
   */
  requireStartable?(system: System, systemOptions: unknown): void | Promise<void>;
  /** All the code that a cluster with these options would load now. Empty if Assay's own host runs the nodes. */
  build?(options: BuildRequest): Promise<CodeHashes>;
  /**
   * The fact `programHash` that a run with these options would have. Undefined if Assay's own host runs the nodes. Compare
   * it only with `comparePrograms`.
   */
  programHash?(options: BuildRequest): Promise<string | undefined>;
  /**
   * Returns the system that the run should use: a proxy, if the adapter's code must run in another process.
   *
   * @param file undefined for a system that was created in code, not loaded from a file
   */
  standIn?(system: System, systemOptions: unknown, file: AdapterFile | undefined): Promise<System>;
  /**
   * Prepares the backend for clusters that run concurrently on several threads and compete for the machine. If this
   * method is absent, the trait `sideBySide` decides whether clusters may run concurrently.
   */
  share?(): Promise<ConcurrencyLimit>;
  start(options: ClusterOptions): Promise<Cluster>;
}

export interface ConcurrencyLimit {
  /** The maximum number of concurrent clusters. */
  readonly most: number;
  /** Called once all the clusters have stopped. */
  close(): void;
}
