import type { RunOptions } from '../../results/store/run-record.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import type { RunDrawer } from './draw-run.js';
import { changed } from './fresh-run.js';
import type { Drawing } from './possible-runs.js';

/** A run that cuts off one leader after another, to measure elections. `haste` speeds up everything in it. */
export async function measuringRun(drawer: RunDrawer, seed: number, haste = 1): Promise<RunOptions> {
  const pace = { duration: `${6 / haste}s`, interval: `${3 / haste}s` };
  const measuring = {
    nemeses: [{ name: 'partition', options: { shape: 'isolate-leader', ...pace } }],
    timeLimitMs: 20_000 / haste,
    rate: 25 * haste,
    // Enough clients that one is free even while all the others wait for the former leader.
    concurrency: 135,
    operationTimeoutMs: RUN_DEFAULTS.operationTimeoutMs / haste,
  };
  const drawing: Drawing = async (random) =>
    changed(await drawer.fresh(random, { families: [], hasDefaults: true }), measuring);
  // Only a partition shows how long an election takes, so this run has one even if the user excluded partitions.
  return (await (await drawer.possible()).first(seed, drawing, [])).run;
}
