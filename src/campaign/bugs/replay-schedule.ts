import { count } from '../../core/kernel/count.js';
import type { BugReplay, BugSchedule } from '../../results/store/bugs.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { Try } from '../../results/store/strategy-states.js';
import { measureNew, measureOld, NO_TRIES, triesOf } from '../changed/builds.js';
import { LEAST_CLEAN, lacking, type Measurement, measurementOf } from '../changed/measurement.js';
import { limitsFor } from '../changed/try-request.js';
import { BugTries, type TrySettings } from './bug-tries.js';
import { canProve, shareOf, withTries } from './rates.js';

/** The tries of a fixed bug miss its return with this chance, unless that takes more than the `most`. */
const REGRESSION = { missed: 0.05, least: 2, most: 4 } as const;

/**
 * `fix`: is an open bug gone? `return`: is a fixed bug back? `commit`: does this build have the bug, whatever others
 * showed?
 */
export type Question = 'fix' | 'return' | 'commit';

/** Plays one schedule of a bug: first as it is stored, and later with other timings. */
export class ScheduleReplay {
  readonly result: BugReplay;
  private readonly tries: BugTries;
  /** Its tries are neither counted nor stored. */
  private readonly aside: BugTries;
  private lastMiss: string | undefined;
  private hasPlayed = false;

  constructor(
    private readonly schedule: BugSchedule,
    run: ScheduledRun,
    private readonly question: Question,
    private readonly settings: TrySettings,
  ) {
    const { file, rate, clean, shows } = schedule;
    this.result = { file, conclusion: 'undecided', tries: 0, rate, clean: question === 'commit' ? undefined : clean };
    this.aside = new BugTries(run, shows, { ...settings, label: `${settings.label}, again`, onRun() {} });
    this.tries = new BugTries(run, shows, {
      ...settings,
      keeps: () => 'failed',
      onRun: (summary, tried) => {
        this.count(tried, summary.runId);
        settings.onRun?.(summary, tried);
      },
    });
  }

  async asStored(): Promise<void> {
    await this.tries.failsAsStored();
  }

  async withOtherTimings(): Promise<void> {
    const { result, question, aside } = this;
    if (!this.occurs()) await (question === 'return' ? this.checkFix() : this.lookForFix());
    if (!this.occurs() || question === 'commit') return;
    const [need] = this.schedule.shows.needs;
    if (question === 'return' && need && !this.schedule.isUnshrunk && (await aside.without(need))) {
      result.conclusion = 'undecided';
      result.why = `it now also fails without ${need}. The stored bug needed that fault, so another bug hides the result`;
      return;
    }
    result.clean = undefined;
    const { reached = 0, diverted = 0 } = result.rate ?? {};
    if (!canProve(result) && reached + diverted < aside.mostTries)
      result.rate = withTries(result.rate, measurementOf(await measureOld(aside.run, aside)));
  }

  private occurs(): boolean {
    return this.result.conclusion === 'occurs';
  }

  private count({ outcome, why }: Try, runId: string | undefined): void {
    this.result.tries++;
    this.hasPlayed ||= outcome !== 'missed';
    this.lastMiss = why ?? this.lastMiss;
    if (outcome === 'failed') Object.assign(this.result, { conclusion: 'occurs', runId });
  }

  private async checkFix(): Promise<void> {
    const { missed, least, most } = REGRESSION;
    const share = shareOf(this.schedule);
    const wanted = share > 0 ? Math.ceil(Math.log(missed) / Math.log(1 - share)) : most;
    await triesOf(this.tries.run, this.tries, { mostTries: Math.min(most, Math.max(least, wanted)) });
    if (this.occurs()) return;
    // A fix may itself keep the tries from the decisive moment, so they need only have had their faults.
    if (this.hasPlayed) this.result.conclusion = 'passed';
    else this.result.why = this.lastMiss;
  }

  private async lookForFix(): Promise<void> {
    const { result, tries } = this;
    const { rate, clean = NO_TRIES } = result;
    const limits = limitsFor(tries.run, this.settings);
    const assumed = this.question === 'commit' && !rate ? { assumed: limits.assumed } : undefined;
    const before = canProve(result) ? rate : assumed;
    const own: Measurement = before
      ? await measureNew(tries.run, { ...tries, mostTries: limits.new }, before, 1, clean)
      : measurementOf(await triesOf(tries.run, tries, { mostTries: LEAST_CLEAN }));
    if (this.occurs()) {
      // So the clean tries were luck.
      result.rate = withTries(rate, clean, own);
      return;
    }
    const sum = (name: keyof typeof clean) => clean[name] + own[name];
    result.clean = { reached: sum('reached'), diverted: sum('diverted'), wide: sum('wide') };
    const missing = before && Math.min(...Object.values(lacking(result.clean, before)));
    if (missing === 0 && this.hasPlayed) result.conclusion = 'gone';
    else if (missing === undefined)
      result.why = 'it failed too rarely with other timings, so its replays may have passed by chance';
    else if (tries.isCutShort) result.why = `time ran out, and confirming a fix needs ${count(missing, 'more replay')}`;
    else
      result.why = `too few replays reached the situation that triggered the bug${this.lastMiss ? `: ${this.lastMiss}` : ''}`;
  }
}
