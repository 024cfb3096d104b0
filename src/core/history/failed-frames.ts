import type { CrashEvent } from './events.js';
import { sanitizerReportIn } from './sanitizer-reports.js';
import { type Frame, ownFramesIn, rustHeadingFrameIn } from './stack-frames.js';

/** Functions that check a condition for their caller, and loggers that panic for it. */
const HELPERS =
  /(^|\.|::)_?([aA]ssert(f|True|False|That|Eq|Equals?|NotNull|NotNil|NoErr(or)?)?|check(State|Argument|NotNull|Err(or)?)|require(True|NonNull)?|[iI]nvariant|[uU]nreachable|[mM]ust|[pP]anic(If|On)\w*)(\[\.\.\.\])?$|\b(Preconditions|Validate|Requires|Asserts?|logrus|zerolog)\./;

/** In a stack of Go, the frames above this one are deferred functions, which handle the panic. */
export const GO_PANIC_FRAME = /^(panic\(.*\)|runtime\.gopanic(\(.*\))?)$/;

/**
 * The frames of the statements that have failed. They are the program's own, except after a panic in Rust's standard
 * library, which names no caller without a backtrace.
 */
export function failedFramesOf({ log, exception }: Pick<CrashEvent, 'log' | 'exception'>): Frame[] {
  const sanitized = sanitizerReportIn(log);
  if (sanitized) return sanitized.frames;
  const report = exception ?? withWholeHeading(log);
  const frames = ownFramesIn(report);
  const [, otherStack] = report.flatMap((line, at) => (/^goroutine \d+ /.test(line) ? at : []));
  const raisedAt = report.slice(0, otherStack).findLastIndex((line) => GO_PANIC_FRAME.test(line));
  const failed =
    frames.find(({ name, at, source }) => at > raisedAt && source && !HELPERS.test(name)) ??
    frames[0] ??
    rustHeadingFrameIn(report);
  return failed ? [failed] : [];
}

/** The key of a frame in {@link CrashEvent.functions}. */
export function sourceKeyOf({ source }: Frame): string {
  return source ? `${source.file}:${source.line}` : '';
}

/** Before 1.73, and with the crate log-panics, Rust names the file after the message, which has three lines for `assert_eq!`. */
function withWholeHeading(log: readonly string[]): readonly string[] {
  const end = /^thread '.* panicked at '/.test(log[0] ?? '') ? log.findIndex((line) => /'[,:] \S+:\d+$/.test(line)) : 0;
  return end > 0
    ? [
        log
          .slice(0, end + 1)
          .join(' ')
          .replace(/': (\S+\.rs:\d+)$/, "', $1:0"),
        ...log.slice(1),
      ]
    : log;
}
