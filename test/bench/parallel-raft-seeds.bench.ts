import { runOptions } from 'assay';
import { campaign } from './seeds/campaign.js';

// Goal: every verdict is valid.

/** All nemeses that ParallelRaft supports, which run at the same time. */
const NEMESES = ['partition', 'kill', 'pause', 'clock', 'packet', 'power'];
const SECONDS = 30;
const WORKLOADS = ['append', 'register', 'transfer', 'list-append'];
const SIZES = [3, 5, 4];

/**
 * Looks for false alarms: runs the reference ParallelRaft under all nemeses in the simulator, one run for each seed.
 * Seeds cycle through the workloads, 3 to 5 nodes, short and long look-behind windows, and rare and frequent snapshots.
 * Prints every seed whose verdict is not valid, and exits with 1 if there is any.
 *
 * `npm run bench -- parallel-raft-seeds [count] [first seed]`
 */
export default async function parallelRaftSeeds(args: readonly string[]): Promise<void> {
  await campaign({
    count: Number(args[0] ?? 500),
    first: Number(args[1] ?? 1),
    seconds: SECONDS,
    every: 50,
    where: 'sim, all nemeses on',
    optionsOf,
  });
}

function optionsOf(seed: number) {
  return runOptions({
    system: 'parallel-raft',
    systemOptions: {
      lookBehind: [64, 2, 8][Math.floor(seed / 3) % 3] ?? 64,
      ...(seed % 2 === 0 && { snapshotEntries: 20, trailingEntries: 5 }),
    },
    nodes: SIZES[seed % SIZES.length] ?? 5,
    workload: WORKLOADS[Math.floor(seed / 2) % WORKLOADS.length] ?? 'append',
    // Shorten the interval of clock faults: with the default, such a short run sometimes has no clock jump.
    nemeses: NEMESES.map((name) => ({ name, options: name === 'clock' ? { interval: '2s' } : {} })),
    timeLimitMs: SECONDS * 1000,
    seed,
  });
}
