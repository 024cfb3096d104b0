import type { TraitorPeriod } from '../../core/history/traitors.js';
import type { Micros } from '../../core/kernel/units.js';

/**
 * The times of the Byzantine faults that had no effect: none of their traitors reported any misbehaviour. Their probes
 * confirm only that the nodes adopted the behaviour.
 */
export function idleTreasons(traitors: readonly TraitorPeriod[]): ReadonlySet<Micros> {
  const times = new Set(traitors.filter(({ confirmed }) => confirmed).map(({ fromUs }) => fromUs));
  for (const { fromUs, misdeeds } of traitors) if (misdeeds > 0) times.delete(fromUs);
  return times;
}
