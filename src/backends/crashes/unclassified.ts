// What looks like a failure, but is in no form that proves one. Without this, each new runtime would pass in silence.
import { isFatal } from '../../core/history/complaints.js';
import { GO_PANIC_FRAME } from '../../core/history/failed-frames.js';
import { type LoggedTrace, tracesIn } from '../../core/history/logged-traces.js';
import { isRuntimeError } from '../../core/history/runtime-errors.js';
import { sourceFrameOf } from '../../core/history/source-frames.js';
import { readLogLine, summarizeLogLine } from '../../core/kernel/log-lines.js';
import { panicExcerpt } from './find-panics.js';
import { tellsOfClosedFile, tellsOfInterruption } from './last-words.js';
import type { Panic } from './panic.js';

/** A quick test, which nearly all lines fail. */
const FRAME_HINT = /^(\s|#\d|Raised ).*(\d|at )|\[0x[\da-f]+\]$/;
const IN_JSON = /\\n(\\t| {2,})(at |File )/;

/** A frame that shows an end of input to be that of a connection, and not of a file. */
const READS_FROM_PEER = /socket|connection|cnx|packet|netty|http|ssl|re(cv|ceive)|LearnerHandler/i;

/** The stack of a known panic begins at most this many lines below it, and a logger may print one just above it. */
const PANIC_LINES = { below: 40, above: 3 } as const;
const MOST_FRAMES = 8;

/** A quick test of a single line: false if {@link findUnclassified} would find nothing at it. */
export function mayBeUnclassified(line: string): boolean {
  return FRAME_HINT.test(line) || IN_JSON.test(line) || isFatal(line);
}

/** The stack traces and fatal lines that belong to none of these panics. */
export function findUnclassified(lines: readonly string[], panics: readonly Panic[]): Panic[] {
  const traces = tracesIn(lines);
  const taken = panics.map((panic) => linesOf(panic, lines, traces));
  // Go ends with the stacks of all goroutines if its stop signal is SIGQUIT.
  const dump = lines.indexOf('SIGQUIT: quit');
  if (dump >= 0) taken.push([dump, lines.length]);
  const isFree = (line: number): boolean => !taken.some(([from, to]) => from <= line && line < to);
  // The lines may be an excerpt that begins in the middle of a trace, whose message has been judged before.
  const isCut = (from: number): boolean => from === 0 && /^\s/.test(lines[0] ?? '');
  const ofTraces = traces
    .filter(({ from }) => isFree(from) && !isCut(from))
    .flatMap((trace) => ofTrace(lines, trace) ?? []);
  const ofLines = lines.flatMap((text, line) => {
    const isHeading = () => ofTraces.some((each) => Math.abs(each.line - line) <= 1);
    const complaint = isFatal(text) ? [text] : traceInJson(text);
    return complaint && isFree(line) && !isHeading() ? unclassified(line, complaint) : [];
  });
  return [...ofTraces, ...ofLines].sort((left, right) => left.line - right.line);
}

function linesOf(panic: Panic, lines: readonly string[], traces: readonly LoggedTrace[]): readonly [number, number] {
  const { line, kind, reason } = panic;
  if (kind === 'whole-process') return [line - PANIC_LINES.above, lines.length];
  if (kind === 'report') return [line, line + panicExcerpt(lines, panic).length];
  const within = kind === 'fatal-line' ? 1 : PANIC_LINES.below;
  // Lines of other threads may cut a traceback of Python into pieces. Its reason comes last.
  const last = kind === 'exception' ? lines.indexOf(reason, line) : -1;
  if (last > line) return [line - 1, last + 1];
  const next = traces.find(({ to }) => to > line);
  const isOwn = next && next.from <= line + within;
  return [Math.min(kind === 'exception' ? line - 1 : line, next?.from ?? line), isOwn ? next.to : line + 1];
}

function ofTrace(lines: readonly string[], { from, to, message, frames }: LoggedTrace): Panic | undefined {
  const texts = frames.slice(0, MOST_FRAMES).map((at) => lines[at] ?? '');
  const trace = lines.slice(from, to);
  // One line may be something else, and Go's loggers add their own caller's stack to each error.
  const isStack = texts.length > 1 || /^\s+(at|from|File|in) /.test(texts[0] ?? '') || /trace/i.test(trace[1] ?? '');
  const isOfLogger = trace.some((text) => /\.go:\d+/.test(text)) && !trace.some((text) => /^goroutine \d/.test(text));
  const said = lines[message] ?? trace[0] ?? '';
  const isFatalTrace = [lines[from - 1] ?? '', trace[0] ?? ''].some(isFatal);
  // `findPanics` has judged a stack with this frame, and let pass only what a program raises on purpose.
  if (trace.some((text) => GO_PANIC_FRAME.test(text))) return undefined;
  // A kill has cut off the end of a traceback, which may tell of a lost connection.
  if (message >= lines.length) return undefined;
  if (!isStack || (!isFatalTrace && (isOfLogger || isHandled(said, trace)))) return undefined;
  return unclassified(from, [said, ...texts]);
}

function traceInJson(text: string): string[] | undefined {
  if (!text.startsWith('{') || !IN_JSON.test(text)) return undefined;
  const stack = readLogLine(text).fields.find(([name]) => /stack|trace|^exc/i.test(name))?.[1];
  const lines = stack?.split('\n').filter((line) => line.trim() !== '') ?? [];
  const trace = tracesIn(lines).at(-1);
  const found = trace && ofTrace(lines, trace)?.complaint;
  return found?.some((line) => sourceFrameOf(line)) ? [...found] : undefined;
}

/** Under faults, every server logs that it has lost a peer, or has stopped one of its threads. */
function isHandled(said: string, trace: readonly string[]): boolean {
  const hasLostPeer = tellsOfClosedFile(said) && trace.some((line) => READS_FROM_PEER.test(line));
  return !isRuntimeError(said) && (hasLostPeer || tellsOfInterruption(said));
}

function unclassified(line: number, complaint: readonly string[]): Panic {
  return { line, reason: summarizeLogLine(complaint[0] ?? ''), kind: 'unclassified', complaint };
}
