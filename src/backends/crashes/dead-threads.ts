// A program may replace the handler that prints the death of a thread in Java or Python. This file restores the heading
// that the runtime would have printed.
import { readLogLine } from '../../core/kernel/log-lines.js';

const UNCAUGHT =
  /\bun-?caught ?(exception|error|throwable)|\bunhandled (exception|error|throwable)\b.{0,200}\bthread\b|\bexception in thread\b/i;
/** Only its name may stand between "thread" and the verb. In `[Thread-3] peer n2 died`, a thread tells of something else. */
const DIED =
  /\bthread(-\d+|:? ?(Thread)?\[.{1,100}?\]|:? (['"]).{1,100}?\3|: [^\s\]]{1,100}|( [^\s\]]{1,100}){0,3})( has| was| is| unexpectedly)* (died|dies|crashed|terminated (abruptly|unexpectedly|by|with|due))\b/i;
/** A pool or a server catches what such a piece of work throws, and its thread goes on. */
const OF_WORK =
  /^(?!.{0,30}\bthread\b)[\w -]{1,30}? (in|from|during|while) (?!.{0,200}\bthread\b)([\w-]+ ){0,3}(task|job|request|handler|listener|callback|channel|rpc)s?(?![\w-])/i;
const THREAD = /\bthread:? ?(?:Thread)?['"[]?(?:#\d+,)?([^'"\]:,]+)/i;
const JAVA_EXCEPTION = /^[\w$]+\.[\w$.]+(: |$)/;
const WITHIN_LINE = /\s([a-z]\w*\.[\w$.]+(?:Exception|Error)(?:: .*)?)$/;
const JAVA_FRAME = /^\s+at /;

const TRACEBACK = 'Traceback (most recent call last):';
const CHAINED = /^(During handling of the above exception|The above exception was the direct cause)/;
/** A traceback begins with the function that has caught the exception. */
const CAUGHT_BY_RUNTIME = /^ {2}File ".*\/threading\.py", line \d+, in _bootstrap_inner$/;

/** Lines of other threads may stand between Python's own heading and its traceback. */
const HEADING_WITHIN = 5;

/** The thread whose death a logger's line tells of. */
export function deadThreadIn(line: string): string | undefined {
  const at = (UNCAUGHT.exec(line) ?? DIED.exec(line))?.index;
  if (at === undefined || OF_WORK.test(line.slice(at))) return undefined;
  if (/^(trace|debug|info)$/.test(readLogLine(line).level ?? '')) return undefined;
  return THREAD.exec(line.slice(at))?.[1]?.trim() ?? '?';
}

/** The lines that replace the one at this index, if the exception that has ended a thread begins there. */
export function withThreadHeading(textAt: (index: number) => string, at: number): string[] | undefined {
  const [above, text, below] = [textAt(at - 1), textAt(at), textAt(at + 1)];
  if (text === TRACEBACK) return endsPythonThread(textAt, at) ? ['Exception in thread ?:', text] : undefined;
  if (JAVA_EXCEPTION.test(text)) {
    const thread = !above.startsWith('Exception in thread ') && deadThreadIn(above);
    return thread ? [`Exception in thread "${thread}" ${text}`] : undefined;
  }
  const thread = JAVA_FRAME.test(below) && !text.includes('Exception in thread "') && deadThreadIn(text);
  const exception = thread && WITHIN_LINE.exec(text)?.[1];
  return exception ? [`Exception in thread "${thread}" ${exception}`] : undefined;
}

function endsPythonThread(textAt: (index: number) => string, first: number): boolean {
  const above = Array.from({ length: HEADING_WITHIN }, (_, lines) => textAt(first - 1 - lines));
  if (CHAINED.test(above[0] ?? '') || above.some((line) => /^Exception (in thread|occurred during)/.test(line)))
    return false;
  if (/thread/i.test(readLogLine(above[0] ?? '').message) && deadThreadIn(above[0] ?? '')) return true;
  for (let at = first; textAt(at) === TRACEBACK; at += 2) {
    if (CAUGHT_BY_RUNTIME.test(textAt(at + 1))) return true;
    do at++;
    while (/^\s/.test(textAt(at)));
    if (!CHAINED.test(textAt(at + 1))) break;
  }
  return false;
}
