import type { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { orderOption } from '../../../run/context/trackers/message-orders.js';
import { SECOND_FAULTS } from '../../../scenarios/second-faults.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { drawNemesis } from '../../drawing/draw-steps.js';
import { timeoutFactorOf } from '../../drawing/option-space.js';

/** Of the runs that vary an earlier one, the share that aims at an order of messages which was new there. */
const AIMED = 0.4;

/** Aims a second fault at one of the lead's new orders of messages. Undefined in the runs that do not. */
export function aimAtMessageOrder(
  drawer: RunDrawer,
  { options, reached = [] }: HuntState['leads'][number],
  random: Random,
  seed: number,
): Promise<RunOptions> | undefined {
  const orders = reached.flatMap((each) => orderOption(each) ?? []);
  const mayAim = orders.length > 0 && !options.nemeses.some((each) => 'order' in each.options);
  return mayAim && random.chance(AIMED) ? addFaultsAtOrder(drawer, options, random.pick(orders), seed) : undefined;
}

/** Appends nemeses that wait for this order of messages. The run keeps its seed, so it is unchanged until they strike. */
export async function addFaultsAtOrder(
  drawer: RunDrawer,
  earlier: RunOptions,
  order: string,
  seed: number,
): Promise<RunOptions> {
  const tempo = timeoutFactorOf(drawer.target.system.options, earlier.systemOptions);
  // With a longer interval, the order could occur while the nemesis waits between rounds.
  const waiting = { order, interval: '1ms', rounds: '2' };
  const possible = await drawer.possible();
  const { run } = await possible.firstTelling(seed, async (random, isLast) => {
    if (isLast) return { run: earlier };
    const nemeses = [...earlier.nemeses];
    for (const nemesis of random.pick(SECOND_FAULTS.filter((each) => each.every(({ options }) => options.cue)))) {
      if (!(await possible.allows(nemesis.name))) continue;
      const { name, options } = drawNemesis(nemesis, random, { tempo });
      nemeses.push({ name, options: { ...options, ...waiting }, ifPossible: true });
    }
    return { run: { ...earlier, nemeses } };
  });
  return { ...run, seed: earlier.seed };
}
