import type { MessagePort } from 'node:worker_threads';
import type { Micros } from '../../../core/kernel/units.js';
import type { Errno } from '../../../core/ports/system-error.js';
import type { GuestEnvironment, TurnEndReason } from '../../guest.js';
import type { Limits } from '../../limits.js';
import type { SyscallHandler } from '../calls.js';
import type { InspectorCommand } from '../inspector-commands.js';

/** What a worker is started with. */
export interface WorkerSetup {
  /** Delivers the `ProgramFiles` whenever the next process runs different code from the last. */
  readonly port: MessagePort;
}

/** The first answer that a process gets. */
export interface StartReply extends Pick<GuestEnvironment, 'name' | 'args' | 'env' | 'folder'> {
  readonly seed: number;
  readonly limits: Limits;
}

export type RequestBody =
  | { readonly kind: 'call'; readonly name: keyof SyscallHandler; readonly args: readonly unknown[] }
  | { readonly kind: 'wait'; readonly untilUs: Micros | undefined; readonly onlyInput: boolean }
  | { readonly kind: 'end'; readonly halt: TurnEndReason };

/**
 * A request from the guest. `readings` counts its clock readings since its last request, so that the simulator can
 * advance its time by them.
 */
export type SyscallRequest = RequestBody & { readonly readings: number };

export interface SyscallReply {
  readonly value?: unknown;
  readonly errno?: Errno;
  readonly nowUs?: Micros;
  /** The wall clock minus the monotonic clock. Only the first answer of each turn has it. */
  readonly wallAheadUs?: Micros;
  /** The process is dead. */
  readonly isOver?: boolean;
  /** In place of an answer. The worker replies, and waits on. */
  readonly ofInspector?: InspectorCommand;
}
