import { DEADLINE_CHECK_MASK, type Deadline, type DeadlineCheck } from '../budget/deadline.js';
import { sortedBy } from '../budget/interruptible-sort.js';
import { type Model, NEVER } from '../model.js';
import { type Decision, decide } from '../partition-decider.js';
import { type PartitionHistory, truncate } from '../partition-history.js';

export interface FailingReturn {
  /** Rank of the return that made the history illegal. */
  readonly rank: number;
  /** A linearization of everything before that return. */
  readonly before: readonly number[] | undefined;
}

/**
 * Finds the return that made the history illegal. Bisection works, because every prefix of a linearizable history is
 * linearizable. The first guess comes from the hints in `decision`. Returns `undefined` if time runs out.
 */
export function firstFailure<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: PartitionHistory<Input, Output>,
  decision: Decision & { readonly verdict: 'illegal' },
  deadline: Deadline,
): FailingReturn | undefined {
  const returns = returnsInOrder(history, deadline.pulse);
  const judge = (index: number) => {
    const { history: prefix, members } = truncate(history, returns[index] as number, deadline.pulse);
    const judged = decide(model, prefix, deadline);
    return judged?.verdict === 'legal'
      ? { legal: true, order: judged.order.map((op) => members[op] as number) }
      : judged && { legal: false, order: undefined };
  };
  /** The longest prefix known to be legal, and the shortest known to be illegal. −1 is the empty prefix. */
  let legal = decision.reached === undefined ? -1 : returns.indexOf(decision.reached) - 1;
  let order: readonly number[] | undefined;
  let illegal = returns.length - 1;
  if (decision.failedAt !== undefined) {
    illegal = returns.indexOf(decision.failedAt);
    legal = illegal - 1;
  } else if (decision.core || decision.suspect !== undefined) {
    // Try the last return in the core first: it is nearly always the failing return. The exception is a core that
    // relies on the result of an operation that was still in flight at the failing return.
    const last = returns.indexOf(
      decision.suspect ??
        (decision.core ?? []).reduce((latest, op) => Math.max(latest, history.returnRank[op] as number), -1),
    );
    const judged = last < 0 ? undefined : judge(last);
    if (judged?.legal) legal = last;
    else if (judged) illegal = last;
  }
  // Try the most likely prefixes first, then step back in growing strides, and finally bisect.
  for (let step = 1; illegal - legal > 1; ) {
    const low: number = legal;
    const middle =
      decision.reached !== undefined && step === 1 ? low + 1 : Math.max(illegal - step, (low + illegal) >> 1);
    step *= 4;
    const judged = judge(middle);
    if (judged === undefined) return undefined;
    if (judged.legal) {
      legal = middle;
      order = judged.order;
    } else illegal = middle;
  }
  if (order === undefined) order = legal < 0 ? [] : judge(legal)?.order;
  return { rank: returns[illegal] as number, before: order };
}

/** The ranks of all returns, in ascending order. */
function returnsInOrder({ size, returnRank }: PartitionHistory, pulse: DeadlineCheck): Int32Array {
  const ranks: number[] = [];
  for (let op = 0; op < size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    if (returnRank[op] !== NEVER) ranks.push(returnRank[op] as number);
  }
  return sortedBy(Int32Array.from(ranks), (left, right) => left - right, pulse);
}
