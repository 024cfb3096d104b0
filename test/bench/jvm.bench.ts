import { join } from 'node:path';
import { buildRelease } from '../../src/backends/releases/build-release.js';
import { WORKING_TREE } from './measure-program.js';
import overhead from './overhead.bench.js';

const RUNS = {
  'A start of three nodes': ['--nemesis', 'none', '--time-limit', '1s'],
  'A minute with faults': ['--nemesis', 'partition,kill', '--time-limit', '60s'],
} as const;

/**
 * Compares the CPU time of Ratis in the simulator with that under another version of Assay. It needs Maven and `perf`.
 * Arguments: a commit or a built checkout (default: 08d3fde4), and seeds (default: 1,2,3).
 */
export default async function jvm([against = '08d3fde4', seeds = '1,2,3']: readonly string[]): Promise<void> {
  const folder = join(WORKING_TREE, 'src/systems/programs/ratis');
  const jars = await buildRelease({ folder, package: 'org.apache.ratis:ratis-server', release: '3.3.0' });
  const both = ['--against', against, '--in', join(WORKING_TREE, 'test/bench/jvm')];
  const run = ['run', 'plain-ratis', '--jars', jars, '--backend', 'sim', '--nodes', '3', '--rate', '20'];
  console.log('The first start, which fills the caches');
  await overhead([...both, '--seeds', '0', ...run, ...RUNS['A start of three nodes']]);
  for (const [title, flags] of Object.entries(RUNS)) {
    console.log(`\n${title}`);
    await overhead([...both, '--seeds', seeds, ...run, ...flags]);
  }
}
