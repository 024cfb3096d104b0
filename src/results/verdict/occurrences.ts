import { isEachPlaceDistinct } from '../../checkers/nodes/crashes/crashes.js';
import type { CampaignRecord, FoundFailure } from '../store/campaign-record.js';
import type { FailureOccurrence } from '../store/occurrences.js';
import { type FailureId, nameOf, sameFailure } from './failure.js';
import { sumOfCounts, triggerOf, USUAL_SHARE, usuallyCameWith } from './triggers.js';

// One bug may break several rules, at other nodes and seconds apart. Only many runs can tell that from a second bug.

type Search = Pick<CampaignRecord, 'failures' | 'sightings'>;

/** Joins the occurrences of the same failure. */
export function sumOfOccurrences(all: readonly FailureOccurrence[]): FailureOccurrence[] {
  const sums: FailureOccurrence[] = [];
  for (const seen of all) {
    const index = sums.findIndex((each) => sameFailure(each, seen) && sameFailure(seen, each));
    const sum = sums[index];
    if (sum === undefined) sums.push(seen);
    else
      sums[index] = {
        ...sum,
        ...sumOfCounts([sum, seen]),
        runs: sum.runs + seen.runs,
        beside: sum.beside.filter((name) => seen.beside.includes(name)),
        behind: sum.behind.filter((name) => seen.behind.includes(name)),
        atOnce: sum.atOnce.filter((name) => seen.atOnce.includes(name)),
        ...(sum.staleFiles && { staleFiles: sharedStaleFiles(sum, seen) }),
      };
  }
  return sums;
}

/** The files whose rename a power failure had undone before both failures, in all their runs. */
export function sharedStaleFiles(one: FailureOccurrence | undefined, other: FailureOccurrence | undefined): string[] {
  return one?.staleFiles?.filter((file) => other?.staleFiles?.includes(file)) ?? [];
}

/**
 * The failure of which this one seems to be another sign: no run had it without that one, and it comes right
 * after it at the same node, or with what triggers it. Or both always follow the same undone rename.
 * A crash or an assertion is always a failure of its own.
 *
 * @param all the candidates, the first found first
 */
export function causeAmong(seen: FailureOccurrence, all: readonly FailureOccurrence[]): FailureOccurrence | undefined {
  if (isEachPlaceDistinct(seen.checker)) return undefined;
  const closenessOf = (other: FailureOccurrence): number => {
    if (sharedStaleFiles(seen, other).length > 0) return seen.times + 2;
    if (!seen.beside.includes(nameOf(other))) return 0;
    if (seen.atOnce.includes(nameOf(other))) return seen.times + 1;
    return (
      seen.triggers.find(({ name }) => name === triggerOf(other, USUAL_SHARE) && usuallyCameWith(seen, name))
        ?.closest ?? 0
    );
  };
  const [cause] = all
    .filter(
      (other, index) =>
        (other.runs > seen.runs || (other.runs === seen.runs && index < all.indexOf(seen))) && closenessOf(other) > 0,
    )
    .sort((left, right) => closenessOf(right) - closenessOf(left));
  return cause && (causeAmong(cause, all) ?? cause);
}

/** Whether a failure has a trigger that the earlier ones lacked. That is a sign of another bug. */
export function hasNewTrigger(seen: FailureOccurrence, earlier: readonly FailureOccurrence[]): boolean {
  const trigger = triggerOf(seen);
  return trigger !== undefined && earlier.length > 0 && !earlier.some((other) => usuallyCameWith(other, trigger));
}

/** Undefined unless it covers all runs of the failure. Explorations and older versions record none. */
export function occurrenceOfFailure(
  failure: FailureId & { readonly runs: number },
  { sightings: occurrences = [] }: Search,
): FailureOccurrence | undefined {
  return occurrences.find(
    (each) => sameFailure(each, failure) && sameFailure(failure, each) && each.runs >= failure.runs,
  );
}

/** A failure, and those that seem to be other signs of it. */
export interface CountedFailure {
  readonly failure: FoundFailure;
  readonly signs: readonly FoundFailure[];
}

/** Groups the failures of a search by their causes. Each is in one group. */
export function byCause(search: Search): CountedFailure[] {
  const { failures = [] } = search;
  const seen = failures.map((failure) => occurrenceOfFailure(failure, search));
  const all = seen.filter((each) => each !== undefined);
  const causes = seen.map((each) => each && causeAmong(each, all));
  return failures.flatMap((failure, index) => {
    const signs = failures.filter((_, other) => causes[other] !== undefined && causes[other] === seen[index]);
    return causes[index] ? [] : [{ failure, signs }];
  });
}
