import { isUntried } from '../../../results/store/hunt-memory.js';
import type { EpisodeSources } from '../../../results/store/sources.js';
import { isLeftOut } from '../../drawing/scenario-table.js';
import type { RunSummary, RunWithWarning } from '../../runs/run-summary.js';
import type { Search } from '../search.js';
import type { Source, WarningChooser } from '../source.js';
import { nextContinuation } from './continuations.js';

/** The source under which continuations are counted. */
export const WARNINGS_SOURCE = 'warnings';

/**
 * Continuations may cost this share of the other runs' work. A correct server may have one kind of warning in every run, so
 * a kind gets the smaller share after `triesOfKind` continuations. Only finished runs count, so this holds in the long run.
 */
const SHARES = { fresh: 0.3, triesOfKind: 6, stale: 0.05 } as const;

/** Correct servers log an unusual error in most runs. So one is followed only if its estimated cost fits into the smaller share. */
const WEAK_KIND = 'error';

/** Continues runs from the steps at which their checks have warned. */
export function continuations(search: Search): Source {
  const { episodes, drawer } = search;
  return {
    async followUp({ number }, made) {
      if (isLeftOut(WARNINGS_SOURCE, drawer.target)) return undefined;
      if (!episodes) return nextContinuation(search, number, made);
      // A run with episodes gets one continuation. That needs the pace, so the run that measures gets none.
      if (number <= episodes.opening.measuring || made.length > 1) return undefined;
      const before = await episodes.before(number);
      return nextContinuation(search, number, made, (warnings) => {
        const chosen = affordableWarning(before, warnings, (warned) => workToRepeat(made[0], warned));
        if (chosen) episodes.expectFollowUp(number, { source: WARNINGS_SOURCE, parts: namesOf(chosen.warned) });
        return chosen;
      });
    },
  };
}

/** The names under which the tally counts a continuation of this warning. */
export function namesOf({ kind, sign }: RunWithWarning): string[] {
  return sign === undefined ? [kind] : [kind, `${kind}: ${sign}`];
}

/**
 * The warning from which a run with episodes is continued: of the least tried kinds, the one that is cheapest to repeat.
 * Undefined if continuations have had their share.
 *
 * @param before the tally that the run was planned by
 * @param workOf what it takes to repeat the run up to a warning
 */
export function affordableWarning(
  before: EpisodeSources,
  all: readonly RunWithWarning[],
  workOf: (warned: RunWithWarning) => number,
): ReturnType<WarningChooser> {
  // Tries on older builds count as fractions.
  const triesOf = ({ kind }: { kind: string }): number => Math.round(before.tried[kind] ?? 0);
  // An error is new only once. All errors are one kind, so that a talkative server's do not crowd out the warnings.
  const fresh = all.filter((each) =>
    namesOf(each)
      .slice(1)
      .every((name) => isUntried(before.tried[name])),
  );
  const { [WARNINGS_SOURCE]: own, ...others } = before.bySource;
  const ownWork = own?.work ?? 0;
  const otherWork = Object.values(others).reduce((sum, { work }) => sum + work, 0);
  const isAffordable = (warned: RunWithWarning): boolean =>
    warned.kind === WEAK_KIND
      ? ownWork + workOf(warned) <= SHARES.stale * otherWork
      : ownWork <= (triesOf(warned) < SHARES.triesOfKind ? SHARES.fresh : SHARES.stale) * otherWork;
  const [warned] = fresh
    .filter(isAffordable)
    .sort((one, other) => triesOf(one) - triesOf(other) || one.atUs - other.atUs);
  return warned && { warned, turn: triesOf(warned) };
}

/** The work of the run's episodes, up to the one with the warning. */
function workToRepeat({ yields }: RunSummary, { atUs }: RunWithWarning): number {
  const episodes = yields?.episodes ?? [];
  const last = episodes.findIndex(({ endUs = Number.POSITIVE_INFINITY }) => atUs <= endUs);
  return episodes.slice(0, last < 0 ? undefined : last + 1).reduce((sum, { work }) => sum + work, 0);
}
