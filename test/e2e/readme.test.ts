import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const readme = readFileSync(join(PACKAGE_ROOT, 'README.md'), 'utf8');
const commands = readFileSync(join(PACKAGE_ROOT, 'src/manual/15-commands.md'), 'utf8');
const shellLines = [...readme.matchAll(/```sh\n([\s\S]*?)```/g)].flatMap(([, text = '']) => text.trim().split('\n'));
const simulated = shellLines.filter((line) => line.startsWith('npx --no assay run') && !line.includes('docker'));

describe('the README', () => {
  it('begins with the commands that start Assay and its tests on a fresh machine', () => {
    expect(shellLines.slice(0, 2).map((line) => line.replace(/ +#.*/, ''))).toEqual(['npm ci && npm start', 'npm cit']);
  });

  // `verdicts-docker.slow.test.ts` runs these commands in Docker.
  it.each([
    ['raft', 2],
    ['pbft', 3],
  ])('goes on with %s in Docker, under faults that it also passes in the simulator', async (system, index) => {
    const line = shellLines[index] ?? '';
    expect(line).toContain(`npx --no assay run ${system} --backend docker --nemesis partition,kill,clock `);
    const args = `${line.replace('docker', 'sim')} --rate 5 --seed 1`.split(' ').slice(3);
    expect(await quickAssay(temporaryFolder(), args)).toMatchObject({ exitCode: 0 });
  });

  it('shows the output of its example word for word, apart from the time of the run and what "…" leaves out', async () => {
    const line = simulated[0] ?? 'no example';
    const folder = temporaryFolder();
    const { stdout, exitCode } = await quickAssay(folder, line.split(' ').slice(3));
    expect([exitCode, (await quickAssay(folder, ['check', 'results/latest'])).exitCode]).toEqual([1, 1]);
    const [, shown] = /```\n(INVALID [\s\S]*?)```/.exec(readme) ?? [];
    const timeless = (text = '') => text.trim().replace(/\d{8}T\d{6}/g, 'TIME');
    const parts = timeless(shown).split('\n…\n');
    expect(parts).toHaveLength(2);
    expect(timeless(stdout).startsWith(`${parts[0]}\n`)).toBe(true);
    expect(timeless(stdout).endsWith(`\n${parts[1]}`)).toBe(true);
  });

  it('refers to a page that lists exactly the existing commands', async () => {
    const { stdout } = await quickAssay(temporaryFolder(), ['--help']);
    const existing = [...stdout.matchAll(/^ {2}(?!assay )([a-z-]+) /gm)].map(([, name]) => name);
    const named = new Set([...commands.matchAll(/^\| `([a-z][a-z-]*)` \|/gm)].map(([, name]) => name));
    expect([...named].sort()).toEqual(existing.filter((name) => name !== undefined).sort());
  });
});
