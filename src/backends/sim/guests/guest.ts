import type { Random } from '../../../core/kernel/random.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Files } from '../../../core/ports/files.js';
import type { Streams } from '../../../core/ports/streams.js';
import type { ProcessFiles } from '../files/process-files.js';
import type { ProcessStreams } from '../streams/process-streams.js';

/** A user's program, ready to run in the simulator. One serves all nodes and runs of a thread. */
export interface GuestProgram {
  /** SHA-256 of the code, in hexadecimal digits. */
  readonly hash: string;
  /** How it is executed, for the report: "WebAssembly, on a worker". */
  readonly way: string;
  /** The paths of the user's own files, if there are several. A change to one makes Assay load the program again. */
  readonly sources?: readonly string[];
  /** What else a replay depends on, for the run's facts. */
  readonly facts?: Readonly<Record<string, string>>;
  /** Present if it surely cannot reach {@link Machine.streams}, and so cannot be a server. */
  readonly lacksStreams?: { readonly why: string; readonly wayOut: string };
  /** A new process. None of its code runs before its first turn. */
  start(machine: Machine): Guest;
}

/** One process. What it does depends only on its code and on its {@link Machine}. */
export interface Guest {
  /**
   * Runs it until it waits or ends. It gets a turn at the time that it asked for, and whenever its input, a stream or a
   * sync has changed. A turn may find nothing to do. Whatever the process does, this returns within seconds and does not throw.
   */
  turn(): Halt;
  /**
   * Present if it has threads. Holds back the one that passes so many points of preemption from now; 0: any, at once.
   * Undefined lets it go on. Takes effect in the next turn.
   */
  stall?(points: number | undefined): void;
  /** Present if it is a Linux program. Starts a further one in its next turn, with its files, variables and network. */
  spawn?(spawned: Spawned): void;
  /** The id of the thread that is held back. */
  readonly heldThread?: number | undefined;
  /** Releases its memory and its thread. Called once, between turns, also after it has ended. It may still change files. */
  dispose(): void;
}

/** A program beside a process. It pauses and dies with that. */
export interface Spawned {
  /** The first names the program. */
  readonly args: readonly string[];
  /** Gets stdout and stderr, and does not keep the bytes. */
  onOutput(bytes: Uint8Array): void;
  /** As in a shell: 127 if the program does not exist, and 128 more than a signal that killed it. */
  onEnd(exitCode: number): void;
}

/** Why a turn ended. */
export type Halt =
  | {
      readonly kind: 'waits';
      /** By {@link Machine.nowUs}. Undefined: it has no timer. */
      readonly untilUs?: Micros | undefined;
      /** Whether it also needs a turn when the wall clock jumps. */
      readonly followsWall?: boolean;
    }
  | { readonly kind: 'exited'; readonly code: number }
  /** It trapped, threw or outgrew its memory. `reason` continues "n1 …": "trapped: unreachable". */
  | { readonly kind: 'crashed'; readonly reason: string; readonly stack: readonly string[] }
  /** It has used up the limits of a turn (`limits.ts`). On a real machine it may be correct, so the run ends as unknown. */
  | { readonly kind: 'spun'; readonly stack: readonly string[] }
  /** It asked for something that the simulator lacks, which is no bug of its own. The run ends with this message. */
  | {
      readonly kind: 'unsupported';
      readonly what: string;
      readonly wayOut: string;
      readonly stack?: readonly string[];
    };

/** All that a process gets from the simulator. It may use it only during its turns. */
export interface Machine {
  /** The node's host name: its id, unless the adapter gives another. */
  readonly name: string;
  /** With the program's name first. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The working directory in {@link files}. It exists. */
  readonly folder: string;
  /** The monotonic clock. Each reading takes a little time, so that a loop on the clock ends. */
  nowUs(): Micros;
  /** The wall clock, since 1970. Faults make it jump. */
  wallUs(): Micros;
  readonly random: Random;
  /** Whether {@link readInput} has bytes. */
  readonly hasInput: boolean;
  /** How many. */
  readonly inputBytes: number;
  /** From stdin, which never ends. Undefined if nothing has arrived. */
  readInput(most: number): Uint8Array | undefined;
  /** Does not keep the bytes. */
  writeOutput(to: 'stdout' | 'stderr', bytes: Uint8Array): void;
  readonly files: Files;
  readonly streams: Streams;
  /** Only on the simulator's own thread. */
  readonly kernel?: Kernel;
}

/** What a Linux program needs besides. */
export interface Kernel {
  /** With links, permissions and mappings. */
  readonly files: ProcessFiles;
  /** With UDP. */
  readonly streams: ProcessStreams;
  /** The process has counted time itself, and has reached this one by {@link Machine.nowUs}. */
  passUntil(timeUs: Micros): void;
  /** Tells the number and the hash of its system calls so far. */
  countCalls(count: number, hash: number): void;
  /** Tells one call. Absent if nobody compares them. */
  readonly showCall: ((text: string) => void) | undefined;
}
