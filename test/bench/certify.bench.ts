import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';

const CERTIFY = ['certify', 'raft', '--backend', 'sim', '--profile', 'quick', '--seed', '1'];

/** Makes the measured process print its processor time and its peak memory when it ends. */
const REPORT_USAGE = `data:text/javascript,process.on('exit', () => console.log(JSON.stringify(process.resourceUsage())))`;

/**
 * Measures a quick certification of Raft in the simulator on all cores, as a ratio to another built checkout, or without one
 * to `--jobs 1`. The ratio of real time means something only on a quiet machine. Fails unless both campaigns are valid.
 *
 * Single ratios differ by a tenth on a shared machine, so it measures both campaigns in turns and prints the median.
 *
 * `npm run bench -- certify [CHECKOUT [PAIRS]]`
 */
export default async function certifyBench([other, pairs = '3']: readonly string[]): Promise<void> {
  if (!/^[1-9]\d*$/.test(pairs)) throw new Error(`PAIRS cannot be "${pairs}": give a whole number of at least 1`);
  const ratios: number[] = [];
  while (ratios.length < Number(pairs)) {
    const before = await measure(other ?? '.', other === undefined ? ['--jobs', '1'] : []);
    const after = await measure('.', []);
    const ratio = after.realS / before.realS;
    ratios.push(ratio);
    console.log(
      `${ratio.toFixed(2)} times the real time, ${(after.processorS / before.processorS).toFixed(2)} times the processor time`,
    );
  }
  const median = ratios.sort((left, right) => left - right)[Math.floor(ratios.length / 2)] as number;
  console.log(`median on ${availableParallelism()} cores: ${median.toFixed(2)} times the real time`);
}

async function measure(checkout: string, flags: readonly string[]): Promise<{ realS: number; processorS: number }> {
  const cwd = mkdtempSync(join(tmpdir(), 'assay-bench-'));
  try {
    const main = resolve(checkout, 'dist/src/cli/main.js');
    const { stdout, durationMs } = await execa(
      process.execPath,
      ['--import', REPORT_USAGE, main, ...CERTIFY, ...flags],
      { cwd, lines: true },
    );
    const usage: NodeJS.ResourceUsage = JSON.parse(stdout.at(-1) ?? '');
    const processorS = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
    console.log(
      `${[checkout, ...flags].join(' ')}: ${processorS.toFixed(0)} s of processor time, ${(usage.maxRSS / 1024).toFixed(0)} MB`,
    );
    for (const line of stdout.slice(0, 2)) console.log(`  ${line}`);
    return { realS: durationMs / 1000, processorS };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
