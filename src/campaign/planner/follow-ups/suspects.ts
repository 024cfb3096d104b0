import { hash32 } from '../../../core/kernel/hash.js';
import type { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { WARNING_FOLLOW_UPS } from '../../../scenarios/contested.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { withRunOptions } from '../../drawing/fresh-run.js';
import { tableOf } from '../../drawing/scenario-table.js';
import { type RunSummary, suspicionsOf } from '../../runs/run-summary.js';

type Suspects = NonNullable<HuntState['suspects']>;

const MOST = { alike: 3, all: 16 } as const;

/** The share of the runs that follows up a warning, and of those, the share that cuts off each leader at once. */
const SHARES = { followUps: 0.4, pursued: 0.6 } as const;

/**
 * Updates the list of runs to follow up. A warning proves nothing, but similar runs may expose a violation. Only the
 * latest few runs per kind of warning are kept, so that a warning which every run has does not displace a rare one.
 */
export function updateSuspects(run: RunSummary, suspects: Suspects = []): Suspects {
  const warnings = suspicionsOf(run).map(({ checker, summary }) => `${checker} ${summary.replace(/[\d,.]+/g, '')}`);
  if (warnings.length === 0 || run.verdict === 'invalid') return suspects;
  const sign = hash32(warnings.join(), 0);
  const [oldest] = suspects.filter((each) => each.sign === sign).slice(-MOST.alike, 1 - MOST.alike);
  return [...suspects.filter((each) => each !== oldest), { sign, options: run.options }].slice(-MOST.all);
}

/** Varies or pursues one of the suspects. Undefined in the runs that do not. */
export function followSuspect(
  drawer: RunDrawer,
  suspects: Suspects,
  random: Random,
  seed: number,
): Promise<RunOptions> | undefined {
  if (suspects.length === 0 || !random.chance(SHARES.followUps)) return undefined;
  const { options } = random.pick(suspects);
  return random.chance(SHARES.pursued) ? pursue(drawer, options, seed) : drawer.vary(options, seed);
}

/** Keeps the run's size and network, and cuts off each leader before it can repair its mistake. */
async function pursue(drawer: RunDrawer, earlier: RunOptions, seed: number): Promise<RunOptions> {
  const possible = await drawer.possible();
  const pursuit = await possible.first(seed, async (random, isLast) => {
    if (isLast) return { run: earlier };
    const fresh = await drawer.fresh(random, { table: tableOf(WARNING_FOLLOW_UPS) });
    const network = earlier.nemeses.filter(({ name }) => name === 'packet');
    if (network.length === 0 || random.fork('network').chance(0.5)) return fresh;
    const cuts = fresh.run.nemeses.filter(({ name }) => name !== 'packet');
    return withRunOptions(fresh, { nodes: earlier.nodes, nemeses: [...cuts, ...network] });
  });
  return pursuit.run;
}
