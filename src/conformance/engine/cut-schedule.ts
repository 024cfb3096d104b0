import type { Micros } from '../../core/kernel/units.js';

/**
 * By default, a cut follows each step as long as the steps are fewer than this, or the JSON of the cluster is shorter. Then the
 * cuts thin out, so that time stays linear although the invariants read ever more.
 */
const SMALL = 2048;

/** Decides after which events the invariants judge the cluster. */
export class CutSchedule {
  steps = 0;
  /** Steps after which the default took no cut, because the states were large. */
  thinned = 0;
  private isDue = false;
  private nextAtStep: number;
  private size = { characters: 0, atStep: SMALL / 2 };
  /** Times of the faults after which no cut was taken yet. */
  private readonly faultsUs: Micros[] = [];

  /** @param cluster returns the nodes' states. Absent if the mapping names the steps that need a cut. */
  constructor(private readonly cluster?: () => unknown) {
    this.nextAtStep = cluster ? 0 : Number.POSITIVE_INFINITY;
  }

  afterFault(timeUs: Micros): void {
    this.faultsUs.push(timeUs);
  }

  afterStep(needsCut: boolean): void {
    if (needsCut) this.isDue = true;
    if (++this.steps <= this.nextAtStep) return;
    if (this.steps >= 2 * this.size.atStep) {
      this.size = { characters: JSON.stringify(this.cluster?.()).length, atStep: this.steps };
    }
    const without = Math.floor(Math.min(this.steps, this.size.characters) / SMALL);
    this.thinned += without;
    this.nextAtStep = this.steps + without;
    this.isDue = true;
  }

  /** Whether a cut follows the event of this time. Called once for each event. */
  follows(timeUs: Micros): boolean {
    const { faultsUs } = this;
    let { isDue } = this;
    for (; faultsUs.length > 0 && (faultsUs[0] as Micros) <= timeUs; faultsUs.shift()) isDue = true;
    this.isDue = false;
    return isDue;
  }
}
