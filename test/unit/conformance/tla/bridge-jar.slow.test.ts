import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { PACKAGE_ROOT, temporaryFolder } from '../../../support/program.js';
import { lack } from '../../../support/requirements.js';

const FOLDER = join(PACKAGE_ROOT, 'src/conformance/tla/bridge');
const JAR = join(FOLDER, 'bridge.jar');

/** Another release of the compiler may write other bytes. */
async function lacksSameCompiler(): Promise<boolean> {
  const wanted = /compiled-by-javac-(\d+)/.exec(readFileSync(JAR, 'latin1'))?.[1];
  const { stdout = '' } = await execa('javac', ['-version'], { reject: false });
  const isSame = /\d+/.exec(stdout)?.[0] === wanted;
  return lack('bridge-compiler', isSame ? undefined : `bridge.jar can be rebuilt only with javac ${wanted}`);
}

/** The hash of each file in a jar. The jars themselves may differ in their compression. */
async function contentsOf(jar: string): Promise<Record<string, string>> {
  const cwd = temporaryFolder();
  await execa('jar', ['--extract', '--file', jar], { cwd });
  const names = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter((name) => name !== 'assay');
  return Object.fromEntries(
    names.map((name) => [
      name,
      createHash('sha256')
        .update(readFileSync(join(cwd, name)))
        .digest('hex'),
    ]),
  );
}

it('bridge.jar names the hash of the present sources', () => {
  const hash = createHash('sha256');
  for (const name of readdirSync(FOLDER).sort())
    if (name.endsWith('.java')) hash.update(readFileSync(join(FOLDER, name)));
  expect(readFileSync(JAR).includes(`sources-${hash.digest('hex')}`), 'Run `npm run bridge`.').toBe(true);
});

it.skipIf(await lacksSameCompiler())('bridge.jar has the same files as a new build', async () => {
  const built = join(temporaryFolder(), 'bridge.jar');
  await execa(process.execPath, ['.tooling/tlc-bridge.mjs', built], { cwd: PACKAGE_ROOT });
  expect(await contentsOf(JAR), 'Run `npm run bridge`.').toEqual(await contentsOf(built));
});
