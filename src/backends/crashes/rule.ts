// The one rule for crashes. The manual states it under `crashes`, and test/contract/crash-cases.ts has its cases.

import { complaintIn, failedConditionOf, isFatal, saysNoReason } from '../../core/history/complaints.js';
import { isBadAccess, lacksReason, lastWordsIn, signalOf } from '../../core/history/crash-words.js';
import { namesDiskError } from '../../core/history/disk-words.js';
import type { Caller, CrashCause, CrashEvent, Excuse } from '../../core/history/events.js';
import { isRuntimeError } from '../../core/history/runtime-errors.js';
import { isOwnCaller } from '../../core/history/stack-frames.js';
import { exitCodeAfter, SIGTERM, type StopSignal } from '../../core/kernel/stop-signals.js';
import type { Micros } from '../../core/kernel/units.js';
import type { DiskTrouble } from '../../core/ports/programs.js';
import { causesInPython, isFatalLine, panicExcerpt, uncaughtInPython } from './find-panics.js';
import {
  fitsFailedCall,
  isAssertion,
  isExplainedByStop,
  linesBeforeStop,
  namesDamage,
  onlyMentionsStop,
  tellsOfFailedRequest,
  tellsOfLostConnection,
} from './last-words.js';
import { loggedException } from './logged-exception.js';
import type { Panic } from './panic.js';

/** How long a process may take to end, after a failed call or a panic. */
export const SHUTDOWN_GRACE_US: Micros = 2_000_000;

/** How a process ended when neither a fault nor the run had stopped it. */
export type UnexpectedEnd = (
  | {
      readonly kind: 'exited';
      /** As a shell reports it: 128 plus the number of a signal. */
      readonly code: number;
    }
  /** The simulator saw it die. `reason` continues "n1 …": "was killed by SIGSEGV", "threw Error: no". */
  | { readonly kind: 'crashed'; readonly reason: string; readonly stack: readonly string[] }
) & {
  /** Reads the stack at its death, which may take long. */
  readonly callers?: () => Caller[];
};

/** An end, a panic, or a panic with the end that it caused. */
export interface ExitOrPanic {
  /** Absent if the process lived on. */
  readonly end?: UnexpectedEnd | undefined;
  readonly panic?: Panic | undefined;
  /** The lines of the process, to which `panic` refers. */
  readonly log: readonly string[];
  /** What it had logged in the {@link SHUTDOWN_GRACE_US} before. */
  readonly before: { readonly lines: readonly string[]; readonly panics: readonly Panic[] };
  /** For an end: all lines of that time, however many, and those before it. Default: those of `before`. */
  readonly closing?: { readonly last: readonly string[]; readonly earlier: readonly string[] } | undefined;
}

/** What the run was doing to the node. */
export interface CrashContext extends DiskTrouble {
  /** `empty`: it was added again without its data, and its status has not been up since. */
  readonly member?: 'removed' | 'empty' | undefined;
  /** A companion's command may end, and may be a client that faults make fail. */
  readonly isCompanion?: boolean;
  /**
   * Whether it is still starting, and has a policy that starts it again. `for-peer`: it listens already, so it may give up
   * only over a failed request.
   */
  readonly mayRestart?: boolean | 'for-peer';
  /** Whether the run or a fault has sent it its stop signal. */
  readonly isStopping?: boolean;
  /** Whether the line has no time, so that anything that the run did may have caused it. */
  readonly isUndated?: boolean;
  /** Whether any of its processes has answered. If not, its command is most likely wrong. */
  readonly hasAnswered: boolean;
  /** Present on a real machine, where others may end a process or use up its memory and disk. */
  readonly machine?: { readonly wasSignalled?: boolean; readonly outOfMemory?: boolean };
}

export type Crash = Pick<
  CrashEvent,
  'cause' | 'exitCode' | 'reason' | 'log' | 'exception' | 'complaint' | 'callers' | 'hasSurvived'
>;

export interface CrashJudgement {
  readonly crash: Crash;
  /** Present if it is not a crash after all. */
  readonly excuse: Excuse | undefined;
}

/**
 * - `orderly`: an exit, or a fatal line
 * - `abort`: it ends itself by a signal or a trap, and gives no reason
 * - `panic`: a panic, a failed assertion, an uncaught exception
 * - `runtime-error`: a bad access of memory, or a runtime's own error. No program chooses to end so.
 */
type Manner = 'orderly' | 'abort' | 'panic' | 'runtime-error';

/** A panic gives its reason within this many lines of its start. */
const REASON_LINES = 3;

/** Exit codes after signals that come from other processes: SIGHUP, SIGINT, SIGQUIT, SIGKILL, SIGTERM. */
const SENT_BY_OTHERS: ReadonlySet<number> = new Set([129, 130, 131, 137, 143]);

const ABORTS = /^it (aborted|trapped: unreachable)$/;
const ENDS_ITSELF = /^it was killed by SIG(HUP|INT|KILL|TERM)$/;

/** The lines with the exceptions that a panic wraps, or with the next panic of Go's deferred functions. */
const WRAPPED = /^Caused by: |^\s+\[cause\]: |^\tpanic: /;

/** How Go and Rust begin a panic. Their runtimes give up with other words, such as "fatal error". */
const RAISED = /^panic: |\bpanic serving |\bpanicked at /;

/** A handler of last resort logs its error within so many unindented lines of the exit. */
const CLOSING_LINES = 3;

/** Messages of runtimes that ran out of memory or disk space. */
const OUT_OF_RESOURCES: readonly (readonly [CrashCause, RegExp])[] = [
  ['no-memory', /\b(out of memory|OutOfMemoryError|cannot allocate memory|std::bad_alloc|insufficient memory)\b/i],
  ['no-memory', /^memory allocation of \d+ bytes failed/],
  ['no-space', /\b(no space left on device|disk quota exceeded|ENOSPC)\b/i],
];

/** Decides whether an end of a process, or a panic in its log, is a crash. Every backend asks this function. */
export function judgeCrash(incident: ExitOrPanic, situation: CrashContext): CrashJudgement {
  const told = withCause(tell(incident), incident);
  const manner = mannerOf(told, incident);
  const crash = { cause: causeOf(told, manner, incident, situation), ...told };
  return { crash, excuse: excuseOf(crash, manner, incident, situation) };
}

/**
 * Whether a process that got this signal has ended as it should. Only its log is then judged. A wrapper script may turn
 * the signal into SIGTERM.
 */
export function isCleanStop(end: UnexpectedEnd, signal: StopSignal): boolean {
  return [signal, SIGTERM].some((each) =>
    end.kind === 'exited'
      ? end.code === 0 || end.code === exitCodeAfter(each)
      : end.reason === `was killed by ${each.name}` || end.reason === `was killed by the signal ${each.number}`,
  );
}

/** Whether it is a bad access of memory or a runtime's own error, which no fault excuses. */
export function hasRuntimeError(incident: ExitOrPanic): boolean {
  return mannerOf(tell(incident), incident) === 'runtime-error';
}

type Told = Omit<Crash, 'cause'>;

function tell({ end, panic, log, before }: ExitOrPanic): Told {
  const lines = panicExcerpt(log, panic);
  const reason = panic?.reason ?? uncaughtInPython(log);
  if (end?.kind === 'crashed') {
    // A program that aborts says why, and that names the crash in every backend. A stack in its log would rename it.
    const stack = /^was killed by SIG(ABRT|TRAP)$/.test(end.reason) ? [] : end.stack;
    return { reason: reason ?? `it ${end.reason}`, log: [...lines, end.reason, ...stack] };
  }
  const givesUp = end && end.code !== 0 && reason === undefined && !signalOf({ exitCode: end.code, log: [] });
  const exception = givesUp ? loggedException(before.lines) : undefined;
  return {
    ...(exception && { exception }),
    ...(end ? { exitCode: end.code } : { hasSurvived: true }),
    ...(reason !== undefined && { reason }),
    log: end && panic?.complaint ? withLastLines(lines, log) : lines,
  };
}

/** A node of Erlang exits only some reports after the crash. Earlier releases named that exit by its last lines. */
function withLastLines(report: readonly string[], log: readonly string[]): string[] {
  const last = panicExcerpt(log, undefined);
  return [...report.filter((line) => !last.includes(line)), ...last];
}

/** Adds what the log and the stack say of a crash that has no reason of its own. */
function withCause(told: Told, { end, panic, before, closing }: ExitOrPanic): Told {
  if (panic?.complaint) return { ...told, complaint: panic.complaint };
  const isWordless = lacksReason(told) || (panic?.kind === 'fatal-line' && saysNoReason(panic.reason));
  if (!end || !isWordless) return told;
  const callers = end.callers?.() ?? [];
  const last = closing?.last ?? before.lines;
  // Under faults, a server logs errors about its peers all the time. Those would give one crash many names.
  const hasOwnStack = signalOf(told) !== undefined && callers.some(isOwnCaller);
  const isUnrelated = (error: string, isLast: boolean) => tellsOfFailedRequest(error) && (!isLast || hasOwnStack);
  const found = () => (endsInLogger(callers) ? last.slice(-1) : complaintIn(last, closing?.earlier, isUnrelated));
  const complaint = isBadAccess(told) ? [] : found();
  return { ...told, complaint, ...(callers.length > 0 && { callers }) };
}

/** Whether the stack proves that the last line of the log is the reason: Go's `log.Fatal`, or `err` of the C library. */
function endsInLogger(callers: readonly Caller[]): boolean {
  return callers.some(({ name = '' }) => /^log\.(\(\*Logger\)\.)?Fatal|^v?errx?$/.test(name));
}

function mannerOf(told: Told, { end, panic, before }: ExitOrPanic): Manner {
  // No failure ends with this code. A traceback before it tells of an exception that the program has handled.
  if (end?.kind === 'exited' && end.code === 0 && !panic) return 'orderly';
  const { reason } = told;
  const signal = signalOf(told);
  const isOnlySignal = signal !== undefined && (reason === undefined || signalOf({ reason, log: [] }) === signal);
  const isWordless = reason === undefined || isOnlySignal || ABORTS.test(reason) || ENDS_ITSELF.test(reason);
  const last = lastWordsIn(before.lines) ?? '';
  // A handler of last resort logs the error, and then exits.
  const words = [...wordsOf(told), ...(isWordless ? [last] : [])];
  if (/SEGV|BUS|FPE/.test(signal ?? '') || words.some(isRuntimeError)) return 'runtime-error';
  // A program's own macro for assertions prints a line, and then exits or aborts.
  if (isWordless && (isAssertion(last) || hasUnrelatedAssertion(told))) return 'panic';
  if (isOnlySignal || ABORTS.test(reason ?? '')) return 'abort';
  if (isWordless) return 'orderly';
  const isOnlyFatal = panic?.kind === 'fatal-line' && !panic.isNamed && signal === undefined && end?.kind !== 'crashed';
  return isOnlyFatal && !isAssertion(reason) ? 'orderly' : 'panic';
}

/** Whether its complaint is a failed assertion about something else than a call. */
function hasUnrelatedAssertion({ complaint: [line = ''] = [] }: Told): boolean {
  const condition = failedConditionOf(line);
  return condition !== undefined && !fitsFailedCall(`assertion failed: ${condition}`);
}

function excuseOf(crash: Crash, manner: Manner, incident: ExitOrPanic, situation: CrashContext): Excuse | undefined {
  const { disk, member, isStopping, isCompanion, mayRestart, machine } = situation;
  const { end, panic } = incident;
  // SIGBUS is how Linux tells a program that it cannot read or write a mapped file.
  if (manner === 'runtime-error') return disk && signalOf(crash) === 'SIGBUS' ? 'bad-disk' : undefined;
  // Any check of the program's own may be the one that notices damaged data.
  if (disk === 'damaged') return 'bad-disk';
  if (machine?.wasSignalled || machine?.outOfMemory) return undefined;
  if (stopsForDisk(crash, manner, incident, situation)) return 'bad-disk';
  if (member && manner === 'orderly') return 'no-member';
  if (isStopping && end && !isCompanion)
    return manner === 'orderly' ? excuseOfStop(crash, incident, situation) : undefined;
  const hasGivenUp = () => manner === 'orderly' || wordsOf(crash).some(tellsOfFailedRequest);
  const blamesPeer = () => [...wordsOf(crash), lastWordsIn(incident.before.lines) ?? ''].some(tellsOfFailedRequest);
  if (mayRestart && hasGivenUp() && (mayRestart === true || blamesPeer())) return 'restarted';
  // Its command may also be a script that tries a client again and again, and so lives on.
  if (isCompanion && hasGivenUp()) return 'companion-exit';
  if (end) return undefined;
  if (isStopping && (manner === 'orderly' || panic?.kind === 'exception' || panic?.complaint))
    return excuseOfStop(crash, incident, situation);
  const isOfThread =
    panic?.kind !== 'whole-process' &&
    !panic?.isNamed &&
    !/^(thread 'main'|Exception in thread "main")/.test(panic?.reason ?? '');
  return isOfThread && manner === 'panic' && tellsOfLostConnection(...wordsOf(crash)) ? 'lost-connection' : undefined;
}

/** Many correct servers end their shutdown with the exit code 1, or with a fatal line about a listener that is closed. */
function excuseOfStop(crash: Crash, { before }: ExitOrPanic, { isUndated }: CrashContext): Excuse | undefined {
  const { reason, exception, complaint = [], callers = [] } = crash;
  const hasReason = reason !== undefined && !saysNoReason(reason);
  const words = hasReason ? wordsOf(crash) : (exception ?? complaint).filter((line) => /^\S/.test(line));
  if (words.length === 0 || (words.some(isExplainedByStop) && !words.some(namesDamage)))
    return words.some(onlyMentionsStop) ? 'unclassified' : 'shutdown';
  const isLoggedAsFatal = reason !== undefined || words.some(isFatal) || endsInLogger(callers);
  // The server has survived an error that it logged before the signal, such as a peer's wrong checksum.
  const survived = linesBeforeStop(before.lines);
  const hasFoundDamage = words.some((line) => namesDamage(line) && !survived.includes(line));
  return (isLoggedAsFatal || hasFoundDamage) && !isUndated ? undefined : 'unclassified';
}

/**
 * A correct server may refuse to go on after a failed write or sync. What it says tells that from a bug on the way of
 * the error; how soon it ends does not. On a full disk it cannot go on, so there a panic needs no fitting words.
 */
function stopsForDisk(
  crash: Crash,
  manner: Manner,
  { panic, before, log }: ExitOrPanic,
  situation: CrashContext,
): boolean {
  const { disk, sinceFailedCallUs } = situation;
  if (disk === undefined && sinceFailedCallUs === undefined) return false;
  const isWordless = manner === 'abort' || (manner === 'orderly' && !panic);
  // Without a panic, the last line has its words.
  const own =
    isWordless || (!panic && signalOf(crash) !== undefined) || crash.reason === undefined
      ? [lastWordsIn(before.lines) ?? '']
      : wordsOf(crash);
  // The panic of one thread makes others panic, which find a poisoned lock or a closed channel.
  const earlier = before.panics.map(({ reason }) => reason);
  const { reason = '' } = crash;
  const raisedAt = panic ? log.indexOf(reason, panic.line) : log.lastIndexOf(reason);
  const causes = isAssertion(reason) ? [] : causesInPython(log, raisedAt);
  if ([...own, ...earlier, ...causes].some(namesDiskError)) return true;
  if (hasUnrelatedAssertion(crash)) return false;
  // A program often logs the error, and then ends with the message alone.
  const message = /^panic: (.+)/.exec(reason)?.[1];
  const isLogged = (line: string) =>
    (manner === 'orderly' || (message && line.includes(message))) && namesDiskError(line);
  if (before.lines.some(isLogged)) return true;
  if (disk === undefined && (sinceFailedCallUs ?? 0) > SHUTDOWN_GRACE_US) return false;
  const closing = before.lines.filter((line) => /^\S/.test(line)).slice(-CLOSING_LINES);
  if (manner !== 'panic' && closing.some(isRuntimeError)) return false;
  if (disk === 'full' && panic && isDeliberate(panic, log) && !own.some(isAssertion)) return true;
  return isWordless || [...own, ...earlier].some(fitsFailedCall);
}

/** Whether the program has called `panic`, or a logger that ends it. An uncaught exception may be an oversight. */
function isDeliberate({ reason, line, isNamed }: Panic, log: readonly string[]): boolean {
  return !isNamed && (RAISED.test(reason) || isFatalLine(log[line] ?? ''));
}

/** The reason, and the exceptions that it wraps. Other lines of the excerpt may tell of other things. */
function wordsOf({ reason, log }: Told): string[] {
  if (reason === undefined) return [];
  const [first, ...rest] = log;
  const end = rest.findIndex((line) => /^\S/.test(line) && !WRAPPED.test(line));
  const wrapped = first === reason ? rest.slice(0, end < 0 ? undefined : end).filter((line) => WRAPPED.test(line)) : [];
  return [reason, ...wrapped];
}

function causeOf(told: Told, manner: Manner, { end, panic }: ExitOrPanic, situation: CrashContext): CrashCause {
  const { hasAnswered, machine, disk } = situation;
  if (machine?.outOfMemory) return 'no-memory';
  const hasPanicked = panic !== undefined && panic.kind !== 'fatal-line';
  if (machine && manner !== 'runtime-error') {
    const lines = hasPanicked || !end ? [told.reason ?? '', ...told.log.slice(0, REASON_LINES)] : told.log;
    const [lack] = OUT_OF_RESOURCES.find(([, said]) => lines.some((line) => said.test(line))) ?? [];
    if (lack && !(lack === 'no-space' && disk === 'full')) return lack;
  }
  if (!end) return 'panic';
  if (end.kind === 'crashed') return told.reason === `it ${end.reason}` ? 'crash' : 'panic';
  if (signalOf(told) !== undefined || (hasPanicked && panic.kind !== 'exception')) return 'exit';
  if (machine && !hasPanicked && (machine.wasSignalled || SENT_BY_OTHERS.has(end.code))) return 'killed';
  return hasAnswered ? 'exit' : 'never-ready';
}
