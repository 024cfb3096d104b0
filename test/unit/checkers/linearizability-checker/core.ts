import type { Model, Operation } from '../../../../src/checkers/linearizability-checker/index.js';
import { type MonitorResult, NEVER } from '../../../../src/checkers/linearizability-checker/model.js';
import { partitionHistory } from '../../../../src/checkers/linearizability-checker/partition-history.js';
import { isLinearization } from '../../../../src/checkers/linearizability-checker/replay.js';
import type { Random } from '../../../../src/core/kernel/random.js';
import { isLinearizable } from './brute-force.js';

/**
 * Verifies a monitor's core, the operations that it names as the contradiction: they must be illegal even if the
 * outcomes of all others are unknown. (With `answersKept`, the others either happened with their results or not at
 * all.) `undefined` if the monitor does not find the history illegal.
 */
export function coreIsIllegal<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): boolean | undefined {
  const { problem, result } = monitored(model, operations);
  if (result?.verdict !== 'illegal') return undefined;
  const core = new Set(result.core.map((op) => problem.sources[op]));
  // The output is part of the input here, because the brute-force search ignores outputs of operations without a
  // return.
  const released = operations.flatMap(({ input, output, call, return: returned }, index) => {
    if (core.has(index) && returned !== undefined) return [{ input: { input, output }, call, return: returned }];
    const answer = model.answersKept && returned !== undefined ? output : undefined;
    return model.readOnly?.(input, answer) ? [] : [{ input: { input, output: answer }, call }];
  });
  if (!result.core.every((op) => op >= 0 && op < problem.size)) return false;
  return core.size === result.core.length && !isLinearizable(answered(model), released);
}

/** The result of the model's monitor for a history with one key, and how often it checked the time limit. */
export function monitored<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
) {
  const problem = partitionHistory(model, operations, Int32Array.from(operations.keys()));
  let looks = 0;
  const result = model.monitor?.({ ...problem, pulse: () => void looks++ });
  return { problem, result, looks };
}

/** The model with outputs as part of inputs. The brute-force search ignores outputs of operations without a return. */
export function answered<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<State, { input: Input; output: Output | undefined }, unknown> {
  return { name: model.name, init: model.init, step: (state, { input, output }) => model.step(state, input, output) };
}

/**
 * Compares a monitor with a search through all orders, and returns the monitor's verdict. Some operations of the
 * history lose their return but keep their result: they happened with this result or not at all. Others get a result of
 * another operation. Throws if the verdicts differ.
 */
export function judgedWithoutReturns<State, Input, Output>(
  random: Random,
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
): MonitorResult['verdict'] | undefined {
  const found = history.filter(({ output }) => output !== null && output !== undefined && random.chance(0.2));
  const claims = found.map((operation) => ({ ...operation, call: operation.call - random.int(0, 5) }));
  const operations = random.shuffle([...history, ...claims]);
  const lost = new Set(operations.filter((operation) => random.chance(0.3) || claims.includes(operation)));
  return judgedWithout(model, operations, lost);
}

/** Like {@link judgedWithoutReturns}, for a history in which these operations did not return. */
export function judgedWithout<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  lost: ReadonlySet<Operation<Input, Output>>,
): MonitorResult['verdict'] | undefined {
  const problem = partitionHistory(model, operations, Int32Array.from(operations.keys()));
  const isLost = (op: number) => lost.has(operations[problem.sources[op] as number] as Operation<Input, Output>);
  const returnRank = problem.returnRank.map((rank, op) => (isLost(op) ? NEVER : rank));
  const result = model.monitor?.({ ...problem, returnRank, pulse() {} });
  const twin = Array.from(problem.sources, (source, op) => {
    const { input, output, call, return: returned } = operations[source] as Operation<Input, Output>;
    return { input: { input, output }, call, ...(returned !== undefined && !isLost(op) && { return: returned }) };
  });
  const honest = result?.verdict !== 'legal' || isLinearization(model, { ...problem, returnRank }, result.order);
  if (result && (!honest || (result.verdict === 'legal') !== isLinearizable(answered(model), twin))) {
    throw new Error(`not ${result.verdict}: ${JSON.stringify(twin)}`);
  }
  return result?.verdict;
}
