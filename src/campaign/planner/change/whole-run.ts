import { defineScenario } from '../../../core/contracts/scenario.js';
import type { Random } from '../../../core/kernel/random.js';
import type { ChangedFunction } from '../../../results/store/change.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { drawNemesis } from '../../drawing/draw-steps.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import type { TallyNames } from '../source.js';
import { mixedCommandRun } from '../sources/test-commands.js';
import { AIMS, placesOf } from './aims.js';
import { type AimContext, dueFunctions, proposalsFor, turnsNameOf } from './proposals.js';
import { isRoutine } from './reach.js';

const OF_WHOLE_RUNS = [AIMS.sweep, AIMS.briefPauses, AIMS.longPauses, AIMS.powerOfOne, AIMS.kill, AIMS.cut];

/** The share of the runs with any workload. It is twice that for a function that has not run. */
const OTHER_WORKLOAD = 0.25;

/** The next run of a cluster without episodes. Undefined if it can have none for the function whose turn it is. */
export async function aimedWholeRun(
  context: AimContext,
  seed: number,
): Promise<(TallyNames & { readonly run: RunOptions }) | undefined> {
  const { drawer, possible, random, reach } = context;
  const { target } = drawer;
  const [changed] = dueFunctions(context);
  if (!changed) return undefined;
  if (!drawer.hasClients) {
    const { run } = await mixedCommandRun(drawer, random, seed);
    return {
      run: await withAim(run, changed, isRoutine(changed, reach), possible, random),
      parts: [turnsNameOf(changed)],
    };
  }
  for (const { name, parts = [], schedule, like } of await proposalsFor(changed, context)) {
    if (!(await possible.firstOf([schedule]))) continue;
    const written =
      drawer.table.find((each) => each.name === name) ?? defineScenario({ name: 'given', steps: schedule });
    const other = random.chance(changed.episodes === 0 ? 2 * OTHER_WORKLOAD : OTHER_WORKLOAD)
      ? random.pick(target.workloads).name
      : undefined;
    const prefers = like?.workload ?? written.prefers ?? other;
    const { run } = await drawer.drawScenario({ ...written, ...(prefers && { prefers }), variants: [schedule] }, seed);
    return { run, name, parts };
  }
  return undefined;
}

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
