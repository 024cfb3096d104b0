import type { Random } from '../../../core/kernel/random.js';
import type { ChangedFunction } from '../../../results/store/change.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { drawNemesis } from '../../drawing/draw-steps.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import { AIMS, placesOf } from './aims.js';

const OF_WHOLE_RUNS = [AIMS.sweep, AIMS.briefPauses, AIMS.longPauses, AIMS.powerOfOne, AIMS.kill, AIMS.cut];

/** A run without episodes, with further faults at the function. It stays as it is if it cannot have them. */
export async function withAim(
  run: RunOptions,
  changed: ChangedFunction,
  isRoutine: boolean,
  possible: RunFeasibility,
  random: Random,
): Promise<RunOptions> {
  const at = placesOf(changed, isRoutine, random);
  const steps = await possible.firstOf(random.shuffle(OF_WHOLE_RUNS).map((aim) => aim(at)));
  const added = (steps ?? []).map((step) => {
    const { name, options } = drawNemesis(step, random, { tempo: 1 });
    return { name, options, ifPossible: true };
  });
  const nemeses = [...added, ...run.nemeses];
  const aimed = await possible.tolerable({ ...run, nemeses });
  return aimed?.nemeses.length === nemeses.length ? aimed : run;
}
