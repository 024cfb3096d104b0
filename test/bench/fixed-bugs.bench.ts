import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { readBugFolder } from '../../src/results/store/bug-folder.js';
import { BUGS } from './classics/bugs.js';
import { buildServer, CLASSICS } from './classics/build.js';
import { measureProgram } from './measure-program.js';

// Goal: replaying ten fixed bugs takes at most a minute of processor time.

const WANTED = 10;

/**
 * Hunts [classic bugs](classics/README.md) until ten have an entry that a night with the correct server has called fixed.
 * Then it measures `assay replay` of these ten.
 *
 * - `FOLDER`: keeps the entries there, and uses those that it has already
 */
export default async function fixedBugs([kept]: readonly string[]): Promise<void> {
  const folder = kept ? resolve(kept) : mkdtempSync(join(tmpdir(), 'assay-fixed-bugs-'));
  const assay = (...args: string[]) => measureProgram([...args, '--results', join(folder, 'results')], CLASSICS);
  const all = join(folder, 'all');
  try {
    const correct = await buildServer(undefined, folder);
    rmSync(all, { recursive: true, force: true });
    let fixed = 0;
    for (const bug of BUGS) {
      if (fixed === WANTED) break;
      const own = join(folder, `bugs-${bug.name}`);
      const night = (bin: string, runs: string) =>
        assay(
          'hunt',
          'classics',
          '--bin',
          bin,
          '--bugs',
          own,
          '--runs',
          runs,
          '--seed',
          '201',
          '--fail-fast',
          '--jobs',
          '1',
        );
      if (!existsSync(own)) {
        await night(await buildServer(bug, folder), '12');
        await night(correct, '1');
      }
      const { bugs } = await readBugFolder(own);
      console.log(
        `${bug.name.padEnd(23)}  ${bugs.map(({ name, state }) => `${name}: ${state}`).join(', ') || 'not found'}`,
      );
      const entry = bugs.find(({ state }) => state === 'fixed');
      if (!entry) continue;
      cpSync(join(own, entry.name), join(all, bug.name), { recursive: true });
      fixed++;
    }
    const { output, processorS } = await assay('replay', all, '--bin', correct);
    console.log(`${output.split('\n', 2).join('\n')}\nThat took ${processorS.toFixed(1)} s of processor time.`);
  } finally {
    if (!kept) rmSync(folder, { recursive: true, force: true });
  }
}
