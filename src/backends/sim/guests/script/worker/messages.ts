import type { MessagePort } from 'node:worker_threads';
import type { Micros } from '../../../../../core/kernel/units.js';
import type { Errno } from '../../../../../core/ports/system-error.js';
import type { Halt, Machine } from '../../guest.js';
import type { Limits } from '../../limits.js';
import type { Calls } from '../calls.js';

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
