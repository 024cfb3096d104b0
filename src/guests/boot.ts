import { SimDisk } from '../backends/sim/disk.js';
import type { World } from '../backends/sim/world.js';
import type { Random } from '../core/kernel/random.js';
import type { Micros } from '../core/kernel/units.js';

/** The folder of the files that are only in memory. */
export const SHARED_MEMORY_FOLDER = '/dev/shm';

/** The pid from which a machine goes on after a reboot, whose services have used some. */
const PIDS_AFTER_REBOOT = [300, 2000] as const;

/** A segment of System V shared memory. */
export interface SharedMemorySegment {
  readonly id: number;
  readonly key: number;
  readonly mode: number;
  readonly content: Uint8Array;
}

/** A port that a closed connection still holds, as in the state TIME_WAIT. */
export interface LingeringPort {
  readonly host: string;
  readonly port: number;
  readonly isDualStack: boolean;
  readonly reusesAddress: boolean;
  readonly reusesPort: boolean;
  readonly untilUs: Micros;
  /** False once the connection is gone before that time. */
  isHeld(): boolean;
}

/** What a machine's kernel keeps from its boot until it loses power. A kill changes none of it. */
export class KernelState {
  /** Holds {@link SHARED_MEMORY_FOLDER}. No fault affects it. */
  readonly memory: SimDisk;
  /** As in /proc/sys/kernel/random/boot_id. */
  readonly id: readonly number[];
  segments: SharedMemorySegment[] = [];
  lingeringPorts: LingeringPort[] = [];
  lastPid: number;
  /** How far the node's clock is ahead of the time since this boot. After a reboot, the first process sets it. */
  clockAheadUs: Micros | undefined;

  constructor(world: World, random: Random, isReboot = false) {
    this.memory = new SimDisk(world, random);
    this.memory.system.putFolder(SHARED_MEMORY_FOLDER, 0).mode = 0o1777;
    this.id = Array.from({ length: 4 }, () => random.uint32());
    this.lastPid = isReboot ? random.int(...PIDS_AFTER_REBOOT) : 1;
    this.clockAheadUs = isReboot ? undefined : 0;
  }
}
