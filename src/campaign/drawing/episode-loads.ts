import type { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { isBuiltInNemesis } from '../../run/catalogue/catalogue.js';
import type { Restriction } from '../../run/load/client-load.js';
import type { PossibleRuns } from './possible-runs.js';

type Nemesis = RunOptions['nemeses'][number];

/** The ways to change the leader. Of those that a run allows, the first is its default. */
const CHANGES: readonly Nemesis[] = [
  { name: 'partition', options: { shape: 'isolate-leader' } },
  { name: 'kill', options: { target: 'leader' } },
  { name: 'pause', options: { target: 'leader' } },
];

/** The fault ends soon after another node leads, so the episode is short, and needs no measured pace. */
const UNTIL_REPLACED = { after: 'calm', until: 'served', interval: '200ms', duration: '300ms' } as const;

const LOADS: readonly Restriction[] = ['reads', 'none', 'updates'];

/** The share of the drawn episodes that are followed by such a one. */
const SHARE = 1 / 8;

/**
 * An episode in which the leader changes under a restricted load. Empty if the run can have none.
 *
 * @param changes the faults to choose from, in order
 */
export async function changeOfLeader(
  load: Restriction,
  run: RunOptions,
  possible: PossibleRuns,
  changes = CHANGES,
): Promise<Nemesis[]> {
  const { target } = possible;
  if (run.nodes < 3 || target.hasNoLeader(run)) return [];
  for (const { name, options } of changes.filter(({ name }) => isBuiltInNemesis(name, target.catalogue))) {
    const own = { ...options, ...UNTIL_REPLACED, load };
    if (await possible.keeps(run, { name, options: { ...own, episode: '1' } })) return [{ name, options: own }];
  }
  return [];
}

/** Usually empty. */
export async function drawChangeOfLeader(run: RunOptions, possible: PossibleRuns, random: Random): Promise<Nemesis[]> {
  return random.chance(SHARE) ? changeOfLeader(random.pick(LOADS), run, possible, random.shuffle(CHANGES)) : [];
}
