import { keyOf } from '../../../core/history/assertions.js';
import type { RunEvent } from '../../../core/history/events.js';
import type { Micros } from '../../../core/kernel/units.js';
import { countEpisodes, type RunRecord } from '../../../results/store/run-record.js';
import type { TrueAssertions } from '../../../results/store/strategy-states.js';

/** Finds the episode in which a run first made each `Sometimes` or `Reachable` true. */
export class TrueAssertionsObserver {
  private readonly firstUs = new Map<string, Micros>();
  private readonly endsUs = new Set<Micros>();
  private firstFaultUs = Number.POSITIVE_INFINITY;

  readonly onEvent = (event: RunEvent): void => {
    if (event.kind === 'fault') this.firstFaultUs = Math.min(this.firstFaultUs, event.beganUs ?? event.timeUs);
    if (event.kind !== 'assertion' || event.outcome !== 'true') return;
    if (event.type === 'Sometimes' || event.type === 'Reachable') this.firstUs.set(keyOf(event), event.timeUs);
  };

  onEpisodeEnd(timeUs: Micros): void {
    this.endsUs.add(timeUs);
  }

  conclude({ options }: RunRecord): TrueAssertions[] {
    return [...this.firstUs].map(([assertion, timeUs]) => {
      const episode = 1 + [...this.endsUs].filter((endUs) => endUs < timeUs).length;
      return { assertion, ...(timeUs >= this.firstFaultUs && episode <= countEpisodes(options) && { episode }) };
    });
  }
}
