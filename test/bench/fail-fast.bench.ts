import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { measureProgram, measureValid } from './measure-program.js';

/**
 * Measures how soon a quick certification of Raft with a known bug ends with `--fail-fast`, as a share of the time that
 * the correct Raft's certification takes.
 *
 * `npm run bench -- fail-fast [MUTANT] [SEED…]`
 */
export default async function failFast([mutant = 'elect-double-vote', ...seeds]: readonly string[]): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), 'assay-bench-'));
  const certify = (seed: string) => ['certify', 'raft', '--backend', 'sim', '--seed', seed];
  try {
    const valid = await measureValid(certify('1'), cwd);
    for (const seed of seeds.length > 0 ? seeds : ['1', '2', '3', '4', '5']) {
      const { exitCode, output, realS } = await measureProgram(
        [...certify(seed), '--mutant', mutant, '--fail-fast'],
        cwd,
      );
      if (exitCode !== 1) throw new Error(`seed ${seed} exits with ${exitCode}: ${output}`);
      console.log(
        `seed ${seed}: ${realS.toFixed(1)} s, ${(realS / valid.realS).toFixed(2)} of the valid one (goal: 0.2)`,
      );
    }
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
