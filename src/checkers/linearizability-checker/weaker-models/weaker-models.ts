import { appendTo } from '../append-to.js';
import { DEADLINE_CHECK_MASK, Deadline, type DeadlineCheck } from '../budget/deadline.js';
import { indexArray, sortedBy } from '../budget/interruptible-sort.js';
import { OutOfBudget } from '../budget/out-of-budget.js';
import type { Model, Operation } from '../model.js';
import { capitalized } from './describe-violation.js';
import type { WeakerModel } from './guarantees.js';
import { MODELS_TO_CHECK, WeakerModelJudge } from './judge.js';
import type { WeakerModelResult } from './result.js';

export interface WeakerModelsOptions {
  /** Time limit in milliseconds. After it, undecided models are `unknown`. Default: no limit except memory. */
  readonly timeoutMs?: number;
  /** A monotonic clock in milliseconds. Default: `performance.now`. */
  readonly now?: () => number;
}

/**
 * Determines which consistency models weaker than linearizability a history satisfies. Its operations need their
 * `process`. See {@link WeakerModel} for the definitions.
 *
 * The results have a fixed order: sequential consistency over all keys and of each key, read your writes, monotonic
 * reads, monotonic writes, writes follow reads. They never contradict each other: if sequential consistency holds,
 * nothing weaker is violated.
 *
 * @example
 * const stale = weakerModels(casRegister(), [
 *   { process: 0, input: { f: 'write', value: 1 }, call: 0, return: 10 },
 *   { process: 1, input: { f: 'read' }, output: null, call: 20, return: 30 },
 * ]);
 * stale.every(({ verdict }) => verdict === 'holds'); // the read is stale, but no process sees itself go back
 */
export function weakerModels<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: WeakerModelsOptions = {},
): WeakerModelResult[] {
  const deadline = new Deadline(options.timeoutMs ?? Number.POSITIVE_INFINITY, options.now);
  try {
    return judged(model, operations, deadline);
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    return MODELS_TO_CHECK.map((question) => ({ ...question, verdict: 'unknown', reason: OUT_OF_TIME }));
  }
}

const OUT_OF_TIME = 'neither a valid order of the operations nor a contradiction was found within the time allowed';

function judged<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  deadline: Deadline,
): WeakerModelResult[] {
  const overlap = overlapping(operations, deadline.pulse);
  if (overlap !== undefined)
    return MODELS_TO_CHECK.map((question) => ({ ...question, verdict: 'unknown', reason: overlap }));
  const withoutProcess = operations.filter(({ process }) => process === undefined).length;
  const judge = new WeakerModelJudge(model, operations, deadline);
  return judge.results().map((result) => {
    if (result.verdict !== 'holds' || withoutProcess === 0) return result;
    const { model: name, scope } = result;
    const reason = `the history does not say which process called ${withoutProcess} of its ${operations.length} operations`;
    return { model: name, scope, verdict: 'unknown', reason };
  });
}

/** Describes each model in one line: `Monotonic reads: violated (process 2: read() = 5, then read() = 4; …)`. */
export function describeWeakerModels(results: readonly WeakerModelResult[]): string[] {
  return results.map(({ model, scope, verdict, reason }) => {
    const where = model === 'sequential consistency' ? ` (${scope})` : '';
    return `${capitalized(model)}${where}: ${verdict}; ${reason}.`;
  });
}

/** If operations of one process overlap, so that they have no session order, returns a sentence that says so. */
function overlapping(operations: readonly Operation<unknown, unknown>[], pulse: DeadlineCheck): string | undefined {
  const byProcess = new Map<number, Operation<unknown, unknown>[]>();
  for (let index = 0; index < operations.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const operation = operations[index] as Operation<unknown, unknown>;
    if (operation.process === undefined) continue;
    appendTo(byProcess, operation.process, operation);
  }
  for (const [process, mine] of byProcess) {
    pulse();
    const end = ({ return: returned = Number.POSITIVE_INFINITY }: Operation<unknown, unknown>) => returned;
    const at = (index: number) => mine[index] as Operation<unknown, unknown>;
    const inCallOrder = (left: number, right: number) => {
      const [a, b] = [at(left), at(right)];
      return a.call - b.call || (end(a) === end(b) ? 0 : end(a) < end(b) ? -1 : 1);
    };
    let busyUntil = Number.NEGATIVE_INFINITY;
    for (const index of sortedBy(indexArray(mine.length), inCallOrder, pulse)) {
      const operation = at(index);
      if (operation.call < busyUntil) {
        return `process ${process} has two operations outstanding at ${operation.call}, so its operations have no order`;
      }
      if (operation.return !== undefined) busyUntil = operation.return;
    }
  }
  return undefined;
}
