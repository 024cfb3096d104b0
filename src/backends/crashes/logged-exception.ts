import { isFrame, ownFramesIn } from '../../core/history/stack-frames.js';
import { readLogLine } from '../../core/kernel/log-lines.js';

/** A program that gives up over an exception logs at most this many lines after it. */
const CLOSING_LINES = 8;

const EXCEPTION = /^(Caused by: )?[\w$.]*(Exception|Error|Throwable)(: |$)/;
const IN_TRACE = /^(\s|Caused by: |Traceback \()/;

/**
 * The innermost cause of the exception that a program has caught and logged just before its exit, and then that cause's
 * frames. Undefined if there is none, or if the program seems to have got over it.
 */
export function loggedException(lines: readonly string[]): string[] | undefined {
  const isInTrace = (line: string): boolean => IN_TRACE.test(line) || EXCEPTION.test(line);
  const last = lines.findLastIndex((line) => /^\s/.test(line) && isFrame(line));
  if (last < 0 || lines.slice(last).filter((line) => !isInTrace(line)).length > CLOSING_LINES) return undefined;
  const heading = lines.findLastIndex((line, at) => at < last && !isInTrace(line));
  const end = lines.findIndex((line, at) => at > last && !isInTrace(line));
  if (end >= 0 && wasSurvived(lines[heading] ?? '', lines.slice(end))) return undefined;
  const trace = lines.slice(heading + 1, end < 0 ? undefined : end);
  const cause = trace.findLast((line) => EXCEPTION.test(line));
  const frames = [...new Set(ownFramesIn(trace).map(({ at }) => trace[at] ?? ''))].slice(0, CLOSING_LINES);
  if (cause === undefined || frames.length === 0) return undefined;
  // Python prints its innermost frame last.
  return [cause, ...(trace[0]?.startsWith('Traceback') ? frames.reverse() : frames)];
}

/**
 * Whether a trace that other lines follow was logged as a warning or less. The line above a bare `printStackTrace()` is
 * about something else, so a routine line there proves nothing if only routine lines follow, as those of a shutdown hook.
 */
function wasSurvived(above: string, later: readonly string[]): boolean {
  const isRoutine = (line: string): boolean => /^(trace|debug|info)$/.test(readLogLine(line).level ?? '');
  return readLogLine(above).level === 'warn' || (isRoutine(above) && !later.every(isRoutine));
}
