import type { CrashEvent } from '../core/history/events.js';
import { kindOfLine } from '../core/history/signs.js';

/** Lines that name a function or a file of a stack. Python prints the innermost last, all others first. */
const FRAMES: readonly { readonly line: RegExp; readonly isReversed?: boolean }[] = [
  { line: /^ {2}File ".*", line \d+, in (\S+)$/, isReversed: true },
  // Rust; `assert` of glibc and of musl.
  { line: /^thread '.* panicked at (?:'.*', )?(?:.*\/)?([^/:]+):\d+:\d+:?$/ },
  { line: /^\S.*:\d+: (?:.* )??([\w:]+)(?:\(.*)?: Assertion / },
  { line: /^Assertion failed: .+ \(.+: (\w+): \d+\)$/ },
  // Go; JavaScript and Java.
  { line: /^(?:[\w.~%-]+\/)*([\w%-]+\.\S+?)\([^()]*\)$/ },
  { line: /^\s+at (?:async |new )?([\w$.<>]+) ?\(/ },
];

/** Functions that only end the process for their caller. */
const MESSENGERS = /^runtime\.|^zap(core)?\.|(^|\.)([Pp]anic|[Ff]atal|[Mm]ust|assert|abort)(f|ln|w)?$/;

/**
 * Where a node crashed, in words that outlast an edit of its code: the innermost function of its stack, or else its reason
 * without numbers. It tells apart crashes that have different causes.
 */
export function placeOfCrash({ log, reason }: Pick<CrashEvent, 'log' | 'reason'>): string | undefined {
  // Without a reason, the log has only the node's last lines, which may be of anything.
  if (reason === undefined) return undefined;
  for (const { line, isReversed } of FRAMES) {
    const names = log.flatMap((text) => line.exec(text)?.[1] ?? []);
    const name = (isReversed ? names.reverse() : names).find((each) => !MESSENGERS.test(each));
    if (name !== undefined) return name.replace(/\(\*?(\w+)\)/, '$1');
  }
  return kindOfLine(reason) || undefined;
}
