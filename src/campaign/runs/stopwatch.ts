import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { sumOfTimes, type TimeCategory, type TimeSpent } from '../../results/store/time-spent.js';

/** Adds to the time that the campaign has spent, if it is a search. */
export function addTime({ search }: Pick<CampaignRecord, 'search'>, spentMs: TimeSpent | undefined): void {
  if (search) search.spentMs = sumOfTimes([search.spentMs, spentMs]);
}

/** Divides the real time since its creation among the uses of a search. */
export class Stopwatch {
  private readonly spent: TimeSpent = {};
  private sinceMs = performance.now();

  constructor(private use: TimeCategory = 'assay') {}

  readonly switchTo = (use: TimeCategory): void => {
    const nowMs = performance.now();
    this.spent[this.use] = (this.spent[this.use] ?? 0) + nowMs - this.sinceMs;
    this.sinceMs = nowMs;
    this.use = use;
  };

  /** Counts time that has just passed for a restart, unless the whole run counts as something else, such as a repeat. */
  readonly countRestart = (ms: number): void => {
    if (this.use !== 'load' && this.use !== 'rest') return;
    this.spent.restarts = (this.spent.restarts ?? 0) + ms;
    this.sinceMs += ms;
  };

  /** Counts the work for this use, and then goes back to the former one. */
  async during<Result>(use: TimeCategory, work: () => Promise<Result>): Promise<Result> {
    const former = this.use;
    this.switchTo(use);
    try {
      return await work();
    } finally {
      this.switchTo(former);
    }
  }

  read(): TimeSpent {
    this.switchTo(this.use);
    return { ...this.spent };
  }
}
