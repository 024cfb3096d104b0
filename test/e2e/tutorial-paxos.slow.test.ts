import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { IS_NIGHTLY, sized } from '../support/nightly.js';
import { PACKAGE_ROOT } from '../support/program.js';
import { followTutorial, shell } from '../support/tutorial.js';

const PAGE = readFileSync(join(PACKAGE_ROOT, 'src/manual/05-specification.md'), 'utf8');

/** Steps 1 to 5, which need no TLC. */
const TO_THE_FIX = PAGE.replace(/^## 6\. .*/ms, '').replace('--runs 30', sized('--runs 8', '$&'));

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
  it('leads from the model to a refused run, a story and a fix, after which the stored run is still refused', async () => {
    const { folder, verdicts } = await followTutorial(TO_THE_FIX);
    expect(verdicts).toEqual(['valid', 'invalid', 'invalid', 'invalid', 'valid', 'valid']);
    expect(existsSync(join(folder, 'node_modules/assay/src/manual/README.md'))).toBe(true);
    await expectRefusal(folder);

    if (!IS_NIGHTLY) return;
    expect(await shell(folder, 'npx --no assay hunt paxos --runs 1000 --seed 2')).toMatch(/^valid: no violation/m);
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    const types = await execa(
      join(PACKAGE_ROOT, 'node_modules/typescript/bin/tsc'),
      '--noEmit --strict --skipLibCheck --module nodenext --target es2023 systems/paxos.ts workloads/propose.ts'.split(
        ' ',
      ),
      { cwd: folder, reject: false, all: true },
    );
    expect(types.all).toBe('');
  });
});
