import type { Micros } from '../../core/kernel/units.js';

/**
 * Threshold for thinning out cuts. By default a cut follows every step. Once the number of steps and the length of the
 * cluster's JSON both exceed this value, cuts become sparser. That keeps checking linear in time although the states
 * keep growing.
 */
const SMALL = 2048;

/** After a refused step, this many events are each followed by a cut. Then the cuts become sparser. */
const SUSPECT = 256;

/** Decides after which events to take a cut, that is, to check the state invariants on the whole cluster. */
export class StateCheckSchedule {
  steps = 0;
  /** Number of steps after which the default schedule skipped the cut, because the states were large. */
  thinned = 0;
  private isDue = false;
  private suspects = 0;
  private nextAtStep: number;
  private size = { characters: 0, atStep: SMALL / 2 };
  /** Times of the faults that still await their cut. */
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

  /** Called for a change of state from the first refused step on, when any such change may break an invariant. */
  afterSuspectEvent(isRefused: boolean): void {
    const sparseness = Math.ceil(++this.suspects / SUSPECT);
    if (this.suspects % (isRefused ? Math.ceil(sparseness / 16) : sparseness) === 0) this.isDue = true;
  }

  /** Whether to take a cut after the event at this time. Called once for each event. */
  follows(timeUs: Micros): boolean {
    const { faultsUs } = this;
    let { isDue } = this;
    for (; faultsUs.length > 0 && (faultsUs[0] as Micros) <= timeUs; faultsUs.shift()) isDue = true;
    this.isDue = false;
    return isDue;
  }
}
