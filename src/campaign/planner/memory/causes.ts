import { groupBy } from '../../../core/kernel/maps.js';
import { kindsWith } from '../../../core/ports/fault-kinds.js';
import { isPlace } from '../../../core/ports/places.js';
import type { KnownFailure } from '../../../results/store/known-failures.js';
import type { TriggerCounts } from '../../../results/store/occurrences.js';
import { countEpisodes, type RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { combineWorkloads, workloadsOf } from '../../../results/store/workload-choice.js';
import { sumOfCounts, triggerOf, USUAL_SHARE } from '../../../results/verdict/triggers.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { traitsOfOption } from '../../unusual/option-traits.js';

type Culprit = NonNullable<HuntState['culprits']>[number];

/** How many runs with the same failure are compared. Fewer than `least` have too much in common by chance. */
export const COMPARED_RUN_COUNT = { least: 3, most: 8 } as const;

/**
 * A trait is suspect if at least the share `common` of those runs has it, and that exceeds its share among other runs by
 * `excess`. The cause is the most suspect trait, and those that are `nearly` as suspect.
 */
const SUSPECT = { common: 0.75, excess: 0.3, nearly: 0.8 } as const;

/** Begins a trigger that is a workload. */
const WORKLOAD = 'workload ';

/** The options of a nemesis that tell what it does. */
const TELLING = ['kind', 'change', 'shape', 'damage', 'cue', 'at'] as const;

/**
 * What may have caused a failure of this run: its workload, its nemeses and its system's options, but no times. A run with
 * episodes has nearly all nemeses, so only {@link triggersOf} tells them apart.
 */
function traitsOfRun({ workload, nemeses, systemOptions }: RunOptions): string[] {
  const faults = (countEpisodes({ nemeses }) > 0 ? [] : nemeses).flatMap(({ name, options }) => [
    name,
    ...TELLING.flatMap((option) => (option in options ? `${name}:${option}=${options[option]}` : [])),
  ]);
  const settings = Object.entries(systemOptions).flatMap(([name, value]) => traitsOfOption(name, value));
  return [...new Set([workload, ...faults, ...settings])];
}

/**
 * For each failure whose runs differ from others: the traits that together seem to cause it.
 *
 * @param innocent runs without a failure
 */
export function causesOf(culprits: readonly Culprit[], innocent: readonly RunOptions[]): string[][] {
  if (culprits.length < COMPARED_RUN_COUNT.least || innocent.length < COMPARED_RUN_COUNT.least) return [];
  const others = innocent.map(traitsOfRun);
  return [...new Set(culprits.map(({ failure }) => failure))].flatMap((failure) => {
    const runs = culprits.filter((each) => each.failure === failure).map(({ traits }) => traits);
    const suspects = [...new Set(runs.flat())]
      .filter((trait) => shareWith(trait, runs) >= SUSPECT.common)
      .map((trait) => ({ trait, excess: shareWith(trait, runs) - shareWith(trait, others) }));
    const most = Math.max(...suspects.map(({ excess }) => excess));
    if (runs.length < COMPARED_RUN_COUNT.least || most < SUSPECT.excess) return [];
    return [suspects.filter(({ excess }) => excess >= SUSPECT.nearly * most).map(({ trait }) => trait)];
  });
}

export function hasCause(run: RunOptions, causes: readonly (readonly string[])[]): boolean {
  const traits = new Set(traitsOfRun(run));
  return causes.some((cause) => cause.every((trait) => traits.has(trait)));
}

/**
 * @param counts undefined if the failure has no trigger of its own. Only a run with episodes keeps them.
 * @param checker the one that saw the failure, if known
 */
export function culpritOf(
  run: number,
  failure: string,
  { options, checks, failedWorkloads = [] }: Pick<RunSummary, 'options' | 'checks' | 'failedWorkloads'>,
  counts: TriggerCounts | undefined,
  checker?: string,
): Culprit {
  const { avoids } = options;
  // Damage to the data shows in several workloads, or in the main one, and the hunt must not go on without those.
  const [workload] = failedWorkloads;
  const isOfCluster = checks.some((check) => check.checker === checker && check.workload === undefined);
  const isOfOne = !isOfCluster && failedWorkloads.length === 1 && workload !== workloadsOf(options)[0]?.workload;
  const own = counts && countEpisodes(options) > 0 && { counts: sumOfCounts([counts]) };
  return {
    run,
    failure,
    traits: traitsOfRun(options),
    ...own,
    ...(avoids && { avoids }),
    ...(isOfOne && { workload }),
  };
}

/**
 * What to avoid of the failures in episodes: their places, and their kind of fault if they recur all the same. A failure of
 * one workload, such as a lost watch event, is mostly near a place by chance, and avoiding that would hide bugs in storage.
 * So only its workload is left out, and late, because that workload may have more bugs.
 */
export function triggersOf(culprits: readonly Culprit[]): string[] {
  const all = [...groupBy(culprits, ({ failure }) => failure).values()].flatMap((alike) => {
    const workload = workloadOfMost(alike);
    if (workload) return alike.length >= COMPARED_RUN_COUNT.most ? WORKLOAD + workload : [];
    // A failure that came once costs little, and other bugs may need its place.
    if (alike.filter(({ counts }) => counts).length < 2) return [];
    const runs = unexplained(alike).flatMap(({ counts }) => counts ?? []);
    const sum = sumOfCounts(runs);
    if (runs.length < 2 || sum.times < COMPARED_RUN_COUNT.least) return placesOf(alike);
    return triggerOf(sum, USUAL_SHARE) || placesOf(alike);
  });
  return [...new Set(all)];
}

/** The only workload that failed in most of these runs. In the others, damaged data may have broken the same rule. */
function workloadOfMost(alike: readonly Culprit[]): string | undefined {
  return [...groupBy(alike, ({ workload }) => workload)].find(([, runs]) => 2 * runs.length > alike.length)?.[0];
}

/**
 * The same for a known failure, whose entry may name its kind of fault. Only runs with episodes tell a place.
 *
 * @param alike the runs that had it
 */
export function triggersOfKnown(entry: KnownFailure, alike: readonly Culprit[], hasEpisodes: boolean): string[] {
  if (entry.after) return [];
  const kind = entry.with?.[0];
  return kind && (!hasEpisodes || unexplained(alike).length > 0) ? [kind] : placesOf(alike);
}

/** One place for each run of a failure: of its own, the one that most of them share. */
function placesOf(alike: readonly Culprit[]): string[] {
  const runs = alike.map(({ counts }) => counts?.places ?? []);
  const best = runs.flatMap((own) =>
    own.toSorted((left, right) => shareWith(right, runs) - shareWith(left, runs)).slice(0, 1),
  );
  return [...new Set(best)];
}

/** The runs in which a failure had no place, or came although one of its places was avoided. */
function unexplained(alike: readonly Culprit[]): Culprit[] {
  const places = alike.flatMap(({ counts }) => counts?.places ?? []);
  return alike.filter(({ counts, avoids }) => !counts?.places || avoids?.some((place) => places.includes(place)));
}

/** The run that avoids this place, or is without this workload or the nemeses that may inject this kind of fault. Undefined if nothing changes. */
export async function withoutTrigger(
  run: RunOptions,
  trigger: string,
  possible: RunFeasibility,
): Promise<RunOptions | undefined> {
  const { avoids = [] } = run;
  if (isPlace(trigger)) return avoids.includes(trigger) ? undefined : { ...run, avoids: [...avoids, trigger] };
  if (trigger.startsWith(WORKLOAD)) {
    const all = workloadsOf(run);
    const kept = all.filter(({ workload }) => WORKLOAD + workload !== trigger);
    const mayDrop = kept.length > 0 && kept.length < all.length && !possible.target.givenOptions.workload;
    return mayDrop ? { ...run, ...combineWorkloads(kept) } : undefined;
  }
  const { without = [] } = possible.target.givenOptions;
  const rest = await possible.tolerable(run, [
    ...without,
    ...(trigger === 'restart' ? kindsWith('restarts') : [trigger]),
  ]);
  return rest && nemesesIn(rest) < nemesesIn(run) ? rest : undefined;
}

/** Does not count the last resort, which is in every run and is seldom played. */
export function nemesesIn({ nemeses }: RunOptions): number {
  return nemeses.filter(({ options }) => options.until !== 'evidence').length;
}

function shareWith(trait: string, runs: readonly (readonly string[])[]): number {
  return runs.filter((traits) => traits.includes(trait)).length / runs.length;
}
