import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Random } from '../../src/core/kernel/random.js';
import { CORRUPTIONS } from '../support/etcd-reports/corrupt.js';
import { generate, LARGE } from '../support/etcd-reports/generate.js';
import { linesOf, type Report } from '../support/etcd-reports/records.js';
import { measureProgram } from './measure-program.js';

const GOAL = { seconds: 5, megabytes: 500 };
const VERDICTS = ['valid', 'invalid', 'unknown'];

/**
 * Measures `assay check` of generated reports of etcd's robustness tests with 8,620 operations, 835 of them timed out:
 * processor time and peak memory of the whole process. Each kind of traffic runs with and without versions and watches,
 * once as it is and once with a corruption. Some corruptions leave a report valid. Exits with 1 if the goal is missed.
 *
 * `npm run bench -- etcd-reports [SEED]`
 */
export default async function etcdReportsBench([seed = '1']: readonly string[]): Promise<void> {
  const random = new Random(Number(seed));
  const worst = { seconds: 0, megabytes: 0 };
  let wrong = 0;
  for (const traffic of ['etcd', 'kubernetes', 'puts', 'puts and deletes'] as const) {
    for (const versions of [false, true]) {
      for (const watches of [0, 40]) {
        const report = generate({ ...LARGE, traffic, versions, watches }, Number(seed));
        const fitting = Object.entries(CORRUPTIONS).filter(
          ([name]) => watches > 0 || !/event|creation|previous/.test(name),
        );
        // Skip the corruption `missing timeouts`: a report that lacks many writes looks incomplete, so its verdict is
        // rightly unknown.
        const [name, corrupt] = random.pick(fitting.filter(([each]) => each !== 'missing timeouts'));
        for (const corrupted of [false, true]) {
          if (corrupted) corrupt(report, random);
          const { verdict, seconds, megabytes } = await measured(report);
          if (verdict !== 'valid' && !(corrupted && verdict === 'invalid')) wrong++;
          worst.seconds = Math.max(worst.seconds, seconds);
          worst.megabytes = Math.max(worst.megabytes, megabytes);
          const row = `${traffic}, ${versions ? '' : 'no '}versions, ${watches} watches${corrupted ? `, ${name}` : ''}`;
          console.log(`${row.padEnd(66)} ${verdict.padEnd(8)} ${seconds.toFixed(1)} s  ${megabytes} MB`);
        }
      }
    }
  }
  const met = wrong === 0 && worst.seconds <= GOAL.seconds && worst.megabytes <= GOAL.megabytes;
  console.log(
    `${wrong} wrong or undecided, at most ${worst.seconds.toFixed(1)} s and ${worst.megabytes} MB: the goal is ${met ? 'reached' : 'missed'}`,
  );
  if (!met) process.exitCode = 1;
}

async function measured({
  operations,
  watches,
}: Report): Promise<{ verdict: string; seconds: number; megabytes: number }> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-etcd-report-'));
  try {
    for (let client = 0; client < LARGE.clients; client++) {
      const own = join(folder, `client-${client + 1}`);
      mkdirSync(own);
      writeFileSync(join(own, 'operations.json'), linesOf(operations.filter(({ ClientId }) => ClientId === client)));
      const watched = watches.filter((_, index) => index % LARGE.clients === client);
      if (watched.length > 0) writeFileSync(join(own, 'watch.json'), linesOf(watched));
    }
    const { exitCode, processorS, megabytes } = await measureProgram(['check', folder]);
    return { verdict: VERDICTS[exitCode ?? -1] ?? `exit ${exitCode}`, seconds: processorS, megabytes };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
