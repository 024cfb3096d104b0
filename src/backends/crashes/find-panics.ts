import { lastWordsIn, recoveredPanicIn, signalIn } from '../../core/history/crash-words.js';
import { failedFramesOf, GO_PANIC_FRAME, sourceKeyOf } from '../../core/history/failed-frames.js';
import { SANITIZER_HEADING, sanitizerReportIn } from '../../core/history/sanitizer-reports.js';
import { isFrame, ownFrameIn } from '../../core/history/stack-frames.js';
import { beginsErlangReport, erlangCrashAt } from './erlang-reports.js';
import type { Panic, PanicKind } from './panic.js';

interface Pattern {
  readonly begins: RegExp;
  /**
   * A pattern that one of the next {@link FOLLOWS_WITHIN} lines must match, before the next panic. Set it if `begins`
   * alone could match an ordinary message.
   */
  readonly follows?: RegExp;
  /** Matches the line with the reason, if the first line lacks it or has only a part. */
  readonly why?: RegExp;
  /** Whether the first line is only a heading and no part of the reason. */
  readonly isHeading?: boolean;
  /** Default: `whole-process`. */
  readonly kind?: PanicKind;
}

const FOLLOWS_WITHIN = 40;
const WHY_WITHIN = 24;
const LINES_SHOWN = 16;
/** A report may print all registers before its stack, or several exceptions that wrap each other. */
const REPORT_LINES = 200;
/** A goroutine's labels stand inside the brackets in Go 1.26, and may follow them in later versions. */
const GOROUTINE = /^(goroutine \d+ (gp=\S+ )?.*\[.+\]( ?\{.*\})?:|runtime stack:)$/;
const GIN_FRAME = /^\S+\.go:\d+ \(0x[\da-f]+\)$/;
const PYTHON_THREAD = /^Exception (in thread [^"].*:$|occurred during processing of request from )/;
const TRACEBACK = /^Traceback \(most recent call last\):$/;
const PYTHON_FRAME = /^ {2}File "/;
/** The last line of a traceback, if its exception has one of the usual names. */
const USUAL_EXCEPTION = /^[\w.]*(Error|Exception|Disconnected|\.timeout)(: |$)/;
const CHAINED = /^(During handling of the above exception|The above exception was the direct cause)/;

/**
 * First lines of failures, as runtimes and some widely used servers print them. They match only at the start of a line,
 * so that a key, a value or a message about a panic is not taken for one.
 */
const PATTERNS: readonly Pattern[] = [
  // Go: runtime/panic.go, and net/http handlers, whose panics the server survives.
  { begins: /^panic: /, follows: GOROUTINE },
  { begins: /^fatal error: /, follows: GOROUTINE },
  { begins: /^(SIGSEGV|SIGBUS|SIGFPE|SIGILL|SIGABRT|SIGTRAP): /, follows: /^PC=0x/ },
  { begins: /^(\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(\.\d+)? )?http2?: panic serving /, follows: GOROUTINE, kind: 'thread' },
  // The middlewares of Gin and chi, which print stacks in forms of their own.
  { begins: /^[\d/: ]*\[Recovery\] .* panic recovered:$/, follows: GIN_FRAME, kind: 'recovered' },
  { begins: /^ panic: /, follows: /^ -> /, kind: 'recovered' },
  // Rust: std/src/panicking.rs and rt.rs.
  { begins: /^thread '[^']*' (\(\d+\) )?panicked at .+:\d+:\d+:$/, why: /./, kind: 'thread' },
  { begins: /^thread '[^']*' panicked at '/, kind: 'thread' },
  { begins: /^fatal runtime error: / },
  { begins: /^memory allocation of \d+ bytes failed/ },
  // C: `assert` of glibc and musl, checks of glibc's allocator and stack protector.
  { begins: /^\S.*:\d+: .+: Assertion [`'‘].+['’] failed\.$/ },
  { begins: /^Assertion failed: .+ \(.+: .+: \d+\)$/ },
  { begins: /^(double free or corruption|free\(\): |malloc\(\): |munmap_chunk\(\): |corrupted size vs\. prev_size)/ },
  { begins: /^\*\*\* (stack smashing|buffer overflow) detected \*\*\*/ },
  // C++: libstdc++ and libc++.
  { begins: /^terminate called after throwing an instance of /, why: /^ {2}what\(\): / },
  { begins: /^terminate called (without an active exception|recursively)/ },
  { begins: /^libc\+\+abi: terminating / },
  // The Java virtual machine, Python's interpreter, Erlang's.
  { begins: /^# A fatal error has been detected by the Java Runtime Environment:/, why: /^# {2}\S/, isHeading: true },
  { begins: /^Fatal Python error: / },
  { begins: /^Kernel pid terminated \(/ },
  // What the default handlers of Java and Python print. Programs log the exceptions that they handle in other ways.
  {
    begins: /^Exception in thread ".*" [\w$]+\.[\w$.]+(:|$)|^Exception in thread ".*" [\w$]+(Exception|Error)\b/,
    kind: 'exception',
  },
  { begins: PYTHON_THREAD, follows: TRACEBACK, kind: 'exception' },
  // PostgreSQL, which outlives its processes.
  { begins: /^\S.* LOG: {2}.*\(PID \d+\) was terminated by signal 11: /, kind: 'thread' },
  // Redis and its forks.
  { begins: /^=== [A-Z]+ BUG REPORT START: /, why: /==> |Guru Meditation: |crashed by signal/, isHeading: true },
];

/** Node prints its version after an uncaught error, below the error and its stack. */
const NODE_VERSION = /^Node\.js v\d+\.\d+\.\d+$/;
const NODE_FRAME = /^ {4}at /;

/**
 * Messages after which a logger exits the process: zap, zerolog and logrus (JSON, console and text formats), glog and
 * its kin in Abseil, brpc and Chromium.
 */
const LAST_MESSAGES: readonly RegExp[] = [
  /^\S+\t(?<level>PANIC|FATAL|panic|fatal)\t(?<reason>.*)$/,
  /^time="?[^" ]+"? level=(?<level>panic|fatal) (?<reason>.*)$/,
  /^\[\d{4}\/\d\d\/\d\d [^\]]+\] \[(?<level>PANIC|FATAL)\] (?<reason>.*)$/,
  /^F(\d{4}){1,2} [\d:.]+( +(0x)?[\da-f]+){1,2} (?<reason>\S+:\d+( \S+)?\] .*)$/,
  /^\[[\d:/.]*FATAL:(?<reason>\S+\] .*)$/,
];

const JSON_LEVEL = /"level": ?"(panic|fatal)"/;

/** A logger's last message and the runtime's panic belong together if they are at most this many lines apart. */
const SAME_WITHIN = 3;

/** How programs in Go say that they have caught a panic, if they print no stack. */
const RECOVERED =
  /^(?!(?!n(ode)?-?\d+:)[\w.-]+: )[^"{]*?(\b([Rr]ecovered (from )?(a )?panic|[Pp]anic recovered): +(?!(false|no|none|nil|null)\W*$)[A-Za-z]|\b([Pp]anic|[Rr]ecovered)\b[^"]{0,80}\bruntime error: )/;
const IN_GO_STACK = /^\s|^goroutine \d|^[\w./~%-]+\.\S+(\(.*\))?$|^panic\(|^\W*stack\w*\W*$/i;

const FIRST_LINES = new RegExp(
  [
    ...PATTERNS.map(({ begins }) => begins),
    SANITIZER_HEADING,
    GO_PANIC_FRAME,
    NODE_VERSION,
    ...LAST_MESSAGES,
    JSON_LEVEL,
  ]
    .map(({ source }) => source.replace(/\(\?<\w+>/g, '('))
    .join('|'),
);

/** A quick test of a single line: false if {@link findPanics} would recognise nothing at it. */
export function mayBePanic(line: string): boolean {
  return FIRST_LINES.test(line) || saysRecovered(line) || beginsErlangReport(line);
}

function saysRecovered(line: string): boolean {
  return /anic|ecovered/.test(line) && RECOVERED.test(line);
}

function isPanicFrame(line: string): boolean {
  return GO_PANIC_FRAME.test(line);
}

/** Whether a logger has given the line the level "fatal" or "panic". */
export function isFatalLine(line: string): boolean {
  return lastMessage(line) !== undefined;
}

/** All panics in these lines, in order. */
export function findPanics(lines: readonly string[]): Panic[] {
  const panics: Found[] = [];
  for (const line of lines.keys()) {
    const before = panics.at(-1);
    const text = lines[line] ?? '';
    if (!mayBePanic(text)) continue;
    const panic = isPanicFrame(text) ? recoveredAbove(lines, line, before) : panicAt(lines, line);
    // A handler raises `http.ErrAbortHandler` on purpose.
    if (panic === undefined || (panic.kind === 'recovered' && panic.reason.includes('abort Handler'))) continue;
    if (
      before?.byLogger &&
      panic.kind !== 'report' &&
      panic.kind !== 'recovered' &&
      panic.line - before.line <= SAME_WITHIN
    ) {
      panics[panics.length - 1] = { ...before, kind: panic.kind };
    } else panics.push(panic);
  }
  return panics.map(({ byLogger: _, ...panic }) => panic);
}

/**
 * The uncaught Python exception whose traceback ends the log of an exited process. Tracebacks do not count as panics in
 * general, because programs also print them for exceptions that they handle.
 */
export function uncaughtInPython(lines: readonly string[]): string | undefined {
  const heading = lines.lastIndexOf('Traceback (most recent call last):');
  const [reason, ...later] = lines.slice(heading + 1).filter((line) => /^\S/.test(line));
  return heading >= 0 && later.length === 0 ? reason : undefined;
}

/** The Python exceptions from which the one at this line was raised. Python prints them first. */
export function causesInPython(lines: readonly string[], line: number): string[] {
  const heading = lines.slice(0, Math.max(0, line)).findLastIndex((text) => TRACEBACK.test(text));
  if (!CHAINED.test(lines[heading - 1] ?? '')) return [];
  return [lines[heading - 2] ?? '', ...causesInPython(lines, heading - 2)];
}

/**
 * Where a process that has ended reports a signal in words of its own, as Tarantool, MariaDB and glog do. In the log of
 * a process that goes on, such a line proves nothing.
 */
export function reportedSignal(lines: readonly string[], from: number): Panic | undefined {
  const first = Math.max(from, lines.length - REPORT_LINES);
  const line = lines.findIndex((text, at) => at >= first && signalIn(text) !== undefined);
  return line < 0 ? undefined : { line, reason: lines[line]?.trim() ?? '', kind: 'whole-process' };
}

/** The lines that tell most of a panic: its first ones, and its innermost frames. Without a panic, the last lines. */
export function panicExcerpt(lines: readonly string[], panic: Panic | undefined): string[] {
  if (!panic) {
    // A deep stack must not push out the words above it.
    const from = Math.min(lines.length - LINES_SHOWN, lines.lastIndexOf(lastWordsIn(lines) ?? ''));
    return lines.slice(Math.max(0, from)).slice(0, LINES_SHOWN);
  }
  if (panic.kind === 'unclassified') return [...new Set([lines[panic.line] ?? '', ...(panic.complaint ?? [])])];
  const sanitized = sanitizerReportIn(lines.slice(panic.line, panic.line + REPORT_LINES));
  if (sanitized) return sanitized.lines;
  const report = withoutOtherThreads(lines.slice(panic.line, panic.line + REPORT_LINES));
  if (panic.kind === 'exception') return ofException(report);
  const next =
    panic.kind === 'thread' || panic.kind === 'recovered'
      ? report.findIndex((line, at) => at > 0 && mayBePanic(line) && !isPanicFrame(line))
      : -1;
  if (next > 0) report.length = next;
  // Go has a frame's source on the next line, and loggers and deferred functions may fill the first lines.
  const [failed] = failedFramesOf({ log: report });
  const first = report.slice(0, Math.max(LINES_SHOWN, failed?.source?.file.endsWith('.go') ? failed.at + 2 : 0));
  if (ownFrameIn(first) !== undefined && signalIn(panic.reason) === undefined) return first;
  return [...first, ...report.slice(first.length).filter(isFrame).slice(0, LINES_SHOWN)];
}

/** Newer releases of Redis and Valkey print the stacks of all threads in any order, and mark the failed one with a star. */
function withoutOtherThreads(report: string[]): string[] {
  const first = report.findIndex((line) => /^\d+ \S+( \*)?$/.test(line));
  const failed = report.findIndex((line) => /^\d+ \S+ \*$/.test(line));
  if (failed < 0) return report;
  const end = report.findIndex((line, at) => at > failed && !isFrame(line));
  return [...report.slice(0, first), ...report.slice(failed, end < 0 ? undefined : end)];
}

/** Python prints its innermost frame last, and Java the exception that the others wrap. */
function ofException(lines: readonly string[]): string[] {
  const [heading = '', ...rest] = lines;
  if (PYTHON_THREAD.test(heading)) return [heading, ...rest.slice(0, endOfTraceback(rest) + 1).slice(-LINES_SHOWN)];
  // The message may have several lines. Whatever follows the frames belongs to something else.
  const isTrace = (line: string) => /^(\s|Caused by: )/.test(line);
  const begin = Math.max(0, rest.slice(0, SAME_WITHIN).findIndex(isTrace));
  const end = rest.findIndex((line, at) => at >= begin && !isTrace(line));
  const trace = rest.slice(0, end < 0 ? undefined : end);
  const cause = Math.max(
    LINES_SHOWN,
    trace.findLastIndex((line) => line.startsWith('Caused by: ')),
  );
  const ofCause = trace[cause]?.startsWith('Caused by: ') ? trace.slice(cause, cause + LINES_SHOWN) : [];
  return [heading, ...trace.slice(0, LINES_SHOWN), ...ofCause];
}

/**
 * The index of the line with the exception, after the last of the chained tracebacks that begin these lines. Python
 * writes a traceback in pieces, so lines of other threads may stand anywhere in it.
 */
function endOfTraceback(lines: readonly string[]): number {
  const isInside = (line: string) => PYTHON_FRAME.test(line) || USUAL_EXCEPTION.test(line);
  const goesOnAfter = (at: number) =>
    isInside(lines.slice(at + 1, at + 1 + WHY_WITHIN).find((next) => isInside(next) || TRACEBACK.test(next)) ?? '');
  const followsFrame = (at: number) => lines.slice(0, at).some((line) => PYTHON_FRAME.test(line));
  const isException = (line: string, at: number) =>
    USUAL_EXCEPTION.test(line) || (/^[\w.]+(: |$)/.test(line) && followsFrame(at) && !goesOnAfter(at));
  return lines.findIndex((line, at) => isException(line, at) && !CHAINED.test(lines[at + 1] || (lines[at + 2] ?? '')));
}

interface Found extends Panic {
  readonly byLogger?: boolean;
}

/** The panic that is recognised at this line, if any. The panic itself may begin on an earlier line. */
function panicAt(lines: readonly string[], line: number): Found | undefined {
  const text = lines[line] ?? '';
  if (SANITIZER_HEADING.test(text)) return sanitizedAt(lines, line);
  if (beginsErlangReport(text)) return erlangCrashAt(lines, line);
  const pattern = PATTERNS.find(({ begins }) => begins.test(text));
  if (pattern) {
    const { follows, kind = 'whole-process' } = pattern;
    const isTold = (next: string) => follows?.test(next) || mayBePanic(next);
    const isWhole = !follows || follows.test(lines.slice(line + 1, line + 1 + FOLLOWS_WITHIN).find(isTold) ?? '');
    const reason = isWhole ? reasonOf(lines, line, pattern) : undefined;
    return reason === undefined ? undefined : { line, reason, kind };
  }
  if (NODE_VERSION.test(text)) {
    const error = uncaughtAbove(lines, line);
    return error === undefined ? undefined : { line: error, reason: lines[error] ?? '', kind: 'whole-process' };
  }
  const message = lastMessage(text);
  if (message === undefined) return saysRecovered(text) ? recoveredAt(lines, line) : undefined;
  const kind = message.level.toLowerCase() === 'fatal' ? 'fatal-line' : 'whole-process';
  return { line, reason: message.reason, kind, byLogger: true };
}

/** The reason of a race names both of its lines. */
function sanitizedAt(lines: readonly string[], line: number): Panic {
  const heading = lines[line] ?? '';
  if (/^==\d+==\s*ERROR/.test(heading)) return { line, reason: heading, kind: 'whole-process' };
  const frames = heading.includes('WARNING') ? failedFramesOf({ log: lines.slice(line, line + REPORT_LINES) }) : [];
  const places = frames.map(
    (frame) => `${frame.name}${frame.source ? ` (${sourceKeyOf(frame).replace(/.*\//, '')})` : ''}`,
  );
  const reason = [heading.replace(/ \(pid=\d+\)/, ''), places.join(' and ')].filter(Boolean).join(' in ');
  return { line, reason, kind: 'report' };
}

/** A stack with a frame of `panic` proves one, whatever the words above it. Undefined if it belongs to `before`. */
function recoveredAbove(lines: readonly string[], frame: number, before: Panic | undefined): Panic | undefined {
  let top = frame;
  while (top >= 0 && IN_GO_STACK.test(lines[top] ?? '') && !GOROUTINE.test(lines[top + 1] ?? '')) top--;
  const stack = lines.slice(Math.max(0, top), frame);
  // In a dump of all goroutines, only the first is running.
  if (top < 0 || stack.some(isPanicFrame) || stack.some((text) => GOROUTINE.test(text) && !text.includes('[running')))
    return undefined;
  const isNear = before && top - before.line <= FOLLOWS_WITHIN;
  const hadStack =
    isNear && lines.slice(before.line, top).some((text) => /\.go:\d+( |$)/.test(text) && IN_GO_STACK.test(text));
  if (isNear && (!hadStack || before.kind === 'whole-process')) return undefined;
  const near = [top, top - 1, top - 2].filter((at) => at > (before?.line ?? -1) && !IN_GO_STACK.test(lines[at] ?? ''));
  return recoveredAt(lines, near.find((at) => /(panic|recover)[^:]*: \S/i.test(lines[at] ?? '')) ?? top);
}

function recoveredAt(lines: readonly string[], line: number): Panic {
  return { line, reason: `panic: ${recoveredPanicIn(lines[line] ?? '')}`, kind: 'recovered' };
}

/** Undefined if the log ends inside a thread's traceback: a kill has cut it off, and it may tell of a lost connection. */
function reasonOf(lines: readonly string[], line: number, { why, isHeading, follows }: Pattern): string | undefined {
  const first = lines[line] ?? '';
  if (PYTHON_THREAD.test(first)) {
    const rest = lines.slice(line + 1, line + REPORT_LINES);
    return rest[endOfTraceback(rest)] ?? (line + REPORT_LINES < lines.length ? first : undefined);
  }
  // Gin may print the request between its heading and the panic's value.
  if (follows === GIN_FRAME)
    return `panic: ${lines[lines.findIndex((text, at) => at > line && follows.test(text)) - 1]}`;
  const second = why && lines.slice(line + 1, line + 1 + WHY_WITHIN).find((next) => why.test(next));
  if (second === undefined) return first.trimStart();
  const reason = second.replace(/^#? +/, '');
  return isHeading ? reason : `${first.replace(/:$/, '')}: ${reason}`;
}

/** Index of the line with the error whose stack is printed above `line`. */
function uncaughtAbove(lines: readonly string[], line: number): number | undefined {
  for (let index = line - 1; index > 0 && line - index < FOLLOWS_WITHIN; index--) {
    if (NODE_FRAME.test(lines[index] ?? '') && !NODE_FRAME.test(lines[index - 1] ?? '')) return index - 1;
  }
  return undefined;
}

interface LastMessage {
  readonly level: string;
  readonly reason: string;
}

function lastMessage(text: string): LastMessage | undefined {
  if (text.startsWith('{')) return lastMessageInJson(text);
  for (const form of LAST_MESSAGES) {
    const { level = 'fatal', reason } = form.exec(text)?.groups ?? {};
    if (reason !== undefined) return { level, reason };
  }
  return undefined;
}

function lastMessageInJson(text: string): LastMessage | undefined {
  // Test the level before parsing: most lines have other levels, and parsing them all would be slow.
  if (!JSON_LEVEL.test(text)) return undefined;
  try {
    const { level, msg, message, error } = JSON.parse(text) as Record<string, unknown>;
    if (level !== 'panic' && level !== 'fatal') return undefined;
    return { level, reason: [msg ?? message, error].filter((part) => typeof part === 'string').join(': ') || text };
  } catch {
    return undefined;
  }
}
