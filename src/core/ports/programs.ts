import type { Micros } from '../kernel/units.js';

/** The id of a node, or the name of a companion. */
export type MachineId = string;

/** A program to run on a machine, with that machine's files, environment and network. */
export interface ProgramSpec {
  /** The first word is the program. With no words, a companion runs its own `command`. */
  readonly args: readonly string[];
  /** Variables in addition to the machine's. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Default: the machine's. The simulator has only one user. */
  readonly user?: string | undefined;
  /** Whether its stdin is empty. Its stderr may then arrive as `stdout`. Default: its stdin stays open. */
  readonly lacksInput?: boolean;
  /** It must not keep a reference to `bytes`. */
  onOutput(to: 'stdout' | 'stderr', bytes: Uint8Array): void;
  /** Called once, after the last output. */
  onEnd(end: ProgramEnd): void;
}

export type ProgramEnd =
  /** As in a shell, the code is 127 if the program does not exist, and 128 plus the number of a signal that ended it. */
  | { readonly kind: 'exited'; readonly code: number }
  /** Assay has ended it: by {@link RunningProgram.kill}, or with its machine. Also if the machine was down. */
  | { readonly kind: 'killed' };

export interface RunningProgram {
  /** Adds to its stdin. */
  write(bytes: Uint8Array): void;
  /** Ends it and its children. */
  kill(): void;
}

/** What faults have done to a machine's disk. Empty if they have done nothing that its programs could have noticed. */
export interface DiskTrouble {
  /**
   * `damaged`: a file is unreadable or has a flipped bit. The simulator says either only once a call has failed, or the
   * damaged file was read.
   */
  readonly disk?: 'full' | 'damaged' | undefined;
  /** The time since a fault that is still in force made one write or sync fail. */
  readonly sinceFailedCallUs?: Micros | undefined;
}

/**
 * Runs programs on the cluster's machines, in the cluster's time. A program does not keep virtual time going, so wait
 * for it with a timer of the cluster's clock.
 */
export interface ProgramRunner {
  /** The machines that are no nodes. */
  readonly companions: readonly MachineId[];
  /** On a paused machine, the program starts when that goes on. */
  start(machine: MachineId, program: ProgramSpec): RunningProgram;
  /** The files below a folder of a machine, sorted by path. Empty if it has no such folder. */
  filesIn(machine: MachineId, folder: string): Promise<ListedFile[]>;
  /** @param atUs a real machine's reports arrive late. A simulated machine answers for now. */
  diskTroubleOf(machine: MachineId, atUs: Micros): DiskTrouble;
}

export interface ListedFile {
  readonly path: string;
  readonly isExecutable: boolean;
}
