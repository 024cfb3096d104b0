/** A panic found in a server's log. */
export interface Panic {
  /** Index of its first line. */
  readonly line: number;
  /** Its reason, in one line. */
  readonly reason: string;
  /**
   * Whether the only evidence is a log message of level "fatal", after which loggers exit the process. A server may log
   * one during shutdown, which is harmless.
   */
  readonly isFatalLevel: boolean;
}

interface Pattern {
  readonly begins: RegExp;
  /**
   * A pattern that one of the next {@link FOLLOWS_WITHIN} lines must match. Set it if `begins` alone could match an
   * ordinary message.
   */
  readonly follows?: RegExp;
  /** Matches the line with the reason, if the first line lacks it or has only a part. */
  readonly why?: RegExp;
  /** Whether the first line is only a heading and no part of the reason. */
  readonly isHeading?: boolean;
}

const FOLLOWS_WITHIN = 40;
const WHY_WITHIN = 8;
const GOROUTINE = /^(goroutine \d+ (gp=\S+ )?.*\[.+\]:|runtime stack:)$/;

/**
 * First lines of failures, as runtimes and some widely used servers print them. They match only at the start of a line,
 * so that a key, a value or a message about a panic is not taken for one.
 */
const PATTERNS: readonly Pattern[] = [
  // Go: runtime/panic.go, and net/http handlers, whose panics the server survives.
  { begins: /^panic: /, follows: GOROUTINE },
  { begins: /^fatal error: /, follows: GOROUTINE },
  { begins: /^(SIGSEGV|SIGBUS|SIGFPE|SIGILL|SIGABRT|SIGTRAP): /, follows: /^PC=0x/ },
  { begins: /^(\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(\.\d+)? )?http2?: panic serving /, follows: GOROUTINE },
  // Rust: std/src/panicking.rs and rt.rs.
  { begins: /^thread '[^']*' (\(\d+\) )?panicked at .+:\d+:\d+:$/, why: /./ },
  { begins: /^thread '[^']*' panicked at '/ },
  { begins: /^fatal runtime error: / },
  { begins: /^memory allocation of \d+ bytes failed/ },
  // C: `assert` of glibc and musl, checks of glibc's allocator and stack protector.
  { begins: /^\S.*:\d+: .+: Assertion [`'‘].+['’] failed\.$/ },
  { begins: /^Assertion failed: .+ \(.+: .+: \d+\)$/ },
  { begins: /^(double free or corruption|free\(\): |malloc\(\): |munmap_chunk\(\): |corrupted size vs\. prev_size)/ },
  { begins: /^\*\*\* (stack smashing|buffer overflow) detected \*\*\*/ },
  // C++: libstdc++ and libc++; sanitizers.
  { begins: /^terminate called after throwing an instance of /, why: /^ {2}what\(\): / },
  { begins: /^terminate called (without an active exception|recursively)/ },
  { begins: /^libc\+\+abi: terminating / },
  { begins: /^==\d+==\s*ERROR: (Address|Memory|Thread)Sanitizer: / },
  // The Java virtual machine, Python's interpreter, Erlang's.
  { begins: /^# A fatal error has been detected by the Java Runtime Environment:/, why: /^# {2}\S/, isHeading: true },
  { begins: /^Fatal Python error: / },
  { begins: /^Kernel pid terminated \(/ },
  // Redis and its forks.
  { begins: /^=== [A-Z]+ BUG REPORT START: /, why: /==> |Guru Meditation: |crashed by signal/, isHeading: true },
];

/** Node prints its version after an uncaught error, below the error and its stack. */
const NODE_VERSION = /^Node\.js v\d+\.\d+\.\d+$/;
const NODE_FRAME = /^ {4}at /;

/**
 * Messages after which a logger exits the process: zap, zerolog and logrus (JSON, console and text formats), and glog.
 */
const LAST_MESSAGES: readonly RegExp[] = [
  /^\S+\t(?<level>PANIC|FATAL|panic|fatal)\t(?<reason>.*)$/,
  /^time="?[^" ]+"? level=(?<level>panic|fatal) (?<reason>.*)$/,
  /^\[\d{4}\/\d\d\/\d\d [^\]]+\] \[(?<level>PANIC|FATAL)\] (?<reason>.*)$/,
  /^F\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ (?<reason>\S+:\d+\] .*)$/,
];

/** A logger's last message and the runtime's panic belong together if they are at most this many lines apart. */
const SAME_WITHIN = 3;

/** All panics in these lines, in order. */
export function findPanics(lines: readonly string[]): Panic[] {
  const panics: Found[] = [];
  for (const line of lines.keys()) {
    const panic = panicAt(lines, line);
    if (panic === undefined) continue;
    const before = panics.at(-1);
    if (before?.byLogger && panic.line - before.line <= SAME_WITHIN) {
      panics[panics.length - 1] = { ...before, isFatalLevel: panic.isFatalLevel };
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

interface Found extends Panic {
  readonly byLogger?: boolean;
}

/** The panic that is recognised at this line, if any. The panic itself may begin on an earlier line. */
function panicAt(lines: readonly string[], line: number): Found | undefined {
  const text = lines[line] ?? '';
  const pattern = PATTERNS.find(({ begins }) => begins.test(text));
  if (pattern) {
    const { follows } = pattern;
    const isWhole = !follows || lines.slice(line + 1, line + 1 + FOLLOWS_WITHIN).some((next) => follows.test(next));
    return isWhole ? { line, reason: reasonOf(lines, line, pattern), isFatalLevel: false } : undefined;
  }
  if (NODE_VERSION.test(text)) {
    const error = uncaughtAbove(lines, line);
    return error === undefined ? undefined : { line: error, reason: lines[error] ?? '', isFatalLevel: false };
  }
  const message = lastMessage(text);
  if (message === undefined) return undefined;
  return { line, reason: message.reason, isFatalLevel: message.level.toLowerCase() === 'fatal', byLogger: true };
}

function reasonOf(lines: readonly string[], line: number, { why, isHeading }: Pattern): string {
  const first = lines[line] ?? '';
  const second = why && lines.slice(line + 1, line + 1 + WHY_WITHIN).find((next) => why.test(next));
  if (second === undefined) return first;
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
  if (!/"level": ?"(panic|fatal)"/.test(text)) return undefined;
  try {
    const { level, msg, message, error } = JSON.parse(text) as Record<string, unknown>;
    if (level !== 'panic' && level !== 'fatal') return undefined;
    return { level, reason: [msg ?? message, error].filter((part) => typeof part === 'string').join(': ') || text };
  } catch {
    return undefined;
  }
}
