import { DEADLINE_CHECK_MASK } from '../budget/deadline.js';
import { type ContainerHistory, ContainerOperationKind, type MatchedContainer, removalCallRank } from './container.js';

/**
 * A removal that found the container empty, and the moment at which it takes effect: right after the event with rank
 * `gap`.
 */
export interface PlacedEmptyRemoval {
  readonly op: number;
  readonly gap: number;
}

/**
 * For each removal that found the container empty, finds a moment at which no value was surely inside. A value is
 * surely inside from the return of its insertion to the call of its removal.
 *
 * In a queue and in a stack, these removals can be decided separately from all other operations. Take any
 * linearization, and a moment at which no value is surely inside. Each value that the linearization has inside at that
 * moment can be inserted later, or removed earlier, so that the container is empty then. This breaks nothing else.
 * (Henzinger, Sezgin & Vafeiadis, CONCUR 2013, the "empty" violation.)
 *
 * @returns the operations in the order of their moments; or one that has no such moment, with insertions whose values
 * were inside during its whole interval
 */
export function placeEmptyAnswers(
  history: ContainerHistory,
  container: MatchedContainer,
): PlacedEmptyRemoval[] | { readonly answer: number; readonly inside: readonly number[] } {
  const { callRank, returnRank } = history;
  const { kinds, partner, events, emptyAnswers } = container;
  if (emptyAnswers.length === 0) return [];
  const placed: PlacedEmptyRemoval[] = [];
  let waiting: number[] = [];
  let inside = 0;
  for (let index = 0; index < events.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) history.pulse();
    const event = events[index] as number;
    const op = event >> 1;
    const kind = kinds[op];
    const returns = (event & 1) === 1;
    const rank = (returns ? returnRank[op] : callRank[op]) as number;
    if (kind === ContainerOperationKind.insertion) {
      if (returns && removalCallRank(history, container, op) > rank) inside++;
    } else if (kind === ContainerOperationKind.emptyAnswer) {
      if (!returns) waiting.push(op);
      else if (waiting.includes(op)) return { answer: op, inside: filling(history, container, op) };
    } else if (!returns && (partner[op] as number) >= 0) {
      if ((returnRank[partner[op] as number] as number) < rank) inside--;
    }
    if (inside > 0 || waiting.length === 0) continue;
    for (const answer of waiting) placed.push({ op: answer, gap: rank });
    waiting = [];
  }
  return placed;
}

/**
 * A small set of insertions whose values together kept the container non-empty during the whole interval of `answer`.
 */
function filling(history: ContainerHistory, container: MatchedContainer, answer: number): number[] {
  const { callRank, returnRank } = history;
  const { kinds, events } = container;
  const until = returnRank[answer] as number;
  const chosen: number[] = [];
  let reached = callRank[answer] as number;
  let best = -1;
  let bestEnd = reached;
  for (let index = 0; index < events.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) history.pulse();
    const event = events[index] as number;
    const op = event >> 1;
    if ((event & 1) === 0 || kinds[op] !== ContainerOperationKind.insertion) continue;
    if ((returnRank[op] as number) > reached) {
      // Of the values already inside, choose the one that stays longest. One always exists, because the container is
      // never empty during the interval.
      chosen.push(best);
      reached = bestEnd;
      if (reached >= until) return chosen;
    }
    const end = removalCallRank(history, container, op);
    if (end > bestEnd) {
      best = op;
      bestEnd = end;
    }
  }
  chosen.push(best);
  return chosen;
}
