import type { ScheduledFault } from '../../results/store/schedule.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { Simplification } from './shrinker.js';
import { shorterLists, withSchedule } from './simpler-schedules.js';
import { countDiskLosses } from './size.js';

type Loss = NonNullable<ScheduledFault['lost']>[number];

/** Lets files survive their power failure, until only the losses are left that the failure needs. */
export const fewerLosses: Simplification<ScheduledRun> = {
  name: 'fewer lost writes',
  candidates({ options, record }) {
    const lostBy = record?.options.schedule?.faults.map(({ lost }) => lost) ?? [];
    const sparable = lostBy.flatMap((lost = []) => lost.filter((loss) => canBeSpared(loss, lost)));
    return (sparable.length === 1 ? [[]] : shorterLists(sparable)).map((kept: readonly Loss[]) => {
      const isLost = (loss: Loss) => kept.includes(loss) || !sparable.includes(loss);
      const faults = options.schedule.faults.map((each, index) => {
        const lost = lostBy[index]?.filter(isLost);
        return lost ? { ...each, lost } : each;
      });
      return withSchedule(options, { faults });
    });
  },
  // A spared file may change the rest of the story, which must not count against it.
  sizeOf: ({ record }) => countDiskLosses(record),
};

/** A disk stores changes of names in their order, so only the first that it lost can be spared. */
function canBeSpared(loss: Loss, all: readonly Loss[]): boolean {
  return !('step' in loss) || all.find((each) => 'step' in each && each.node === loss.node) === loss;
}
