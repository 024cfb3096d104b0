import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { type MeasuredProgram, measureValid } from './measure-program.js';

const CERTIFY = ['certify', 'raft', '--backend', 'sim', '--profile', 'quick', '--seed', '1'];

/**
 * Measures a quick certification of Raft in the simulator on all cores, as a ratio to `--jobs 1`. The ratio of real time
 * means something only on a quiet machine. Fails unless both campaigns are valid.
 *
 * Single ratios differ by a tenth on a shared machine, so it measures both campaigns in turns and prints the median.
 *
 * `npm run bench -- certify [PAIRS]`
 */
export default async function certifyBench([pairs = '3']: readonly string[]): Promise<void> {
  if (!/^[1-9]\d*$/.test(pairs)) throw new Error(`PAIRS cannot be "${pairs}": give a whole number of at least 1`);
  const ratios: number[] = [];
  while (ratios.length < Number(pairs)) {
    const oneJob = await measure('--jobs', '1');
    const allCores = await measure();
    const ratio = allCores.realS / oneJob.realS;
    ratios.push(ratio);
    console.log(
      `${ratio.toFixed(2)} times the real time, ${(allCores.processorS / oneJob.processorS).toFixed(2)} times the processor time`,
    );
  }
  const median = ratios.sort((left, right) => left - right)[Math.floor(ratios.length / 2)] as number;
  console.log(`median on ${availableParallelism()} cores: ${median.toFixed(2)} times the real time`);
}

async function measure(...flags: string[]): Promise<MeasuredProgram> {
  const cwd = mkdtempSync(join(tmpdir(), 'assay-bench-'));
  try {
    return await measureValid([...CERTIFY, ...flags], cwd);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
