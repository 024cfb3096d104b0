import type { Caller } from './events.js';

/** A function on the stack of a crash. */
export interface Frame {
  /** Without a symbol, it is the file and the offset: `server+0x2a`. */
  readonly name: string;
  /** False in a runtime or a standard library, which fail in the same way for every caller's bug. */
  readonly isOwn: boolean;
  /** The index of its line in the report. */
  readonly at: number;
  readonly source?: { readonly file: string; readonly line: number } | undefined;
}

/** Functions such as `panic` and `abort`, which only end the process for their caller. */
const MESSENGERS =
  /^runtime\.|^_server(Assert|Panic)|^zap(core)?\.|(^|\.)([Pp]anic|[Ff]atal|[Mm]ust|assert|abort)(f|ln|w)?$/;

const GO_LIBRARY =
  /^(bufio|bytes|container|context|crypto|database|encoding|fmt|hash|internal|io|iter|log|maps|math|net|os|path|reflect|regexp|runtime|slices|sort|strconv|strings|sync|syscall|time)[./]/;
const JAVA_LIBRARY = /^(javax?|jdk|sun|kotlinx?|scala|clojure|assay\.Probe)\./;
const PYTHON_LIBRARY = /^<frozen |\/lib(64)?\/python[\d.]+\/(?!(site|dist)-packages\/)/;
const RUST_LIBRARY = /^(\/rustc\/|\/usr\/src\/rustc|library\/)/;
const NATIVE_FILES = /(^|\/)(libc[.+-]|libm[.-]|libpthread|libstdc\+\+|libgcc|lib[at]san|ld-|linux-vdso)[^/]*$/;
/** For static programs, and reports that name no files. */
const NATIVE_NAMES =
  /^(<?(std|core|alloc|__gnu_cxx)::|google::Log|absl::|operator (new|delete)|__|_IO_|_int_|rust_(panic|begin)|\(unknown\)|\?\?)|^(abort|raise|gsignal|killpg|pthread_\w+|malloc\w*|[cr]e?alloc|c?free|dl(malloc|free)|(mem|str)n?(cpy|move|set|cmp|len|chr|cat|dup)|v?[fs]?n?printf)$/;

/** Where a thread begins. What a report prints after it is another stack. */
const ENTRIES = /^(__libc_start|_start$|start_thread$|(__)?clone3?$)/;

/** A handler of a signal prints its own frames first, at most this many. */
const MOST_OF_HANDLER = 6;

/** A longer line is no frame, and would make some patterns slow. */
const LONGEST_FRAME = 2000;

interface Form {
  /** It captures the `name` of the function, or its `file`, or both. */
  readonly line: RegExp;
  readonly isForeign: (name: string, file: string) => boolean;
  /** Default: the innermost frame comes first. */
  readonly order?: 'innermost-last' | 'handler-first';
  /** Captures the source file and line. It is tried on the frame's line together with the next. */
  readonly source?: RegExp;
  /** Whether the line alone could be something else. */
  readonly needsSource?: true;
}

export const isNative = (name: string, file: string): boolean => NATIVE_FILES.test(file) || NATIVE_NAMES.test(name);

/** An interpreter or a virtual machine ends in the same functions, whatever has failed in the program that it runs. */
const RUNTIME_FILES =
  /^(lib)?(python|ruby|perl|php|lua(jit)?|tcl(sh)?|beam|jvm|jli|java|coreclr|clrjit|hostfxr|hostpolicy|System\.Native|dotnet|mono|deno|bun|busybox|(ba|da|z)?sh)[\d.]*([.-].*)?$|^libnode\.|^memfd:/;
const RUNTIME_NAMES = /^(node|v8)::|^(Builtins_|uv_|_?Py|hs_|stg_|rts_|shutdownHaskell|caml_|lua[A-Z]?_|_start$)/;

/** Whether a function on the stack that the simulator has read belongs to the program's own code. */
export function isOwnCaller({ name = '', file }: Caller): boolean {
  const isForeign =
    isNative(name, file) || RUNTIME_FILES.test(file) || RUNTIME_NAMES.test(name) || GO_LIBRARY.test(name);
  return file !== '' && !isForeign;
}

const RUST_PANIC: Form = {
  line: /^thread '.* panicked at (?:'.*', )?(?<file>(?:.*\/)?(?<name>[^/:]+)):\d+:\d+:?$/,
  isForeign: (_, file) => RUST_LIBRARY.test(file),
  source: /(\S+):(\d+):\d+:?\n/,
};

/** The first form that has a frame of the program's own code counts. */
const FORMS: readonly Form[] = [
  {
    line: /^ {2}File "(?<file>.*)", line \d+, in (?<name>\S+)$/,
    isForeign: (_, file) => PYTHON_LIBRARY.test(file),
    order: 'innermost-last',
    source: /"(.*)", line (\d+)/,
  },
  // Rust's panic names a file, and its backtrace functions.
  RUST_PANIC,
  { line: /^ +\d+: +(?:0x[\da-f]+ - )?(?<name>\S.*?)(?:::h[\da-f]{16})?$/, isForeign: isNative },
  // A failed `assert` in glibc and in musl.
  { line: /^\S.*:\d+: (?:.* )??(?<name>[\w:]+)(?:\(.*)?: Assertion /, isForeign: isNative, source: /(\S+):(\d+): / },
  { line: /^Assertion failed: .+ \(.+: (?<name>\w+): \d+\)$/, isForeign: isNative, source: /\((\S+): \w+: (\d+)\)\n/ },
  // Go, then Java and JavaScript.
  {
    line: /^(?<file>(?:[\w.~%-]+\/)*(?<name>[\w%-]+\.\S+?))\([^()]*\)$/,
    isForeign: (_, path) => GO_LIBRARY.test(path),
    source: /\n\s+(.+\.go):(\d+)/,
  },
  // Gin begins a frame with its file.
  {
    line: /^(?<file>(?:\S*\/)?(?<name>[^/\s]+\.go)):\d+ \(0x[\da-f]+\)$/,
    isForeign: (_, file) => GO_LIBRARY.test(file.replace(/.*\/(go[^/]*|toolchain@[^/]*)\/src\//, '')),
    source: /^(\S+):(\d+)/,
    needsSource: true,
  },
  // zap and chi print the functions of Go without their arguments.
  {
    line: /^(?: -> )?(?<file>(?:[\w.~%-]+\/)*(?<name>[\w%-]+\.(?:\(\*\w+\)\.)?[\w.]+))$/,
    isForeign: (_, path) => GO_LIBRARY.test(path),
    source: /\n(?: ->)?\s+(.+\.go):(\d+)/,
    needsSource: true,
  },
  {
    line: /^\s+at (?:async |new )?(?:[\w.@-]*\/+)?(?<name>[\w$.<>]+) ?\((?<file>.*)/,
    isForeign: (name, file) => JAVA_LIBRARY.test(name) || /^(node:|<anonymous>)/.test(file),
    source: /^.*\((.+?):(\d+)(?::\d+)?\)/,
  },
  // What programs print from a handler: as gdb and the sanitizers do, with `backtrace_symbols`, and with glog.
  {
    line: /^\s*#\d+ +0x[\da-f]+ (?:in (?<name>[^\s(+]+)[^(]*(?:\((?!\/).*\)[^(]*)?)?(?: ?\((?<file>\/\S+)\+0x[\da-f]+\).*)?$/,
    isForeign: isNative,
    order: 'handler-first',
  },
  {
    line: /^(?<file>[^\s(]+)[^(]*\((?<name>\w*)\+(?<offset>0x[\da-f]+)\) ?\[0x[\da-f]+\]$/,
    isForeign: isNative,
    order: 'handler-first',
  },
  { line: /^\s+@ +0x[\da-f]+ +(?:\d+ +|\(unknown\) +)?(?<name>.[^(]*)/, isForeign: isNative, order: 'handler-first' },
  // The frame in which the Java virtual machine has failed.
  { line: /^# [CV] {2}\[(?<file>\S+)\+(?<offset>0x[\da-f]+)\](?: +(?<name>[^(+]+))?/, isForeign: isNative },
  // What the simulator finds on the stack of a Linux program.
  { line: /^at (?:(?<name>.[^(]*).* \()?(?<file>\S+)\+(?<offset>0x[\da-f]+)\)?$/, isForeign: isNative },
];

/** The simulator lists the functions of a WebAssembly program below this line, by their names alone. */
const WASM_STACK = /^(trapped: |overflowed its stack$)/;

export function isFrame(line: string): boolean {
  return line.length <= LONGEST_FRAME && FORMS.some((form) => !form.needsSource && form.line.test(line));
}

/** The innermost frame of the program's own code in the report of a crash. */
export function ownFrameIn(report: readonly string[]): string | undefined {
  return ownFramesIn(report).find(({ at, source }) => !source || isFrame(report[at] ?? ''))?.name;
}

/** All such frames, the innermost first. */
export function ownFramesIn(report: readonly string[]): Frame[] {
  // Java prints the exception that others wrap last.
  const causeAt = report.findLastIndex((line) => line.startsWith('Caused by: '));
  const causes = causeAt < 0 ? [] : report.map((line, at) => (at < causeAt ? '' : line));
  const wasmAt = report.findLastIndex((line) => WASM_STACK.test(line));
  const ofWasm =
    wasmAt < 0
      ? []
      : report.slice(wasmAt + 1).map((name, at) => ({ name, at: wasmAt + 1 + at, isOwn: !isNative(name, '') }));
  return [...FORMS.flatMap((form) => [...framesOf(causes, form), ...framesOf(report, form)]), ...ofWasm]
    .filter(({ name, isOwn }) => isOwn && !MESSENGERS.test(name))
    .map((frame) => ({ ...frame, name: frame.name.replace(/\(\*?(\w+)\)/, '$1') }));
}

/** The file in the heading of the Rust panic that begins this report, even if it is one of the standard library. */
export function rustHeadingFrameIn(report: readonly string[]): Frame | undefined {
  return framesOf(report.slice(0, 1), RUST_PANIC)[0];
}

/** Innermost first. */
function framesOf(report: readonly string[], { line, isForeign, order, source, needsSource }: Form): Frame[] {
  const frames = report.flatMap((text, at) => {
    const groups = text.length <= LONGEST_FRAME && line.exec(text)?.groups;
    if (!groups) return [];
    const file = groups.file ?? '';
    const name = demangled(groups.name?.trim() ?? '') || `${file.replace(/.*\//, '')}+${groups.offset ?? '?'}`;
    const [, path, number] = source?.exec(`${text}\n${report[at + 1]?.slice(0, LONGEST_FRAME) ?? ''}`) ?? [];
    if (needsSource && !path) return [];
    return { name, at, isOwn: !isForeign(name, file), source: path ? { file: path, line: Number(number) } : undefined };
  });
  if (order === 'innermost-last') return frames.reverse();
  return order === 'handler-first' ? withoutHandler(frames) : frames;
}

/** The C library's frame through which a handler returns lies between the handler and the code that has failed. */
function withoutHandler(frames: readonly Frame[]): Frame[] {
  const entry = frames.findIndex(({ name }) => ENTRIES.test(name));
  const stack = entry < 0 ? [...frames] : frames.slice(0, entry);
  const between = stack.slice(0, MOST_OF_HANDLER).findIndex(({ isOwn }, at) => !isOwn && stack[at - 1]?.isOwn);
  const failed = between < 0 ? [] : stack.slice(between);
  return failed.some(({ isOwn }) => isOwn) ? failed : stack;
}

/** `_ZN3Log3getEi` is `Log::get`. Templates and parameters are left out. */
function demangled(name: string): string {
  const [head, nested, ofLibrary] = /^_Z(NK?|L?)(S[tsaio])?/.exec(name) ?? [];
  if (head === undefined) return name;
  const parts = ofLibrary ? ['std'] : [];
  let rest = name.slice(head.length);
  for (let digits = /^\d+/.exec(rest)?.[0]; digits !== undefined; digits = /^\d+/.exec(rest)?.[0]) {
    parts.push(rest.slice(digits.length, digits.length + Number(digits)));
    rest = nested?.startsWith('N') ? rest.slice(digits.length + Number(digits)) : '';
  }
  return parts.filter((part) => !/^h[\da-f]{16}$/.test(part)).join('::') || name;
}
