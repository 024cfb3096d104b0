import { z } from 'zod';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';

/** What a search spends its time on, in words. */
const USES = {
  /** Until the cluster has a leader. */
  starts: 'starts',
  /** Operations and faults, and the recovery after each episode. */
  load: 'load',
  /** A simulated node's first second after each restart. */
  restarts: 'restarts',
  /** Everything in a run after its last fault: recovery, final reads and the last phase. */
  rest: 'quiet periods',
  /** Judging a run. Records of older versions count that as `assay`. */
  checks: 'checks',
  repeats: 'repeats',
  /** Runs that only measure the nodes. */
  measuring: 'measuring',
  shrinking: 'shrinking',
  /** Loading programs, drawing and planning runs, and writing reports. */
  assay: 'Assay itself',
} as const;

export type TimeCategory = keyof typeof USES;

const ALL = Object.keys(USES) as [TimeCategory, ...TimeCategory[]];

/** The parts of a run that is performed for the first time. */
export const NEW_RUN_CATEGORIES: readonly TimeCategory[] = ['starts', 'load', 'restarts', 'rest', 'checks'];

const NOTABLE = { share: 0.1, ms: 5000 } as const;

/** Milliseconds of real time, added up over all threads. */
export const timeSpentSchema = z.partialRecord(z.enum(ALL), z.number().nonnegative());

export type TimeSpent = z.infer<typeof timeSpentSchema>;

export function sumOfTimes(times: readonly (TimeSpent | undefined)[]): TimeSpent {
  const sumOf = (use: TimeCategory) => times.reduce((sum, each) => sum + (each?.[use] ?? 0), 0);
  return Object.fromEntries(ALL.map((use) => [use, Math.round(100 * sumOf(use)) / 100]));
}

function totalOf(uses: readonly TimeCategory[], spent: TimeSpent): number {
  return uses.reduce((sum, use) => sum + (spent[use] ?? 0), 0);
}

/** From 0 to 1. Undefined if no time was recorded. */
export function shareOf(uses: readonly TimeCategory[], spent: TimeSpent): number | undefined {
  const totalMs = totalOf(ALL, spent);
  return totalMs === 0 ? undefined : totalOf(uses, spent) / totalMs;
}

/** "Time: 2.00 min of work: new runs 84 % (starts 8 %, load 71 %, …), repeats 2 %, …" Undefined if none was recorded. */
export function describeTimeSpent(spent: TimeSpent = {}): string | undefined {
  const totalMs = totalOf(ALL, spent);
  if (totalMs === 0) return undefined;
  const percent = (uses: readonly TimeCategory[]) => `${Math.round((100 * totalOf(uses, spent)) / totalMs)} %`;
  const listed = (uses: readonly TimeCategory[]) => uses.map((use) => `${USES[use]} ${percent([use])}`).join(', ');
  const others = ALL.filter((use) => !NEW_RUN_CATEGORIES.includes(use));
  return `Time: ${formatDuration(usFromMs(Math.round(totalMs)))} of work: new runs ${percent(NEW_RUN_CATEGORIES)} (${listed(NEW_RUN_CATEGORIES)}), ${listed(others)}.`;
}

/** "Restarts of nodes took 41 % of the time (2.05 min)." Undefined if they hardly mattered. */
export function describeRestarts(spent: TimeSpent = {}): string | undefined {
  const [share, ms] = [shareOf(['restarts'], spent) ?? 0, Math.round(spent.restarts ?? 0)];
  if (share < NOTABLE.share || ms < NOTABLE.ms) return undefined;
  return `Restarts of nodes took ${Math.round(100 * share)} % of the time (${formatDuration(usFromMs(ms))}).`;
}
