import { Deadline } from '../../linearizability-checker/budget/deadline.js';
import { check, type Model, type Operation } from '../../linearizability-checker/index.js';
import type { KeyViolation } from './result.js';

/** An update whose second execution makes the history of its key linearizable. */
export interface SecondExecution<Recorded> {
  readonly update: Recorded;
  /** Whether it must have come after the update's answer. If not, a retry by the client can have caused it. */
  readonly isLate: boolean;
}

/** Each candidate costs one check of the key, so a key that is hard to check gets few. */
const CANDIDATES = { least: 4, most: 64, totalWork: 100_000 } as const;

/**
 * Looks for one update that would explain a violation if the system had executed it twice. It checks the key's history
 * again, with a copy of the update whose result is unknown.
 *
 * @param violation its `all` must reach back to the start of the history
 * @param states how many configurations the first check visited
 */
export function explainingSecondExecution<State, Input, Output, Recorded extends Operation<Input, Output>>(
  model: Model<State, Input, Output>,
  violation: KeyViolation<Recorded>,
  { states, timeoutMs }: { readonly states: number; readonly timeoutMs: number },
): SecondExecution<Recorded> | undefined {
  const { all } = violation;
  const deadline = new Deadline(timeoutMs);
  const explains = (copy: Operation<Input, Output>): boolean =>
    !deadline.passed() &&
    check(model, [...all, copy], { timeoutMs: deadline.leftMs(), explain: 0 }).verdict === 'legal';
  const { least, most, totalWork } = CANDIDATES;
  const affordable = Math.min(most, Math.max(least, Math.floor(totalWork / (all.length + states))));
  let late: Recorded | undefined;
  for (const update of candidates(model, violation).slice(0, affordable)) {
    const { input, call, return: returned } = update;
    if (!explains({ input, call })) continue;
    if (returned === undefined || explains({ input, call, return: returned })) return { update, isLate: false };
    late ??= update;
  }
  return late && { update: late, isLate: true };
}

/** The updates that began before the violation: first those of its story, then the others, the latest first. */
function candidates<State, Input, Output, Recorded extends Operation<Input, Output>>(
  model: Model<State, Input, Output>,
  { all, forced, origins }: KeyViolation<Recorded>,
): Recorded[] {
  const provenUs = forced.reduce((latest, each) => Math.max(latest, each.return ?? each.call), 0);
  const latestFirst = (operations: readonly Recorded[]): Recorded[] =>
    operations
      // The result is ignored: a compare-and-set that reports a mismatch may have succeeded the first time.
      .filter(({ input, call }) => call <= provenUs && !model.readOnly?.(input, undefined))
      .sort((left, right) => right.call - left.call);
  const isBlind = ({ input }: Recorded): boolean => model.blind?.(input, undefined) === true;
  const told = latestFirst([...forced, ...origins]);
  const inputs = new Set(told.map(({ input }) => JSON.stringify(input)));
  // An update that overwrites the object can explain only a value that the story has.
  const others = latestFirst(all).filter((each) => !isBlind(each) || inputs.has(JSON.stringify(each.input)));
  return [...new Set([...told, ...others])];
}
