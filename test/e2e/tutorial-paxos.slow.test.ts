import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { IS_NIGHTLY } from '../support/nightly.js';
import { PACKAGE_ROOT } from '../support/program.js';
import { followTutorial, shell } from '../support/tutorial.js';

const PAGE = readFileSync(join(PACKAGE_ROOT, 'src/manual/05-specification.md'), 'utf8');

/** The page with only these of its numbered steps. */
const steps = (...numbers: number[]) =>
  PAGE.split(/^(?=## )/m)
    .filter((section) => numbers.some((number) => section.startsWith(`## ${number}. `)))
    .join('');
const TO_FIRST_RUN = steps(1, 2, 4).replace(/^To get a shorter example.*/ms, '');

/** Expects that the specification refused the first run: its report says so, and so does a check of its stored trace. */
async function expectRefusal(folder: string): Promise<void> {
  const [first = ''] = readdirSync(join(folder, 'results'))
    .filter((name) => name.endsWith('-propose-1'))
    .sort();
  const report = readFileSync(join(folder, 'results', first, 'report.html'), 'utf8');
  for (const text of ['paxos-steps / Start', 'Accept: not KeepsPromise']) expect(report).toContain(text);
  expect(await shell(folder, `npx --no assay check results/${first}`)).toContain('Not steps of paxos (Start)');
}

describe("the manual's path from a specification", () => {
  it('leads from an empty folder to a run that the specification refuses', async () => {
    const { folder, verdicts } = await followTutorial(TO_FIRST_RUN);
    expect(verdicts).toEqual(['invalid']);
    expect(existsSync(join(folder, 'node_modules/assay/src/manual/README.md'))).toBe(true);
    await expectRefusal(folder);
  });

  it('leads to the verdicts on the model that it announces', async () => {
    expect((await followTutorial(steps(1, 2, 3))).verdicts).toEqual(['valid', 'invalid']);
  });

  it('leads to the story of a hunt that it announces', async () => {
    expect((await followTutorial(steps(1, 2, 4))).verdicts).toEqual(['invalid', 'invalid']);
  });

  it('leads to a fix, after which the stored run is still refused', async () => {
    const { folder, verdicts } = await followTutorial(TO_FIRST_RUN + steps(5));
    expect(verdicts).toEqual(['invalid', 'valid', 'valid']);
    await expectRefusal(folder);

    if (!IS_NIGHTLY) return;
    expect(await shell(folder, 'npx --no assay hunt paxos --runs 1000 --seed 2')).toMatch(/^valid: no violation/m);
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    const types = await execa(
      join(PACKAGE_ROOT, 'node_modules/.bin/tsc'),
      '--noEmit --strict --skipLibCheck --module nodenext --target es2023 systems/paxos.ts workloads/propose.ts'.split(
        ' ',
      ),
      { cwd: folder, reject: false, all: true },
    );
    expect(types.all).toBe('');
  });
});
