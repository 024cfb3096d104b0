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

/** The most characters quoted from a line of the log. */
const MOST_QUOTED = 200;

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
export function describeCrash({ node, cause, exitCode, reason, log }: CrashEvent, when?: string): string {
  const signal = exitCode === undefined ? undefined : SIGNALS[exitCode];
  const code = exitCode === undefined ? '' : ` with code ${exitCode}${signal ? ` (${signal})` : ''}`;
  const what = `${node} ${WHAT[cause](code)}${when === undefined ? '' : ` ${when}`}`;
  if (reason !== undefined) return `${what}: ${reason}`;
  // A server that gives up usually says why, but in no form that tells the line from any other.
  const last = cause === 'exit' ? log.at(-1)?.trim() : undefined;
  if (!last) return what;
  return `${what}, after it had logged "${last.length > MOST_QUOTED ? `${last.slice(0, MOST_QUOTED)}…` : last}"`;
}
