import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { PACKAGE_ROOT } from '../support/program.js';
import { searchFor } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';
import { runInDocker } from '../support/run-in-docker.js';

const readme = readFileSync(join(PACKAGE_ROOT, 'src/systems/finds.md'), 'utf8');

/** The command of the section "A Redis with three masters", which is wrapped with backslashes. */
const [, command = ''] = /## A Redis with three masters[\s\S]*?```sh\nnpx --no assay ([\s\S]*?)```/.exec(readme) ?? [];

describe.skipIf(await lacksDocker())('Redis in three regions whose links break', () => {
  it('has three masters at the same time and loses what two of them acknowledged', async () => {
    const args = command
      .trim()
      .replace(/^run |--backend docker | --seed 1/g, '')
      .split(/[\s\\]+/);
    const { verdict, narrative, checks, counts } = await searchFor(
      (each) => each.verdict === 'invalid',
      (seed) => runInDocker(seed, args),
    );
    expect(verdict, narrative.join(' ')).toBe('invalid');
    expect(counts.faults.delay?.confirmed).toBe(1);
    expect(counts.faults.cut?.confirmed).toBe(1);
    const status = checks.find(({ checker }) => checker === 'reported-status');
    expect(status?.summary).toMatch(/^n1, n2 and n3 all claimed to be master for \d/);
    const lost = checks.find(({ checker }) => checker === 'lost-elements');
    expect(lost?.facts?.lost).toBeGreaterThan(20);
    expect(lost?.anomalies[0]?.nodes).toEqual(expect.arrayContaining(['n2', 'n3']));
  });
});
