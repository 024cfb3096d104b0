import type { NodeId } from '../kernel/ids.js';
import type { Random } from '../kernel/random.js';
import type { Clock } from '../ports/clock.js';
import type { Link } from '../ports/faults.js';
import type { ProbeResult } from '../ports/probe.js';
import type { Requests } from '../ports/requests.js';
import type { RaftWire } from '../ports/steering.js';
import type { CheckResult } from './checker.js';
import type { GracefulStop } from './graceful-stop.js';
import type { VotersAt } from './member-changes.js';

/**
 * A node that is any program which reads and writes lines of text, and leaves all networking to Assay. A backend
 * executes the program, and the {@link LineProtocol} interprets its lines. The two are independent of each other.
 */
export interface ProgramNode {
  readonly kind: 'program';
  /** @throws AssayError `bad-option` if the options name no program */
  program(options: unknown): Program;
  /**
   * @param readText reads a file that an option names
   * @throws AssayError `bad-option` or `bad-file` if such a file is unusable
   */
  protocol(options: unknown, readText: (path: string) => string): LineProtocol;
  /** See `ContainerNode.checksummedFiles`. Only the simulator flips bits in a program's files. */
  readonly checksummedFiles?: string;
  /** See `ContainerNode.gracefulStop`. */
  readonly gracefulStop?: GracefulStop;
  /**
   * Whether the protocol can have traitors. The simulator then calls {@link Exchange.distrust}, and names a twin `n1′`
   * wherever the exchange and its wires name a node. Default: false, and the fault `byzantine` is refused.
   */
  readonly knowsTraitors?: boolean;
}

export interface Program {
  /** A path from the current folder, or the name of a command in `PATH`. */
  readonly file: string;
  readonly args: readonly string[];
  /** Whether the program takes its time and its seed from the simulator, in lock-step. Default: false. */
  readonly lockStep?: boolean;
  /**
   * Whether the simulator runs a script under the real `node`, and a folder of Go built for Linux, like any Linux
   * program. Default: the script runs in the simulator's sandbox, and Go as WebAssembly.
   */
  readonly native?: boolean | undefined;
  /**
   * Whether the program runs in the simulator when the user names no backend. Default: true if it is `lockStep`,
   * `native` or a `.wasm` file.
   */
  readonly simulated?: boolean;
  /** Whether the nodes also talk over TCP connections of their own, which a fault can reset. Default: false. */
  readonly hasConnections?: boolean | undefined;
  /**
   * For a Go source folder in the simulator: the user's checkout of a library. The program is built against it instead
   * of its usual version of that library.
   */
  readonly checkout?: Checkout | undefined;
  /** Like `checkout`, which overrides it, for a published version of the library. */
  readonly library?: LibraryRelease | undefined;
}

export interface LibraryRelease extends Omit<Checkout, 'folder'> {
  readonly module: string;
  /** Such as `1.7.3`. */
  readonly release: string;
  /** Whether it is the version in the program's file `debian.mod`, which then takes the place of `go.mod`. */
  readonly isDebians?: boolean;
}

/** A user's checkout of the library that a Go program uses, and how the program adapts to that library's versions. */
export interface Checkout {
  /** A path from the current folder. */
  readonly folder: string;
  /** The path by which the program imports the library. */
  readonly imported: string;
  /**
   * Where the library's versions keep their code. A layout matches if the folder `root` is the Go module `module`, and
   * the source of its package `inner` contains the text `has`. The first match is used.
   */
  readonly layouts: readonly {
    readonly module: string;
    readonly root?: string;
    readonly inner?: string;
    readonly has: string;
  }[];
  /**
   * Adaptations to versions. If the library's source contains the text `has`, the build gets the tag `tag`, and the
   * program imports the package `imports`, if given, in place of the library. The program may be written either way.
   */
  readonly variants: readonly { readonly has: string; readonly tag: string; readonly imports?: string }[];
}

export interface LineProtocol {
  /** Called once for each run, before any node starts. */
  connect(wires: Wires): Exchange;
}

/** The services that a backend provides to a {@link LineProtocol}. */
export interface Wires {
  readonly nodes: readonly NodeId[];
  /** The name of the run's workload. */
  readonly workload: string | undefined;
  readonly clock: Clock;
  /** Whether `clock` is the real clock, in which case the seed does not replay the run. Default: false. */
  readonly inRealTime?: boolean;
  readonly random: Random;
  /**
   * Gives a line, without its line break, to a node's process. A paused process reads it when it resumes.
   *
   * @returns false if the node has no process, so that the line is lost
   */
  write(node: NodeId, line: string): boolean;
  /**
   * Takes a message across the link between two different nodes, after `latencyUs`. Faults decide whether, when and how often
   * it arrives.
   */
  carry(link: Link, parcel: Parcel): void;
  /** Whether a fault may have made one of the node's writes fail so far. Absent if that is unknown. */
  readonly mayHaveFailedWrite?: ((node: NodeId) => boolean) | undefined;
  /** Which nodes vote, as far as Assay's own changes of members tell. */
  readonly votersAt?: VotersAt | undefined;
  /** In a run with steps in Raft's words: takes each message of Raft just before it is carried. */
  readonly raftWire?: Pick<RaftWire, 'note'> | undefined;
  /** Absent if the backend has no twins. */
  readonly sides?: TwinSides;
  /** Adds a line to a file in the run's folder. Does nothing if the run is not saved. */
  save(file: string, line: string): void;
  /** Adds a remark to the run's report. */
  note(text: string): void;
  /** Ends the run at once, with this error. Absent in virtual time, where waiting costs nothing. */
  stop?(error: Error): void;
}

/** Says who reaches which of a traitor's twins. A machine is a node or a twin: `n1` or `n1′`. */
export interface TwinSides {
  /** The machine that `from` reaches under a node's name. */
  reached(from: string, to: NodeId): string;
  /** Whether two machines reach each other. */
  meet(one: string, other: string): boolean;
  /** The machine that all clients reach under a node's name. Undefined if they are shared out between its twins. */
  reachedByClients(node: NodeId): string | undefined;
}

/** A message between nodes. */
export interface Parcel {
  /** The message's body, which `onSend` listeners get. Faults that wait for a message read its `type`. */
  readonly content: unknown;
  /** Its size in characters. A backend limits how much may be in flight. */
  readonly size: number;
  readonly latencyUs: number;
  arrive(): void;
  /**
   * Delivers the message after the receiver has restarted, or returns false if it has already arrived. Absent if the
   * message would mean nothing to a restarted process.
   */
  arriveLate?: (() => unknown) | undefined;
}

/** One run's conversation with the nodes. */
export interface Exchange {
  /** Requests of clients, and `GET /status`. */
  readonly requests: Requests;
  /**
   * Called when a process of the node has started. Resolves once the node is ready, or the protocol has given up on it.
   */
  started(node: NodeId): Promise<ProbeResult>;
  /** Called when the node's process has ended. */
  ended(node: NodeId): void;
  /** Called for each line that the node's process writes. */
  read(node: NodeId, line: string): void;
  /** Called before the node gets a twin or amnesia. It is a traitor from then on. */
  distrust?(node: NodeId): void;
  /**
   * What the `content` of a {@link Parcel} says, without what only addresses it. Twins have said different things if
   * these texts differ. Default: its JSON.
   */
  gistOf?(content: unknown): string;
  /** Called once, after the last line: the verdicts on the nodes' messages. */
  conclude(): CheckResult[];
}

/** Name of the backend's check on how much the nodes wrote and read. */
export const STREAMS = 'streams';

/** Name of the check that compares the messages of a program's nodes with Raft's specification. */
export const RAFT_MESSAGES = 'raft-messages';
