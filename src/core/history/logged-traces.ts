import { sourceFrameOf } from './source-frames.js';
import { isFrame } from './stack-frames.js';

/** A stack trace in a log, of any runtime. All numbers are indexes of lines. */
export interface LoggedTrace {
  /** The line that says what has failed. */
  readonly message: number;
  readonly from: number;
  /** The first line after it. */
  readonly to: number;
  /** Those of the innermost cause, the innermost first. */
  readonly frames: readonly number[];
}

const PYTHON_HEADING = /^Traceback \(most recent call last\):$/;
const PYTHON_CHAIN = /^(During handling of the above exception|The above exception was the direct cause)/;
const MAY_BE_FRAME = /^(\s|#|Raised |\S[^\s(]*\(.*\)( ?\[\w+\])?$)/;
const CAUSE = /^Caused by: /;

/** Lines between a message and its frames, or among the frames. */
const FILLER =
  /^\W*(\w+ ){0,2}(stack ?|back|call ?)(trace(back)?|stack)\b[^:]*:?\W*$|^(\s|goroutine \d|created by |#\d+ )|^[\w./~%-]+\.(\(\*\w+\)\.)?[\w.]+$|^panic\(.*\)$/i;

/** The stack traces in a log without blank lines. */
export function tracesIn(lines: readonly string[]): LoggedTrace[] {
  const isAnyFrame = (line: string): boolean => sourceFrameOf(line) !== undefined || isFrame(line);
  const traces: LoggedTrace[] = [];
  for (let first = 0; first < lines.length; first++) {
    if (!MAY_BE_FRAME.test(lines[first] ?? '') || !isAnyFrame(lines[first] ?? '')) continue;
    let from = first - 1;
    while (from > (traces.at(-1)?.to ?? 0) && isFiller(lines[from] ?? '')) from--;
    let [message, frames, to] = [from, [] as number[], first];
    for (; to < lines.length; to++) {
      const line = lines[to] ?? '';
      if (CAUSE.test(line)) [message, frames] = [to, []];
      else if (isAnyFrame(line)) frames.push(to);
      else if (!FILLER.test(line)) break;
    }
    first = to;
    if (!PYTHON_HEADING.test(lines[from] ?? '')) traces.push({ message, from: Math.max(0, from), to, frames });
    // Python prints its innermost frame last, and then the exception. The last traceback of a chain stands for all.
    else if (!PYTHON_CHAIN.test(lines[to + 1] ?? ''))
      traces.push({ message: to, from, to: to + 1, frames: frames.reverse() });
  }
  return traces;
}

/** .NET indents the message of an inner exception, and Erlang every message. */
function isFiller(line: string): boolean {
  return FILLER.test(line) && !/^\s+(---> |exception \w+: )|(Exception|Error)$/.test(line);
}
