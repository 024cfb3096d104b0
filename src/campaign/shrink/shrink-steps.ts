import { RAFT_STEPS } from '../../core/contracts/raft-steps.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { FailingRun } from './attempt.js';
import { fewerWorkloads } from './fewer-workloads.js';
import { endAtViolation } from './involved.js';
import { type ShrinkEnvironment, type ShrinkStage, shrink } from './shrinker.js';
import { shorterLists } from './simpler-schedules.js';

// The cuts of a step name terms and indexes, so they stop fitting as soon as an earlier one is left out. A script waits for
// its goals instead. So the steps are shrunk as a script, and only the result becomes a schedule.

/** How many of the last steps by lot are tried, before all of them. */
const ENDS = [8, 16, 32];

/** Leaves the time to store the result. */
const BUDGET = { budgetMs: 20_000, mostRuns: 120, idlePasses: 1 } as const;

const SCRIPT: ShrinkStage<RunOptions> = {
  ...BUDGET,
  tries: { given: 4, simpler: 2 },
  ways: [
    fewerWorkloads(),
    {
      name: 'fewer steps',
      candidates: ({ options, record }) =>
        shorterLists(playedIn(record)).flatMap((steps) => (steps.length > 0 ? [withSteps(options, steps)] : [])),
      sizeOf: ({ record }) => playedIn(record).length,
    },
  ],
};

const SCHEDULE: ShrinkStage<ScheduledRun> = { ...BUDGET, tries: { given: 1, simpler: 1 }, ways: [endAtViolation] };

/** A schedule with few steps in Raft's words. Undefined if the run has none, or if they do not fail on a fresh cluster. */
export async function shrinkSteps(
  { options, record, failure }: FailingRun,
  environment: ShrinkEnvironment,
): Promise<FailingRun<ScheduledRun> | undefined> {
  const steps = playedIn(record);
  if (steps.length === 0 || options.nemeses.some(({ name }) => name !== RAFT_STEPS)) return undefined;
  const ends = [...ENDS.filter((length) => 2 * length <= steps.length), steps.length];
  const given = ends.map((length) => withSteps(options, steps.slice(-length), record.cases?.length));
  const own = { ...environment, onUnfinished: () => {} };
  const script = await shrink(given, failure, SCRIPT, own);
  if (!script) return undefined;
  const { scheduled } = script;
  // Without time for a replay, the script's own run stands for its schedule.
  return (
    (await shrink([scheduled], failure, SCHEDULE, own)) ??
    (environment.hasTime?.() === false ? { ...script, options: scheduled } : undefined)
  );
}

function playedIn(record: FailingRun['record'] | undefined): readonly string[] {
  return record?.cases?.at(-1)?.played ?? [];
}

/** @param number which of the run's scripts has failed, from 1 */
function withSteps(run: RunOptions, steps: readonly string[], number = 1): RunOptions {
  const { options } = run.nemeses[number - 1] ?? {};
  const script = ['try', ...steps].join('; ');
  return {
    ...run,
    nemeses: [{ name: RAFT_STEPS, options: { ...options, script, ...(!!options?.episode && { episode: '1' }) } }],
  };
}
