import { quoteLogLine } from '../../core/kernel/log-lines.js';
import { findPanics } from '../crashes/find-panics.js';
import type { TimedLine } from './streams/node-log.js';

const LINES_READ = 5000;
const LINES_QUOTED = 2;
/** The line with which Python, Java and others name the exception that ended a thread. */
const EXCEPTION = /^(Exception in thread "|[\w.$]*(Error|Exception|Interrupt|Exit)\b)/;

/**
 * Sentences to add to one about a node that stopped reading: often its main thread died, while others keep the process alive and
 * may go on logging. They begin with a full stop, and end without one.
 */
export function endOfLog(log: readonly TimedLine[]): string {
  const lines = log.slice(-LINES_READ).map(({ text }) => text);
  // Indented lines are the frames of a stack.
  const said = lines.filter((text) => /^\S/.test(text));
  const last = [...new Set(said.slice(-LINES_QUOTED))];
  if (last.length === 0) return '. It logged nothing';
  const error = findPanics(lines).at(-1)?.reason ?? said.findLast((text) => EXCEPTION.test(text));
  const before = error === undefined || last.includes(error) ? '' : `. Its last error was ${quoteLogLine(error)}`;
  return `${before}. Its log ends with ${last.map(quoteLogLine).join(' and ')}`;
}
