import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { Simplification } from './shrinker.js';
import { withSchedule } from './simpler-schedules.js';
import { MAX_SIMPLIFIED_OPERATIONS } from './simplifiable.js';
import { complexityOf, countSimplifiedOperations } from './size.js';

/** What one step to a simpler operation takes off a run's size. No number of them makes up for a longer story. */
const STEP = 1e-6;

/** One way for each operation before the violation: it tries those that the workload offers in its place. */
export const SIMPLER_VALUES = Array.from(
  { length: MAX_SIMPLIFIED_OPERATIONS },
  (_, index): Simplification<ScheduledRun> => ({
    name: 'simpler values',
    startsOver: true,
    candidates({ options, simplifiable }) {
      const { number = 0, choices = 0 } = simplifiable?.[index] ?? {};
      const { simpler = [] } = options.schedule;
      const path = simpler.find((each) => each.number === number)?.path ?? [];
      const others = simpler.filter((each) => each.number !== number);
      return Array.from({ length: choices }, (_, choice) =>
        withSchedule(options, { simpler: [...others, { number, path: [...path, choice] }] }),
      );
    },
    sizeOf: (failing) => complexityOf(failing, true) - STEP * countSimplifiedOperations(failing.options),
  }),
);
