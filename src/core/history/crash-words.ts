import { summarizeLogLine } from '../kernel/log-lines.js';
import type { CrashCause, CrashEvent } from './events.js';
import { SANITIZER_HEADING } from './sanitizer-reports.js';
import { isFrame } from './stack-frames.js';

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

/** The line that the simulator adds to the log of a program that has aborted. */
const ABORTED = 'was killed by SIGABRT';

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

/** The signals that a program brings upon itself, and how reports spell them. */
const OWN_SIGNALS: Readonly<Record<string, RegExp>> = {
  SIGSEGV: /\b(SIG)?SEGV\b|\bsegmentation (fault|violation)|\bsignal:? \(?11\b/i,
  SIGBUS: /\bSIGBUS\b|\bbus error\b|\bsignal:? \(?7\b/i,
  SIGFPE: /\bSIGFPE\b|\bfloating point exception\b|\bsignal:? \(?8\b/i,
  SIGILL: /\bSIGILL\b|\billegal instruction\b|\bsignal:? \(?4\b/i,
  SIGTRAP: /\bSIGTRAP\b/,
  SIGABRT: /\bSIGABRT\b|\bsignal:? \(?6\b/i,
};
const AROUND_FRAMES = /^\s+at |^\W*(\w+ ){0,2}(stack ?|back)trace\W*$/i;
const OMITTED_FRAMES = /^\s+\.\.\. \d+ (more|common frames omitted)$/;
const ONLY_ENDS = /^it (aborted|trapped: unreachable|was killed by SIG\w+)$/;
/** A panic may quote the signal that has ended another process. */
const RAISED = /^(panic: |thread '|Exception in thread |it threw )/;
const PREPARES = /install|regist|ignor|handler for|setting up/i;

/** A failed `CHECK` of glog and its kin. Only a space separates its condition from the program's message. */
export const GLOG_CHECK_PATTERN =
  /Check failed: (?<condition>\S+(?:(?: [-+*/%&|<>=!]+|(?<=,)) \S+)*)(?: \(.*? vs\.? .*?\))?(?<message>.*)/;

/** The signal of a crash that this line tells of. */
export function signalIn(line: string): string | undefined {
  const signal = Object.keys(OWN_SIGNALS).find((name) => OWN_SIGNALS[name]?.test(line));
  return signal !== undefined && !PREPARES.test(line) ? signal : undefined;
}

/** The signal that began a crash. A handler may report one signal, and then end the process with another. */
export function signalOf({
  reason = '',
  exitCode = 0,
  log,
}: Pick<CrashEvent, 'reason' | 'exitCode' | 'log'>): string | undefined {
  const killedBy = log.findLast((line) => line.startsWith('was killed by '));
  // Go says only "fatal error: fault", and names the signal on the next line.
  const ofGo = log[1]?.startsWith('[signal SIG') ? log[1] : undefined;
  return signalIn(reason) ?? signalIn(ofGo ?? killedBy ?? SIGNALS[exitCode] ?? '');
}

/** Whether the process has died of a bad access or a bad calculation, whatever it has logged before. */
export function isBadAccess(crash: Pick<CrashEvent, 'reason' | 'exitCode' | 'log'>): boolean {
  return /SEGV|BUS|FPE/.test(signalOf(crash) ?? '');
}

/** Whether the crash says only how the process has ended. */
export function lacksReason({ reason, exception, log }: Pick<CrashEvent, 'reason' | 'exception' | 'log'>): boolean {
  if (exception || SANITIZER_HEADING.test(log[0] ?? '')) return false;
  return reason === undefined || ONLY_ENDS.test(reason) || (signalIn(reason) !== undefined && !RAISED.test(reason));
}

/**
 * "n3 exited by itself with code 2: panic: tocommit(9) is out of range"
 *
 * @param when the time, inserted before the reason: "at 12.310 s"
 */
export function describeCrash(crash: CrashEvent, when?: string): string {
  const { node, cause, exitCode, reason, log } = crash;
  const signal = exitCode === undefined ? undefined : SIGNALS[exitCode];
  const code = exitCode === undefined ? '' : ` with code ${exitCode}${signal ? ` (${signal})` : ''}`;
  const isReport = cause === 'panic' && SANITIZER_HEADING.test(log[0] ?? '');
  const what = `${node} ${isReport ? 'reported an error' : WHAT[cause](code)}${when === undefined ? '' : ` ${when}`}`;
  const said = reason === undefined ? what : `${what}: ${reason}`;
  const last = quotedLineOf(crash)?.trim();
  if (!last) return said;
  return `${said}, after it had logged "${summarizeLogLine(last)}"`;
}

/** The line that says most about a crash, unless its reason does. */
export function quotedLineOf(crash: CrashEvent): string | undefined {
  const { cause, reason, complaint: [complaint] = [] } = crash;
  if (complaint !== undefined) return lacksReason(crash) ? complaint : undefined;
  return cause === 'exit' && reason === undefined ? lineBeforeExit(crash) : lineBeforeAbort(crash);
}

/** The line to quote for an exit without a reason. */
export function lineBeforeExit({ exception, log }: Pick<CrashEvent, 'exception' | 'log'>): string | undefined {
  return exception?.[0] ?? lastWordsIn(log.filter((line) => !OMITTED_FRAMES.test(line)));
}

/** The last line that a program logged before it called `abort`, unless the crash has a better reason. */
export function lineBeforeAbort({ reason, log }: Pick<CrashEvent, 'reason' | 'log'>): string | undefined {
  return reason === `it ${ABORTED}` ? lastWordsIn(log.slice(0, Math.max(0, log.lastIndexOf(ABORTED)))) : undefined;
}

/** The last line that is no part of a stack trace. */
export function lastWordsIn(log: readonly string[]): string | undefined {
  return log.findLast((line) => !isFrame(line) && !AROUND_FRAMES.test(line));
}

/** The value of a panic of Go, in the line with which a program logs it. */
export function recoveredPanicIn(line: string): string {
  const ofZap = /\t\{.*"(?:panic|err|error)": "(.*?)"[,}]/.exec(line)?.[1];
  const said = ofZap ?? summarizeLogLine(line.replace(/\W*(stack\w*\W*)?goroutine \d+ \[running.*/i, ''), 1000);
  return (
    /\bruntime error: .*|assignment to entry in nil map/.exec(said)?.[0] ??
    said.replace(/^.*?(panic|recover)[^:]*: /i, '')
  );
}
