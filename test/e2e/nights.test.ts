import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksSupervisor } from '../support/native.js';
import { assay, temporaryFolder } from '../support/program.js';
import { afterFirstNight, outcome } from './nights.setup.js';

describe.skipIf(await lacksSupervisor())('a folder of bugs', () => {
  it('keeps a certificate invalid while a bug occurs, even if no run of its own finds it', async () => {
    const project = await afterFirstNight();
    const certify = 'certify store --backend sim --bugs bugs --seed 1 --jobs 1 --fail-fast';
    expect(await outcome(project, certify)).toEqual([1, 'Bugs: 1 open.']);
    const record = JSON.parse(project.read('results/latest/campaign.json'));
    expect(record).toMatchObject({ verdict: 'invalid', runs: [{ title: expect.stringContaining('its own timing') }] });
  });

  it('tells git whether a commit is bad, is good or must be skipped', async () => {
    const project = await afterFirstNight();
    const bug = `bugs/${project.news()[0]?.name}`;
    const exitCodeOf = async (name: string) => (await outcome(project, `replay ${name} --bisect`))[0];
    expect([await exitCodeOf(bug), await exitCodeOf('no-such-bug')]).toEqual([1, 254]);
    project.commit();
    expect(await exitCodeOf(bug)).toBe(0);
    for (const lacking of ['store', 'systems']) {
      rmSync(join(project.folder, lacking), { recursive: true });
      expect(await exitCodeOf(bug)).toBe(125);
    }
  });
});

it('a pipe gets no colours in CI, unless they are forced', async () => {
  const error = async (FORCE_COLOR: string) =>
    (await assay(temporaryFolder(), ['nothing'], { NO_COLOR: '', CI: '1', FORCE_COLOR })).stderr;
  expect(await error('')).toMatch(/^error:/);
  expect(await error('1')).toContain('\u001b[31m');
});
