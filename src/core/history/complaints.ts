// Finds why a process has ended, in a log that has no panic of a known runtime. A server may print thousands of lines
// after that reason, so what a line says counts for more than where it stands.
import { readLogLine } from '../kernel/log-lines.js';
import { signalIn } from './crash-words.js';
import { tracesIn } from './logged-traces.js';
import { logLineTemplate } from './signs.js';
import { frameNamedIn, sourceFrameOf, withoutFrame } from './source-frames.js';
import { isFrame } from './stack-frames.js';

/** A program that gives up over an exception logs at most this many lines after it. */
const CLOSING_LINES = 8;
const MOST = { frames: 8, errors: 2, characters: 2000 } as const;

/** `FAILED store_assert(i < n)`, `assertion "i < n" failed` */
const QUOTED_CONDITIONS: readonly RegExp[] = [
  /(?<![\w.:])\w*(?:[aA]ssert|ASSERT|(?:CHECK|VERIFY|ENSURE|REQUIRE|INVARIANT)(?![A-Z]{3}))\w* ?\(((?:[^()]|\((?:[^()]|\([^()]*\))*\))+)\)/,
  /\bassert(?:ion)?(?: fail(?:ed|ure))?:? [`'"‘](.+?)['"’](?!\w)/i,
];
/** `Failing assertion: i < n` */
const PLAIN_CONDITION = /\b(?:assert(?:ion)? fail(?:ed|ure)|fail(?:ed|ing) assert(?:ion)?): *(\S.*)/i;
const BROKEN = /fail|violat|fatal|abort|broken/i;
const CHECKS =
  /\b(assert(ion)?|invariant|sanity check|(?<!certificate )verify) (\w+ )?(fail|violat|broken)|\bfailed (assert|invariant)/i;

/** A quick test that rejects nearly all lines, including those about checkpoints and checksums. */
const FATAL_HINT = /fatal|panic|crit|emerg|ftl|terminating|assert|invariant|(check|verify)(?![a-z]{3})|^F\d/i;
const FATAL =
  /^\W*((\w+:? )?([fF]atal|[pP]anic|[eE]merg(ency)?)( [eE]rror)?[:!\]]|(FATAL|PANIC)\b|Fatal (error|exception)\b|(init|Runtime) terminating )/;
const ERROR =
  /error|exception|fail|fatal|corrupt|cannot|can't|could not|unable|invalid|unexpected|mismatch|inconsistent|violat|\bbug\b|no such |not exist|not found|denied|refused|already in use|no space|out of (memory|range|bounds)/i;

/** Words with which any of a program's failures may end. */
const STOCK_WORD =
  /^(an?|the|with|due|to|of|on|by|in|is|was|has|have|will|now|be|been|and|so|this|got|for|its|see|above|below|please|report|details|logs?|more|end|begin|dump|recent|events|fatal|errors?|fail(ed|ure)|panic|unrecoverable|unexpected(ly)?|internal|severe|critical|occurred|exit(s|ed|ing)?|leaving|abort(ed|ing)?|quit(ting)?|stop(ped|ping)?|terminat(ed|ing)|shut(ting|down)?|down|giving|up|cannot|continue|code|status|signal|process|program|server|node|jvm|core|dumped|bye|bug)$/i;

/**
 * The lines that say why a process has ended, and then their frames. Empty if no line does.
 *
 * @param last the lines of its last moments, without blank ones
 * @param earlier its other lines. An error that it has survived before is not the reason.
 * @param isUnrelated whether an error that is not fatal has nothing to do with the end
 */
export function complaintIn(
  last: readonly string[],
  earlier: readonly string[] = [],
  isUnrelated?: (error: string, isLast: boolean) => boolean,
): string[] {
  const assertion = last.findLast((line) => failedConditionOf(line) !== undefined);
  if (assertion) return [assertion];
  const traces = tracesIn(last);
  const trace = traces.at(-1);
  const frames = trace?.frames.map((at) => last[at] ?? '').filter((line) => sourceFrameOf(line)) ?? [];
  if (trace && frames.length > 0 && isLastTrace(last[trace.from - 1], last[trace.from], last.slice(trace.to)))
    return [last[trace.message] ?? '', ...frames.slice(0, MOST.frames)];
  const isInTrace = (at: number): boolean =>
    traces.some(({ from, to, frames }) => from <= at && at < to && sourceFrameOf(last[frames[0] ?? 0] ?? ''));
  const said = last.flatMap((line, at) =>
    // Its next line may have the reason.
    isInTrace(at) || isFrame(line) ? [] : /:$/.test(line) ? `${line} ${last[at + 1]?.trim() ?? ''}` : line,
  );
  const telling = said.filter((line) => (isFatal(line) || isError(line)) && !saysNoReason(line));
  const fatal = telling.findLast((line) => CHECKS.test(line)) ?? telling.findLast(isFatal);
  if (fatal) return [fatal];
  const survived = new Set(telling.length > 0 ? earlier.filter(isError).map(kindOf) : []);
  const related = telling.filter((line, at) => !isUnrelated?.(line, at === telling.length - 1));
  const errors = new Map(related.map((line) => [kindOf(line), line]));
  return [...errors].flatMap(([kind, line]) => (survived.has(kind) ? [] : line)).slice(-MOST.errors);
}

/** The condition in the line that a program's own macro for assertions prints. */
export function failedConditionOf(line: string): string | undefined {
  if (!/assert|CHECK|VERIFY|ENSURE|REQUIRE|INVARIANT/i.test(line) || !BROKEN.test(line)) return undefined;
  if (line.length > MOST.characters || isRoutine(line) || isFrame(line) || sourceFrameOf(line)) return undefined;
  const quoted = QUOTED_CONDITIONS.map((form) => form.exec(line)?.[1]).find((each) => each && !frameNamedIn(each));
  // Without delimiters, it may go on with values.
  return (
    quoted ??
    (PLAIN_CONDITION.exec(withoutFrame(line))?.[1]
      ?.replace(/\b\d\w*/g, 'N')
      .replace(/[\s,.]+$|\s*\(\)$/, '') ||
      undefined)
  );
}

/** Whether the line has the level "fatal", begins with such a word, or tells of a failed assertion. */
export function isFatal(line: string): boolean {
  if (!FATAL_HINT.test(line) || isRoutine(line)) return false;
  const { level = '', message } = entryOf(line);
  return (
    /fatal|panic/.test(level) || FATAL.test(message) || CHECKS.test(message) || failedConditionOf(line) !== undefined
  );
}

/** Whether the line says only that the program ends: "Exiting due to a fatal error". */
export function saysNoReason(line: string): boolean {
  const words = logLineTemplate(reasonIn(line), Number.POSITIVE_INFINITY).split(' ');
  return words.every((word) => word === '' || STOCK_WORD.test(word)) || signalIn(line) !== undefined;
}

/** The message of a line with its fields about errors, without time and level. */
export function reasonIn(line: string): string {
  const { message, fields } = entryOf(line);
  return [message, ...fields.flatMap(([name, value]) => (/^(err(or)?|reason|cause)$/i.test(name) ? value : []))].join(
    ': ',
  );
}

/** A line of JSON may follow the prefix of another logger. */
function entryOf(line: string): ReturnType<typeof readLogLine> {
  const entry = readLogLine(line);
  return entry.message.startsWith('{') ? { ...entry, ...readLogLine(entry.message) } : entry;
}

function isRoutine(line: string): boolean {
  return /^(trace|debug|info|warn)$/.test(entryOf(line).level ?? '');
}

/** A line with a source location and no level is the form of Perl's `die`, and of many compilers' traps. */
function isError(line: string): boolean {
  const dies = /\.\w+ line \d+\b|^(\S+: )?\S+\.\w+:\d+:/.test(line) && !/\.go:/.test(line) && frameNamedIn(line);
  if (!(ERROR.test(line) || dies || /\bERR\b|^E\d{4}/.test(line))) return false;
  return !isRoutine(line);
}

function kindOf(line: string): string {
  return logLineTemplate(reasonIn(line));
}

/** Whether the program has not gone on after the trace. */
function isLastTrace(above = '', first = '', later: readonly string[]): boolean {
  if (later.length === 0) return true;
  const wasHandled = [above, first].some(isRoutine) && !later.every(isRoutine);
  return later.length <= CLOSING_LINES && !wasHandled;
}
