import type { Abilities } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { type PlannedNemesis, pausesAtFunctions } from './plan-nemesis.js';
import { pausesThreads } from './plan-schedule.js';
import { hasThreads } from './unsupported-faults.js';

/** With one processor, Go and tokio run no other task while a thread is held. */
const WITH_HOLDS = 2;

/**
 * The run's option `processors`, where it has a default. A schedule may bring the option to a backend that ignores it.
 *
 * @throws AssayError `unsupported` if the option cannot have an effect
 */
export function planProcessors(
  options: RunOptions,
  nemeses: readonly PlannedNemesis[],
  abilities: Abilities,
): Pick<RunOptions, 'processors'> {
  const { processors, holdsThreads, schedule, system, backend } = options;
  // A schedule that Assay wrote has one of these, and must keep its events.
  const isHandWritten = !holdsThreads && !schedule?.shows;
  const holds = isHandWritten ? pausesThreads(options, nemeses) : nemeses.some(pausesAtFunctions);
  if (processors === undefined) return holds ? { processors: WITH_HOLDS } : {};
  if (schedule || hasThreads(abilities)) return {};
  throw new AssayError(
    'unsupported',
    `backend ${backend} cannot choose how many processors ${system} sees: only Linux programs in the simulator have simulated ones`,
    'Leave out --processors.',
  );
}
