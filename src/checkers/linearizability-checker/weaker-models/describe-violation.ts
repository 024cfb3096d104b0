import { appendTo } from '../append-to.js';
import type { Model, Operation } from '../model.js';
import type { SmallContradiction } from './small-contradiction.js';

/** Maximum number of operations that a sentence lists. */
const MOST_NAMED = 8;
/** Longer descriptions are shortened in the middle, because the beginning and the end of a list say most. */
const LONGEST_DESCRIPTION = 100;

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * Picks the few operations of a contradiction that a reader needs. A long contradiction mostly consists of the updates
 * that lead from one version to another, so only its `answers` are kept: the operations whose results conflict. If even
 * those are too many, the first and the last ones are kept.
 */
export function essentialOperations({ operations, answers }: SmallContradiction): readonly number[] {
  if (operations.length <= MOST_NAMED) return operations;
  return answers.length <= MOST_NAMED ? answers : [...answers.slice(0, 2), ...answers.slice(2 - MOST_NAMED)];
}

/**
 * Describes the operations that contradict a model, by process: `process 3: write(5), then read() = 4; process 1: …`.
 *
 * @param chosen indices of operations, in the order of their calls
 * @param others number of further operations in the contradiction
 */
export function describeViolation<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  chosen: readonly number[],
  others: number,
  because: string | undefined,
): string {
  if (chosen.length === 0) return 'no order of the operations explains the answers (Assay searched all orders)';
  const keyOf = (index: number) => model.partition?.((operations[index] as Operation<Input, Output>).input) ?? '';
  const severalKeys = new Set(chosen.map(keyOf)).size > 1;
  const byProcess = new Map<string, string[]>();
  for (const index of chosen) {
    const operation = operations[index] as Operation<Input, Output>;
    const process = operation.process === undefined ? 'some process' : `process ${operation.process}`;
    const key = JSON.stringify(keyOf(index));
    const text = show(model, operation);
    appendTo(
      byProcess,
      process,
      severalKeys && !text.includes(key)
        ? `${shortened(text)} ${keyOf(index) === '' ? 'without a key' : `on ${key}`}`
        : shortened(text),
    );
  }
  const sessions = [...byProcess].map(([process, steps]) => `${process}: ${steps.join(', then ')}`);
  if (others > 0) sessions.push(`${others} more ${others === 1 ? 'operation is' : 'operations are'} not shown`);
  return `${sessions.join('; ')}; ${because ?? 'no order of the updates explains these results'}`;
}

function shortened(text: string): string {
  if (text.length <= LONGEST_DESCRIPTION) return text;
  return `${text.slice(0, LONGEST_DESCRIPTION / 2)} … ${text.slice(-LONGEST_DESCRIPTION / 2)}`;
}

function show<State, Input, Output>(
  model: Model<State, Input, Output>,
  { input, output, return: returned }: Operation<Input, Output>,
): string {
  const answer = returned === undefined ? undefined : output;
  if (model.describe) return model.describe(input, answer);
  return answer === undefined ? JSON.stringify(input) : `${JSON.stringify(input)} = ${JSON.stringify(answer)}`;
}
