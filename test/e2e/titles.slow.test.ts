import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

it.each([
  ['run raft --nodes 3 --time-limit 1s', 'report.html'],
  ['hunt raft --nodes 3 --runs 1 --jobs 1', 'campaign.html'],
])('the titles after `%s` omit an option that was given with its default value', async (command, page) => {
  const folder = temporaryFolder();
  await quickAssay(folder, `${command} --seed 1 --retries true --snapshot-entries 77`.split(' '));
  await quickAssay(folder, ['serve', '--static']);
  const read = (path: string) => readFileSync(join(folder, 'results', path), 'utf8');
  expect(read(`latest/${page}`)).toContain('<b>raft</b> (snapshotEntries=77) on sim');
  expect(read('index.html')).toContain('raft (snapshotEntries=77) on sim');
});
