// What Go's race detector and the sanitizers of GCC, Clang and Rust print.
import type { CrashEvent } from './events.js';
import { type Frame, isNative, ownFramesIn } from './stack-frames.js';

/** The first line of a report. */
export const SANITIZER_HEADING =
  /^WARNING: DATA RACE$|^(==\d+==\s*)?(WARNING|ERROR): (HWAddress|Address|Memory|Thread|UndefinedBehavior)Sanitizer: (?!failed|memory layout|unexpected)|^(?:\.{0,2}\/[^:]+|[\w.-]+\/[^:]*|\S+)\.([chit]|[chit](pp|xx|\+\+)|cc|hh|tcc|in[cl]|[CHyl]|def):\d+(:\d+)?: runtime error: /;

const UNDEFINED = /^(.+?):(\d+)(?::\d+)?: runtime error: (.*)/;
const LAST_LINE = /^(={18}$|SUMMARY: )/;
const ACCESS = /^ *(previous )?(atomic )?(read|write) (of size \d+ )?at 0x/i;
const NATIVE_FRAME =
  /^ +#\d+ (?:0x[\da-f]+ +)?(?:in )?(.*?)(?: (\/[^:]+?|\S+?):(\d+)(?::\d+)?| <null>)?(?: ?\((\S+\+0x[\da-f]+)\))?(?: \(BuildId: \w+\))?$/;
const IN_STACK = /^ +#\d+ |^ {2}\S+\(\)$|^ {6}\S.*:\d+/;
const LIBRARY_SOURCE = /\/(libsanitizer|compiler-rt|sysdeps|rustc|include\/(c\+\+|[\w-]+\/bits))\//;

/** A longer line is no frame, and would make the pattern slow. */
const LONGEST_FRAME = 2000;

export interface SanitizerReport {
  /** "data race", "heap-use-after-free", "signed integer overflow" */
  readonly error: string;
  /** The innermost frame of the program's own code. A race has one for each of its accesses. */
  readonly frames: Frame[];
  readonly lines: string[];
}

/** The report that begins with the first of these lines, if one does. */
export function sanitizerReportIn(log: readonly string[]): SanitizerReport | undefined {
  const [heading = ''] = log;
  if (!SANITIZER_HEADING.test(heading)) return undefined;
  const [, file, line, message = ''] = UNDEFINED.exec(heading) ?? [];
  const isPast = (text: string): boolean =>
    file ? !IN_STACK.test(text) : LAST_LINE.test(text) || SANITIZER_HEADING.test(text);
  const end = log.findIndex((text, at) => at > 0 && isPast(text));
  const lines = log.slice(0, end < 0 ? undefined : end);
  if (file) {
    const frame = { name: file.replace(/.*\//, ''), isOwn: true, at: 0, source: { file, line: Number(line) } };
    return { error: message.replace(/(:|,| (for|of) type| ').*|\S*\d\S* ?/g, '').trim(), frames: [frame], lines };
  }
  const error = /Sanitizer: (.*?)(?: on | \(|:| 0x|$)/.exec(heading)?.[1] ?? 'data race';
  const starts = error === 'data race' ? lines.flatMap((text, at) => (ACCESS.test(text) ? at : [])) : [0];
  return { error, lines, frames: starts.flatMap((at) => ownFrameOf(stackBelow(lines, at)) ?? []) };
}

/** Other threads may log in between, so only the heading of another stack ends one. */
function stackBelow(lines: readonly string[], from: number): string[] {
  const isHeading = (text: string): boolean => ACCESS.test(text) || /\b(goroutine|thread)\b.*:$/i.test(text);
  const first = from > 0 ? from : lines.findIndex((text) => IN_STACK.test(text));
  const end = lines.findIndex((text, at) => at > first && isHeading(text));
  return lines.slice(from, end < 0 ? undefined : end).filter((text) => IN_STACK.test(text));
}

/** Or else the innermost frame of a library, so that two such reports have different names. */
function ownFrameOf(stack: readonly string[]): Frame | undefined {
  if (stack[0]?.includes('#')) {
    const frames = stack.map(nativeFrame);
    return frames.find(({ isOwn }) => isOwn) ?? frames.find(({ name }) => name !== '');
  }
  const [own] = ownFramesIn(stack.map((text) => text.slice(2)));
  const name = stack[0]?.trim().replace(/\(\)$/, '');
  return own ?? (name ? { name, isOwn: false, at: 0, source: undefined } : undefined);
}

function nativeFrame(text: string, at: number): Frame {
  const [, signature = '', file, line, offset = ''] = (text.length <= LONGEST_FRAME && NATIVE_FRAME.exec(text)) || [];
  const name = plainName(signature) || offset.replace(/.*\//, '');
  const isOwn = name !== '' && !isNative(name, offset) && !LIBRARY_SOURCE.test(file ?? '');
  return { name, at, isOwn, source: file ? { file, line: Number(line) } : undefined };
}

/** `Log::get` for `Entry Log<int>::get(int) const`. */
function plainName(signature: string): string {
  const shorter = signature.replace(/<[^<>]*>|\(anonymous namespace\)::|::h[\da-f]{16}$/g, '');
  return shorter === signature ? signature.replace(/\(.*/, '').replace(/^(?!operator ).* /, '') : plainName(shorter);
}

/** Whether the crash is only a report, after which the node works as before. It excuses no lack of progress. */
export function isNonFatalReport({ hasSurvived, log: [first = ''] }: CrashEvent): boolean {
  return hasSurvived === true && SANITIZER_HEADING.test(first) && !first.includes('ERROR');
}
