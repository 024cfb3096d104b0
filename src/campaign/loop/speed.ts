import { countEpisodes } from '../../results/store/run-record.js';
import type { Progress } from '../../run/record/progress.js';
import type { RunRequest } from '../runs/run-request.js';
import type { RunSummary } from '../runs/run-summary.js';

/** An amount of work, counted in two ways. A run without episodes counts as one episode. */
type Work = Record<'runs' | 'episodes', number>;

/** How fast a campaign gets through its runs, including the parts of those in progress. */
export class CampaignSpeed {
  private sinceMs: number | undefined;
  private readonly done: Work = { runs: 0, episodes: 0 };
  private readonly running = new Map<string, Work>();

  /** The episodes of the runs that have ended. */
  get episodes(): number {
    return this.done.episodes;
  }

  began({ title }: RunRequest, nowMs: number): void {
    this.sinceMs ??= nowMs;
    this.running.set(title, { runs: 0, episodes: 0 });
  }

  advanced({ title, options }: RunRequest, progress: Progress): void {
    const before = this.running.get(title);
    // A run that is repeated begins again.
    const runs = Math.max(before?.runs ?? 0, shareDone(progress));
    if (before) this.running.set(title, { runs, episodes: runs * Math.max(1, countEpisodes(options)) });
  }

  ended({ title }: RunRequest, { options }: RunSummary): void {
    this.running.delete(title);
    this.done.runs++;
    this.done.episodes += Math.max(1, countEpisodes(options));
  }

  /**
   * The time until this much more has ended. Undefined while nothing has been done.
   *
   * @param amount includes the runs in progress
   */
  timeFor(amount: number, unit: keyof Work, nowMs: number): number | undefined {
    const begun = [...this.running.values()].reduce((sum, work) => sum + work[unit], 0);
    if (amount <= begun) return 0;
    const done = this.done[unit] + begun;
    return done > 0 ? ((amount - begun) * (nowMs - (this.sinceMs ?? 0))) / done : undefined;
  }
}

/** How much of its load a run has played, from 0 to 1. */
export function shareDone({ phase, steps, elapsedUs, totalUs }: Progress): number {
  if (steps && steps.of > 0) return Math.max(0, steps.begun - (phase === 'load' ? 0.5 : 0)) / steps.of;
  return totalUs > 0 ? Math.min(1, elapsedUs / totalUs) : 0;
}
