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
 * `npm run bench -- certify [CHECKOUT]`
 */
export default async function certifyBench([other]: readonly string[]): Promise<void> {
  const before = await measure(other ?? '.', other === undefined ? ['--jobs', '1'] : []);
  const after = await measure('.', []);
  console.log(
    `on ${availableParallelism()} cores: ${(after.realS / before.realS).toFixed(2)} times the real time, ` +
      `${(after.processorS / before.processorS).toFixed(2)} times the processor time`,
  );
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
