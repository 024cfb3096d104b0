import type { HostRequest, Respond } from '../../consensus/node/host.js';
import type { OptionsSchema } from '../../core/contracts/options.js';
import { withOptionChanges } from '../../core/contracts/program-options.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { SIGTERM, type StopSignal } from '../../core/kernel/stop-signals.js';
import type { Micros } from '../../core/kernel/units.js';
import type { TargetLoss } from '../../core/ports/disk-loss.js';
import type { PowerDamage } from '../../core/ports/faults.js';
import type { TraitorPlan } from '../../core/ports/traitors.js';
import { NodeClock } from './clocks.js';
import { SimDisk } from './disk.js';
import { copyFileSystem } from './files/copy.js';
import type { FlippedBit } from './files/file.js';
import type { FileSystem } from './files/file-system.js';
import type { World } from './world.js';

/** A connection to a node's client port. */
export interface ClientConnection {
  /** Called when the process died before it answered. */
  reset(): void;
}

/**
 * Which thread to stall: one that makes a call soon (`busy`), any thread at once (`any`), or none, which ends the
 * stall.
 */
export type StallTarget = 'busy' | 'any' | 'none';

/** The files that a machine had at one instant. */
export interface DiskBackup {
  readonly system: FileSystem;
  /** Whether a guest's disk still lacked its first files. It may have had others, as a member that returns empty does. */
  readonly isNew?: boolean;
}

/** Something that a process handles: a message, a timer, a request. */
interface Delivery {
  readonly isRequest?: boolean;
  handle(): void;
}

/**
 * One machine with its clock, its disk and, while it is up, a process. A paused process handles waiting events in order
 * once it resumes.
 */
export abstract class SimNode {
  readonly clock: NodeClock;
  readonly disk: SimDisk;
  /** Number of the current process, counted from the first. */
  incarnation = 0;
  /** Connections whose requests the current process has not answered yet. */
  readonly connections = new Set<ClientConnection>();
  /** Changes of the run's options, the latest last. They apply from the next process on. */
  changedOptions: readonly OptionValues[] = [];
  /** How its processes behave as traitors; undefined while they are honest. */
  protected plan: TraitorPlan | undefined;
  private paused = false;
  private waiting: Delivery[] = [];

  constructor(
    world: World,
    readonly id: NodeId,
    random: Random,
    private readonly originalOptions: OptionValues,
    private readonly schema: Pick<OptionsSchema, 'shape'> = { shape: {} },
  ) {
    this.clock = new NodeClock(world, this);
    this.disk = new SimDisk(world, random.fork('disk'));
  }

  get isPaused(): boolean {
    return this.paused;
  }

  /** The system's options for the next process. */
  get options(): OptionValues {
    return withOptionChanges(this.schema, this.originalOptions, ...this.changedOptions);
  }

  abstract get alive(): boolean;

  /** How often an enabled known bug took effect, over all processes of this machine; undefined if no bug is enabled. */
  get bugEffects(): number | undefined {
    return undefined;
  }

  /** Starts a process, unless one runs. */
  abstract boot(): void;

  abstract handleRequest(request: HostRequest, respond: Respond): void;

  /** Ends the process at the end of the run. */
  abstract stop(): void;

  protected abstract endProcess(): void;

  /** Tells the process that {@link plan} has changed. */
  protected followPlan(): void {}

  /** Makes this and later processes traitors; with undefined, makes them honest again. */
  turn(plan: TraitorPlan | undefined): void {
    this.plan = plan;
    this.deliver({ handle: () => this.followPlan() });
  }

  /** Kills the process. Its writes survive on disk. */
  kill(): void {
    if (!this.alive) return;
    this.endProcess();
    this.incarnation++;
    this.waiting = [];
    this.clock.forgetTimers();
    this.disk.dropQueue();
    for (const connection of this.connections) connection.reset();
    this.connections.clear();
  }

  get stopSignal(): StopSignal {
    return SIGTERM;
  }

  /** Sends the {@link stopSignal} to the process. */
  abstract terminate(): void;

  /** Time in which a restarted or resumed process must answer. */
  get servesWithinUs(): Micros {
    return 2_000_000;
  }

  /**
   * Like `kill`, but unsynced writes are lost, even if the process was already dead. Returns the number of lost bytes.
   */
  losePower(damage: readonly PowerDamage[] = [], aimed?: readonly TargetLoss[]): number {
    this.kill();
    return this.disk.losePower(damage, undefined, aimed).bytes;
  }

  /**
   * Called when the node is being removed from its cluster, or returns empty. A hosted protocol keeps running; a guest
   * is then allowed to exit.
   */
  leave(_how: 'removed' | 'empty'): void {}

  /** Called when the node is a member again. Returns whether its process has ended by itself since {@link leave}. */
  rejoin(): boolean {
    return false;
  }

  /** Deletes all files. Only while no process runs. */
  emptyDisk(): void {
    this.disk.empty();
  }

  backUp(): DiskBackup {
    return { system: copyFileSystem(this.disk.system) };
  }

  /** Makes the backup its disk. Only while no process runs. */
  restore({ system }: DiskBackup): void {
    this.emptyDisk();
    this.disk.system = system;
  }

  /** Writes a whole file, durably. Only while no process runs. */
  putFile(path: string, text: string): void {
    this.disk.system.putFile(path, Buffer.from(text), this.wallUs());
  }

  /** Flips one bit where the next process must notice it. Undefined if nothing is stored there. */
  abstract flipBit(): FlippedBit | undefined;

  pause(): void {
    this.paused = true;
  }

  /** The id of the thread that is held back. Only Linux programs have threads. */
  get heldThread(): number | undefined {
    return undefined;
  }

  stall(_which: StallTarget): void {}

  /** Moves requests to the front of the events that are queued during a pause. */
  putRequestsFirst(): void {
    this.waiting.sort((left, right) => Number(right.isRequest === true) - Number(left.isRequest === true));
  }

  resume(): void {
    this.paused = false;
    const waiting = this.waiting;
    this.waiting = [];
    for (const event of waiting) this.deliver(event);
  }

  /** Has the process handle `event` now, or after its pause. A dead process never handles it. */
  deliver(event: Delivery): void {
    if (!this.alive) return;
    if (this.paused) this.waiting.push(event);
    else event.handle();
  }

  protected wallUs(): Micros {
    return Math.round(1000 * this.clock.wallMs());
  }
}
