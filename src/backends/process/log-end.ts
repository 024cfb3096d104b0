import { quoteLogLine } from '../../core/kernel/log-lines.js';
import { findPanics } from '../crashes/find-panics.js';
import type { TimedLine } from './streams/node-log.js';

const LINES_READ = 5000;
const LINES_QUOTED = 2;
/** The line with which Python, Java and others name the exception that ended a thread. */
const EXCEPTION = /^(Exception in thread "|[\w.$]*(Error|Exception|Interrupt|Exit)\b)/;

/**
 * Describes the end of the log, to append to a message about a node that stopped reading. Often its main thread has
 * died while other threads keep the process alive and may still log. The text starts with a full stop and ends without
 * one.
 */
export function endOfLog(log: readonly TimedLine[]): string {
  const lines = log.slice(-LINES_READ).map(({ text }) => text);
  // Skip indented lines: they are the frames of a stack trace.
  const said = lines.filter((text) => /^\S/.test(text));
  const last = [...new Set(said.slice(-LINES_QUOTED))];
  if (last.length === 0) return '. It logged nothing';
  const error = findPanics(lines).at(-1)?.reason ?? said.findLast((text) => EXCEPTION.test(text));
  const before = error === undefined || last.includes(error) ? '' : `. Its last error was ${quoteLogLine(error)}`;
  return `${before}. Its log ends with ${last.map(quoteLogLine).join(' and ')}`;
}
