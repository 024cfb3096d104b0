import { find, loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { Hunter } from '../mutants/catalogue/hunter.js';

// Goal: no violation in the correct system.

/** Names the correct system, in which the hunt must find nothing. */
const NONE = 'none';

/**
 * Hunts each known bug of a system without any hint, and prints how many runs and CPU seconds it took until the first
 * violation. The correct system gets the same budget, and no run may find a violation in it.
 *
 * `npm run bench -- hunt [system] [seconds for each bug] [seed] [mutant|none …]`
 */
export default async function huntBench(args: readonly string[]): Promise<void> {
  const [systemName = 'raft', seconds = '60', seed = '1', ...chosen] = args;
  const catalogue = await loadCatalogue(process.cwd());
  const known = (find('system', systemName, catalogue.systems).mutants ?? []).map(({ name }) => name);
  const names = chosen.length > 0 ? chosen : [NONE, ...known];
  const hunter = new Hunter(catalogue);
  const times: number[] = [];
  const missed: string[] = [];
  console.log(`${'mutant'.padEnd(44)}    runs  seconds  first violation`);
  try {
    for (const mutant of names) {
      const options = mutant === NONE ? {} : { mutant };
      const {
        runs,
        cpuS,
        kill: found,
      } = await hunter.search({
        system: systemName,
        options,
        seed: Number(seed),
        traces: true,
        budgetS: Number(seconds),
      });
      const rule = found ? `${found.rule} (${found.checker})` : 'none';
      console.log(`${mutant.padEnd(44)} ${String(runs).padStart(7)}  ${cpuS.toFixed(1).padStart(7)}  ${rule}`);
      if (found && mutant !== NONE) times.push(cpuS);
      if ((found === undefined) !== (mutant === NONE)) missed.push(mutant);
    }
  } finally {
    await hunter.close();
  }
  const median = times.sort((left, right) => left - right)[Math.floor(times.length / 2)];
  console.log(`${times.length} bugs found, in ${median?.toFixed(1) ?? '?'} s (median)`);
  if (missed.length === 0) return;
  console.log(missed.includes(NONE) ? 'A false alarm on the correct system.' : `Not found: ${missed.join(', ')}`);
  if (missed.includes(NONE)) process.exitCode = 1;
}
