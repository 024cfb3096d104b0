import type { StateDigests } from '../history/state-digests.js';
import type { NodeId } from '../kernel/ids.js';
import type { Clock } from '../ports/clock.js';
import type { FaultKind } from '../ports/faults.js';
import type { ChangeStage, MembershipChange, MembershipReply } from '../ports/membership.js';
import type { ProbeResult } from '../ports/probe.js';
import type { AddressOf, Requests } from '../ports/requests.js';
import type { Consistency } from './consistency.js';
import type { IsolationLevel } from './isolation.js';
import type { Mutant } from './mutant.js';
import type { NodeWords } from './node-words.js';
import type { Ignores } from './options.js';
import type { PeerMessages } from './peer-messages.js';
import type { DataFile, LogSteps } from './server-logs.js';
import type { Steadiness } from './steadiness.js';
import type { Tolerance } from './tolerance.js';
import type { TraceSpecification } from './trace-specification.js';
import type { Upgrades } from './upgrades.js';
import type { Workload } from './workload.js';

/**
 * A value, or a function that computes it from the options. It is typed as a method, whose parameters are bivariant, so
 * that a system with specific options is assignable to `System`.
 */
export type ByOptions<Options, Value> = Value | { of(options: Options): Value }['of'];

/** The guarantees that Assay checks the system against. */
export interface PromisedGuarantees<Options> {
  /**
   * What clients may rely on. The workload's checkers judge by this promise: if reads may be stale, a stale read is not
   * a violation. Default: `linearizable`.
   */
  readonly consistency: ByOptions<Options, Consistency>;
  /**
   * The isolation level that the system promises for transactions, if its clients offer `txn`.
   * Default: `strict-serializable` for a system that promises to be linearizable,
   * `strong-session-serializable` for sequential consistency, and `read-committed` for eventual consistency.
   */
  readonly isolation?: ByOptions<Options, IsolationLevel>;
  /**
   * Promises to tolerate traitors. Hunts and certifications then include them. Read it with `toleranceOf`. Default: the
   * system tolerates only crashes.
   */
  readonly byzantine?: Tolerance | { of(options: Options, nodes: number): Tolerance | undefined }['of'] | undefined;
  /**
   * The longest time from a leader's last sign of life to the end of one election, in milliseconds. The time limits of
   * the four promises below are derived from it, unless you set them. Default: Assay measures an election in each run,
   * and is more lenient.
   */
  electionMs?(options: Options): number | undefined;
  /**
   * What the cluster promises while a minority of its nodes is down or cut off. Checked in the simulator, and in Docker
   * if it has `toleratedStallMs`. Default: only that the cluster recovers once all faults are healed.
   */
  steadiness?(options: Options, nodes: number): Steadiness | undefined;
  /**
   * Promises that every node reaches the `commitIndex` of the others once all faults are healed, even without client
   * requests. Simulated runs then check that.
   *
   * @returns how long the system's timeouts may keep such a node from making progress, in milliseconds
   */
  catchUpMs?(options: Options): number | undefined;
  /**
   * Promises that a healthy cluster carries out every change that `changeMembership` asks for. Simulated runs then check that.
   *
   * @returns how long that may take with one leader and no node that is catching up, in milliseconds; undefined for no promise
   */
  membershipChangeMs?(options: Options): number | undefined;
  /**
   * Promises how a healthy cluster without load behaves. Simulated runs check this in their last phase:
   * - It answers each request at the first try, and keeps its leader.
   * - It carries out the operations of {@link Administration}.
   * - All its nodes hold the same state.
   *
   * @returns the longest time that one election takes, in milliseconds; undefined for no promise
   */
  atRestMs?(options: Options): number | undefined;
}

/** How Assay treats a kind of fault under which correct nodes may fail. */
export interface Weakness {
  /**
   * `left-out`: the fault is injected only if the user asks for just that kind; otherwise the result says that it was not tested.
   * `safety-only`: a run with the fault must be safe, but gets only a warning if the cluster does not recover in time.
   */
  readonly treatment: 'left-out' | 'safety-only';
  /**
   * Shown in the result. Include a remedy if there is one: "most such nodes store nothing; give --durable if yours
   * does".
   */
  readonly reason: string;
  /**
   * Set this if the fault alone may break safety. If clients then see anomalies, the result shows these sentences as
   * their likely cause.
   */
  readonly blame?: string;
}

/** What Assay must not ask of the system. */
export interface Limits<Options> extends Ignores<Options> {
  /** Smallest number of nodes that form a cluster. Default: 1. Only if it is given does a hunt try a single node. */
  readonly leastNodes?: number;
  /** Largest number of nodes that the adapter can start. Default: any. */
  readonly mostNodes?: number;
  /**
   * Whether campaigns may draw other values for the options that the user does not give, or a list of the options that
   * they may draw. Default: true if the system has `intolerable`; otherwise only a hunt of a program or a protocol in the
   * simulator draws them. It also decides whether they draw the number of nodes: see `keepsSize`.
   */
  readonly varies?: boolean | readonly string[];
  /**
   * Finds an option with which even a correct cluster would fail this run, such as an election timeout that is longer
   * than the time for recovery. The run is then refused with the reason. Rules that do not depend on the run belong in
   * the schema.
   */
  unfit?(options: Options, run: RunBounds): UnfitOption | undefined;
  /**
   * Kinds of faults under which even a correct cluster with these options breaks its promises. For example, leases need
   * clocks that run at about the same rate. Return `any` if the cluster breaks its promises even without faults.
   * Campaigns and the default nemeses avoid these combinations. Default: none.
   */
  intolerable?(options: Options): readonly FaultKind[] | 'any';
  /**
   * Kinds of faults that nodes with these options were not designed for, so that even correct ones may fail. Default:
   * none.
   */
  mayFailUnder?(options: Options): Readonly<Partial<Record<FaultKind, Weakness>>>;
  /** Whether a correct node may stay down after its fault has healed, for example until an operator acts. Default: false. */
  readonly mayStayDown?: boolean;
  /**
   * Whether a node stores nothing, and gets its state from its peers after a restart. Assay then expects no syncs, and lets
   * no more nodes lack their state at a time than a quorum can do without. Default: false.
   */
  readonly recoversFromPeers?: boolean;
  /**
   * Operations per second that a healthy cluster with these options can always execute. A hunt then uses no more
   * clients than the cluster can serve before they time out. Absent: no limit.
   */
  leastThroughput?(options: Options): number;
  /**
   * Maximum number of concurrent clients that a cluster with these options serves. A hunt uses no more. Absent: no
   * limit.
   */
  mostClients?(options: Options): number;
  /** The size of the largest value that clients write, if the system offers `large-values`. Default: 100,000. */
  mostValueBytes?(options: Options): number;
  /** Whether a key may be any text of up to 1,024 characters, and a value any JSON. A hunt then draws boundary values. Default: false. */
  readonly takesAnyJson?: boolean;
  /**
   * This system's own workloads, for a system whose nodes implement only one workload each. The first is the default,
   * and campaigns use only that one unless the user names another. They override Assay's workloads of the same names.
   */
  readonly ownWorkloads?: readonly Workload[];
  /**
   * Whether each workload needs a cluster of its own, because the adapter knows only certain keys, or ignores them.
   * Default: false, so the keys of workloads that share a run get a prefix, as in `register_k1`.
   */
  readonly workloadsRunAlone?: boolean;
  /** The number in the name of the first node: 0 for `n0`, `n1`, … Default: 1. */
  firstNode?(options: Options): 0 | 1;
  /**
   * Whether each client talks to only one node. Each operation then goes to a random idle client, so that every node
   * gets requests even at a low rate. Default: false.
   */
  readonly stickyClients?: boolean;
  /**
   * Whether all of the adapter's functions reach the nodes only through `requests`, as `tcpConnection` does, and wait
   * only with the run's `clock`. The simulator then needs no process for them. With `false` and `ports`, they always
   * get one. Default: Assay guesses.
   */
  readonly usesOnlyRequests?: boolean;
  /** Defaults of a run that suit this system better than Assay's. */
  readonly runDefaults?: Partial<
    Record<'timeLimitMs' | 'recoveryMs' | 'concurrency' | 'rate' | 'operationTimeoutMs' | 'startTimeoutMs', number>
  >;
}

export interface SlowApplyReply extends ProbeResult {
  /** How many calls the node's process has delayed so far, if it counts them. Assay then knows whether any was hit. */
  readonly delayed?: number | undefined;
}

/** What an operator can do with the cluster. */
export interface Administration<Options, Prepared = unknown> {
  /**
   * Prepares the cluster: for example, joins the nodes to one cluster or creates a stream. Runs once, when all nodes
   * are up. They need not have a leader yet. If it throws, the run does not start. The clients and the adapter's other
   * functions get its result as `prepared`.
   */
  setUp?(context: SetUpContext<Options>): Promise<Prepared>;
  /**
   * Does what an operator must do after each start of a node, such as unsealing it. Runs once the node accepts
   * connections; after the first start, it waits for `setUp`. If it throws, it is called again, because a fault may be
   * the reason. The node counts as restarted only when it has succeeded.
   */
  afterStart?(context: AfterStartContext<Options, Prepared>): Promise<unknown>;
  /**
   * Asks the leader, through the server's own API, to transfer its leadership to `target`, and waits for the outcome.
   * The nemesis `transfer` needs this. Return `confirmed: true` if the leader accepted the request; Assay then asks the
   * target's `status` whether it took over. If you know the outcome, return `accepted: true`, and the outcome as
   * `confirmed`. Default: the system cannot transfer its leadership.
   */
  transferLeadership?(
    requests: Requests,
    leader: NodeId,
    target: NodeId,
    address: AddressOf,
    prepared?: Prepared,
  ): Promise<ProbeResult>;
  /**
   * Asks the leader, through the server's own API, to remove a server from the cluster or to add one, and waits until
   * the change is committed. Return `confirmed: true` also if there is nothing to change. The nemesis `membership`
   * needs this. Default: the system cannot change its membership.
   *
   * A removed server may exit by itself, but in the simulator not by a signal. Until it is added again, that does not
   * count as a crash, and Assay does not restart it. To add it again, Assay requests `add`, starts the server with the
   * `files` of the reply, waits until it answers, and requests `promote`. If the system has no learners, confirm
   * `promote` at once.
   */
  changeMembership?(
    requests: Requests,
    leader: NodeId,
    change: MembershipChange,
    address: AddressOf,
    prepared?: Prepared,
  ): Promise<MembershipReply>;
  /**
   * The names of what an operator may ask a running node to do at any time, such as `snapshot` or `compact`. No action may
   * change what clients read. The nemesis `maintenance` needs them. Default: none.
   */
  readonly maintenanceActions?: readonly string[];
  /** Those of them that only copy the data, although their names may suggest a snapshot of Raft. Default: none. */
  readonly backupActions?: readonly string[];
  /**
   * Asks a node to run one of the `maintenanceActions`. Return `confirmed: true` if it has done or begun that. The node may
   * be cut off, paused or down, so a refusal is no violation.
   */
  runMaintenance?(
    requests: Requests,
    node: NodeId,
    action: string,
    address: AddressOf,
    prepared?: Prepared,
  ): Promise<ProbeResult>;
  /**
   * Asks a node to sleep `delayMs` in each call of its state machine, such as applying an entry or saving a snapshot,
   * until it is asked for 0 or restarts. The fault `slow-apply` needs this. Default: nodes cannot be asked.
   */
  slowApply?(
    requests: Requests,
    node: NodeId,
    delayMs: number,
    address: AddressOf,
    prepared?: Prepared,
  ): Promise<SlowApplyReply>;
  /**
   * Whether a removed server can rejoin only with an empty disk. Assay then always wipes the disk before the restart.
   * In a container, this deletes all files in `/assay/data` and rewrites the initial ones ({@link NodeCommand.files}).
   * Default: false.
   */
  readonly returnsEmpty?: boolean;
  /** The fewest voters that the nemesis `membership` leaves in the cluster. Default: 1. */
  readonly leastMembers?: number;
  /**
   * Whether `changeMembership` can demote a voter (`staysLearner`). Assay then reaches the stage `learner` that way,
   * unless the server is to lose its data. Default: false; it removes the server and adds it again.
   */
  readonly demotes?: boolean;
  /**
   * The stages at which Assay may halt a membership change while it injects other faults. Default: none.
   * - `learner`: list it if an added server gets no vote until Assay requests `promote`.
   * - `joint`: list it if `changeMembership` can stop in joint consensus, which a change requests with `staysJoint`.
   */
  readonly changeStages?: readonly ChangeStage[];
  /**
   * What the nemesis `upgrade` may change. Default: nothing, because nodes with different options may be incompatible.
   */
  readonly upgrades?: Upgrades<Options>;
}

/** What Assay sees besides the clients' history. */
export interface Observation<Options, Prepared = unknown> {
  /**
   * Whether the system has no leader that its nodes could report. A run then starts once every node answers, and expects
   * no leader changes. Default: false.
   */
  readonly leaderless?: boolean;
  /**
   * Whether the roles in a status are guesses, for example from the nodes' traffic. Faults then aim at the guessed leader,
   * but no check relies on it, and a run does not wait for one. Default: false.
   */
  guessesRoles?(options: Options): boolean;
  /**
   * The meaning of `term` in a status. `current`: the node's current term, which it keeps on disk. `applied`: the term
   * of the last entry that it applied, which is shown but says nothing about elections. Default: `current`.
   */
  readonly reportedTerm?: 'current' | 'applied';
  /**
   * Asks one node for its applied index and a digest of its state there, if that is too costly for every `status`.
   * Assay asks after each episode and at the end of a run. Return undefined if the node does not answer.
   *
   * @param index if given, the index that the other nodes can be compared at. Ignore it if the server cannot go back.
   */
  stateDigest?(
    requests: Requests,
    node: NodeId,
    index: number | undefined,
    address: AddressOf,
    prepared?: Prepared,
  ): Promise<StateDigests | undefined>;
  /**
   * Whether a node reads an index and its digest at one instant, as under one lock. A single reading then proves a
   * difference. Default: false, so both nodes must repeat their digests.
   */
  readonly atomicDigests?: boolean;
  /** The protocol's vocabulary for roles and terms, for verdicts and reports. Default: {@link LEADER_WORDS}. */
  readonly words?: NodeWords;
  /**
   * How to read the messages between unmodified servers, which are then checked against Raft's specification. Each run
   * calls it anew, so a decoder that it creates may keep what its connections share. Default: they are not read.
   */
  peerMessages?(options: Options): PeerMessages | undefined;
  /**
   * Reads steps of Raft from the logs of unmodified servers. They are checked against Raft's specification at the end of a
   * run. A log may be missing or begin in the middle, so skip lines that need earlier ones.
   *
   * @param logs the lines of each node's log, over all its restarts
   * @returns the steps of the cluster, or of each Raft group if the servers run several
   */
  logSteps?(logs: ReadonlyMap<NodeId, readonly string[]>, context: LogContext<Options>): LogSteps | readonly LogSteps[];
  /**
   * Data files that {@link Observation.logSteps} reads besides the logs, by absolute path: `['/assay/data/wal/*.wal']`. A `*` in
   * a file's name stands for any characters.
   */
  readonly dataFiles?: readonly string[];
  /** The files that the server logs to, named like {@link Observation.dataFiles}. Assay looks for panics in them too. */
  readonly logFiles?: readonly string[];
  /** A log line that contains one of these texts, or matches one of these patterns, is a violation. */
  readonly fatalLines?: readonly (string | RegExp)[];
  /**
   * A panic, a sanitizer's report or a fatal line is no violation if the process survives it, and one of these matches its
   * first line, its message or the function that failed.
   */
  readonly harmlessLines?: readonly (string | RegExp)[];
  /**
   * The lines with which the server stops on purpose when its disk stalls. Such a stop is no violation while a fault slows
   * its disk or pauses it, and Assay starts it again afterwards.
   */
  readonly diskStallLines?: readonly (string | RegExp)[];
  /** Lets `assay spec trace --spec NAME` check traces that other implementations of the protocol recorded. */
  readonly traceSpecification?: TraceSpecification;
  /** Known bugs that the system's option `mutant` can select, to test whether Assay notices them. Default: none. */
  readonly mutants?: readonly Mutant[];
}

/** The result of a command that {@link SetUpContext.execute} ran. */
export interface CommandResult {
  readonly exitCode: number;
  /** Standard output and standard error, interleaved as they arrived. */
  readonly output: string;
}

/** What {@link System.setUp} receives. */
export interface SetUpContext<Options> {
  /** The system's options. */
  readonly options: Options;
  /** All nodes of the cluster: `n1`, `n2`, … */
  readonly nodes: readonly NodeId[];
  /** Sends requests to a node's client port. */
  readonly requests: Requests;
  readonly address: AddressOf;
  /** The run's time. `setTimeout` follows it too. */
  readonly clock: Clock;
  /**
   * Runs a command beside a node's server, as its user and with its files and environment. Does not throw if the command
   * fails: check its exit code. In the simulator, the node must be an image or a Linux program.
   */
  execute(node: NodeId, command: readonly string[]): Promise<CommandResult>;
}

/** What {@link System.afterStart} receives. */
export interface AfterStartContext<Options, Prepared = unknown> extends SetUpContext<Options> {
  /** The node that has started. */
  readonly node: NodeId;
  /** What `setUp` returned. */
  readonly prepared: Prepared;
}

/** What {@link System.logSteps} receives besides the logs. */
export interface LogContext<Options> {
  /** All nodes of the cluster: `n1`, `n2`, … */
  readonly nodes: readonly NodeId[];
  readonly options: Options;
  /** The data files of each node that {@link System.dataFiles} names, sorted by path. */
  readonly files: ReadonlyMap<NodeId, readonly DataFile[]>;
}

/** The settings of a run that limit which options make sense. */
export interface RunBounds {
  /** Duration of the load, in milliseconds. */
  readonly timeLimitMs: number;
  /** Time that the cluster has to serve clients again once all faults are healed, in milliseconds. */
  readonly recoveryMs: number;
  /** Time limit of one operation, in milliseconds. */
  readonly operationTimeoutMs: number;
  /** Whether the network is the simulator's or a real one. */
  readonly place: 'simulated' | 'real';
}

/** An option with which even a correct cluster would fail the run. */
export interface UnfitOption {
  /** The option's name in the schema. */
  readonly option: string;
  /** Shown to the user: "etcd takes whole milliseconds". */
  readonly reason: string;
}

/** Whether campaigns draw the system's options. Undefined if its adapter does not say. */
export function variesOptions({
  varies,
  intolerable,
}: Pick<Limits<never>, 'varies' | 'intolerable'>): boolean | undefined {
  return varies === undefined ? intolerable && true : varies !== false;
}

/** Those of the drawn options that the adapter lets campaigns vary. */
export function variedAmong<Value>(
  { varies }: Pick<Limits<never>, 'varies'>,
  drawn: Record<string, Value>,
): Record<string, Value> {
  return Array.isArray(varies)
    ? Object.fromEntries(Object.entries(drawn).filter(([name]) => varies.includes(name)))
    : drawn;
}

/** The number of nodes that the system can have and that is nearest to `wanted`. */
export function nearestSize(
  { leastNodes = 1, mostNodes = Infinity }: Pick<Limits<never>, 'leastNodes' | 'mostNodes'>,
  wanted: number,
): number {
  return Math.max(leastNodes, Math.min(wanted, mostNodes));
}
