import { lineBeforeAbort } from '../core/history/crash-words.js';
import type { CrashEvent } from '../core/history/events.js';
import { kindOfLine } from '../core/history/signs.js';

/**
 * Patterns of stack frames, which capture a function or a file. Python prints the innermost frame last; all other
 * languages print it first.
 */
const FRAMES: readonly { readonly line: RegExp; readonly isReversed?: boolean }[] = [
  { line: /^ {2}File ".*", line \d+, in (\S+)$/, isReversed: true },
  // Rust's panic, then a failed `assert` in glibc and in musl.
  { line: /^thread '.* panicked at (?:'.*', )?(?:.*\/)?([^/:]+):\d+:\d+:?$/ },
  { line: /^\S.*:\d+: (?:.* )??([\w:]+)(?:\(.*)?: Assertion / },
  { line: /^Assertion failed: .+ \(.+: (\w+): \d+\)$/ },
  // A Go frame, then a JavaScript or Java frame.
  { line: /^(?:[\w.~%-]+\/)*([\w%-]+\.\S+?)\([^()]*\)$/ },
  { line: /^\s+at (?:async |new )?([\w$.<>]+) ?\(/ },
];

/**
 * Functions such as `panic` and `abort`. They are skipped, because they only end the process for their caller and do
 * not locate the bug.
 */
const MESSENGERS = /^runtime\.|^zap(core)?\.|(^|\.)([Pp]anic|[Ff]atal|[Mm]ust|assert|abort)(f|ln|w)?$/;

/** Every uncaught exception of C++ begins with these words. Only its message, or else its type, tells it from others. */
const UNCAUGHT_IN_CPP = /^terminate called after throwing an instance of (.*what\(\):)?/;

/**
 * Words with which a program says why it exits. A last line without them may have nothing to do with the exit, and
 * would split one defect into many.
 */
const COMPLAINT = /error|fail|fatal|corrupt|cannot|can't|could not|unable|invalid|unexpected/i;

/** A frame that the simulator has found on the stack of a Linux program, outside the C and C++ runtimes. */
const NATIVE_FRAME = /^at ([^(]+).* \((?!libc[.-]|libstdc\+\+|libgcc|ld-)\S+\+0x[\da-f]+\)$/;

/** The C++ library's templates are compiled into the program. They fail in the same way for every caller's bug. */
const CPP_LIBRARY = /^(std|__gnu_cxx)::/;

/** The condition of a failed `assert` in glibc or musl. Its digits are constants, so it is kept as it is. */
const CONDITION = /: Assertion [`'‘](.+)['’] failed\.$|^Assertion failed: (.+) \(.+: \w+: \d+\)$/;

/** What a runtime puts before a message, and quoted values within it. */
const NO_MESSAGE =
  /^(panic|fatal error): (runtime error: )?|^thread '.*? panicked at \S+:\d+:\d+:|^it was killed by |(?<!\w)(["'`]).*?\3/g;

/** Later words of a message are often those of another error that it wraps. */
const MESSAGE_WORDS = 5;

type Crash = Pick<CrashEvent, 'log' | 'reason'>;

/**
 * Names a crash in a form that stays the same when its code is edited or its numbers differ, and that tells it from
 * other crashes: the innermost function of the stack trace, with the failed condition or the first words of the message.
 * Without a stack trace, it is the crash's reason or the node's last complaint.
 */
export function placeOfCrash(crash: Crash): string | undefined {
  const { reason } = crash;
  if (reason === undefined) return briefPlaceOf(crash);
  const name = functionOf(crash) ?? nativeFunctionOf(crash);
  if (name === undefined) return briefPlaceOf(crash);
  const last = lineBeforeAbort(crash) ?? '';
  const said = (COMPLAINT.test(last) ? last : reason).replace(UNCAUGHT_IN_CPP, '').replace(NO_MESSAGE, '');
  const [, ofGlibc, ofMusl] = CONDITION.exec(reason) ?? [];
  const message = ofGlibc ?? ofMusl ?? kindOfLine(said).split(' ').slice(0, MESSAGE_WORDS).join(' ');
  return message === '' ? name : `${name}: ${message}`;
}

/** The function alone, or else the message alone. Stored schedules and known failures may name a crash so. */
export function briefPlaceOf(crash: Crash): string | undefined {
  const { log, reason } = crash;
  if (reason === undefined) {
    const last = log.at(-1) ?? '';
    return (COMPLAINT.test(last) && kindOfLine(last)) || undefined;
  }
  return functionOf(crash) ?? (kindOfLine(lineBeforeAbort(crash) ?? reason.replace(UNCAUGHT_IN_CPP, '')) || undefined);
}

function functionOf({ log }: Crash): string | undefined {
  for (const { line, isReversed } of FRAMES) {
    const names = log.flatMap((text) => line.exec(text)?.[1] ?? []);
    const name = (isReversed ? names.reverse() : names).find((each) => !MESSENGERS.test(each));
    if (name !== undefined) return name.replace(/\(\*?(\w+)\)/, '$1');
  }
  return undefined;
}

function nativeFunctionOf({ log }: Crash): string | undefined {
  const names = log.flatMap((line) => NATIVE_FRAME.exec(line)?.[1] ?? []);
  return names.find((name) => !CPP_LIBRARY.test(name)) ?? names[0];
}
