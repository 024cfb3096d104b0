import type { CallName } from './calls/abi.js';
import type { Memory } from './calls/memory.js';
import type { WasmExit } from './engine.js';

/** Makes a call for the guest. Returns its errno, `WAITS`, or {@link CALL_LIMIT_REACHED}. */
export type CallHandler = (name: CallName, args: number[]) => number;

/** Returned instead of an errno if the guest has made too many calls in this turn. It is then stopped as spinning. */
export const CALL_LIMIT_REACHED = -2;

/** Runs the code of one process, and can suspend it in a call. */
export interface Executor {
  readonly memory: Memory;
  /**
   * Runs the code until it ends, or until a call is answered with `WAITS`.
   *
   * @param errno the result of the call in which it was suspended; undefined at the start
   */
  proceed(answer: CallHandler, errno: number | undefined): WasmExit | undefined;
  release(): void;
}
