import { type MonitoredHistory, type MonitorResult, NEVER } from '../model.js';
import type { Scalar, StackInput } from '../models/operations.js';
import {
  ContainerOperationKind,
  containerOf,
  crashedRemovalsBefore,
  type MatchedContainer,
  withLostValue,
  withoutValues,
} from './container.js';
import { placeEmptyAnswers } from './empty-answers.js';
import { deadlinesOf, type PopDeadline } from './stack-deadlines.js';
import { linearizeByNesting } from './stack-nesting.js';

const ALGORITHM = 'stack monitor';

type StackHistory = MonitoredHistory<StackInput, Scalar>;

/**
 * Decides stacks with unique values, in O(n log n); see {@link linearizeByNesting}. Returns `undefined` if a value is pushed twice.
 *
 * Pushes that never returned and whose values were never popped are assumed to have had no effect. Each pop that never
 * returned may have removed a value that no other operation popped. Each such value has a deadline: the time by which a
 * value surely below it was popped, or the stack was empty. The pops are matched with the values, earliest deadline
 * first.
 *
 * - If the pops cannot meet the deadlines, or if the history is illegal even without these values, it is illegal.
 * - If the matching gives a linearization, the history is legal.
 * - Otherwise, which is rare, the result is `undefined`.
 */
export function stackMonitor(history: StackHistory): MonitorResult | undefined {
  const container = containerOf(history, 'push', ALGORITHM);
  if (container === undefined || 'verdict' in container) return container;
  if (container.crashedRemovals.length === 0) return judge(history, container);
  // Treat a value as lost if the pop matched with it was called after the value's deadline. A pop with an unknown
  // result must then have taken the value.
  let matched: MatchedContainer = container;
  for (const { value, rank } of deadlinesOf(history, container)) {
    const removal = container.partner[value] as number;
    if ((history.callRank[removal] as number) > rank) matched = withLostValue(history, matched, value);
  }
  const deadlines = deadlinesOf(history, matched).filter(({ value }) => (matched.partner[value] as number) < 0);
  const missed = match(history, matched, deadlines);
  if (missed) {
    const core = [...new Set(missed.flatMap(({ value, witnesses }) => [value, ...witnesses]))];
    return { verdict: 'illegal', algorithm: ALGORITHM, core };
  }
  const judged = judge(history, matched);
  if (judged.verdict === 'legal') return judged;
  const without = judge(history, withoutValues(matched, [...matched.lost, ...matched.possiblyRemoved]));
  return without.verdict === 'illegal' ? without : undefined;
}

/** Decides a history in which the removal of every removed value is known. */
function judge(history: StackHistory, container: MatchedContainer): MonitorResult {
  const answers = placeEmptyAnswers(history, container);
  if ('answer' in answers) return illegal(container, answers.inside, [answers.answer]);
  const order = linearizeByNesting(history, container, answers);
  if ('crossing' in order) return illegal(container, order.crossing, []);
  return { verdict: 'legal', algorithm: ALGORITHM, order };
}

function illegal(
  { kinds, partner }: MatchedContainer,
  values: readonly number[],
  answers: readonly number[],
): MonitorResult {
  const core = [...values, ...answers];
  for (const op of values) {
    const removal = partner[op] as number;
    if (kinds[removal] === ContainerOperationKind.removal) core.push(removal);
  }
  return { verdict: 'illegal', algorithm: ALGORITHM, core };
}

/**
 * Matches the lost values with the pops that never returned: the earliest deadline gets the earliest call. If this
 * fails, returns values that cannot all meet their deadlines: they outnumber the pops called in time by one.
 */
function match(
  history: StackHistory,
  container: MatchedContainer,
  deadlines: readonly PopDeadline[],
): readonly PopDeadline[] | undefined {
  const { callRank } = history;
  const { crashedRemovals, partner } = container;
  const urgent = [...deadlines].sort((left, right) => left.rank - right.rank);
  for (let index = 0; index < urgent.length; index++) {
    const { rank, value } = urgent[index] as PopDeadline;
    const removal = crashedRemovals[index];
    if (removal === undefined || (callRank[removal] as number) > rank) {
      if (rank === NEVER) return undefined;
      return urgent.slice(0, crashedRemovalsBefore(history, container, rank) + 1);
    }
    partner[value] = removal;
    partner[removal] = value;
  }
  return undefined;
}
