import { complaintIn, failedConditionOf, reasonIn } from '../../../core/history/complaints.js';
import { isBadAccess, lacksReason, signalOf } from '../../../core/history/crash-words.js';
import type { Caller } from '../../../core/history/events.js';
import { sourceKeyOf } from '../../../core/history/failed-frames.js';
import { isRuntimeError } from '../../../core/history/runtime-errors.js';
import { logLineTemplate } from '../../../core/history/signs.js';
import { frameNamedIn, sourceFrameOf, withoutFrame } from '../../../core/history/source-frames.js';
import { type Frame, isOwnCaller, ownFramesIn } from '../../../core/history/stack-frames.js';
import type { Crash } from './brief-crash-signature.js';
import { maskHexNumbers, withoutHexNumbers } from './hex-numbers.js';
import {
  framesOfPanicToLocate,
  isOnlyFile,
  isStockCondition,
  isStockMessage,
  panicSignatureOf,
} from './panic-signature.js';

const UNKNOWN_CAUSE = 'an unknown cause';

/** Functions through which many failures of a program end. */
const ENDS_FOR_CALLER =
  /(^|[.:_]|[a-z](?=[A-Z]))(assert|abort|panic|fatal|fail|die|crash|terminate|bug|raise|reraise|exit|must|check)(ed|ure|f|ln)?($|[_.A-Z])|^google::|^(log|zap|zapcore|logrus|zerolog|slog)\./i;
/** Those of them whose names say what has failed, such as `check_applied`. */
const NAMES_ITS_CHECK = /(assert|must|check)(?!ed|ion|f$)_?(?!fail|err|ok)[a-z]/i;
/** What a compiler appends to the parts and copies of a function. */
const COMPILER_SUFFIX = /(\.cold(\.\d+)?|\.(part|isra|constprop|lto_priv|llvm)\.\d+| \[clone .*?\])+$/;
const ENTRY = /^(main|main\.main|_start|\w+::main)$/;

/** The tags of Erlang's errors, and the errors of Elixir and .NET, which one function can raise in many statements. */
const STOCK_ERROR = /^(bad\w+|\w+_clause|undef|assert\w*|\w+(Error|Exception))$|NullReference|OutOfRange/;

/** Quoted values, folders, and what a runtime puts before the message. */
const NO_MESSAGE =
  /(?<!\w)(["'`]).*?\1|(?<!\S)\/(\S+\/)?|^.*?Unhandled exception\.? (\w+\.)*|^\s*---> (\w+\.)*|^(\w+\.)+(?=\w+Exception)/g;
const MOST_WORDS = 12;

/**
 * Names a crash by its failed condition or its message, and by the innermost function of the program's own code. If the
 * program has said nothing, the stack at its death is the name. The name tells the crash from others, and stays the same
 * when numbers differ or lines shift. If it cannot do both, it tells crashes apart: one accepted bug must not hide another.
 *
 * @param withOffsets names a stack as earlier releases did, by the offsets in two of its functions
 */
export function crashSignatureOf(crash: Crash, { withOffsets = false } = {}): string {
  const complaint = complaintOf(crash);
  if (complaint.length > 0) return ofComplaint(complaint, crash, withOffsets);
  const name = lacksReason(crash) ? ofStack(crash, withOffsets) : panicSignatureOf(withoutHexNumbers(crash));
  return name ?? `${UNKNOWN_CAUSE} (${howItEnded(crash)})`;
}

/** Whether this name says only how a process ended. Crashes that have it may have nothing else in common. */
export function isOfUnknownCause(place: string | undefined): boolean {
  return place?.startsWith(`${UNKNOWN_CAUSE} (`) === true;
}

/** The frames whose function and relative line would make the name of the crash more exact or more stable. */
export function framesToLocate(crash: Crash): Frame[] {
  const [line] = complaintOf(crash);
  if (line === undefined) return framesOfPanicToLocate(crash);
  const frame = failedConditionOf(line) === undefined ? undefined : frameNamedIn(line);
  return frame?.source ? [frame] : [];
}

/** Older histories have only the last lines of the log. */
function complaintOf(crash: Crash): readonly string[] {
  return crash.complaint ?? (lacksReason(crash) && !isBadAccess(crash) ? complaintIn(crash.log) : []);
}

function ofComplaint(complaint: readonly string[], crash: Crash, withOffsets: boolean): string {
  const [first = '', ...rest] = complaint;
  const named = frameNamedIn(first);
  const [caller] = failedCallersOf(crash);
  const condition = failedConditionOf(first);
  if (condition !== undefined) {
    const located = named && crash.functions?.[sourceKeyOf(named)];
    const name = located?.name ?? caller?.name ?? named?.name;
    if (!isStockCondition(condition)) return joined(name, condition);
    const line = located ? `${name}+${located.linesBelow}` : named?.source && `${name}:${named.source.line}`;
    return joined(
      line ?? (withOffsets ? caller && placeOfCaller(caller) : nameOfStack(tellingCallersOf(crash))),
      condition,
    );
  }
  const frames = rest.flatMap((line) => sourceFrameOf(line) ?? []);
  const words = (frames.length > 0 ? [first] : complaint).map(wordsOf).join('; ');
  // Interpreters name the failed line in the message. A logger names its caller there, and so says nothing new.
  const inMessage = named && (frames.length > 0 || !/\.(go|rs|c|cc|cpp)$/.test(named.name)) ? named : undefined;
  const same =
    inMessage && isOnlyFile(inMessage)
      ? frames.find((each) => sourceKeyOf(each) === sourceKeyOf(inMessage) && !isOnlyFile(each))
      : undefined;
  const frame = [same, inMessage, ...frames].find((each) => each?.isOwn);
  if (!frame) return joined(caller?.name, words);
  const needsLine = isOnlyFile(frame) || isRuntimeError(first) || isStockMessage(words) || STOCK_ERROR.test(words);
  return joined(needsLine && frame.source ? `${frame.name}:${frame.source.line}` : frame.name, words);
}

function wordsOf(line: string): string {
  return logLineTemplate(maskHexNumbers(withoutFrame(reasonIn(line)).replace(NO_MESSAGE, '')), MOST_WORDS);
}

/** Undefined if no stack tells this crash from the program's others. */
function ofStack(crash: Crash, withOffsets: boolean): string | undefined {
  const how = howItEnded(crash);
  const printed = ownFramesIn(crash.log);
  if (isBadAccess(crash)) {
    // A stack that the program has printed gives the same name in every backend.
    const isPrinted = printed.length > 0 && !crash.log[printed[0]?.at ?? 0]?.startsWith('at ');
    const caller = isPrinted ? undefined : crash.callers?.find(isOwnCaller);
    if (caller) return joined(caller.name ?? placeOfCaller(caller), how);
    return printed.length > 0 ? panicSignatureOf(crash) : undefined;
  }
  const callers = withOffsets ? failedCallersOf(crash) : tellingCallersOf(crash);
  const hasSignal = signalOf(crash) !== undefined || crash.exitCode === undefined;
  // `main` may exit in one statement after any error, and so may a function without a symbol, such as a runtime's.
  const tells = (name: string): boolean =>
    !ENTRY.test(name) && (withOffsets || !ENDS_FOR_CALLER.test(name) || NAMES_ITS_CHECK.test(name));
  if (callers.some(({ name }) => hasSignal || (name !== undefined && tells(name))))
    return joined(withOffsets ? callers.slice(0, 2).map(placeOfCaller).join(' from ') : nameOfStack(callers), how);
  const frame = hasSignal ? printed.find(({ name }) => !ENDS_FOR_CALLER.test(name)) : undefined;
  return frame && (frame === printed[0] && !signalOf(crash) ? panicSignatureOf(crash) : joined(frame.name, how));
}

function failedCallersOf({ callers = [] }: Crash): Caller[] {
  const own = callers.filter(isOwnCaller);
  const first = own.findIndex(({ name = '' }) => !ENDS_FOR_CALLER.test(name));
  return first < 0 ? [] : own.slice(first);
}

/** The program's own functions as its source has them, whether the compiler has inlined or split them. */
function tellingCallersOf({ callers = [] }: Crash): Caller[] {
  const own = callers
    .flatMap((caller) => [...(caller.inlined ?? []).map((name) => ({ ...caller, name })), caller])
    .map((caller) => (caller.name ? { ...caller, name: caller.name.replace(COMPILER_SUFFIX, '') } : caller))
    .filter(isOwnCaller);
  return own.filter(({ name }, at) => name === undefined || name !== own[at - 1]?.name);
}

/**
 * `check_applied from apply from main`. A name cannot show whether a function only ends the process, or has found what
 * is wrong. So this goes on to the second function that does not sound so. Only code without symbols needs an offset.
 */
function nameOfStack(callers: readonly Caller[]): string {
  const second = callers.filter(({ name = '' }) => !ENDS_FOR_CALLER.test(name))[1];
  const named = second ? callers.slice(0, callers.indexOf(second) + 1) : callers;
  return named.map((caller) => caller.name ?? placeOfCaller(caller)).join(' from ');
}

/** `apply+0x2a`. It changes only if that function is compiled differently. */
export function placeOfCaller({ name, file, offset }: Caller): string {
  return `${name ?? file}+0x${offset.toString(16)}`;
}

function howItEnded(crash: Crash): string {
  const { exitCode, reason } = crash;
  return (
    signalOf(crash) ?? (exitCode === undefined ? logLineTemplate(reason ?? 'no message') : `exit code ${exitCode}`)
  );
}

function joined(where: string | undefined, what: string): string {
  return [where, what].filter(Boolean).join(': ');
}
