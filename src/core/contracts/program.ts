import type { NodeId } from '../kernel/ids.js';
import type { Random } from '../kernel/random.js';
import type { Clock } from '../ports/clock.js';
import type { Link } from '../ports/faults.js';
import type { ProbeResult } from '../ports/probe.js';
import type { Requests } from '../ports/requests.js';
import type { CheckResult } from './checker.js';

/**
 * A node that is any program which reads and writes lines of text, and leaves all networking to Assay. A backend executes
 * the program. The {@link LineProtocol} knows what its lines mean. Neither knows the other's work.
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
  /** As for a server in a container. Only the simulator flips bits in them. */
  readonly checksummedFiles?: string;
}

export interface Program {
  /** A path from the current folder, or the name of a command in `PATH`. */
  readonly file: string;
  readonly args: readonly string[];
  /** Whether the program takes its time and its seed from the simulator, in lock-step. Default: false. */
  readonly lockStep?: boolean;
  /** Whether the simulator runs a script under the real `node`, as any program for Linux. Default: in its sandbox. */
  readonly native?: boolean | undefined;
  /** Whether it runs in the simulator unless the user names a backend. Default: if it is in lock-step, `native`, or a `.wasm` file. */
  readonly simulated?: boolean;
  /** For a folder of Go in the simulator: other code for its library. */
  readonly checkout?: Checkout | undefined;
}

/** A user's checkout of the library of a program in Go, and what the program knows of that library's versions. */
export interface Checkout {
  /** A path from the current folder. */
  readonly folder: string;
  /** The path by which the program imports the library. */
  readonly imported: string;
  /** Where versions have the library: in the `module` at the folder `root`, as its package `inner`, whose code `has` this text. */
  readonly layouts: readonly {
    readonly module: string;
    readonly root?: string;
    readonly inner?: string;
    readonly has: string;
  }[];
  /** If the library's code `has` this text, the build has this `tag`, and the program `imports` this package in place of the library's. */
  readonly variants: readonly { readonly has: string; readonly tag: string; readonly imports?: string }[];
}

export interface LineProtocol {
  /** Called once for each run, before any node starts. */
  connect(wires: Wires): Exchange;
}

/** What a backend does for a protocol of lines. */
export interface Wires {
  readonly nodes: readonly NodeId[];
  /** The name of the run's workload. */
  readonly workload: string | undefined;
  readonly clock: Clock;
  /** Whether that clock is the real one, so that no seed repeats the run. Default: false. */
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
  /** Adds a line to a file in the run's folder. Does nothing if the run is not saved. */
  save(file: string, line: string): void;
  /** Adds a remark to the run's report. */
  note(text: string): void;
  /** Ends the run at once, with this error. Absent in virtual time, where waiting costs nothing. */
  stop?(error: Error): void;
}

/** A message between nodes. */
export interface Parcel {
  /** What cues and hunts see of it. They read its `type`. */
  readonly content: unknown;
  /** Its size in characters. A backend limits how much may be under way. */
  readonly size: number;
  readonly latencyUs: number;
  arrive(): void;
  /** Gives it to a later process of its receiver, unless an earlier one got it. Absent if it means nothing to a later process. */
  arriveLate?: (() => void) | undefined;
}

/** One run's conversation with the nodes. */
export interface Exchange {
  /** Requests of clients, and `GET /status`. */
  readonly requests: Requests;
  /** A process of the node has started. Resolves once the node is ready, or the protocol has given up on it. */
  started(node: NodeId): Promise<ProbeResult>;
  /** The node's process has ended. */
  ended(node: NodeId): void;
  /** The node's process wrote this line. */
  read(node: NodeId, line: string): void;
  /** Called once, after the last line: the verdicts on the nodes' messages. */
  conclude(): CheckResult[];
}

/** The name of a backend's check of how much the nodes wrote and read. */
export const STREAMS = 'streams';

/** The name of the check that holds the messages of a program's nodes against Raft's specification. */
export const RAFT_MESSAGES = 'raft-messages';
