import type { Micros } from '../../../kernel/units.js';

/**
 * The time of a guest's process during its turn. The simulator cannot stop a guest in the middle of a turn, so the guest runs
 * ahead of the world, and what it does takes effect when the world has caught up. A process that is killed in between has
 * never done the rest. So a crash can fall between any two writes, or into a sync.
 */
export interface ProcessTime {
  /** The world's time that the process has reached. */
  readonly reachedUs: Micros;
  /** The process is busy for so long. */
  spend(us: Micros): void;
  /**
   * @param happen called when the world has reached the process's present time, in the order of these calls; later if the
   * process is paused
   * @param undo called instead if the process dies before that, in reverse order
   */
  defer(happen: () => void, undo?: () => void): void;
  /** Gives the process a turn as soon as it can take one. Does nothing if it is dead. */
  wake(): void;
}
