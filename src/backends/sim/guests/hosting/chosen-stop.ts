import type { CrashEvent } from '../../../../core/history/events.js';
import type { Micros } from '../../../../core/kernel/units.js';

/** A process that ends this soon after a failed call has done nothing else, even if it ends by an assertion. */
const AT_ONCE_US: Micros = 1000;

/** How long a process may take to shut down in good order after a failed call. */
export const SHUTDOWN_US: Micros = 2_000_000;

const NAMES_DISK_ERROR = /input\/output error|i\/o error|no space left|\b(EIO|ENOSPC)\b/i;
const BAD_MEMORY = /SIGSEGV|SIGBUS|nil pointer dereference|out of bounds memory/;

/**
 * Whether a process has ended because it does not want to go on after a failed write or sync. Otherwise it has gone on,
 * and then crashed.
 *
 * @param lastWords the line in which it said why it ends, if any
 * @param afterUs the time since the call failed
 * @param log its last lines
 */
export function isChosenStop(
  { cause, reason = '' }: Pick<CrashEvent, 'cause' | 'reason'>,
  lastWords: string,
  afterUs: Micros,
  log: readonly string[],
): boolean {
  if (BAD_MEMORY.test(reason)) return false;
  if (afterUs <= AT_ONCE_US || NAMES_DISK_ERROR.test(lastWords)) return true;
  // A Go program often logs a message with its error, and then panics with the message alone.
  const [, message] = /^panic: (.+)/.exec(reason) ?? [];
  if (message && log.some((line) => line.includes(message) && NAMES_DISK_ERROR.test(line))) return true;
  return (cause === 'exit' || cause === 'never-ready') && reason === '' && afterUs <= SHUTDOWN_US;
}
