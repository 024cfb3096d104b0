import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sized } from '../support/nightly.js';
import { copyOf, folderWith } from '../support/plugin-folder.js';
import { assay } from '../support/program.js';
import { expectCrash, REJECTS } from './plugins.setup.js';

describe("an error that nobody can catch in a user's node is its crash", () => {
  it('a rejected promise', () => expectCrash(REJECTS));
});

it('a certification names its plugins on its page and in its certificate', async () => {
  const folder = folderWith({
    'systems/mine.mjs': copyOf('src/systems/raft', "name: 'mine', offers: ['read', 'write']", true),
    'workloads/mine.mjs': copyOf('workloads/register', "name: 'register', onlyTogether: true", true),
  });
  const flags = ['--backend', 'sim', '--varied-runs', '0', '--rate', '2', '--nodes', sized('1', '3'), '--jobs', '1'];
  const { stdout, exitCode } = await assay(folder, ['certify', 'mine', ...flags, '--seed', '1', '--json']);
  const { id, verdict } = JSON.parse(stdout);
  // At so low a rate, it has to add runs for its evidence.
  expect([verdict, exitCode]).toEqual(['valid', 0]);
  expect(readdirSync(join(folder, 'results', id))).toEqual(expect.arrayContaining(['campaign.json', 'junit.xml']));
  for (const file of ['campaign.html', 'certificate.txt']) {
    const text = readFileSync(join(folder, 'results', id, file), 'utf8');
    expect(text).toContain('system mine, workload register (in place of');
  }
});
