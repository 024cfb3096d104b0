import type { MessagePort } from 'node:worker_threads';
import type { Micros } from '../../../../../core/kernel/units.js';
import type { Errno } from '../../../../../core/ports/system-error.js';
import type { Halt, Machine } from '../../guest.js';
import type { Calls } from '../calls.js';
import type { Limits } from '../limits.js';

/** The most bytes in one request or answer. */
export const MOST_BYTES = 2 ** 20;

/** What a worker is started with. */
export interface Setup {
  readonly shared: SharedArrayBuffer;
  /** Brings the `Code`, whenever the next process has another than the last. */
  readonly port: MessagePort;
  readonly memoryMiB: number;
}

/** To the supervisor. Without `setup` and `stackTo`, it ends the worker. */
export interface Order {
  readonly id: number;
  readonly setup?: Setup;
  /** A channel for the worker's present stack. */
  readonly stackTo?: SharedArrayBuffer;
}

/** The first answer that a process gets. */
export interface Start extends Pick<Machine, 'name' | 'args' | 'env' | 'folder'> {
  readonly seed: number;
  readonly limits: Limits;
}

export type Wish =
  | { readonly kind: 'call'; readonly name: keyof Calls; readonly args: readonly unknown[] }
  | { readonly kind: 'wait'; readonly untilUs: Micros | undefined; readonly onlyInput: boolean }
  | { readonly kind: 'end'; readonly halt: Halt };

/** `readings`: how often the guest has read its clock since its last request. Each reading takes time. */
export type Request = Wish & { readonly readings: number };

export interface Answer {
  readonly value?: unknown;
  readonly errno?: Errno;
  readonly nowUs?: Micros;
  /** The wall clock minus the monotonic one. It comes at the beginning of each turn. */
  readonly wallAheadUs?: Micros;
  /** The process is dead. */
  readonly isOver?: boolean;
}
