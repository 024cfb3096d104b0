import type { CrashCause, CrashEvent } from './events.js';

/** The sentence after the node's name. `code` is " with code 2", or empty. */
const WHAT: Readonly<Record<CrashCause, (code: string) => string>> = {
  exit: (code) => `exited by itself${code}`,
  panic: () => 'panicked',
  crash: () => 'crashed',
  'never-ready': (code) => `ended${code} before it ever answered`,
  killed: (code) => `was ended from outside${code}`,
  'no-memory': (code) => `ended${code} for lack of memory`,
  'no-space': (code) => `ended${code} for lack of disk space`,
};

/** Signals by the exit codes that shells give them. */
const SIGNALS: Readonly<Record<number, string>> = {
  129: 'SIGHUP',
  130: 'SIGINT',
  131: 'SIGQUIT',
  132: 'SIGILL',
  133: 'SIGTRAP',
  134: 'SIGABRT',
  135: 'SIGBUS',
  136: 'SIGFPE',
  137: 'SIGKILL',
  139: 'SIGSEGV',
  143: 'SIGTERM',
};

/**
 * "n3 exited by itself with code 2: panic: tocommit(9) is out of range"
 *
 * @param when the time, inserted before the reason: "at 12.310 s"
 */
export function describeCrash({ node, cause, exitCode, reason }: CrashEvent, when?: string): string {
  const signal = exitCode === undefined ? undefined : SIGNALS[exitCode];
  const code = exitCode === undefined ? '' : ` with code ${exitCode}${signal ? ` (${signal})` : ''}`;
  const what = `${node} ${WHAT[cause](code)}${when === undefined ? '' : ` ${when}`}`;
  return reason === undefined ? what : `${what}: ${reason}`;
}
