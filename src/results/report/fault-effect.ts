import type { TraitorPeriod } from '../../core/history/traitors.js';
import type { Micros } from '../../core/kernel/units.js';

/**
 * The times of the scripted Byzantine faults that had no effect: none of their traitors reported any misbehaviour. Their
 * probes confirm only that the nodes adopted the behaviour. For copies, the probe of the heal tells.
 */
export function ineffectiveByzantineTimes(traitors: readonly TraitorPeriod[]): ReadonlySet<Micros> {
  const scripted = traitors.filter(({ byCopies }) => !byCopies);
  const times = new Set(scripted.filter(({ confirmed }) => confirmed).map(({ fromUs }) => fromUs));
  for (const { fromUs, misdeeds } of scripted) if (misdeeds > 0) times.delete(fromUs);
  return times;
}
