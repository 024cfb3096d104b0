import type { Micros } from '../../../core/kernel/units.js';
import type { GuestEnvironment } from '../../guest.js';
import type { Descriptors } from './descriptors.js';
import type { Memory } from './memory.js';

/** What the calls of one process share. */
export interface CallContext {
  readonly machine: GuestEnvironment;
  readonly memory: Memory;
  readonly descriptors: Descriptors;
  /** Counts bytes that a call moves as work of this turn. */
  moved(bytes: number): void;
  /** Sets the time at which the call that is about to return `WAITS` times out. */
  wakeAt(us: Micros): void;
  /** Reports that the call returned at once although no descriptor was ready. */
  foundNothing(): void;
  exit(code: number): void;
}
