import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { NATIVE_GUESTS } from '../support/linux-guests.js';
import { compileC } from '../support/native.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay, sharedAssay } from '../support/quick-assay.js';

const STALE = 'raft --nodes 3 --time-limit 1s --seed 1 --nemesis none --reads follower';
export const staleRun = sharedAssay(['run', ...STALE.split(' ')]);

export function latestIn(folder: string): { readonly file: string; readonly record: RunRecord } {
  const file = join(folder, 'results/latest/run.json');
  return { file, record: JSON.parse(readFileSync(file, 'utf8')) };
}

export async function keeperRun(end: string, faults = 'none') {
  const results = temporaryFolder();
  const bin = await compileC('keeper.c', results);
  const assay = (...args: string[]) => quickAssay(join(PACKAGE_ROOT, NATIVE_GUESTS), args, { ASSAY_RESULTS: results });
  await assay(
    'run',
    'keeper',
    '--bin',
    bin,
    '--end',
    end,
    ...`--time-limit 1s --rate 10 --nemesis ${faults} --seed 1`.split(' '),
  );
  return { assay, bin, results };
}
