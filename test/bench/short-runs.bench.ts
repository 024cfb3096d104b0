import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../src/run/plan/defaults.js';
import { performHunted } from '../support/campaign-runs.js';
import { cpuSeconds } from './cpu-seconds.js';

/**
 * Measures short runs of Raft: 3 nodes, at least 20 operations and 3 faults, with all checks. The first round includes
 * compiling the code.
 *
 * `npm run bench -- short-runs [runs in a round]`
 */
export default async function shortRuns([runs = '1000']: readonly string[]): Promise<void> {
  const catalogue = await loadCatalogue(process.cwd());
  const options = { rounds: '1', duration: '700ms', interval: '1500ms' };
  const nemeses = ['partition', 'kill', 'pause'].map((name) => ({ name, options }));
  for (let round = 0; round < 3; round++) {
    const sum = { operations: 0, faults: 0 };
    const began = cpuSeconds();
    for (let number = 0; number < Number(runs); number++) {
      const seed = round * Number(runs) + number;
      const run = await performHunted(
        runOptions({ system: 'raft', nodes: 3, nemeses, timeLimitMs: 2000, rate: 8, concurrency: 3, seed }),
        catalogue,
      );
      if (run.stoppedBy ?? run.failure) throw new Error(`seed ${seed}: ${run.headline}`);
      sum.operations += run.counts.ok + run.counts.fail + run.counts.info;
      sum.faults += Object.values(run.counts.faults).reduce((all, { injected }) => all + injected, 0);
    }
    const mean = (total: number) => (total / Number(runs)).toFixed(1);
    const speed = Math.round(Number(runs) / (cpuSeconds() - began));
    console.log(
      `${speed} runs a second (goal: 150), with ${mean(sum.operations)} operations and ${mean(sum.faults)} faults each`,
    );
  }
}
