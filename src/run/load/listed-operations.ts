import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { Operation } from '../../core/history/events.js';
import type { Schedule } from '../../results/store/schedule.js';
import { CombinedRun } from '../catalogue/combined/combined-run.js';
import type { NodeMapping } from '../context/trackers/roles.js';
import { targetedAtNode } from './targeted-operation.js';

/**
 * Draws the workload's operations, and skips those that the schedule does not list. Once the list is exhausted, it
 * skips no more.
 *
 * @param onSkipped tells the workload that the operation had no effect
 * @param onTaken gets the number of each drawn operation that is not skipped, if the workload may have simpler ones
 * @param roles they rename the nodes that the list names
 * @returns a function that draws the next. In a run with several workloads, it takes the one to ask unless the list names it.
 */
export function listedOperations(
  workload: WorkloadRun,
  { operations: listed, renewals = [], simpler = [] }: Pick<Schedule, 'operations' | 'renewals' | 'simpler'>,
  onSkipped: (operation: Operation) => void,
  onTaken?: (number: number, simpler: () => Iterable<Operation>) => void,
  roles?: NodeMapping,
): (wanted?: string) => Operation {
  let drawn = 0;
  let taken = 0;
  const simplerThan = workload.simplerThan?.bind(workload);
  const combined = workload instanceof CombinedRun ? workload : undefined;
  const advance = (): void => {
    if (renewals.includes(drawn++)) workload.renewKeys?.();
  };
  return (wanted) => {
    const entry = listed?.[taken++];
    const { operation, number = drawn, node: part = operation?.node, ownNumber = 0 } = entry ?? {};
    const drawer = entry ? entry.workload : wanted;
    const draw = (): Operation => {
      advance();
      return combined ? combined.next(drawer) : workload.next();
    };
    const node = part && (roles?.playerOf(part) ?? part);
    if (operation) return roles && node ? { ...operation, node } : operation;
    if (combined && drawer) {
      // Each workload skips only its own operations, so that it draws the same ones whichever others are listed.
      while (drawn < number) advance();
      while (combined.drawsOf(drawer) < ownNumber) onSkipped(combined.next(drawer));
    }
    while (drawn < number) onSkipped(draw());
    if (!simplerThan) return targetedAtNode(draw(), node);
    const own = drawn;
    const path = simpler.find((each) => each.number === own)?.path ?? [];
    // With other timing, a workload that learns may draw another operation, which has fewer simpler ones.
    const chosen = path.reduce((before, index) => itemAt(simplerThan(before), index) ?? before, draw());
    onTaken?.(own, () => simplerThan(chosen));
    return targetedAtNode(chosen, node);
  };
}

function itemAt<Item>(items: Iterable<Item>, index: number): Item | undefined {
  let left = index;
  for (const item of items) if (left-- === 0) return item;
  return undefined;
}
