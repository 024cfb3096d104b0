import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { certify, loadCatalogue, ResultsStore, RUN_DEFAULTS, type RunRecord } from 'assay';
import { LOAD_OPTIONS } from '../../src/results/store/campaign-record.js';

// Goal: each server's bug is found within 15 minutes.

/** Servers whose packaged version has a known bug. */
const SERVERS = 'nats,pysyncobj,redis';

/**
 * Measures how long the default certification takes to find the known bugs of real servers: for each server and seed,
 * the time until the first invalid run has ended. Prints what it found, and the median for each server. Exits with 1 if
 * a certification finds nothing.
 *
 * `npm run bench -- finds [seeds] [system,…] [first seed]`
 */
export default async function finds(args: readonly string[]): Promise<void> {
  const seeds = Number(args[0] ?? 3);
  const first = Number(args[2] ?? 1);
  for (const system of (args[1] ?? SERVERS).split(',')) {
    const seconds: number[] = [];
    for (let seed = first; seed < first + seeds; seed++) {
      const began = performance.now();
      const { found, runs } = await firstFind(system, seed);
      const tookS = (performance.now() - began) / 1000;
      seconds.push(found ? tookS : Number.POSITIVE_INFINITY);
      const checks = found?.checks.filter(({ verdict }) => verdict === 'invalid') ?? [];
      const what = checks.map(({ checker, summary }) => `\n  ${checker}: ${summary}`).join('');
      console.log(
        `${system}, seed ${seed}: ${found ? `found in run ${runs}` : 'not found'}, ${tookS.toFixed(0)} s${what}`,
      );
      if (found) console.log(`  ${found.replay}`);
      else process.exitCode = 1;
    }
    const median = seconds.sort((a, b) => a - b)[Math.floor(seconds.length / 2)] as number;
    console.log(`${system}: median of ${seeds} certifications ${(median / 60).toFixed(1)} minutes`);
  }
}

/** Certifies a system until a run is invalid. */
async function firstFind(system: string, seed: number): Promise<{ found: RunRecord | undefined; runs: number }> {
  const results = mkdtempSync(join(tmpdir(), 'assay-finds-'));
  const stop = new AbortController();
  // Without a number of nodes, the system's own default applies, as on the command line.
  const { nodes: _, ...defaults } = RUN_DEFAULTS;
  let found: RunRecord | undefined;
  let runs = 0;
  try {
    await certify(
      { ...defaults, system, systemOptions: {}, profile: 'quick', backends: ['docker'], seed, drawnLoad: LOAD_OPTIONS },
      {
        catalogue: await loadCatalogue(process.cwd()),
        store: new ResultsStore(results),
        signal: stop.signal,
        onProgress: () => {},
        onRun(record) {
          runs++;
          if (record.verdict !== 'invalid') return;
          found = record;
          stop.abort();
        },
      },
    );
  } finally {
    rmSync(results, { recursive: true, force: true });
  }
  return { found, runs };
}
