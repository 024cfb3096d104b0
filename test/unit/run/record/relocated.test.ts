import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { relocateOptions } from '../../../../src/run/record/relocated.js';
import { temporaryFolder } from '../../../support/program.js';

it('files that only the folder of the stored run has get their paths there, and nothing else changes', () => {
  const workingFolder = join(temporaryFolder(), 'my node');
  mkdirSync(workingFolder);
  for (const name of ['raft', 'peers.json', 'package.json']) writeFileSync(join(workingFolder, name), '');
  const systemOptions = { bin: './raft', args: 'raft --peers=peers.json package.json gone.json', durable: true };
  expect(relocateOptions(runOptions({ system: 'maelstrom', systemOptions }), { workingFolder }).systemOptions).toEqual({
    bin: `${workingFolder}/raft`,
    args: `raft --peers='${workingFolder}/peers.json' package.json gone.json`,
    durable: true,
  });
});
