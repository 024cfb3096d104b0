import type { NodeId } from '../kernel/ids.js';
import type { MachineId } from '../ports/programs.js';

/** A folder that several machines see, or one that outlives a job. */
export interface Volume {
  /** Machines that give the same name share the folder. */
  readonly name: string;
  /** Where this machine has it. */
  readonly path: string;
  readonly isReadOnly?: boolean;
  /** Whether it lies on no machine's disk. All may then write to it, and no fault strikes it. Default: false. */
  readonly holdsNoData?: boolean;
}

/** A program that runs once, beside a machine's first start. */
export interface PostStartHook {
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Default: the machine's. The simulator has only one user. */
  readonly user?: string;
}

/** What a node or a companion has to do with the other machines. */
export interface StartAndVolumes {
  /** The machines that must have started, be healthy or have ended with 0 before this one first starts. */
  readonly dependsOn?: Readonly<Record<MachineId, 'started' | 'healthy' | 'completed'>>;
  /** Those of `dependsOn` without which it starts all the same, with a warning. */
  readonly startsWithout?: readonly MachineId[];
  /** A command that succeeds once the machine is healthy, or the `HEALTHCHECK` of its image. */
  readonly healthCheck?: readonly string[] | 'image';
  /** A check that takes longer has failed. Default: what the image says, or 10 s. */
  readonly healthTimeoutMs?: number;
  /** They must end with 0 before the machine counts as started. */
  readonly postStart?: readonly PostStartHook[];
  /** Whether its command runs again if it gives up while it starts. With `always`, a node's does so also after the code 0. */
  readonly restart?: 'on-failure' | 'always';
  /**
   * Whether a node's command may end as a companion's may, as long as it has never listened. The machine then idles.
   * With `successful`, it may end only with the code 0.
   */
  readonly mayBeJob?: boolean | 'successful';
  /** A fixed IPv4 address. Those of a cluster share their first two numbers. */
  readonly address?: string;
  readonly volumes?: readonly Volume[];
}

/**
 * A machine that is no server: it runs a client, test commands or a job. It reaches the nodes by their host names. It is
 * never killed or cut off, unless a fault names it.
 */
export interface Companion<Image, Command> extends StartAndVolumes {
  /** A Linux executable or a script. The machine then has this machine's files, as a node with a `program` does. */
  readonly program?: string | URL;
  /** With a `program` too, the simulator takes the program and Docker the image. */
  readonly image?: Image;
  /**
   * What runs from its start. It may end: the machine is then a job. With no words, an image runs its own command.
   * Default: nothing.
   */
  command?(context: { id: MachineId; nodes: readonly NodeId[]; options: unknown }): Command;
  /** Whether `command` starts only when `ProgramRunner.start` asks for it. Default: false. */
  readonly isIdle?: boolean;
  /** Host names by which the other machines reach this one, besides its id. */
  readonly hostNames?: readonly string[];
  /** The virtual time of each system call in the simulator. More slows its programs, and so saves CPU. Default: 100. */
  readonly callUs?: number;
}
