import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { procText } from '../../src/backends/process/tree/process-table.js';
import { tryOrUndefined } from '../../src/core/kernel/thrown.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../src/run/execution/trial.js';
import { runOptions } from '../../src/run/plan/defaults.js';
import { buildServer, CLASSICS } from './classics/build.js';
import { cpuSeconds, descendantsOf } from './cpu-seconds.js';

const RUNS = 10;

/**
 * Measures what a further run of a campaign costs before its load: its plan, the start of three nodes of the classics' server,
 * and their election. A hunt's runs also watch the program's functions, and the shrinker's do not.
 *
 * `npm run bench -- further-run [a build of classics/server]`
 */
export default async function furtherRun([given]: readonly string[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-further-run-'));
  try {
    const systemOptions = { bin: given ?? (await buildServer(undefined, folder)) };
    const environment = { catalogue: await loadCatalogue(CLASSICS), signal: new AbortController().signal };
    const base = { system: 'classics', systemOptions, nodes: 3, nemeses: [], timeLimitMs: 2500, rate: 1, lean: true };
    for (const [name, listeners] of Object.entries({ hunt: { onFunctions: () => {} }, shrinker: {} })) {
      const costs: { own: number; all: number }[] = [];
      for (let seed = 0; seed < RUNS; seed++) {
        const earlier = descendantsOf(process.pid);
        const beganS = cpuSeconds();
        const onUse = (use: string): void => {
          if (use !== 'load') return;
          const own = cpuSeconds() - beganS;
          const started = descendantsOf(process.pid).filter((pid) => !earlier.includes(pid));
          costs.push({ own, all: started.reduce((sum, pid) => sum + exactSecondsOf(pid), own) });
        };
        const { error } = await performTrial(runOptions({ ...base, seed }), { ...environment, ...listeners, onUse });
        if (error) throw new Error(error.message);
      }
      const median = costs.slice(1).sort((left, right) => left.all - right.all)[(RUNS - 1) >> 1];
      console.log(`${name}: ${median?.all.toFixed(2)} CPU s (goal: 0.3), of which ${median?.own.toFixed(2)} in Node`);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The time of a process's living threads. Its `stat` counts only whole hundredths. */
function exactSecondsOf(pid: number): number {
  const threads = tryOrUndefined(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  return threads.reduce((sum, id) => sum + Number(procText(pid, `task/${id}/schedstat`).split(' ')[0]) / 1e9, 0);
}
