// The messages are arrays, which encode faster than objects, because every call of a guest sends one.
import type { CompiledModule, WasmExit } from '../engine.js';

/** What a worker is started with. */
export interface WorkerSetup {
  readonly module: CompiledModule;
  readonly fuel: number;
}

export const COMMAND_CODE = { start: 0, answer: 1, load: 2, store: 3, stop: 4 } as const;

/** What the simulator's thread asks of the worker. Any number of stores may come before another order. */
export type WorkerCommand =
  /** Makes a new instance and runs it. */
  | readonly [kind: typeof COMMAND_CODE.start]
  | readonly [kind: typeof COMMAND_CODE.answer, errno: number, beginsTurn: boolean]
  /** Reads the guest's memory; the worker answers with the bytes. */
  | readonly [kind: typeof COMMAND_CODE.load, at: number, length: number]
  | readonly [kind: typeof COMMAND_CODE.store, at: number, bytes: Uint8Array]
  /** Ends the guest where it is. */
  | readonly [kind: typeof COMMAND_CODE.stop];

/**
 * Each call message includes this many bytes of memory from the addresses in its first two arguments. That saves most
 * `load` round trips.
 */
export const PREFETCH_BYTES = 384;
export const PREVIEW_COUNT = 2;

/** `index` is the call's position in `CALL_NAMES`. */
export type Call = readonly [index: number, args: number[], memorySize: number, previews: readonly Uint8Array[]];

/** The answer to an order that lets the guest run. */
export type WorkerReply = Call | WasmExit;
