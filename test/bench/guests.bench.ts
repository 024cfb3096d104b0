import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../src/run/plan/defaults.js';
import { performHunted } from '../support/campaign-runs.js';
import { cpuSeconds } from './cpu-seconds.js';

const GOAL = { runsPerSecond: 10, ratio: 25 };
const ROUNDS = 5;
const WARM_UP_RUNS = 50;

const faults = { rounds: '1', duration: '2s', interval: '2s' };
const RUN = {
  nodes: 3,
  timeLimitMs: 10_000,
  rate: 3,
  concurrency: 3,
  nemeses: ['partition', 'kill'].map((name) => ({ name, options: faults })),
};

/**
 * Compares the speed of a real Raft library with that of the reference Raft. Each run has 3 nodes, 10 virtual seconds,
 * about 30 operations, a partition and a kill, and is fully checked. Runs of the two systems alternate, after a warm-up
 * in which the code is compiled. The memory in use is printed after each round.
 *
 * `npm run bench -- guests [runs] [system]`
 */
export default async function guests([runs = '1000', library = 'hashicorp-raft']: readonly string[]): Promise<void> {
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  const catalogue = await loadCatalogue(process.cwd());
  const total = { library: 0, reference: 0, operations: 0, invalid: 0 };
  const timed = async (system: string, seed: number) => {
    const began = cpuSeconds();
    const run = await performHunted(runOptions({ ...RUN, system, seed }), catalogue);
    if (run.stoppedBy) throw new Error(`${system}, seed ${seed}: ${run.headline}`);
    return { ...run, seconds: cpuSeconds() - began };
  };
  for (let seed = 1; seed <= WARM_UP_RUNS; seed++) for (const system of [library, 'raft']) await timed(system, seed);
  for (let done = 1; done <= Number(runs); done++) {
    const { seconds, counts, verdict } = await timed(library, WARM_UP_RUNS + done);
    total.library += seconds;
    total.operations += counts.ok + counts.fail + counts.info;
    total.invalid += Number(verdict === 'invalid');
    total.reference += (await timed('raft', WARM_UP_RUNS + done)).seconds;
    if (done % Math.ceil(Number(runs) / ROUNDS) !== 0) continue;
    collect();
    const { rss, heapUsed, external } = process.memoryUsage();
    const [all, heap, outside] = [rss, heapUsed, external].map((bytes) => Math.round(bytes / 2 ** 20));
    console.log(`after ${done} runs: ${all} MiB resident, ${heap} MiB of heap, ${outside} MiB outside it`);
  }
  const each = (sum: number) => sum / Number(runs);
  console.log(
    [
      `${library}: ${(1 / each(total.library)).toFixed(1)} runs a second (goal: ${GOAL.runsPerSecond})`,
      `${(total.library / total.reference).toFixed(1)} times the cost of the reference (goal: at most ${GOAL.ratio})`,
      `${each(total.operations).toFixed(0)} operations in a run, ${total.invalid} invalid runs`,
    ].join('\n'),
  );
}
