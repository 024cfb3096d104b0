import { constants } from 'node:os';

/** gdb has its own numbers for signals: the places in this list. */
const NAMES =
  '0 HUP INT QUIT ILL TRAP ABRT EMT FPE KILL BUS SEGV SYS PIPE ALRM TERM URG STOP TSTP CONT CHLD TTIN TTOU IO XCPU XFSZ VTALRM PROF WINCH LOST USR1 USR2 PWR'.split(
    ' ',
  );

export const SIGNAL = { none: 0, interrupt: 2, trap: 5, pipe: 13 } as const;

const UNKNOWN = 143;

/** gdb's number for a signal of Linux. */
export function gdbSignal(signal: number): number {
  if (signal >= 32) return signal === 32 ? 77 : signal === 64 ? 78 : signal + 12;
  const known = NAMES.findIndex((name) => constants.signals[`SIG${name}` as NodeJS.Signals] === signal);
  return known < 0 ? UNKNOWN : known;
}
