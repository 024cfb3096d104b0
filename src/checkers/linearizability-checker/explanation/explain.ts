import { DEADLINE_CHECK_MASK, type Deadline, type DeadlineCheck } from '../budget/deadline.js';
import { unlessOutOfBudget } from '../budget/out-of-budget.js';
import { type Model, NEVER } from '../model.js';
import type { Decision } from '../partition-decider.js';
import { type PartitionHistory, truncate } from '../partition-history.js';
import type { Explanation } from './explanation.js';
import { firstFailure } from './first-failure.js';
import { smallContradiction } from './small-contradiction.js';

/** The share of the remaining time that each step of an explanation may use. */
const SHARE = 0.5;
/**
 * Explains why a history is illegal: finds a small set of operations that cannot all have had their recorded results.
 * Operations outside the set count as called, with an unknown outcome. So the set has not only the surprising result,
 * but also the earlier operations that force the state. It is minimal: if the outcome of any one of its operations were
 * unknown too, the history would be legal.
 *
 * (Deleting the other operations would explain nothing: without the write of 1, a read of 1 is illegal by itself.)
 */
export function explain<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: PartitionHistory<Input, Output>,
  decision: Decision & { readonly verdict: 'illegal' },
  deadline: Deadline,
): Explanation {
  const failure = unlessOutOfBudget(() => firstFailure(model, history, decision, deadline.part(SHARE)));
  const part = failure && unlessOutOfBudget(() => truncate(history, failure.rank, deadline.pulse));
  if (failure === undefined || part === undefined)
    return { ...smallContradiction(model, history, decision.core, deadline) };
  const { rank, before } = failure;
  const { history: failing, members } = part;
  // Use the core only if none of its operations returned after the failing return. The results of such operations were
  // not known yet, so they cannot explain this failure.
  const core = decision.core?.every((op) => endedBy(history, op, rank)) ? decision.core : undefined;
  const inPart = model.answersKept ? undefined : core?.map((op) => members.indexOf(op));
  const found = model.answersKept
    ? smallContradiction(model, history, decision.core, deadline)
    : smallContradiction(model, failing, inPart, deadline);
  const prefix = before && unlessOutOfBudget(() => prefixOf(model, history, before, rank, deadline.pulse));
  const back = (op: number) => (model.answersKept ? op : (members[op] as number));
  return {
    operations: found.operations.map(back),
    minimal: found.minimal,
    ...(found.since !== undefined && { since: back(found.since) }),
    origins: found.origins.map(back),
    failedAt: history.returnRank.indexOf(rank),
    ...(prefix && { prefix }),
  };
}

function prefixOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: PartitionHistory<Input, Output>,
  order: readonly number[],
  end: number,
  pulse: DeadlineCheck,
): { readonly order: readonly number[]; readonly state: unknown } {
  let { init: state } = model;
  for (let index = 0; index < order.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const op = order[index] as number;
    // Ignore the result of an operation that was still in flight at `end`: it was not known yet.
    const output = (history.returnRank[op] as number) < end ? history.outputs[op] : undefined;
    state = model.step(state, history.inputs[op] as Input, output) as State;
  }
  return { order, state };
}

function endedBy<Input, Output>(history: PartitionHistory<Input, Output>, op: number, rank: number): boolean {
  return (history.returnRank[op] as number) <= rank || history.returnRank[op] === NEVER;
}
