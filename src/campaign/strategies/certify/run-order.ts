import { traitsOf } from '../../../run/catalogue/catalogue.js';
import type { WorkUnit } from '../../loop/strategy.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import { seedOf } from './campaign-step.js';
import { isVariedRun, type TitledRun } from './plan-campaign.js';
import { EFFORTS } from './profiles.js';

/**
 * Varied runs go first, because they find the most bugs soonest. With a budget, only some go first. Then comes every
 * combination once, shuffled, and then further seeds. So even a small budget tries many workloads, nemeses and backends.
 */
export function inOrder(runs: readonly TitledRun[], seed: number, hasBudget: boolean): TitledRun[] {
  const varied = runs.filter(isVariedRun);
  if (!hasBudget) return [...new Set([...varied, ...runs])];
  const rank = ({ title }: TitledRun) => seedOf(title, { seed });
  const round = (run: TitledRun) => (isVariedRun(run) ? 1 : run.repetition);
  const broadFirst = runs.toSorted((left, right) => round(left) - round(right) || rank(left) - rank(right));
  return [...new Set([...varied.slice(0, EFFORTS.quick.virtual.variedRuns), ...broadFirst])];
}

/**
 * Keeps one run on servers going in the background while the simulator works. Not with `--fail-fast` or a budget: a run
 * on servers that has begun takes its time, and the simulator finds more in it.
 */
export class BackgroundLane {
  private isBusy = false;

  constructor(private readonly environment: CampaignEnvironment) {}

  /** The runs in their order, but with one on servers moved forward whenever the lane is free. */
  *among(runs: readonly TitledRun[]): Generator<[run: TitledRun, isInBackground: boolean]> {
    const { jobs = 1, failFast, budgetMs, catalogue } = this.environment;
    const overlaps = jobs > 1 && !failFast && budgetMs === undefined;
    const waiting = overlaps ? runs.filter((run) => !isVariedRun(run) && run.paced && !run.alone) : [];
    const begun = new Set<TitledRun>();
    for (const run of runs) {
      const isSimulated = traitsOf(run.options.backend, catalogue).virtualTime;
      const next = isSimulated && !this.isBusy ? waiting.find((each) => !begun.has(each)) : undefined;
      if (next) yield [next, true];
      if (!begun.has(run)) yield [run, false];
      begun.add(next ?? run).add(run);
    }
  }

  /** Gives the lane to this turn until it has ended. */
  take(turn: WorkUnit): WorkUnit {
    this.isBusy = true;
    const learn: WorkUnit['learn'] = (runs) => {
      this.isBusy = false;
      turn.learn(runs);
    };
    return { ...turn, learn, isInBackground: true };
  }
}
