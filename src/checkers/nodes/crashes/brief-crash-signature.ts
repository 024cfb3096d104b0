// Stored schedules and known failures have these names for all crashes, so the patterns must not change.
import {
  GLOG_CHECK_PATTERN,
  lastWordsIn,
  lineBeforeAbort,
  signalIn,
  signalOf,
} from '../../../core/history/crash-words.js';
import type { CrashEvent } from '../../../core/history/events.js';
import { logLineTemplate } from '../../../core/history/signs.js';
import { ownFrameIn } from '../../../core/history/stack-frames.js';

/** Every uncaught exception of C++ begins with these words. Only its message, or else its type, tells it from others. */
const UNCAUGHT_IN_CPP = /^terminate called after throwing an instance of (.*what\(\):)?/;

/**
 * Words with which a program says why it exits. A last line without them may have nothing to do with the exit, and
 * would split one defect into many.
 */
const COMPLAINT = /error|fail|fatal|corrupt|cannot|can't|could not|unable|invalid|unexpected/i;

/** The condition of a failed `assert` in glibc or musl. Its digits are constants, so it is kept as it is. */
const CONDITION = /: Assertion [`'‘](.+)['’] failed\.$|^Assertion failed: (.+) \(.+: \w+: \d+\)$/;
const CONDITION_IN_REDIS = /==> \S+ '(.+)' is not true$/;

/** What a runtime puts before a message, and quoted values within it. */
const NO_MESSAGE =
  /^(panic|fatal error): (runtime error: )?|^thread '.*? panicked at \S+:\d+:\d+:|^it was killed by |(?<!\w)(["'`]).*?\3/g;

/** The same for Go's net/http, Java, Redis and JavaScript. They may have addresses, names of threads and dates. */
const HEADING =
  /^.*?http2?: panic serving \S+ (runtime error: )?|^Exception in thread ".*?" (\w+\.)*|^.*Guru Meditation: |^it left a rejection unhandled: /;

/** Later words of a message are often those of another error that it wraps. */
const MESSAGE_WORDS = 5;

export type Crash = Pick<
  CrashEvent,
  'log' | 'reason' | 'exitCode' | 'exception' | 'functions' | 'complaint' | 'callers'
>;

/**
 * Names a crash without regard to source lines:
 * the innermost function of the program's own code, with the signal, the failed condition or the first
 * words of the message. Without a stack trace, it is the signal, the crash's reason or the node's last complaint.
 */
export function briefSignatureOf(given: Crash): string | undefined {
  const crash = given.reason === undefined ? given : { ...given, reason: given.reason.replace(HEADING, '') };
  const { reason, log } = crash;
  const signal = signalOf(crash);
  const complains =
    signal === 'SIGABRT' && COMPLAINT.test((reason === undefined ? lastWordsIn(log) : lineBeforeAbort(crash)) ?? '');
  const isOnlySignal = signal !== undefined && !complains && (reason === undefined || signalIn(reason) !== undefined);
  const frame = reason === undefined && !isOnlySignal ? undefined : ownFrameIn(log);
  const check = GLOG_CHECK_PATTERN.exec(reason ?? '')?.groups;
  if (check) {
    const where = frame?.includes('+0x') === false ? frame : /([\w.-]+)[:(]\d/.exec(reason ?? '')?.[1];
    return `${where ?? 'CHECK'}: ${check.condition} ${firstWords(check.message ?? '')}`.trim();
  }
  const condition = CONDITION_IN_REDIS.exec(reason ?? '')?.[1];
  if (frame === undefined && isOnlySignal && lineBeforeAbort(crash) === undefined) return signal;
  // An offset changes with each build, so it is used only if there are no words.
  if (frame === undefined || (frame.includes('+0x') && !isOnlySignal)) return condition ?? crashWordsOf(crash);
  const message = isOnlySignal ? signal : (condition ?? messageOf(crash));
  return message === '' ? frame : `${frame}: ${message}`;
}

/** The failed condition, or the first words of the message. */
export function messageOf(crash: Crash): string {
  const { reason = '' } = crash;
  const last = lineBeforeAbort(crash) ?? '';
  const said = (COMPLAINT.test(last) ? last : reason).replace(UNCAUGHT_IN_CPP, '').replace(NO_MESSAGE, '');
  return failedConditionIn(reason) ?? firstWords(said);
}

export function failedConditionIn(reason: string): string | undefined {
  const [, ofGlibc, ofMusl] = CONDITION.exec(reason) ?? [];
  return ofGlibc ?? ofMusl;
}

/** The program's own words in a reason. Undefined for a signal or a `CHECK`, which their brief names describe. */
export function bareMessageOf(reason: string): string | undefined {
  if (signalIn(reason) !== undefined || GLOG_CHECK_PATTERN.test(reason)) return undefined;
  return reason.replace(HEADING, '').replace(UNCAUGHT_IN_CPP, '').replace(NO_MESSAGE, '');
}

export function firstWords(message: string): string {
  return logLineTemplate(message).split(' ').slice(0, MESSAGE_WORDS).join(' ');
}

/** The words of the reason, or else those of the node's last complaint. */
export function crashWordsOf(crash: Crash): string | undefined {
  const { log, reason } = crash;
  if (reason !== undefined)
    return logLineTemplate(lineBeforeAbort(crash) ?? reason.replace(UNCAUGHT_IN_CPP, '')) || undefined;
  const last = lastWordsIn(log) ?? '';
  return (COMPLAINT.test(last) && logLineTemplate(last)) || undefined;
}
