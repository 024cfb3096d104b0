import { kindsWith } from '../../core/ports/fault-kinds.js';
import type { FoundFailure } from '../store/campaign-record.js';
import type { TriggerCounts } from '../store/occurrences.js';
import type { RunRecord } from '../store/run-record.js';

/** A trigger that is usually near a failure is so in this share of its occurrences. */
export const USUAL_SHARE = 0.75;

/** A fault that is seldom the closest one is only the background of the others. */
const LEAST_CLOSEST = 1 / 3;

export const MAX_TRIGGER_PLACES = 4;

export function countTriggers(anomalies: RunRecord['checks'][number]['anomalies']): TriggerCounts {
  return sumOfCounts(
    anomalies.map(({ circumstances: { triggers = [], places = [] } = {} }) => {
      const [first] = triggers;
      const isClosest = (name: string) =>
        name === first || (name === 'restart' && kindsWith('restarts').some((kind) => kind === first));
      return {
        times: 1,
        places: [...places],
        triggers: triggers.map((name) => ({ name, near: 1, closest: Number(isClosest(name)) })),
      };
    }),
  );
}

export function sumOfCounts(all: readonly TriggerCounts[]): TriggerCounts {
  const sums = new Map<string, TriggerCounts['triggers'][number]>();
  for (const { name, near, closest } of all.flatMap(({ triggers }) => triggers)) {
    const sum = sums.get(name);
    sums.set(name, { name, near: near + (sum?.near ?? 0), closest: closest + (sum?.closest ?? 0) });
  }
  const places = commonestPlaces(all);
  return {
    times: all.reduce((sum, { times }) => sum + times, 0),
    triggers: [...sums.values()],
    ...(places.length > 0 && { places }),
  };
}

function commonestPlaces(all: readonly TriggerCounts[]): string[] {
  const timesOf = (place: string): number =>
    all.reduce((sum, { times, places }) => sum + (places?.includes(place) ? times : 0), 0);
  return [...new Set(all.flatMap(({ places = [] }) => places))]
    .sort((left, right) => timesOf(right) - timesOf(left))
    .slice(0, MAX_TRIGGER_PLACES);
}

/** What sets a failure's occurrences apart: of the triggers near this `share` of them, the one that was mostly the closest. */
export function triggerOf({ times, triggers }: TriggerCounts, share = 1): string | undefined {
  return triggers
    .filter(({ near, closest }) => near >= share * times && closest >= LEAST_CLOSEST * times)
    .sort((left, right) => right.closest - left.closest)[0]?.name;
}

/** The same, but none that shrinking could do without. That was near each occurrence by chance. */
export function neededTriggerOf(seen: TriggerCounts, found: FoundFailure | undefined): string | undefined {
  const triggers = seen.triggers.filter(({ name }) => found?.keptTriggers?.includes(name) !== false);
  return triggerOf({ ...seen, triggers });
}

/** Whether the trigger was near at least half of the occurrences. */
export function usuallyCameWith({ times, triggers }: TriggerCounts, trigger: string | undefined): boolean {
  return triggers.some(({ name, near }) => name === trigger && 2 * near >= times);
}
