import type { ReplayDriver, ReplayTask } from './driver.js';
import { hex } from './hex.js';
import { SIGNAL } from './signals.js';
import type { Watchpoint } from './traps.js';

/** Why the program has stopped, as gdb is told. `reason` is a field of the packet `T`. */
export type StopReason = { readonly signal: number; readonly reason?: string } | 'over';

export const STOP_REASONS = {
  plain: { signal: SIGNAL.none },
  step: { signal: SIGNAL.trap },
  breakpoint: { signal: SIGNAL.trap, reason: 'swbreak:' },
  interrupt: { signal: SIGNAL.interrupt },
  noEarlier: { signal: SIGNAL.trap, reason: 'replaylog:begin' },
  noLater: { signal: SIGNAL.trap, reason: 'replaylog:end' },
} as const satisfies Record<string, StopReason>;

export function haltAtWatchpoint({ address, withReads }: Watchpoint): StopReason {
  return { signal: SIGNAL.trap, reason: `${withReads ? 'awatch' : 'watch'}:${hex(address)}` };
}

/** What a command that moves the program works with. */
export interface MoveContext {
  readonly driver: ReplayDriver;
  readonly node: string;
  /** Such as "1.250 s". */
  time(): string;
  isInterrupted(): boolean;
  /** Prints a line in gdb. */
  say(line: string): void;
}

/** Goes on to the first place at which the program can be looked at. */
export function* haltSoon(driver: ReplayDriver, halt: StopReason): ReplayTask<StopReason> {
  while (!driver.isPaused) if ((yield* driver.go({ slice: 1 })).kind === 'over') return 'over';
  return halt;
}
