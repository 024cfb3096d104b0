import type { z } from 'zod';
import type { NodeStatus } from '../history/events.js';
import type { NodeId } from '../kernel/ids.js';
import type { Random } from '../kernel/random.js';
import type { Clock } from '../ports/clock.js';
import type { FaultKind, FaultSupport } from '../ports/faults.js';
import type { Identities, Keyring } from '../ports/keys.js';
import type { MachineId } from '../ports/programs.js';
import type { AddressOf, Requests } from '../ports/requests.js';
import type { Checker } from './checker.js';
import type { Answer, Client } from './client.js';
import type { Companion, StartAndVolumes } from './companions.js';
import type { Consistency } from './consistency.js';
import type { GracefulStop } from './graceful-stop.js';
import { ISOLATION_OF, type IsolationLevel } from './isolation.js';
import type { MemberChanges } from './member-changes.js';
import type { OptionsSchema } from './options.js';
import type { OwnSteps } from './own-steps.js';
import type { PeerMessages } from './peer-messages.js';
import type { ProgramNode } from './program.js';
import type { Protocol } from './protocol.js';
import {
  type Administration,
  type ByOptions,
  type Limits,
  nearestSize,
  type Observation,
  type PromisedGuarantees,
  variesOptions,
} from './system-groups.js';
import type { TestCommands } from './test-commands.js';
import { isToleranceForOneSize } from './tolerance.js';

/**
 * What a client receives when it is created. It must take time and randomness only from here, so that the simulator can
 * replay the run.
 */
export interface ClientContext<Options, Prepared = unknown> {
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
  /**
   * The node that this client is pinned to, even if that node is deposed, cut off or paused. The ready-made clients
   * then contact no other node. A client that needs several nodes for one operation ignores this. Absent: the client
   * chooses its nodes.
   */
  readonly home?: NodeId;
  /**
   * The client's index among the run's clients, from 0. A client that replaces another after a timeout inherits the
   * index, like the processes of one thread in Jepsen. Use it to choose a node, so that every node keeps its clients.
   * Absent in the simulator.
   */
  readonly place?: number;
  /** Creates the client's keys. Present if the system's nodes have keys. */
  readonly identities?: Identities;
  /** Creates a client in the running program. Present if the adapter's `client` is a {@link ProgramOfClient}. */
  readonly inProgram?: (context: ClientContext<unknown>) => Client;
  /** What the adapter's `setUp` returned, such as a token. */
  readonly prepared?: Prepared;
  /** Adds a sentence to the run's warning `plugin-errors`, once. */
  readonly warn?: (sentence: string) => void;
}

export type { Answer, Client };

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
 * (`src/cli/node/main.ts`).
 */
export interface HostedNode {
  readonly kind: 'hosted';
  /** Whether nodes and clients get keys to sign their messages. Default: false. */
  readonly keys?: boolean;
  /**
   * Whether the trace steps of honest nodes never contain a signature or depend on its bytes. In a run without
   * traitors, the simulator then uses much faster simulated signatures. Default: false.
   */
  readonly hidesSignatures?: boolean;
  /** Whether the nodes' messages are those of Raft's trace format, so that steps in Raft's words work. Default: false. */
  readonly speaksRaft?: boolean;
  /** Whether nodes can become traitors, which needs {@link Protocol.turn}. Default: false. */
  readonly corruptible?: boolean;
  /** Must be a pure function of its arguments. */
  create(context: NodeContext): Protocol<unknown>;
}

/**
 * An image that Assay builds on top of its tools image, so that clock faults affect the server. It is rebuilt when the
 * recipe changes. The base is Debian with Node 20 or newer. The server runs as user 10001 and may write to
 * `/assay/data`.
 */
export interface ImageRecipe {
  /** Debian packages: `['redis-server']`. Their services do not start. */
  readonly packages?: readonly string[];
  /** File contents by absolute path. A file that begins with `#!` becomes executable. */
  readonly files?: Readonly<Record<string, string>>;
  /**
   * Files or folders of this machine, such as a binary, by their absolute path in the image. Each is a file URL or a path from
   * the current folder.
   */
  readonly copy?: Readonly<Record<string, string | URL>>;
  /** Shell commands that run as root once packages and files are there. */
  readonly run?: readonly string[];
  /** Programs that Assay builds on this machine and then copies, by their absolute path in the image. */
  readonly programs?: Readonly<Record<string, ProgramOverRelease>>;
  /**
   * Whether `packages` and `run` install only what this machine has too, such as Java. The simulator then uses this
   * machine's files, needs no Docker, and is the default backend. Default: false.
   */
  readonly runsOnHost?: boolean;
}

/** A program in Go, Rust or Java that is built over one release of a published package. */
export interface ProgramOverRelease {
  /**
   * A file URL, or a path from the current folder. Its manifest decides the tool and the result:
   * - `go.mod`: the binary of the folder's package.
   * - `Cargo.toml`: the binary named `server`.
   * - `pom.xml`: the folder `target/lib`, which `mvn package` must fill. Maven gets the property `release.version`.
   */
  readonly folder: string | URL;
  /** The Go module, the crate, or Maven's `group:artifact`. */
  readonly package: string;
  /** Its version, such as `3.7.4`. */
  readonly release: string;
}

/** What a node's command may depend on. */
export interface CommandContext<Options = unknown> {
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  readonly options: Options;
  /** For a node with an image: the options before any upgrade. Default: `options`. */
  readonly firstOptions?: Options;
}

/** An image that Assay builds from a Dockerfile, on top of its tools image. */
export interface ImageDockerfile {
  /**
   * A file URL, such as `new URL('redis/Dockerfile', import.meta.url)`, or a path from the current folder. The
   * Dockerfile starts with `ARG ASSAY_TOOLS`, and its last stage with `FROM $ASSAY_TOOLS`. It can copy the files of
   * its folder that no `.dockerignore` excludes.
   */
  readonly dockerfile: string | URL;
}

/** What one node runs. */
export interface NodeCommand {
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Path of one of `files` that holds further environment variables, as shell-style `NAME=value` lines. It is read at
   * every start.
   */
  readonly envFile?: string;
  /**
   * File contents by absolute path, such as `/assay/data/redis.conf`. They are written only before the node's first
   * start, so the server may rewrite them.
   */
  readonly files?: Readonly<Record<string, string>>;
  /** The permissions of some of `files`: `{ '/etc/keyfile': 0o400 }`. Default: 0o644, or 0o755 if it begins with `#!`. */
  readonly modes?: Readonly<Record<string, number>>;
  /**
   * Further processes of the node, by name: `{ sentinel: ['redis-sentinel', '/assay/data/sentinel.conf'] }`. They
   * start, pause and die with the server. Their output goes to its log, each line prefixed with the process's name. If
   * one exits by itself, the report says so and the server keeps running.
   */
  readonly beside?: Readonly<Record<string, readonly string[]>>;
}

/** A command line as a list of words, as words between spaces, or with further settings. */
export type WrittenCommand =
  | string
  | readonly string[]
  | (Omit<NodeCommand, 'command'> & { readonly command: string | readonly string[] });

/** The companion that runs a {@link ProgramOfClient}. */
export const CLIENT_MACHINE = 'assay-client';

/** The functions of an adapter that a client program can take over. */
export const PROGRAM_ANSWERS = ['status', 'changeMembership', 'transferLeadership', 'runMaintenance'] as const;
export type ProgramAnswer = (typeof PROGRAM_ANSWERS)[number];

/** A client in any language: a program that reads operations as lines of JSON, and prints their outcomes. */
export interface ProgramOfClient<Options> {
  /** A Linux executable or a script. Without an `image` that has it, Docker copies this one file. */
  readonly program?: ByOptions<Options, string | URL>;
  /** For Docker, and for the simulator if there is no `program`. */
  readonly image?: ByOptions<Options, ServerImage | string>;
  /** It is written as for a node. Default: the program without arguments, or a named image's own command. */
  readonly command?: ByOptions<{ nodes: readonly NodeId[]; options: Options }, WrittenCommand>;
  /** The name of the port in the node's `ports` that the program connects to. Default: `clientPort`. */
  readonly port?: string;
  /** What the program answers beside operations, in place of the adapter's functions of these names. Default: nothing. */
  readonly answers?: readonly ProgramAnswer[];
}

/** A companion as an adapter writes it. */
export type WrittenCompanion<Options> = Omit<Companion<ServerImage | string, never>, 'command'> & {
  /** See {@link Companion.command}. It is written as for a node. */
  readonly command?: ByOptions<{ id: MachineId; nodes: readonly NodeId[]; options: Options }, WrittenCommand>;
};

/**
 * Any image that the container engine has or can pull. It is not modified: the tools that faults need are mounted into
 * its containers.
 */
export interface NamedImage {
  readonly name: string;
  /**
   * Whether `command` bypasses the image's entry point. Default: `command` is passed to the entry point, as with
   * `docker run`.
   *
   * When bypassing, the first word of `command` is looked up in the image's entry point and command. If they contain a
   * path that ends in that word, such as `/usr/local/bin/etcd` for `etcd`, that program runs.
   */
  readonly skipsEntrypoint?: boolean;
  /** Builds the image from any Dockerfile, whenever its sources have changed. `name` then only labels it. Default: it is pulled. */
  readonly build?: OwnBuild;
  /** The user that runs the server, as for `docker run --user`. Default: the image's user. */
  readonly user?: string;
  /** The server's working directory. Default: the image's. */
  readonly workingFolder?: string;
}

/** The arguments of `docker build`. */
export interface OwnBuild {
  /** The folder whose files the Dockerfile may copy: a file URL, or a path from the current folder. */
  readonly context: string | URL;
  /** A path from `context`. Default: `Dockerfile`. */
  readonly dockerfile?: string;
  readonly target?: string;
  readonly args?: Readonly<Record<string, string>>;
}

/** The container image with a server: one that Assay builds, a `target` of Assay's `docker/Dockerfile`, or a named one. */
export type ServerImage = ImageRecipe | ImageDockerfile | { readonly target: string } | NamedImage;

/** A node that runs any server from an image: in Docker, or in the simulator. */
export interface ContainerNode {
  readonly kind: 'container';
  /**
   * The image with the server. Use a function if the image depends on the options. The function receives a list of
   * option sets: the run's options and, for the nemesis `upgrade`, those with which nodes restart. The image must
   * contain the servers of all these versions.
   */
  readonly image: ServerImage | ((versions: readonly unknown[]) => ServerImage);
  /** The command line and environment variables of one node. Nodes reach each other by their ids as host names. */
  command(context: CommandContext): NodeCommand;
  /** TCP port inside the container that clients use. */
  readonly clientPort: number;
  /** Further TCP ports that clients use, by name: `{ sentinel: 26379 }`. {@link ClientContext.address} finds them. */
  readonly ports?: Readonly<Record<string, number>>;
  /** TCP ports that nodes use among themselves. In Docker, delays apply only to them. */
  readonly peerPorts: readonly number[];
  /**
   * Whether the server serves many HTTP connections at once, and keeps them open. Requests to its client port then share
   * connections in the simulator too, which makes them cheaper. Default: false.
   */
  readonly keepsConnections?: boolean;
  /**
   * The folder that holds all of the server's persistent state: `/assay/data`. In Docker, power failures and disk faults
   * need it: Assay then mounts a disk there that loses unsynced writes.
   */
  readonly dataFolder?: string;
  /**
   * Files in `dataFolder` whose content the server checks at every start, such as `/assay/data/wal/*.wal`. The fault
   * `bit-flip` damages the last of them. Leave it out if the server has no checksums: it would return wrong data.
   */
  readonly checksummedFiles?: string;
  /**
   * Kinds of faults that have no effect on this server, each with the reason: `{ 'clock-jump': 'a static binary ignores
   * the library that changes clocks' }`. Runs in Docker do not inject them.
   */
  readonly immune: Partial<Record<FaultKind, string>>;
  /** The same server as a program, which makes the simulator the default backend. See {@link GuestServer.program}. */
  readonly program?: GuestServer['program'];
  /**
   * The code in which the simulator sees functions: packages, namespaces, source files or libraries, such as
   * `['hashicorp/raft', 'libraft']`. Default: the program's own code, and its libraries for consensus.
   */
  readonly packages?: readonly string[];
  /**
   * The day on which the simulator's clocks start, such as `2027-01-02`. Default: a day on which the TLS certificates
   * that `command` names are valid, or else 2025-01-01.
   */
  readonly startDate?: string;
  /** The signal and the grace period of a graceful stop: `{ signal: 'SIGINT', graceMs: 60_000 }`. */
  readonly gracefulStop?: GracefulStop;
  /** Overrides for individual nodes: `{ n1: { hostNames: ['etcd-a'], clientPort: 8001 } }`. */
  readonly perNode?: Readonly<Record<NodeId, OwnOfNode>>;
}

/** One node's overrides of {@link ContainerNode} fields, and its additional settings. */
export interface OwnOfNode
  extends Partial<Pick<ContainerNode, 'image' | 'clientPort' | 'ports' | 'dataFolder' | 'gracefulStop'>>,
    StartAndVolumes {
  /** Host names by which the other nodes reach this one, besides its id. The first becomes its own host name. */
  readonly hostNames?: readonly string[];
}

type ProgramFile = string | URL;

/** A server that runs in the simulator, with its own transport, files and API. */
export interface GuestServer
  extends Pick<
    ContainerNode,
    | 'command'
    | 'clientPort'
    | 'ports'
    | 'keepsConnections'
    | 'dataFolder'
    | 'checksummedFiles'
    | 'packages'
    | 'startDate'
    | 'gracefulStop'
    | 'perNode'
  > {
  /**
   * A Linux executable, a WebAssembly module or a script: a path from the current folder, a command in `PATH`, or `new
   * URL('server.wasm', import.meta.url)`. Use a function if it depends on the options. The program gets `command` as
   * its argv, so the first word is its own name.
   */
  readonly program: ProgramFile | { of(options: unknown): ProgramFile }['of'];
  /**
   * Whether a script runs under the real `node`, like any Linux program. Default: it runs in the simulator's sandbox.
   */
  readonly native?: boolean;
  /** The ports on which the nodes talk to each other. Raft's messages are read only there. Default: all ports. */
  readonly peerPorts?: readonly number[];
}

/** A server that runs only in the simulator. */
export interface GuestNode extends GuestServer {
  readonly kind: 'guest';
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
  /**
   * Whether event times agree with the nodes' own clocks. True in the simulator without `clock-rate` faults. Default:
   * false.
   */
  readonly steadyClocks?: boolean;
  /** Whether the times of events are virtual and `afterFault` gets every fault, so that timers can be judged. Default: false. */
  readonly virtualTime?: boolean;
  /** What Assay has done to the cluster's members so far. Absent if it cannot change them. */
  readonly memberChanges?: () => MemberChanges | undefined;
}

/** How to start the nodes, how clients talk to them, and how to observe them. */
interface Essentials<Schema extends OptionsSchema, Prepared> {
  /** The name for `assay run NAME`. */
  readonly name: string;
  /** The names that the adapter had before, so that it keeps its folder of bugs. Default: none. */
  readonly formerNames?: readonly string[];
  /** One sentence for `assay list`. Default: none. */
  readonly description: string;
  /** A zod object. Each field becomes a flag. Default: no options. */
  readonly options: Schema;
  /** Every `f` of an operation that the client supports: `['read', 'write', 'cas']`. */
  readonly offers: readonly string[];
  readonly node: HostedNode | ContainerNode | GuestNode | ProgramNode;
  /** Number of nodes if the user does not set `--nodes`. Default: 3, or as many as `byzantine` needs, within the limits. */
  readonly defaultNodes: number;
  /** Creates a client. Called once for each client process. */
  client(context: ClientContext<z.output<Schema>, Prepared>): Client;
  /**
   * Asks one node for its role, leader and term. Return `{ up: false }` if it does not answer. A server that speaks no HTTP is
   * reached with `tcpConnection`, or at `address(node)`, as in {@link ClientContext.address}. Default: a node is up when it
   * accepts connections, and no leader is known.
   *
   * @param prepared what `setUp` returned; undefined until it has
   */
  status(
    requests: Requests,
    node: NodeId,
    nodes: readonly NodeId[],
    address: AddressOf,
    prepared?: Prepared,
  ): Promise<NodeStatus>;
  /** All checkers for the nodes' trace, including those of the specification that the adapter names. */
  traceCheckers(context: TraceContext<z.output<Schema>>): Checker[];
}

/** A system under test, in the form that Assay uses: the fields of all groups are flattened into the top level. */
export interface System<Schema extends OptionsSchema = OptionsSchema, Prepared = unknown>
  extends Essentials<Schema, Prepared>,
    Omit<PromisedGuarantees<z.output<Schema>>, 'consistency'>,
    Limits<z.output<Schema>>,
    Administration<z.output<Schema>, Prepared>,
    Observation<z.output<Schema>, Prepared> {
  /** {@link PromisedGuarantees.consistency}. Default: `linearizable`. */
  readonly promises?: PromisedGuarantees<z.output<Schema>>['consistency'];
  /**
   * Set by `defineSystem`. Describes the steps of the user's specification that the adapter names for these options.
   * Undefined if it names none.
   */
  ownSteps?(options: z.output<Schema>): OwnSteps | undefined;
  /** The machines that are no servers, by name, as they were written. Read them with `companionsOf`. Default: none. */
  readonly companions?: ByOptions<z.output<Schema>, Readonly<Record<MachineId, WrittenCompanion<z.output<Schema>>>>>;
  /** Set by `defineSystem` if the adapter names a specification. Its nodes then get a file for their steps. */
  readonly hasSpecification?: boolean;
  /** Whether the machines have test commands, or where. The adapter then needs no `client`, `offers` or `clientPort`. */
  readonly testCommands?: boolean | TestCommands;
  /** Set by `defineSystem` if the adapter has only test commands. */
  readonly lacksClient?: boolean;
  /** Set by `defineSystem` to the adapter's `client`, if that is a program. */
  readonly programOfClient?: ProgramOfClient<z.output<Schema>>;
  /** Set by `defineSystem` if the adapter has no `status`. */
  readonly lacksStatus?: boolean;
  /** Set by `defineSystem` if the adapter has no `defaultNodes`: the number that it has put there. */
  readonly assumedNodes?: number;
  /** Set by `defineSystem` to the `byzantine` of the group `promises`, so that a copy of the system may replace it. */
  readonly promisedByzantine?: unknown;
  /** Set by Assay if `byzantine` promises nothing with the chosen options, or else with the default ones. */
  readonly isByzantineOff?: boolean;
  /** Set by Assay to `peerMessages` if it is told to read no messages. The quorums declared there still hold. */
  unreadMessages?(options: z.output<Schema>): PeerMessages | undefined;
  /** Set by Assay if files that an option names say what the machines run. It changes with them, as a program's hash does. */
  settingsHash?(options: z.output<Schema>): string | undefined;
}

/** Whether random runs have `defaultNodes` unless the user gives `--nodes`. A run that needs another size may still have it. */
export function keepsSize(system: System): boolean {
  const { defaultNodes, assumedNodes, varies, leastNodes = 1, mostNodes } = system;
  if (isToleranceForOneSize(system)) return true;
  // Limits that allow only one size need no further rule.
  if (varies === true || leastNodes === mostNodes) return false;
  return defaultNodes === 1 || !(variesOptions(system) ?? defaultNodes === assumedNodes);
}

/** Why the adapter forbids campaigns a cluster of this size. Undefined if it does not. */
export function whyAdapterForbidsSize(system: System, nodes: number): string | undefined {
  const { defaultNodes, varies, leastNodes = 1, mostNodes } = system;
  if (nodes === defaultNodes) return undefined;
  if (nodes < leastNodes) return `the adapter has \`leastNodes: ${leastNodes}\``;
  if (nodes > (mostNodes ?? Infinity)) return `the adapter has \`mostNodes: ${mostNodes}\``;
  if (varies === false) return 'the adapter has `varies: false`';
  if (isToleranceForOneSize(system)) return `the adapter's \`byzantine\` promise is for ${defaultNodes} nodes only`;
  // Several servers that know of no peers would each start well, and be blamed for their different answers.
  const isAlone = defaultNodes === 1 && varies !== true && mostNodes === undefined;
  return isAlone ? 'the adapter describes a single server; set `mostNodes` if it can have peers' : undefined;
}

/** The number of nodes for a search that wants few: three, if the system allows that. */
export function smallCluster(system: System): number {
  return keepsSize(system) ? system.defaultNodes : nearestSize(system, 3);
}

/** The adapter's `node` with the overrides (`perNode`) of one node applied. */
export function forNode<Node extends Pick<ContainerNode, 'perNode'>>(node: Node, id: NodeId): Node & OwnOfNode {
  return { ...node, ...node.perNode?.[id] };
}

/** How the adapter wants one node to be stopped. Each setting in `perNode` overrides that of all nodes. */
export function gracefulStopOf({ node }: Pick<System, 'node'>, id: NodeId): GracefulStop {
  const ofAll = 'gracefulStop' in node ? node.gracefulStop : undefined;
  const own = 'perNode' in node ? node.perNode?.[id]?.gracefulStop : undefined;
  const [signal, graceMs] = [own?.signal ?? ofAll?.signal, own?.graceMs ?? ofAll?.graceMs];
  return { ...(signal !== undefined && { signal }), ...(graceMs !== undefined && { graceMs }) };
}

/** What the nodes call themselves, for those that have another name than their id. */
export function ownNamesOf({ node }: Pick<System, 'node'>): [id: NodeId, name: string][] {
  return Object.entries(('perNode' in node && node.perNode) || {}).flatMap(([id, own]): [NodeId, string][] => {
    // An adapter in JavaScript may leave either out with null or undefined.
    const name = own?.hostNames?.[0] ?? id;
    return name === id ? [] : [[id, name]];
  });
}

/** The image for nodes that run with each of these sets of options in turn. */
export function imageOf({ image }: Pick<ContainerNode, 'image'>, versions: readonly unknown[]): ServerImage {
  if (typeof image !== 'function') return image;
  // The list also has the fields of the run's options, so that `image` may be written like any function of the options.
  const options = Object.entries(versions[0] ?? {}).filter(([name]) => !(name in versions));
  const chosen: ServerImage | string = image(Object.assign([...versions], Object.fromEntries(options)));
  return typeof chosen === 'string' ? { name: chosen } : chosen;
}

/** Whether no node can be asked who leads: none does, or the adapter has no `status`. */
export function namesNoLeader({ leaderless, lacksStatus }: Pick<System, 'leaderless' | 'lacksStatus'>): boolean {
  return leaderless === true || lacksStatus === true;
}

/** What results list as not tested because the adapter has no `status`. */
export function untestedWithoutStatus({ name, lacksStatus }: System): string[] {
  const what = 'faults aimed at the leader, elections, and whether nodes catch up';
  return lacksStatus ? [`${what} (the adapter of ${name} has no \`status\`)`] : [];
}

/** Like {@link imageOf}, but undefined unless the result is a {@link NamedImage}. */
export function namedImageOf(node: Pick<ContainerNode, 'image'>, versions: readonly unknown[]): NamedImage | undefined {
  const image = imageOf(node, versions);
  return 'name' in image ? image : undefined;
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
export type Abilities = Readonly<Record<FaultKind, FaultSupport>>;
