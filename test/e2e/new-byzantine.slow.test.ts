import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { System } from '../../src/core/contracts/system.js';
import { toleranceOf } from '../../src/core/contracts/tolerance.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { nightly } from '../support/nightly.js';
import { installAssay, NODE_TEST, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { followTutorial } from '../support/tutorial.js';

const TWIN =
  '--nemesis byzantine:behaviour=twin,start=copy,nodes=n1,interval=100ms,duration=2s,rounds=1 --time-limit 2s --seed 1';
const words = (text: string) => text.split(' ');
const services = (count: number) =>
  JSON.stringify({
    services: Object.fromEntries(
      Array.from({ length: count }, (_, at) => [`r${at}`, { image: 'mine', ports: ['80'] }]),
    ),
  });

describe('assay new system --byzantine', () => {
  it.each([
    ['', 'run mine --nemesis byzantine'],
    [' --bin replica.mjs', 'run mine --backend sim --nemesis byzantine'],
    [' --compose compose.yaml', 'run mine --backend sim --nemesis byzantine'],
  ])('with "%s" writes an adapter that loads, and promises one traitor among four', async (flags, tryIt) => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'replica.mjs'), '');
    writeFileSync(join(folder, 'compose.yaml'), services(4));
    const { stdout } = await quickAssay(folder, words(`new system mine --byzantine --json${flags}`));
    expect(JSON.parse(stdout).tryIt).toBe(`npx --no assay ${tryIt}`);
    const system = (await loadCatalogue(folder)).systems.get('mine') as System;
    expect(toleranceOf(system, {}, system.defaultNodes)).toMatchObject({ traitors: 1, quorum: 3 });
    // A leader that rotates by design would be reported as churn.
    expect(readFileSync(resolve(folder, JSON.parse(stdout).written[0]), 'utf8')).toContain(
      'keep one leader until it fails',
    );
  });

  it('writes a client that shows an answer which it cannot read', async () => {
    const folder = temporaryFolder();
    const server = `require('node:http').createServer((_, response) => response.end('{"value":1}')).listen(8080);`;
    writeFileSync(join(folder, 'replica.cjs'), server);
    await quickAssay(folder, words('new system mine --byzantine --bin replica.cjs'));
    expect((await quickAssay(folder, words('doctor mine'))).stdout).toContain(
      'too few equal answers; one had status 200 and the string',
    );
  });

  it.each([
    ['workload mine', 'a workload has no --byzantine'],
    ['system mine --kind protocol', '--byzantine needs a program or an image'],
    ['system mine --compose compose.yaml', '4 nodes or more, and the compose file has 3'],
  ])('refuses %s', async (flags, message) => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'compose.yaml'), services(3));
    const refusal = { exitCode: 254, stderr: expect.stringContaining(message) };
    expect(await quickAssay(folder, words(`new ${flags} --byzantine`))).toMatchObject(refusal);
    expect(readdirSync(folder)).toEqual(['compose.yaml']);
  });

  nightly(it)('writes an adapter and its test, which pass the type checker and work at once', async () => {
    const folder = temporaryFolder();
    installAssay(folder);
    mkdirSync(join(folder, 'node_modules/@types'));
    symlinkSync(join(PACKAGE_ROOT, 'node_modules/@types/node'), join(folder, 'node_modules/@types/node'));
    const { written } = JSON.parse((await quickAssay(folder, words('new system mine --byzantine --json'))).stdout);
    const node = (...args: string[]) => execa(process.execPath, args, { cwd: folder, reject: false });
    const tsc = join(PACKAGE_ROOT, 'node_modules/typescript/bin/tsc');
    const flags = words('--noEmit --strict --skipLibCheck --module nodenext --types node');
    expect((await node(tsc, ...flags, written[0], written[1])).stdout).toBe('');
    expect((await node(...NODE_TEST, written[1])).stdout).toMatch(/# pass 1\n# fail 0/);
  });

  it('writes a replica that is valid with a twin, which debug shows', async () => {
    const folder = temporaryFolder();
    await quickAssay(folder, words('new system mine --byzantine'));
    expect((await quickAssay(folder, words(`run mine ${TWIN}`))).stdout).toMatch(/^VALID .*n1 had the twin n1′/s);
    expect(readFileSync(join(folder, 'results/latest/report.html'), 'utf8')).toContain('Heard the twin');
    const { stdout } = await quickAssay(folder, words('debug latest --at 1.5s --files files --pcap twins.pcapng'));
    expect(stdout).toMatch(/n1′\/: \d files/);
    expect(readFileSync(join(folder, 'twins.pcapng'), 'utf8')).toMatch(/from n1′ to n\d/);
    expect(readFileSync(join(folder, 'twins.pcapng'), 'utf8')).toContain('n1: twin n1′ for n');
    const { stderr } = await quickAssay(folder, words("debug latest --at log:ready --node n1'"));
    expect(stderr).toContain('does not watch twins, such as n1′');
  });

  it("writes what the manual's chapter on traitors needs to show that a majority is too small a quorum", async () => {
    const page = readFileSync(join(PACKAGE_ROOT, 'src/manual/07-traitors.md'), 'utf8');
    expect((await followTutorial(page)).verdicts).toEqual(['valid', 'invalid']);
  });
});
