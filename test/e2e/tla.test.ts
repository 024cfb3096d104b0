import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { assay, installAssay, PACKAGE_ROOT, SLOW_CLOCK, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { lacksTlc } from '../support/tla.js';
import { followTutorial } from '../support/tutorial.js';

const OWN = join(PACKAGE_ROOT, 'test/scenarios/tla');

function project(): string {
  const folder = temporaryFolder();
  installAssay(folder);
  for (const name of ['systems', 'workloads']) mkdirSync(join(folder, name));
  copyFileSync(join(OWN, 'counter.ts'), join(folder, 'systems/counter.ts'));
  copyFileSync(join(OWN, 'Counter.tla'), join(folder, 'Counter.tla'));
  copyFileSync(
    join(PACKAGE_ROOT, 'src/manual/examples/paxos/workloads/propose.ts'),
    join(folder, 'workloads/propose.ts'),
  );
  writeFileSync(join(folder, 'log.ndjson'), '{"action":"Tick"}\n');
  return folder;
}

describe('without TLC', () => {
  it.each([
    [
      ['trace', 'log.ndjson', '--spec', 'Counter.tla'],
      /none\.jar, which does not exist\nDownload https.*tla2tools\.jar to/,
    ],
    [['trace', 'log.ndjson', '--spec', 'Counter.tla', '--main', 'M'], /--main needs a Quint specification/],
    [['check', 'Counter.tla', '--nodes', '3'], /--nodes does not apply to a specification in TLA\+/],
  ])('assay spec %j says the way out', async (args, message) => {
    const { stderr, exitCode } = await quickAssay(project(), ['spec', ...args], { TLA2TOOLS: 'none.jar' });
    expect(stderr).toMatch(message);
    expect(exitCode).toBe(254);
  });
});

describe.skipIf(await lacksTlc())('with TLC', () => {
  it("the tutorial's part on TLA+ leads to the verdicts that it announces", async () => {
    const page = readFileSync(join(PACKAGE_ROOT, 'src/manual/05-specification.md'), 'utf8');
    const { verdicts } = await followTutorial(page.replace(/## 2\. .*(?=## 6\. )/s, ''));
    expect(verdicts).toEqual(['valid', 'invalid']);
  });

  it('a hunt lists the actions that no trace took', async () => {
    const { all } = await assay(project(), [
      'hunt',
      'counter',
      '--forgets=false',
      '--runs',
      '4',
      '--jobs',
      '1',
      '--seed',
      '1',
    ]);
    expect(all).toMatch(/^valid: no violation in 4 runs/m);
    expect(all).toContain('Specification actions that occur in no trace: Reset.');
  });

  it('a hunt shrinks a refused step to a story, and the report has the diagnosis', async () => {
    const folder = project();
    const hunt = ['hunt', 'counter', '--forgets', '--fail-fast', '--jobs', '1', '--seed', '1'];
    const { all, exitCode } = await assay(folder, hunt, SLOW_CLOCK);
    expect(all).toMatch(/n\d takes Tick.*n\d restarts.*Start\("n\d"\)\s+of\s+node\s+n\d\s+is\s+not\s+a\s+step/s);
    expect(exitCode).toBe(1);
    const results = join(folder, 'results');
    const reports = readdirSync(results, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('report.html'),
    );
    expect(readFileSync(join(results, reports[0] as string), 'utf8')).toMatch(
      /count\[n\d\] is 0 in the trace, but \d+ in/,
    );
  });
});
