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

/**
 * Names where a node crashed, in a form that stays the same when its code is edited: the innermost function of the
 * stack trace, or else the crash's reason or the node's last complaint, with the numbers removed. Used to tell apart
 * crashes with different causes.
 */
export function placeOfCrash({ log, reason }: Pick<CrashEvent, 'log' | 'reason'>): string | undefined {
  if (reason === undefined) {
    const last = log.at(-1) ?? '';
    return (COMPLAINT.test(last) && kindOfLine(last)) || undefined;
  }
  for (const { line, isReversed } of FRAMES) {
    const names = log.flatMap((text) => line.exec(text)?.[1] ?? []);
    const name = (isReversed ? names.reverse() : names).find((each) => !MESSENGERS.test(each));
    if (name !== undefined) return name.replace(/\(\*?(\w+)\)/, '$1');
  }
  return kindOfLine(lineBeforeAbort({ reason, log }) ?? reason.replace(UNCAUGHT_IN_CPP, '')) || undefined;
}
