// The frames of any runtime that prints source lines. `stack-frames.ts` knows fewer runtimes, but more about each.
import type { Frame } from './stack-frames.js';

/** A list, because `n1.example.com:2379` is no source line. */
const ENDINGS =
  'c|cc|cpp|cxx|h|hh|hpp|rs|go|java|kt|scala|cljc?|groovy|py|rb|pl|pm|php|lua|[cm]?[jt]s|cs|fs|exs?|erl|hs|ml|swift|zig|nim|cr|d|dart|jl|tcl';

/** `log.rb:12`, `log.cc: 12`, `log.php(12)`, `log.pl line 12`, `"log.ml", line 12` */
const SOURCE = new RegExp(
  `(?<![\\w./@+-])([\\w./@+-]*\\w\\.(?:${ENDINGS}))"?(?:: ?|\\(|,? (?:on )?line |:line )(\\d+)`,
);

const FRAME_START = /^(\s|#\d+ |(Raised|Re-raised|Called) (at|by|from) )/;

/** Erlang, Elixir, Ruby and Lua, and then .NET, Java and JavaScript. */
const FUNCTIONS: readonly RegExp[] = [
  /^\s+in (?:function|call from) +(\S+:\S+)\/\d+/,
  /\.(?:exs?|erl):\d+: (?:anonymous fn\/\d+ in )?(\S+)\/\d+$/,
  /:\d+: ?in (?:function |method |local |upvalue |field )?[`'](?:(?:block|rescue|ensure) (?:\(\d+ levels\) )?in )?([^']+)'/,
  /^\s+at (?:async |new )?(?:[\w.@-]*\/+)?([\w$.<>`[\]|+]+) ?\(/,
];

const LIBRARY_FUNCTION =
  /^(System|Microsoft|javax?|jdk|sun)\.|^:?(erlang|lists|maps|gen(_\w+)?|proc_lib|supervisor|ets|erl_eval)[:.]|^(Enum|Map|Keyword|GenServer|Kernel)\./;
const LIBRARY_FILE = /\/lib(64)?\/(ruby|perl\w*|python[\d.]+)\/(?!(gems|site-packages)\/)|^node:|^stdlib\.ml$/;

/** A longer line is no frame, and would make the patterns slow. */
const LONGEST_FRAME = 2000;

/** The frame that a line of a stack trace is. */
export function sourceFrameOf(line: string, at = 0): Frame | undefined {
  return FRAME_START.test(line) ? frameNamedIn(line, at) : undefined;
}

/** The same for any line. Many runtimes put the innermost frame into the message. Without a function, the file is the name. */
export function frameNamedIn(line: string, at = 0): Frame | undefined {
  if (line.length > LONGEST_FRAME) return undefined;
  const [, file, number] = SOURCE.exec(line) ?? [];
  const name = FUNCTIONS.map((form) => form.exec(line)?.[1]).find(Boolean) ?? file?.replace(/.*\//, '');
  if (name === undefined) return undefined;
  const isOwn = !LIBRARY_FUNCTION.test(name) && !LIBRARY_FILE.test(file ?? '');
  return { name, at, isOwn, source: file ? { file, line: Number(number) } : undefined };
}

/** The line without the frame that it names. */
export function withoutFrame(line: string): string {
  return line.replace(new RegExp(`(?:\\b(?:at|in) )?${SOURCE.source}(?::\\d+)?(?::in [\`'][^']*')?:?`), '');
}
