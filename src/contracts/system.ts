import type { z } from 'zod';
import type { NodeStatus, Operation, Outcome } from '../history/events.js';
import { AssayError } from '../kernel/errors.js';
import type { NodeId } from '../kernel/ids.js';
import type { Random } from '../kernel/random.js';
import type { Clock } from '../ports/clock.js';
import type { Ability, FaultKind, ProbeResult } from '../ports/faults.js';
import type { Identities, Keyring } from '../ports/keys.js';
import type { MembershipChange, MembershipReply } from '../ports/membership.js';
import type { AddressOf, Requests } from '../ports/requests.js';
import type { Checker } from './checker.js';
import type { Consistency } from './consistency.js';
import { ISOLATION_OF, type IsolationLevel } from './isolation.js';
import type { Mutant } from './mutant.js';
import { nodeTraitsOf } from './node-traits.js';
import type { NodeWords } from './node-words.js';
import type { Ignores, OptionsSchema } from './options.js';
import type { Protocol } from './protocol.js';
import type { DataFile, LogSteps } from './server-logs.js';
import type { Steadiness } from './steadiness.js';
import type { TraceSpecification } from './trace-specification.js';
import type { Upgrades } from './upgrades.js';

/**
 * What a client receives when it is created. It must take time and randomness only from here, so that the simulator can
 * replay the run.
 */
export interface ClientContext<Options> {
  /** The system's options. */
  readonly options: Options;
  /** All nodes of the cluster: `n1`, `n2`, … */
  readonly nodes: readonly NodeId[];
  /** Sends requests to a node's client port. */
  readonly requests: Requests;
  readonly address: AddressOf;
  readonly clock: Clock;
  readonly random: Random;
  /** A name that no other client of the run has: `c0`, `c1`, … */
  readonly id: string;
  /** Time limit of one operation, in milliseconds. An operation without an answer by then has the outcome `info`. */
  readonly timeoutMs: number;
  /** Creates the client's keys. Present if the system's nodes have keys. */
  readonly identities?: Identities;
}

/** One client session. The runner invokes one operation at a time. */
export interface Client {
  /**
   * Performs the operation. Return `fail` only if it certainly had no effect, and `info` if nobody can tell, for example
   * after a timeout. Do not reject because of a network error or a timeout: return the outcome.
   */
  invoke(operation: Operation): Promise<Answer>;
  /** Releases connections. Called once, after the client's last operation. */
  close?(): void | Promise<void>;
}

/** An outcome, with the node that answered if the client knows it. */
export type Answer = Outcome & { readonly node?: NodeId };

/** What a hosted node receives when it is created. */
export interface NodeContext {
  readonly id: NodeId;
  /** All nodes of the cluster, including this one. */
  readonly nodes: readonly NodeId[];
  /** The node's only source of randomness. */
  readonly random: Random;
  /** The system's options, as its schema parsed them. */
  readonly options: unknown;
  /** The node's own keys, derived from the run's seed. Present if {@link HostedNode.keys} is true. */
  readonly keys?: Keyring;
}

/**
 * A node that implements {@link Protocol}. It runs inside the simulator, and in a container as a process of its own
 * (`src/node/main.ts`).
 */
export interface HostedNode {
  readonly kind: 'hosted';
  /** Whether nodes and clients get keys to sign their messages. Default: false. */
  readonly keys?: boolean;
  /** Whether nodes can become traitors, which needs {@link Protocol.turn}. Default: false. */
  readonly corruptible?: boolean;
  /** Must be a pure function of its arguments. */
  create(context: NodeContext): Protocol<unknown>;
}

/**
 * An image that Assay builds on its own tools, so that clock faults affect the server. It is built again when the recipe
 * changes. It is a Debian with Node 20 or newer. The server runs as user 10001 and may write to `/assay/data`.
 */
export interface ImageRecipe {
  /** Debian packages: `['redis-server']`. Their services do not start. */
  readonly packages?: readonly string[];
  /** Texts of files by absolute path. A text that begins with `#!` becomes executable. */
  readonly files?: Readonly<Record<string, string>>;
  /** Shell commands that run as root once packages and files are there. */
  readonly run?: readonly string[];
}

/** An image that Assay builds from a Dockerfile, on its own tools. */
export interface ImageDockerfile {
  /**
   * A file URL, such as `new URL('redis/Dockerfile', import.meta.url)`, or a path from the current folder. The
   * Dockerfile starts with `ARG ASSAY_TOOLS`, and its last stage with `FROM $ASSAY_TOOLS`. It can copy all files of
   * its folder.
   */
  readonly dockerfile: string | URL;
}

/** What one node runs. */
export interface NodeCommand {
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Texts of files by absolute path, such as `/assay/data/redis.conf`. They are written before the node's first start
   * only, so the server may rewrite them.
   */
  readonly files?: Readonly<Record<string, string>>;
  /**
   * Further processes of the node by name: `{ sentinel: ['redis-sentinel', '/assay/data/sentinel.conf'] }`. They start,
   * pause and die with the server, and write to its log, each line after the process's name. If one ends by itself, the
   * report says so and the server goes on.
   */
  readonly beside?: Readonly<Record<string, readonly string[]>>;
}

/**
 * The container image with a server: a recipe or a Dockerfile that Assay builds, a `target` of Assay's `docker/Dockerfile`,
 * or the `name` of any image that the engine has or can pull. A named image is not changed; the tools for fault injection
 * run in a container next to it.
 */
export type ServerImage = ImageRecipe | ImageDockerfile | { readonly target: string } | { readonly name: string };

/** A node that runs any server in a container. */
export interface ContainerNode {
  readonly kind: 'container';
  /**
   * The image with the server. A function, if it depends on the options: it gets those of the run and, for the nemesis
   * `upgrade`, those with which nodes restart. The image must then contain the servers of all these versions.
   */
  readonly image: ServerImage | ((versions: readonly unknown[]) => ServerImage);
  /** The command line and environment variables of one node. Nodes reach each other by their ids as host names. */
  command(context: { id: NodeId; nodes: readonly NodeId[]; options: unknown }): NodeCommand;
  /** TCP port inside the container that clients use. */
  readonly clientPort: number;
  /** Further TCP ports that clients use, by name: `{ sentinel: 26379 }`. {@link ClientContext.address} finds them. */
  readonly ports?: Readonly<Record<string, number>>;
  /** TCP ports that nodes use among themselves. A partition blocks them. */
  readonly peerPorts: readonly number[];
  /**
   * The folder with everything that the server must find again after a restart: `/assay/data`. Power failures and faults of
   * disks need it: Assay then mounts a disk there that loses what the server has not synced. Images by `name` cannot have one.
   */
  readonly dataFolder?: string;
  /**
   * Files in `dataFolder` whose content the server checks at every start, such as `/assay/data/wal/*.wal`. The fault
   * `bit-flip` damages the last of them. Leave it out if the server has no checksums: it would return wrong data.
   */
  readonly checksummedFiles?: string;
  /**
   * Kinds of faults that have no effect on this server, each with the reason: `{ 'clock-jump': 'a static binary ignores
   * the library that changes clocks' }`. Runs do not inject them.
   */
  readonly immune: Partial<Record<FaultKind, string>>;
}

/** The end of a command that {@link SetUpContext.execute} ran. */
export interface Executed {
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
  /**
   * Runs a command in a node's container, as the server's user and with its environment. Does not throw if the command
   * fails: check its exit code.
   */
  execute(node: NodeId, command: readonly string[]): Promise<Executed>;
}

/** What trace checkers know about a trace before they read it. */
export interface TraceContext<Options> {
  readonly nodes: readonly NodeId[];
  readonly options: Options;
  /**
   * Whether the trace has the events of all nodes in the order in which they happened. True only in the simulator.
   * Otherwise only the events of each single node are in order.
   */
  readonly inOrder: boolean;
  /** Whether the times of events are those of the nodes' own clocks: in the simulator, without `clock-rate`. Default: false. */
  readonly steadyClocks?: boolean;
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
export interface Unfit {
  /** The option's name in the schema. */
  readonly option: string;
  /** Shown to the user: "etcd takes whole milliseconds". */
  readonly reason: string;
}

/** The type of a method, because TypeScript then accepts a system with its own options as a `System`. */
type PromiseByOptions<Options> = { promises(options: Options): Consistency }['promises'];
type IsolationByOptions<Options> = { isolation(options: Options): IsolationLevel }['isolation'];

/** A system under test: how to start its nodes, how clients talk to it, and how to observe it. */
export interface System<Schema extends OptionsSchema = OptionsSchema> extends Ignores<z.output<Schema>> {
  /** The name for `assay run NAME`. */
  readonly name: string;
  /** One sentence for `assay list`. */
  readonly description: string;
  readonly options: Schema;
  /** Every `f` of an operation that the client supports: `['read', 'write', 'cas']`. */
  readonly offers: readonly string[];
  /**
   * What the system promises its clients. The workload's checkers judge by this promise: where reads may be stale, a stale
   * read is no violation. A function, if it depends on the options. Default: `linearizable`.
   */
  readonly promises?: Consistency | PromiseByOptions<z.output<Schema>>;
  /**
   * The isolation level that the system promises for transactions, if its clients offer `txn`. A function, if it depends on
   * the options. Default: `strict-serializable` for a system that promises to be linearizable,
   * `strong-session-serializable` for sequential consistency, and `read-committed` for eventual consistency.
   */
  readonly isolation?: IsolationLevel | IsolationByOptions<z.output<Schema>>;
  readonly node: HostedNode | ContainerNode;
  /** Number of nodes if the user does not set `--nodes`. */
  readonly defaultNodes: number;
  /** Smallest number of nodes that form a cluster. Default: 1. */
  readonly leastNodes?: number;
  /** The protocol's terms for roles and terms, for verdicts and reports. Default: {@link LEADER_WORDS}. */
  readonly words?: NodeWords;
  /**
   * Whether the system has no leader that its nodes could report. A run then starts once every node answers, and expects
   * no leader changes. Default: false.
   */
  readonly leaderless?: boolean;
  /**
   * Prepares the cluster: for example, joins the nodes to one cluster or creates a stream. Runs once, when all nodes
   * answer. They need not have a leader yet. If it throws, the run does not start. Only for nodes in containers.
   */
  setUp?(context: SetUpContext<z.output<Schema>>): Promise<void>;
  /** Creates a client. Called once for each client process. */
  client(context: ClientContext<z.output<Schema>>): Client;
  /** Asks one node for its role, leader and term. Return `{ up: false }` if it does not answer. */
  status(requests: Requests, node: NodeId, nodes: readonly NodeId[], address: AddressOf): Promise<NodeStatus>;
  /**
   * Asks the leader, over the server's own interface, to hand its leadership over to `target`, and waits for the outcome.
   * The nemesis `transfer` needs this. `confirmed` tells whether the leader took the request, also if the transfer failed
   * because the target was down. Default: the system cannot transfer its leadership.
   */
  transferLeadership?(requests: Requests, leader: NodeId, target: NodeId, address: AddressOf): Promise<ProbeResult>;
  /**
   * Asks the leader, over the server's own interface, to remove a server from the cluster or to add one, and waits until the
   * change is committed. Confirm also if there is nothing to change. The nemesis `membership` needs this. Default: the
   * system cannot change its membership.
   *
   * A removed server may end by itself. Until it is added again, this does not count as a crash, and Assay does not start it.
   * Then Assay asks for `add`, starts the server with the `files` of the answer, waits until it answers, and asks for
   * `promote`. If the system has no learners, confirm `promote` at once.
   */
  changeMembership?(
    requests: Requests,
    leader: NodeId,
    change: MembershipChange,
    address: AddressOf,
  ): Promise<MembershipReply>;
  /**
   * Whether a removed server can come back only with an empty disk. Assay then always empties it before it starts again.
   * In a container, this deletes all files in `/assay/data` and writes the first ones again ({@link NodeCommand.files}).
   * Default: false.
   */
  readonly returnsEmpty?: boolean;
  /**
   * The meaning of `term` in a status. `current`: the node's current term, which it keeps on disk. `applied`: the term
   * of the last entry that it applied, which is shown but says nothing about elections. Default: `current`.
   */
  readonly reportedTerm?: 'current' | 'applied';
  /**
   * Finds an option with which even a correct cluster would fail this run, such as an election timeout that is longer
   * than the time for recovery. The run is then refused with the reason. Rules that do not depend on the run belong in
   * the schema.
   */
  unfit?(options: z.output<Schema>, run: RunBounds): Unfit | undefined;
  /**
   * Kinds of faults under which even a correct cluster with these options breaks its promises: leases, for example, need
   * clocks that run at about the same rate. `any` if it breaks them without faults, too. `assay hunt` draws options and faults
   * at random, and avoids these combinations. Default: none. `assay certify` varies options and the number of nodes only
   * for a system that has this function.
   */
  intolerable?(options: z.output<Schema>): readonly FaultKind[] | 'any';
  /**
   * What the cluster promises while a minority of its nodes is down or cut off. Checked in the simulator, and in Docker
   * if it has `toleratedStallMs`. Default: only that the cluster recovers once all faults are healed.
   */
  steadiness?(options: z.output<Schema>, nodes: number): Steadiness | undefined;
  /**
   * Operations a second that a healthy cluster with these options surely executes. A hunt then draws no more clients than it can
   * serve before they give up. Absent: any number.
   */
  leastThroughput?(options: z.output<Schema>): number;
  /**
   * Promises that every node reaches the `commitIndex` of the others once all faults are healed, even while no client asks for
   * anything. Simulated runs then check that.
   *
   * @returns how long the system's timeouts may keep such a node from making progress, in milliseconds
   */
  catchUpMs?(options: z.output<Schema>): number;
  /** Checkers for the nodes' trace. Return `[]` if the system does not record one. */
  traceCheckers(context: TraceContext<z.output<Schema>>): Checker[];
  /**
   * Reads steps of Raft from the logs of unmodified servers. They are checked against Raft's specification at the end of a
   * run in Docker. A log may be missing or begin in the middle, so skip lines that need earlier ones.
   *
   * @param logs the lines of each node's log, over all its restarts
   * @returns the steps of the cluster, or of each Raft group if the servers run several
   */
  logSteps?(
    logs: ReadonlyMap<NodeId, readonly string[]>,
    context: LogContext<z.output<Schema>>,
  ): LogSteps | readonly LogSteps[];
  /**
   * Data files that {@link System.logSteps} reads besides the logs, by absolute path: `['/assay/data/wal/*.wal']`. A `*` in
   * a file's name stands for any characters.
   */
  readonly dataFiles?: readonly string[];
  /** What the nemesis `upgrade` may change. Default: nothing, because nodes with different options may not agree. */
  readonly upgrades?: Upgrades<z.output<Schema>>;
  /** Lets `assay spec trace --spec NAME` check traces that other implementations of the protocol recorded. */
  readonly traceSpecification?: TraceSpecification;
  /**
   * Known bugs that the system's option `mutant` switches on, one at a time, to test whether Assay notices them.
   * Default: none.
   */
  readonly mutants?: readonly Mutant[];
}

/**
 * Defines a system. A file in `systems/` exports it as its default. `test/scenarios/plugins/careless-primary.ts` is a
 * complete example of 90 lines.
 */
export function defineSystem<Schema extends OptionsSchema>(system: System<Schema>): System<Schema> {
  if (system.setUp && !nodeTraitsOf(system).runsCommands) {
    throw new AssayError(
      'plugin',
      `The system ${system.name} has \`setUp\`, but its nodes do not run in containers`,
      'Let the nodes prepare themselves when they start.',
    );
  }
  return system;
}

/** The image for nodes that run with these options, one after the other. */
export function imageOf({ image }: Pick<ContainerNode, 'image'>, versions: readonly unknown[]): ServerImage {
  return typeof image === 'function' ? image(versions) : image;
}

/** What the system promises with these options. */
export function promiseOf<Schema extends OptionsSchema>(
  { promises = 'linearizable' }: System<Schema>,
  options: z.output<Schema>,
): Consistency {
  return typeof promises === 'function' ? promises(options) : promises;
}

/** The isolation level that the system promises with these options. */
export function isolationOf<Schema extends OptionsSchema>(
  system: System<Schema>,
  options: z.output<Schema>,
): IsolationLevel {
  const { isolation = ISOLATION_OF[promiseOf(system, options)] } = system;
  return typeof isolation === 'function' ? isolation(options) : isolation;
}

/** For each kind of fault, whether a backend can inject it into one system. */
export type Abilities = Readonly<Record<FaultKind, Ability>>;
