import type { UnorderedHistory } from '../../checkers/importers/importer.js';
import { allMarked, type CheckResult } from '../../core/contracts/checker.js';
import type { IsolationLevel } from '../../core/contracts/isolation.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isTransactional, type ModelName } from './history-models.js';

// What a history of completions alone can show. Its operations all count as concurrent, so a violation is real, but the
// absence of one proves only a guarantee that says nothing about time.

const TIMELESS_MODELS: readonly ModelName[] = ['bank-totals', 'long-fork', 'unique-ids'];
/** Models that need to know which operations have the same client, or what each request was. */
const NEED_INVOCATIONS: readonly ModelName[] = ['mutex', 'reentrant-lock', 'fenced-lock', 'kafka', 'echo'];
const ORDERED_LEVELS: readonly IsolationLevel[] = ['strong-session-serializable', 'strict-serializable'];

const NO_ORDER = 'The history has no invocations, so only what needs no order in time was checked.';

/** @throws AssayError `bad-file` if nothing of the model can be checked without invocations */
export function requireCheckableUnordered(file: string, model: ModelName): void {
  if (!NEED_INVOCATIONS.includes(model)) return;
  throw new AssayError(
    'bad-file',
    `${file} has completions alone, but the model ${model} needs the invocations too`,
    'Record each operation twice: with the type "invoke" when it begins, and with "ok", "fail" or "info" when it ends.',
  );
}

/** The strongest part of an isolation level that needs no order in time. */
export function timelessLevel(level: IsolationLevel = 'strict-serializable'): IsolationLevel {
  return ORDERED_LEVELS.includes(level) ? 'serializable' : level;
}

/** How to read the explanations. */
export function unorderedNote(model: ModelName): string {
  const example = isTransactional(model) ? '"T12" is transaction 12' : '"process 12" and "0.012 s" are operation 12';
  return `the records are completions alone: all operations count as concurrent, and ${example} of the file`;
}

/** Says what was not checked, and takes back a verdict that the history cannot support. */
export function withoutOrder(
  result: CheckResult,
  { withoutRequest }: UnorderedHistory,
  model: ModelName,
  isolation: IsolationLevel = 'strict-serializable',
): CheckResult {
  if (withoutRequest !== undefined) {
    const gap = `Undecided: the history has no invocations, and line ${withoutRequest.line} does not say what was requested. Record the invocations. Without such operations:`;
    const summary = `${gap} ${result.summary}`;
    return { ...plain(result), verdict: 'unknown', summary, ...allMarked(result, 'incomplete-record') };
  }
  const isTimeless = isTransactional(model) ? timelessLevel(isolation) === isolation : TIMELESS_MODELS.includes(model);
  if (result.verdict !== 'valid' || isTimeless) return { ...result, summary: `${result.summary} ${NO_ORDER}` };
  const summary = isTransactional(model)
    ? `${result.summary} ${NO_ORDER} To check ${isolation}, record the invocations. If this suffices, pass --isolation serializable.`
    : `${NO_ORDER} That showed no violation, but ${model} depends on the order. Record the invocations.`;
  return { ...plain(result), verdict: 'unknown', summary };
}

function plain({ caveat: _, ...result }: CheckResult): CheckResult {
  return result;
}
