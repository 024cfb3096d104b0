import type { MessagePort } from 'node:worker_threads';
import type { Micros } from '../../../core/kernel/units.js';
import type { Errno } from '../../../core/ports/system-error.js';
import type { Machine, TurnEndReason } from '../../guest.js';
import type { Limits } from '../../limits.js';
import type { Calls } from '../calls.js';
import type { InspectorOrder } from '../inspector-orders.js';

/** What a worker is started with. */
export interface Setup {
  /** Delivers the `Code` whenever the next process runs different code from the last. */
  readonly port: MessagePort;
}

/** The first answer that a process gets. */
export interface Start extends Pick<Machine, 'name' | 'args' | 'env' | 'folder'> {
  readonly seed: number;
  readonly limits: Limits;
}

export type RequestBody =
  | { readonly kind: 'call'; readonly name: keyof Calls; readonly args: readonly unknown[] }
  | { readonly kind: 'wait'; readonly untilUs: Micros | undefined; readonly onlyInput: boolean }
  | { readonly kind: 'end'; readonly halt: TurnEndReason };

/**
 * A request from the guest. `readings` counts its clock readings since its last request, so that the simulator can
 * advance its time by them.
 */
export type Request = RequestBody & { readonly readings: number };

export interface Answer {
  readonly value?: unknown;
  readonly errno?: Errno;
  readonly nowUs?: Micros;
  /** The wall clock minus the monotonic clock. Only the first answer of each turn has it. */
  readonly wallAheadUs?: Micros;
  /** The process is dead. */
  readonly isOver?: boolean;
  /** In place of an answer. The worker replies, and waits on. */
  readonly ofInspector?: InspectorOrder;
}
