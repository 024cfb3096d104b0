import type { ScheduledRun } from '../store/schedule-file.js';
import { strengthOf } from './milder-faults.js';
import { type Simplification, withSchedule } from './simplifications.js';
import type { FailingSchedule } from './trial.js';

/** A success of the shrinker. */
export interface ShrinkStep {
  /** "fewer faults" */
  readonly name: string;
  /** Number of runs since the success before. */
  readonly runs: number;
  readonly failing: FailingSchedule;
}

export interface ShrinkerSettings {
  readonly attempt: (options: ScheduledRun) => Promise<FailingSchedule | undefined>;
  /** Asked before each run, with the number of runs so far. */
  readonly mayContinue: (runs: number) => boolean;
  readonly onStep?: ((step: ShrinkStep) => void) | undefined;
}

/**
 * Makes a schedule simpler as long as it breaks the same rule. Any change also shifts the timeouts and delays after it, so a
 * simpler schedule that shows nothing is tried again with other timing.
 */
export class Shrinker {
  runs = 0;
  private runsAtSuccess = 0;

  constructor(private readonly settings: ShrinkerSettings) {}

  /** Tries the runs as they are, and then with other timing, until one breaks its rule. */
  async reproduce(
    name: string,
    candidates: readonly ScheduledRun[],
    tries: number,
  ): Promise<FailingSchedule | undefined> {
    for (let round = 0; round < tries; round++) {
      for (const candidate of candidates) {
        const failing = await this.attempt(candidate, round > 0);
        if (failing) return this.success(name, failing);
      }
    }
    return undefined;
  }

  /** @param tries number of passes in a row without a success after which it ends */
  async shrink(found: FailingSchedule, ways: readonly Simplification[], tries: number): Promise<FailingSchedule> {
    let best = found;
    for (let idle = 0; idle < tries && this.settings.mayContinue(this.runs); ) {
      const before = best;
      for (const way of ways) best = await this.simplify(best, way, idle > 0);
      idle = best === before ? idle + 1 : 0;
    }
    return best;
  }

  private async simplify(found: FailingSchedule, way: Simplification, retimed: boolean): Promise<FailingSchedule> {
    let best = found;
    let candidates = way.candidates(best);
    // After a success it stays at the same place in the list: the bolder candidates before it have just failed.
    for (let place = 0; place < candidates.length; ) {
      const failing = await this.attempt(candidates[place] as ScheduledRun, retimed);
      if (failing && sizeOf(failing) < sizeOf(best)) {
        best = this.success(way.name, failing);
        candidates = way.candidates(best);
      } else place++;
    }
    return best;
  }

  private async attempt(options: ScheduledRun, retimed: boolean): Promise<FailingSchedule | undefined> {
    if (!this.settings.mayContinue(this.runs)) return undefined;
    this.runs++;
    return await this.settings.attempt(retimed ? withSchedule(options, { timing: this.runs }) : options);
  }

  private success(name: string, failing: FailingSchedule): FailingSchedule {
    this.settings.onStep?.({ name, runs: this.runs - this.runsAtSuccess, failing });
    this.runsAtSuccess = this.runs;
    return failing;
  }
}

/** How much a reader must understand. In real time, the story and the operations differ by chance and do not count. */
function sizeOf({ options, record, operations }: FailingSchedule): number {
  const { schedule, nodes, systemOptions, timeLimitMs } = options;
  const planned = 2 * (schedule.faults.length + nodes) + Object.keys(systemOptions).length / 2 + timeLimitMs / 10_000;
  if (options.backend !== 'sim') return planned;
  const strength = schedule.faults.reduce((sum, { fault }) => sum + strengthOf(fault), 0);
  return planned + strength + (record.story?.length ?? 0) + (operations + (schedule.operations?.length ?? 0)) / 20;
}
