import type { Deadline } from '../budget/deadline.js';
import { unlessOutOfBudget } from '../budget/out-of-budget.js';
import type { Model } from '../model.js';
import { GuaranteeDecider } from './guarantee-decider.js';
import type { Guarantee } from './guarantees.js';
import { restrictHistory, type SessionHistory } from './sessions.js';
import type { Decision } from './version-order.js';

/** Indices of operations in the history, in the order of their calls. */
export interface SmallContradiction {
  /** Operations whose results, or whose effects, contradict the guarantee. */
  readonly answers: readonly number[];
  /** Whether it was proved that no smaller set of them is a contradiction. */
  readonly minimal: boolean;
  /**
   * The {@link answers}, and the updates that wrote the values which they returned. Those updates need not have been
   * acknowledged.
   */
  readonly operations: readonly number[];
}

/** Number of configurations for one test. */
const EFFORT = 20_000;
/** If no contradiction is known to start from, histories with more returned operations than this are not reduced. */
const LARGEST_START = 400;

/**
 * Finds a small set of operations whose results violate the guarantee, whatever the outcome of the others. An operation
 * outside the set was called, but may have taken effect or not.
 *
 * @param found a known contradiction, if any
 */
export function reduceContradiction<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: SessionHistory<Input, Output>,
  guarantee: Guarantee,
  found: readonly number[],
  deadline: Deadline,
): SmallContradiction {
  const updates: number[] = [];
  const certain: number[] = [];
  for (let op = 0; op < history.size; op++) {
    if (!model.readOnly?.(history.inputs[op] as Input, history.outputs[op])) updates.push(op);
    if (history.returned[op] === 1) certain.push(op);
  }
  /**
   * Decides the history as if only the `kept` operations had a known outcome. Also returns the operations that it
   * considered.
   */
  const judge = (kept: readonly number[]): { readonly decision: Decision | undefined; readonly chosen: number[] } => {
    const members = new Set(kept);
    const keys = new Set(kept.map((op) => history.key[op]));
    const around = updates.filter((op) => keys.has(history.key[op]));
    const chosen = [...new Set([...kept, ...around])].sort((left, right) => left - right);
    const released = restrictHistory(history, chosen, (op) => members.has(op));
    const decider = new GuaranteeDecider(model, released, guarantee);
    const decision = unlessOutOfBudget(() => decider.byVersions(deadline) ?? decider.bySearch(EFFORT, deadline));
    return { decision, chosen };
  };
  const contradicts = (kept: readonly number[]) => judge(kept).decision?.verdict === 'violated';
  const told = (answers: readonly number[], minimal: boolean): SmallContradiction => {
    const { decision, chosen } = judge(answers);
    const shown = decision?.verdict === 'violated' ? decision.operations.map((op) => chosen[op] as number) : [];
    const operations = [...new Set([...answers, ...shown])].sort((left, right) => left - right);
    return { answers, minimal, operations };
  };

  const returned = found.filter((op) => history.returned[op] === 1).sort((left, right) => left - right);
  let kept = returned;
  if (returned.length === 0 || !contradicts(returned)) {
    if (certain.length > LARGEST_START) return { answers: returned, minimal: false, operations: returned };
    kept = certain;
  }
  for (let chunk = Math.max(1, kept.length >> 1); ; ) {
    let released = false;
    for (let start = 0; start < kept.length; ) {
      if (deadline.passed()) return { answers: kept, minimal: false, operations: kept };
      const rest = [...kept.slice(0, start), ...kept.slice(start + chunk)];
      if (rest.length > 0 && contradicts(rest)) {
        kept = rest;
        released = true;
      } else start += chunk;
    }
    if (chunk > 1) chunk >>= 1;
    else if (!released) return told(kept, !deadline.passed());
  }
}
