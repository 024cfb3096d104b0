import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { followTutorial } from '../support/tutorial.js';

const PAGE = readFileSync(join(PACKAGE_ROOT, 'src/manual/14-plugins.md'), 'utf8');
const SECTION = /^## Operations from fast-check\n.*?(?=^## )/ms.exec(PAGE)?.[0] ?? '';
const WORKLOAD = /```ts\n(.*?)```/s.exec(SECTION)?.[1] ?? '';
const RUN =
  'run editor --workload typing --nemesis kill:interval=300ms,duration=100ms --rate 100 --seed 2 --time-limit';
const COMMA = /invokes type \S+ ",",/;

/** A folder with the manual's editor and this workload. Assay is not installed there, nor is fast-check. */
function folderWith(workload: string): string {
  const folder = temporaryFolder();
  cpSync(join(PACKAGE_ROOT, 'src/manual/examples/editor'), folder, { recursive: true });
  mkdirSync(join(folder, 'workloads'));
  writeFileSync(join(folder, 'workloads/typing.ts'), workload);
  return folder;
}

describe("the manual's workload with fast-check", () => {
  it('finds the bug of the editor in a hunt, whose story has only the comma', async () => {
    const { verdicts } = await followTutorial(`\`\`\`sh\nnpm install ../assay/assay-*.tgz\n\`\`\`\n${SECTION}`);
    expect(verdicts).toEqual(['invalid']);
  });

  it('shrinks its values in a later process, and a third replays them', async () => {
    const folder = folderWith(WORKLOAD);
    const found = await assay(folder, `${RUN} 1`.split(' '));
    expect(found.stdout).toMatch(/^INVALID .*type\("(,[^"]+|[^"]+,[^"]*)"\)/s);
    expect(found.stdout).not.toContain('type(",")');
    expect((await assay(folder, ['shrink', 'latest'])).stdout).toMatch(COMMA);
    const replayed = await assay(folder, ['replay', 'results/latest/schedule.json']);
    expect(replayed).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(COMMA) });
  });

  it('passes once the editor is fixed', async () => {
    const folder = folderWith(WORKLOAD);
    const file = join(folder, 'systems/editor.ts');
    writeFileSync(
      file,
      readFileSync(file, 'utf8').replace("line.split(',')", '/(.*?),(.*?),(.*)/.exec(line)!.slice(1)'),
    );
    expect((await assay(folder, `${RUN} 5`.split(' '))).stdout).toMatch(/^VALID /);
  });

  it('ends a run with the way out if a value is no JSON', async () => {
    const ended = await assay(folderWith(WORKLOAD.replace('fc.string()', 'fc.bigInt()')), `${RUN} 1`.split(' '));
    expect(ended.exitCode).toBe(255);
    expect(ended.all?.replace(/\s+/g, ' ')).toMatch(/generated a bigint as operation\.value.*Convert it with \.map/);
  });
});

it('fast-check is loaded only on demand, and is no part of the program of a node', () => {
  const read = (file: string) => readFileSync(join(PACKAGE_ROOT, 'dist', file), 'utf8');
  const built = readdirSync(join(PACKAGE_ROOT, 'dist'), { recursive: true, encoding: 'utf8' });
  const all = built.filter((file) => /\.m?js$/.test(file)).map(read);
  const uses = all.flatMap(
    (code) => code.match(/\b(import|from|require)\W+fast-check"|node_modules\/fast-check/g) ?? [],
  );
  expect(new Set(uses)).toEqual(new Set(['import("fast-check"']));
});
