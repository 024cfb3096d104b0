import { isFrame, ownFramesIn } from '../../core/history/stack-frames.js';
import { readLogLine } from '../../core/kernel/log-lines.js';

/** A program that gives up over an exception logs at most this many lines after it. */
const CLOSING_LINES = 8;

const EXCEPTION = /^(Caused by: )?[\w$.]*(Exception|Error|Throwable)(: |$)/;
const IN_TRACE = /^(\s|Caused by: |Traceback \()/;

/**
 * The innermost cause of the exception that a program has caught and logged just before its exit, and then that cause's
 * frames. Undefined if there is none, or if it was logged as a warning or less.
 */
export function loggedException(lines: readonly string[]): string[] | undefined {
  const isInTrace = (line: string): boolean => IN_TRACE.test(line) || EXCEPTION.test(line);
  const last = lines.findLastIndex((line) => /^\s/.test(line) && isFrame(line));
  if (last < 0 || lines.slice(last).filter((line) => !isInTrace(line)).length > CLOSING_LINES) return undefined;
  const heading = lines.findLastIndex((line, at) => at < last && !isInTrace(line));
  if (/^(trace|debug|info|warn)$/.test(readLogLine(lines[heading] ?? '').level ?? '')) return undefined;
  const end = lines.findIndex((line, at) => at > last && !isInTrace(line));
  const trace = lines.slice(heading + 1, end < 0 ? undefined : end);
  const cause = trace.findLast((line) => EXCEPTION.test(line));
  const frames = [...new Set(ownFramesIn(trace).map(({ at }) => trace[at] ?? ''))].slice(0, CLOSING_LINES);
  if (cause === undefined || frames.length === 0) return undefined;
  // Python prints its innermost frame last.
  return [cause, ...(trace[0]?.startsWith('Traceback') ? frames.reverse() : frames)];
}
