import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { hunt } from '../../src/runner/hunt/hunt.js';
import type { HuntedRun } from '../../src/runner/hunt/hunted-run.js';
import { type Catalogue, find, loadCatalogue } from '../../src/runner/plugins/catalogue.js';
import { RunPool } from '../../src/runner/pool/run-pool.js';
import { runOptions } from '../../src/runner/run/defaults.js';
import { ResultsStore } from '../../src/store/results.js';

/** The correct system, which must survive. */
const NONE = 'none';

/**
 * Hunts each known bug of a system without any hint, and prints how many runs and seconds it took until the first
 * violation. The correct system gets the same budget, and no run may find a violation in it.
 *
 * `npm run bench -- hunt [system] [seconds for each bug] [seed] [mutant|none …]`
 */
export default async function huntBench(args: readonly string[]): Promise<void> {
  const [systemName = 'raft', seconds = '60', seed = '1', ...chosen] = args;
  const catalogue = await loadCatalogue(process.cwd());
  const known = (find('system', systemName, catalogue.systems).mutants ?? []).map(({ name }) => name);
  const names = chosen.length > 0 ? chosen : [NONE, ...known];
  const pool = new RunPool(availableParallelism(), { folder: process.cwd() });
  const times: number[] = [];
  const missed: string[] = [];
  console.log(`${'mutant'.padEnd(44)}    runs  seconds  first violation`);
  try {
    // The first runs load and compile the program.
    const warmUp = runOptions({ system: systemName, timeLimitMs: 5000 });
    await Promise.all(Array.from({ length: availableParallelism() }, () => pool.run(warmUp)));
    for (const mutant of names) {
      const { runs, ms, found } = await search(
        { systemName, mutant, seed: Number(seed), budgetMs: Number(seconds) * 1000 },
        catalogue,
        pool,
      );
      const rule = found?.violation ? `${found.violation.rule} (${found.violation.checker})` : 'none';
      console.log(`${mutant.padEnd(44)} ${String(runs).padStart(7)}  ${(ms / 1000).toFixed(1).padStart(7)}  ${rule}`);
      if (found && mutant !== NONE) times.push(ms / 1000);
      if ((found === undefined) !== (mutant === NONE)) missed.push(mutant);
    }
  } finally {
    await pool.close();
  }
  const median = times.sort((left, right) => left - right)[Math.floor(times.length / 2)];
  console.log(`${times.length} bugs found, in ${median?.toFixed(1) ?? '?'} s (median)`);
  if (missed.length === 0) return;
  console.log(missed.includes(NONE) ? 'A false alarm on the correct system.' : `Not found: ${missed.join(', ')}`);
  if (missed.includes(NONE)) process.exitCode = 1;
}

interface Search {
  readonly systemName: string;
  readonly mutant: string;
  readonly seed: number;
  readonly budgetMs: number;
}

/** Hunts until the first violation, or until the budget is used up. */
async function search({ systemName, mutant, seed, budgetMs }: Search, catalogue: Catalogue, pool: RunPool) {
  const folder = mkdtempSync(join(tmpdir(), 'assay-hunt-'));
  const stop = new AbortController();
  const began = performance.now();
  let runs = 0;
  let found: HuntedRun | undefined;
  let foundMs: number | undefined;
  try {
    await hunt(
      { system: systemName, systemOptions: mutant === NONE ? {} : { mutant }, seed, budgetMs },
      {
        catalogue,
        store: new ResultsStore(folder),
        signal: stop.signal,
        pool: {
          dropWaiting: () => pool.dropWaiting(),
          async run(options) {
            const run = await pool.run(options);
            if (found || run === undefined) return run;
            runs++;
            if (run.violation) {
              found = run;
              foundMs = performance.now() - began;
              stop.abort();
            }
            return run;
          },
        },
        onProgress: () => {},
        onFailure: () => {},
      },
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  return { runs, ms: foundMs ?? performance.now() - began, found };
}
