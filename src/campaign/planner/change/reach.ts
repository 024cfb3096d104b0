// What a hunt learns of the changed functions.
import { listedPlacesOf } from '../../../core/ports/functions.js';
import { type ChangedFunction, type ChangeReach, sumOfChangeReach } from '../../../results/store/change.js';
import { episodeNumbers, episodeOf, type RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import type { RunSummary } from '../../runs/run-summary.js';

type Nemeses = RunOptions['nemeses'];

/** A function that runs in this share of the episodes needs no scenario. */
const ROUTINE_SHARE = 0.9;

/** How many episodes are kept for each function, and in all. */
const MOST_KEPT = { ofFunction: 5, all: 100 } as const;

export function isRoutine({ episodes }: ChangedFunction, reach: ChangeReach): boolean {
  return episodes > 0 && episodes >= ROUTINE_SHARE * reach.episodes;
}

/** Counts the run, and keeps those of its episodes that are a new way to a function. */
export function learnReach(state: HuntState, { changed, options, yields }: RunSummary): void {
  const reach = changed && sumOfChangeReach([state.changed, changed]);
  if (!reach) return;
  state.changed = reach;
  const rare = new Set(reach.functions.filter((each) => !isRoutine(each, reach)).map(({ name }) => name));
  const kept = state.reachedChange ?? [];
  for (const [index, names] of changed.byEpisode.entries()) {
    const episode = episodeNumbers(options)[index] ?? 0;
    const nemeses = withoutAims(options.nemeses.filter((each) => episodeOf(each) === episode));
    const functions = names.filter((name) => {
      const others = kept.filter((each) => each.functions.includes(name));
      const isNew = others.every((each) => outlineOf(each.options.nemeses) !== outlineOf(nemeses));
      return rare.has(name) && isNew && others.length < MOST_KEPT.ofFunction;
    });
    // A variation of a failing episode would find the same failure again.
    if (functions.length > 0 && !yields?.episodes[index]?.failures.length && kept.length < MOST_KEPT.all)
      kept.push({ options: { ...options, nemeses }, functions });
  }
  state.reachedChange = kept;
}

/** Leaves out the pauses at changed functions. A crash there may be why a function ran, so it only loses its place. */
function withoutAims(nemeses: Nemeses): Nemeses {
  const pauses = nemeses.filter(({ name, options }) => name === 'stall' && listedPlacesOf(options.at));
  return nemeses
    .filter((each) => !pauses.includes(each) && !(pauses.length > 0 && /^(hold|stall)$/.test(String(each.options.cue))))
    .map((each) => {
      const { at, ...options } = each.options;
      return listedPlacesOf(at) ? { ...each, options } : each;
    });
}

/** The same for episodes that differ only in their times and their data-loss checks. */
function outlineOf(nemeses: Nemeses): string {
  const faults = nemeses.filter(({ options }) => options.after !== 'episode');
  return faults.map(({ name, options: { after, until, cue } }) => [name, after, until, cue].join()).join(' ');
}
