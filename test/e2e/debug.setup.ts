import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { sharedAssay } from '../support/quick-assay.js';

const STALE = 'raft --nodes 3 --time-limit 1s --seed 1 --nemesis none --reads follower';
export const staleRun = sharedAssay(['run', ...STALE.split(' ')]);

export function latestIn(folder: string): { readonly file: string; readonly record: RunRecord } {
  const file = join(folder, 'results/latest/run.json');
  return { file, record: JSON.parse(readFileSync(file, 'utf8')) };
}
