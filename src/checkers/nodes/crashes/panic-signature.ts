import { signalIn } from '../../../core/history/crash-words.js';
import { failedFramesOf, sourceKeyOf } from '../../../core/history/failed-frames.js';
import { isRuntimeError } from '../../../core/history/runtime-errors.js';
import { sanitizerReportIn } from '../../../core/history/sanitizer-reports.js';
import { logLineTemplate } from '../../../core/history/signs.js';
import type { Frame } from '../../../core/history/stack-frames.js';
import { bareMessageOf, briefSignatureOf, type Crash, failedConditionIn, firstWords } from './brief-crash-signature.js';

/** What the crash says of itself. */
interface Message {
  readonly text: string;
  /**
   * Whether the name needs a line, because other statements fail with the same words. `if-stable`: only if the line can
   * be counted from the start of its function.
   */
  readonly needsLine: boolean | 'if-stable';
}

const RUST_HEADING = /^thread '.*? panicked at (\S+:\d+:\d+: ?|')|', \S+:\d+:\d+$/g;
const RUST_COMPARISON = /^assertion (?:failed: )?`\(?(left \S+ right)\)?`(?: failed)?(?:: (.*))?/;
const RUST_UNWRAP = /^called `\w+::(\w+)\(\)` on an? `(\w+)` value(?:: (.*))?/;

/** Many of a Rust program's files have these names. */
const RUST_ROOT = /([^/]+?)(?:-\d+\.\d[^/]*)?\/(?:src\/)?((?:mod|lib)\.rs)$/;

/** Messages that say only that something has failed. */
const STOCK_WORDS =
  /^((Assertion\w*|Illegal(State|Argument)Exception|(Runtime)?(Exception|Error)|ERR_ASSERTION|assert(ion)?|check|invariant|fail(ed|ure)|violat(ed|ion)|explicit|panic|internal|entered|unreachable|code|not|yet|implemented|impossible|unexpected|bug)( |$))*$/i;

/** Conditions that one function often asserts several times: `0`, `rv == 0`. */
const STOCK_CONDITION = /^!?(0|false|r[cv]?|re[st]|result|err|ok|status)( ?[=!>]= ?(0|-1)|\.(is_)?ok\(\))?$/;

const MOST_WORDS = 16;

/**
 * Names the panic of a known runtime by its innermost cause and the innermost function of the program's own code. Stored
 * bugs may have this name for any crash.
 */
export function panicSignatureOf(crash: Crash): string | undefined {
  const frames = failedFramesOf(crash);
  const message = frames[0] && messageAt(frames[0], crash);
  if (!message) return briefSignatureOf(crash);
  // After one panic under a lock, every other user of the lock panics.
  if (/\bPoisonError\b/.test(crash.reason ?? '')) return 'a poisoned lock';
  const names = frames.map((frame) => nameOf(frame, message, crash));
  return [[...new Set(names)].sort().join(' and '), message.text].filter(Boolean).join(': ');
}

export function framesOfPanicToLocate(crash: Crash): Frame[] {
  return failedFramesOf(crash).filter((frame) => isOnlyFile(frame) || messageAt(frame, crash)?.needsLine);
}

export function isStockCondition(condition: string): boolean {
  return STOCK_CONDITION.test(condition);
}

export function isStockMessage(words: string): boolean {
  return STOCK_WORDS.test(words);
}

/** `apply`, `apply+3` for the third line below its first, or `apply:120` for that line of its file. */
function nameOf(frame: Frame, { needsLine }: Message, { functions }: Crash): string {
  const located = functions?.[sourceKeyOf(frame)];
  const file = RUST_ROOT.exec(frame.source?.file ?? '')?.slice(1);
  const name = isOnlyFile(frame) ? (located?.name ?? file?.join('/') ?? frame.name) : frame.name;
  if (located && needsLine) return `${name}+${located.linesBelow}`;
  const hasLine = needsLine === true || (needsLine && isOnlyFile(frame));
  return hasLine && frame.source ? `${name}:${frame.source.line}` : name;
}

export function isOnlyFile({ name, source }: Frame): boolean {
  return `/${source?.file}`.endsWith(`/${name}`);
}

/** Undefined if the report has no source lines, and so has nothing to add to the brief name. */
function messageAt(frame: Frame, crash: Crash): Message | undefined {
  const { log, exception } = crash;
  const sanitized = sanitizerReportIn(log);
  if (sanitized && !signalIn(sanitized.error)) return { text: sanitized.error, needsLine: true };
  const trace = crash.reason === log[0] ? log : [];
  const cause = exception?.[0] ?? trace.findLast((line) => line.startsWith('Caused by: '));
  const reason = cause?.replace(/^(Caused by: )?(\w+\.)*/, '') ?? crash.reason;
  if (reason === undefined) return undefined;
  const ofRust = reason.replace(RUST_HEADING, '');
  if (!frame.source && !cause && ofRust === reason) return undefined;
  const [, comparison, remark = ''] = RUST_COMPARISON.exec(ofRust) ?? [];
  if (comparison) return { text: `${comparison} ${firstClause(remark)}`.trim(), needsLine: true };
  const [, call, value, error = ''] = RUST_UNWRAP.exec(ofRust) ?? [];
  if (call) {
    const kind = /\bkind: (\w+)/.exec(error)?.[1] ?? /^\w*/.exec(error)?.[0] ?? '';
    return { text: `${call} of ${value} ${firstWords(kind)}`.trim(), needsLine: true };
  }
  const condition =
    failedConditionIn(reason) ??
    /^assertion failed: (.+)/.exec(ofRust === reason ? '' : ofRust)?.[1] ??
    (reason === 'AssertionError' ? /^ {4}assert (.+)/.exec(log[frame.at + 1] ?? '')?.[1] : undefined);
  if (condition) return { text: condition, needsLine: isStockCondition(condition) };
  const said = bareMessageOf(ofRust);
  if (said === undefined) return undefined;
  if (isRuntimeError(reason)) return { text: firstWords(said), needsLine: 'if-stable' };
  const text = firstClause(said);
  return { text, needsLine: isStockMessage(text) };
}

/** The first words, and the rest of the clause that they end in. What follows is often data, or a wrapped error. */
function firstClause(message: string): string {
  const first = firstWords(message);
  const clause = logLineTemplate(/^(\S+: )?[^:=([{/]*/.exec(message.trim())?.[0] ?? '', MOST_WORDS);
  return clause.length > first.length ? clause : first;
}
