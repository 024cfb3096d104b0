import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { LANES } from '../../support/lanes.js';
import { PACKAGE_ROOT, temporaryFolder } from '../../support/program.js';

const CONFIG = `import { inLanes, LanesFirst } from ${JSON.stringify(join(PACKAGE_ROOT, 'test/support/lanes.ts'))};
export default { cacheDir: 'cache', test: { pool: inLanes, isolate: false, maxWorkers: 9, sequence: { sequencer: LanesFirst } } };`;

it('lanes run every file once in a few workers, and report its failure', async () => {
  const folder = temporaryFolder();
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'vitest.config.mjs'), CONFIG);
  const names = ['a', 'b', 'c', 'd', 'e'];
  for (const name of names) {
    const test = `it('${name}', () => { throw new Error(String(process.pid)) })`;
    writeFileSync(join(folder, `${name}.test.mjs`), `import { it } from 'vitest'; ${test}`);
  }
  const args = ['run', '--reporter=json', '--outputFile=out.json', '--configLoader=runner'];
  const { exitCode } = await execa('node_modules/.bin/vitest', args, { cwd: folder, reject: false });
  const report = readFileSync(join(folder, 'out.json'), 'utf8');
  expect([exitCode, JSON.parse(report).numFailedTests]).toEqual([1, names.length]);
  expect(new Set(report.match(/Error: \d+/g)).size).toBe(LANES);
});
