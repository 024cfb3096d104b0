import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';
import type { NightlyResult, NightProgress } from '../store/bugs.js';
import type { CampaignRecord } from '../store/campaign-record.js';

/** The times that each night measures, in words. */
export const NIGHTLY_TIMES = {
  electionMs: 'replace a leader',
  recoveryMs: 'serve again after the last fault',
} as const;

/** A time has become slower if it is `factor` times the median of at least `nights` earlier ones, and `ms` more. */
const SLOWER = { factor: 1.5, nights: 3, ms: 10 } as const;

/** The line for all nights, if this campaign has added to the memory. */
export function describeAllNights({ bugs }: CampaignRecord): string | undefined {
  const progress = bugs?.nights.find(({ at }) => at === bugs.at)?.progress;
  return progress && describeProgress(progress);
}

/**
 * "All 5 nights: 61 of 267 scenarios tried, 1,912 functions and 31 protocol situations reached, the last new one 4
 * minutes of runs ago. The other scenarios need about 3 hours of runs."
 */
export function describeProgress({
  nights,
  scenarios,
  functions,
  situations,
  sinceNewMs,
  restMs,
}: NightProgress): string {
  const { tried = 0, onThisBuild = 0, of = 0 } = scenarios ?? {};
  const reached = [
    ...(functions > 0 ? [count(functions, 'function')] : []),
    ...(situations > 0 ? [count(situations, 'protocol situation')] : []),
  ];
  const parts = [
    ...(of > 0
      ? [
          `${grouped(tried)} of ${count(of, 'scenario')} tried${onThisBuild < tried ? ` (${grouped(onThisBuild)} on this build)` : ''}`,
        ]
      : []),
    ...(reached.length > 0
      ? [
          `${enumerated(reached)} reached, the last new one ${sinceNewMs < 500 ? 'just now' : `${describeRunTime(sinceNewMs)} of runs ago`}`,
        ]
      : []),
  ];
  const rest = tried < of && restMs ? ` The other scenarios need about ${describeRunTime(restMs)} of runs.` : '';
  return `${nights === 1 ? 'First night' : `All ${grouped(nights)} nights`}: ${parts.join(', ') || 'nothing to count'}.${rest}`;
}

/** The wall-clock time of runs, summed over all jobs: "40 seconds", "12 minutes", "3 hours" */
export function describeRunTime(ms: number): string {
  const seconds = ms / 1000;
  if (seconds < 120) return count(Math.round(seconds), 'second');
  return seconds < 7200 ? count(Math.round(seconds / 60), 'minute') : count(Math.round(seconds / 3600), 'hour');
}

/** Undefined if the memory was read and written. */
export function describeMemoryWarning({ hunt }: CampaignRecord): string | undefined {
  const sentences = [hunt?.night?.warning, hunt?.night?.unwritten].filter(Boolean);
  return sentences.length > 0 ? `Warning: ${sentences.join(' ')}` : undefined;
}

export interface Slowdown {
  /** The first of the nights that have all been slow since. */
  readonly since: NightlyResult;
  readonly usualMs: number;
  readonly nowMs: number;
}

/** Undefined unless each night from some night on was slower than those before it. */
export function slowdownOf(all: readonly NightlyResult[], time: keyof typeof NIGHTLY_TIMES): Slowdown | undefined {
  const nights = all.filter(({ progress }) => progress?.[time] !== undefined);
  const times = nights.map(({ progress }) => progress?.[time] ?? 0);
  for (let first = SLOWER.nights; first < nights.length; first++) {
    const earlier = times.slice(0, first).sort((left, right) => left - right);
    const usualMs = earlier[first >> 1] ?? 0;
    if (times.slice(first).every((ms) => ms >= Math.max(SLOWER.factor * usualMs, usualMs + SLOWER.ms)))
      return { since: nights[first] as NightlyResult, usualMs, nowMs: times.at(-1) ?? 0 };
  }
  return undefined;
}

/** "the cluster takes 2.40 s to replace a leader, and took 1.10 s before" */
export function describeSlowdown({ usualMs, nowMs }: Slowdown, time: keyof typeof NIGHTLY_TIMES): string {
  const [now, usual] = [nowMs, usualMs].map((ms) => formatDuration(usFromMs(ms)));
  return `the cluster takes ${now} to ${NIGHTLY_TIMES[time]}, and took ${usual} before`;
}
