// The reports of Erlang's and Elixir's loggers about a process that has crashed. Its node usually lives on.
import { sourceFrameOf } from '../../core/history/source-frames.js';
import type { Panic } from './panic.js';

/** `proc_lib`, the emulator, OTP's behaviours, and Elixir's translation of them all. */
const HEADING =
  /^(?:.{0,120}?(?:\]|>|\berror:) )?\s*(?:(?<crasher>crasher:)(?: initial call|$)|Error in process <[\d.]+> .*with exit value:|(?<behaviour>(?:\*\* )?(?:Generic server|State machine) \S+ terminating)|(?<elixir>(?:GenServer|GenStateMachine|:gen_statem|Task|Process) \S.* (?:terminating|raised an exception)$))/;

/** RabbitMQ repeats this before each line of a report. */
const PREFIX = /^.{0,60}?\[\w+\] <[\d.]+> /;

/** A report may print a server's whole state before the reason. */
const REPORT_LINES = 200;
const MOST = { frames: 8, characters: 200 } as const;

const REASON =
  /(?:\bexception (?:error|exit|throw): |, (?:error|exit|throw): |with exit value:,?\s*|Reason(?: for termination ==?|:)\s*(?:\*\* |\w+:(?=\S))?)(.*)/s;
const FRAME_AS_TERM = /\{('[^']+'|\w+),\s*('[^']+'|\w+),[^"]{1,400}?\[\{file,\s*"([^"]+)"\},\s*\{line,\s*(\d+)\}/g;

/** How `erl_error` words the errors of the runtime. A value follows these words, and is no part of the crash's name. */
const TAGS: Readonly<Record<string, string>> = {
  'no case clause': 'case_clause',
  'no function clause': 'function_clause',
  'no try clause': 'try_clause',
  'no true branch': 'if_clause',
  'no match': 'badmatch',
  'bad argument': 'badarg',
  'bad key': 'badkey',
  'bad map': 'badmap',
  'bad record': 'badrecord',
  'bad function': 'badfun',
  'undefined function': 'undef',
  'an error occurred when evaluating an arithmetic': 'badarith',
};

export function beginsErlangReport(line: string): boolean {
  return /crasher:|Error in process|terminating|raised an exception/.test(line) && HEADING.test(line);
}

/** The crash whose report begins at this line. Undefined if a later report tells of it again, or it is cut off. */
export function erlangCrashAt(lines: readonly string[], line: number): Panic | undefined {
  const { behaviour, elixir } = HEADING.exec(lines[line] ?? '')?.groups ?? {};
  const later = lines.slice(line + 1, line + REPORT_LINES);
  const next = later.findIndex(beginsErlangReport);
  if (behaviour && HEADING.exec(later[next] ?? '')?.groups?.crasher) return undefined;
  const report = [lines[line] ?? '', ...later.slice(0, next < 0 ? undefined : next)].map((text) =>
    text.replace(PREFIX, ''),
  );
  const found = elixir ? ofElixir(report) : ofErlang(report);
  return found && { line, kind: 'thread', ...found };
}

type Told = Pick<Panic, 'reason' | 'complaint'>;

function ofElixir([, reason = '', ...rest]: readonly string[]): Told | undefined {
  if (!reason.startsWith('** (')) return undefined;
  const end = rest.findIndex((line) => /^\S/.test(line));
  const trace = rest.slice(0, end < 0 ? undefined : end);
  // The exit of a call has its cause below.
  const cause = trace.findLast((line) => line.trimStart().startsWith('** ('))?.trim();
  const frames = trace.filter((line) => sourceFrameOf(line)).slice(0, MOST.frames);
  const stock = /^\*\* \((\w*(Match|Clause|Key|Argument|Arithmetic|BadMap)Error)\)/.exec(cause ?? reason)?.[1];
  return { reason: [reason, cause].filter(Boolean).join(' '), complaint: [stock ?? cause ?? reason, ...frames] };
}

function ofErlang(report: readonly string[]): Told | undefined {
  const rest = REASON.exec(report.join('\n'))?.[1];
  if (!rest) return undefined;
  const [text = ''] = rest.split(/\bancestors: |\. Last message: |\n(?![\s*])/);
  const asTerms = [...text.matchAll(FRAME_AS_TERM)].map(
    ([, module, name, file, line]) => `  in call from ${module}:${name}/0 (${file}, line ${line})`,
  );
  // An exit that wraps a stack comes from the process that crashed first.
  const frames = [...asTerms, ...text.split('\n').filter((line) => sourceFrameOf(line))];
  const [value = ''] = text.split(/,\s*\[\{\S+,\s*\S+,|\n\s+in (?:function|call from) |\n\*\* /);
  const said = value.replace(/\s+/g, ' ').trim().slice(0, MOST.characters);
  return { reason: `a process of Erlang crashed: ${said}`, complaint: [tagOf(said), ...frames.slice(0, MOST.frames)] };
}

function tagOf(said: string): string {
  const atoms = said.replace(/"[^"]*"|'[^']*'|<[^>]*>/g, '').match(/\b[a-z]\w*/g) ?? [];
  const tag = Object.entries(TAGS).find(([words, each]) => said.startsWith(words) || atoms[0] === each)?.[1];
  return tag ?? atoms.slice(0, 3).join(' ');
}
