import type { Random } from '../kernel/random.js';
import type { Micros } from '../kernel/units.js';

/** Fixed start times that replace the random ones during the first `forUs`. All times are offsets from the start. */
export interface FixedArrivals {
  readonly afterUs: readonly Micros[];
  readonly forUs: Micros;
}

/**
 * Start times of operations in an open loop: Poisson arrivals with the given rate, independent of the replies. Clients
 * in a closed loop slow down together with the system, which hides its worst latencies.
 */
export class Arrivals {
  private due: number;
  private readonly meanGapUs: number;
  /** The remaining fixed start times, latest first. */
  private readonly fixedUs: Micros[];
  private readonly randomFromUs: Micros;

  constructor(
    private readonly random: Random,
    ratePerSecond: number,
    startUs: Micros,
    fixed: FixedArrivals = { afterUs: [], forUs: 0 },
  ) {
    this.meanGapUs = 1_000_000 / ratePerSecond;
    this.due = startUs;
    this.fixedUs = fixed.afterUs.map((us) => startUs + us).sort((left, right) => right - left);
    this.randomFromUs = startUs + fixed.forUs;
  }

  next(): Micros {
    const fixedUs = this.fixedUs.pop();
    if (fixedUs !== undefined) return fixedUs;
    do this.due += this.random.exponential(this.meanGapUs);
    while (this.due < this.randomFromUs);
    return Math.round(this.due);
  }
}
