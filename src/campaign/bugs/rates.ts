// What the stored rate of a schedule is good for.
import type { BugSchedule } from '../../results/store/bugs.js';
import { isTooRare } from '../changed/builds.js';

type Rate = NonNullable<BugSchedule['rate']>;

/** The most clean tries that a fix may need. They may be spread over several nights. */
const MOST_CLEAN = 400;

/** A schedule that fails less often than this is worth a second one. */
const WEAK = 1 / 3;

/** Beyond so many failures, older tries count half, because the rate changes with the program. */
const MOST_FAILURES = 8;

/** Whether clean tries of the schedule can show that its bug is fixed. */
export function canProveFix({ rate }: Pick<BugSchedule, 'rate'>): boolean {
  return rate !== undefined && !isTooRare(rate, MOST_CLEAN);
}

/** The share of its tries that fail, or 0 if nobody knows. */
export function failureRateOf({ rate }: Pick<BugSchedule, 'rate'>): number {
  return rate?.failed ? rate.failed / (rate.reached + rate.diverted) : 0;
}

export function isWeakSchedule(schedule: BugSchedule): boolean {
  return schedule.isUnshrunk === true || failureRateOf(schedule) < WEAK;
}

/** Adds the later tries of builds that had the bug. */
export function rateWithTries(rate: Rate | undefined, ...later: readonly (Partial<Rate> | undefined)[]): Rate {
  const weight = rate && rate.failed >= MOST_FAILURES ? 1 / 2 : 1;
  const sum = (name: keyof Rate) =>
    later.reduce((soFar, each) => soFar + (each?.[name] ?? 0), Math.round(weight * (rate?.[name] ?? 0)));
  return { failed: sum('failed'), reached: sum('reached'), diverted: sum('diverted') };
}
