import { appendFileSync, cpSync, existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { compileTo } from '../support/compile.js';
import { NATIVE_GUESTS } from '../support/linux-guests.js';
import { lacksSupervisor } from '../support/native.js';
import { assay, type Ended, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

/** The budget ends before the first run, so the tests do not depend on how far a certification gets. */
const BEGIN = 'certify store --backend sim --seed 1 --jobs 1 --budget 1ms';
const RESUME = 'certify --resume latest --budget 1ms';

function run(folder: string, line: string): Promise<Ended> {
  return quickAssay(folder, line.split(' '));
}

function build(file: string, ...flags: string[]): Promise<string> {
  return compileTo(file, { compiler: 'cc', args: [...flags, 'store.c'], folder: 'native/nights' });
}

async function project(): Promise<string> {
  const folder = realpathSync(temporaryFolder());
  cpSync(join(NATIVE_GUESTS, 'nights'), folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  await build(join(folder, 'store'));
  return folder;
}

function editAdapter(folder: string, from: string, to: string): void {
  const file = join(folder, 'systems/store.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
}

const refused = (text: string) => ({ exitCode: 254, stderr: expect.stringContaining(text) });

describe.skipIf(await lacksSupervisor())('a certification', () => {
  it('is resumed only with the build on which it began', async () => {
    const folder = await project();
    expect(await run(folder, BEGIN)).toMatchObject({ exitCode: 2 });
    await build(join(folder, 'store'), '-O1');
    expect(await run(folder, RESUME)).toMatchObject(refused('cannot continue: store changed'));
    await build(join(folder, 'store'));
    expect(await run(folder, RESUME)).toMatchObject({ exitCode: 2 });
  });

  it('is not resumed with another command line, or after a module of its adapter has changed', async () => {
    const folder = await project();
    writeFileSync(join(folder, 'words.js'), "export default ['store', process.env.STORE_MODE ?? 'safe'];");
    editAdapter(folder, "['store']", 'words');
    editAdapter(folder, 'import', "import words from '../words.js';\nimport");
    await run(folder, BEGIN);
    expect(await assay(folder, RESUME.split(' '), { STORE_MODE: 'fast' })).toMatchObject(refused('command line'));
    appendFileSync(join(folder, 'words.js'), '\n');
    expect(await assay(folder, RESUME.split(' '))).toMatchObject(refused('the plugin code words.js changed'));
  });

  it('is merged from shards in other folders, but not from shards of other builds', async () => {
    const [one, other] = [await project(), await project()];
    await run(one, `${BEGIN} --shard 1/2 --results first`);
    await run(other, `${BEGIN} --shard 2/2 --results same`);
    await build(join(other, 'store'), '-O1');
    await run(other, `${BEGIN} --shard 2/2 --results rebuilt`);
    expect(await run(one, `merge first ${other}/same`)).toMatchObject({ exitCode: 2 });
    expect(await run(one, `merge first ${other}/rebuilt`)).toMatchObject(refused('differ in store'));
  });

  it('ends without a certificate if the program is built again during a run', async () => {
    const folder = await project();
    await build(join(folder, 'next'), '-O1');
    editAdapter(folder, 'import', "import { existsSync, renameSync } from 'node:fs';\nimport");
    const rebuild = "if (existsSync('results') && existsSync('next')) renameSync('next', 'store');";
    editAdapter(folder, 'offers:', `setUp: async () => { ${rebuild} },\n  offers:`);
    expect(await run(folder, 'certify store --backend sim --seed 1 --jobs 1')).toMatchObject(
      refused('store changed during the certification'),
    );
    expect(['campaign', 'certificate'].map((name) => existsSync(join(folder, `results/latest/${name}.json`)))).toEqual([
      true,
      false,
    ]);
  });
});
