import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { nightly } from '../support/nightly.js';
import { folderWith } from '../support/plugin-folder.js';
import { installAssay, PACKAGE_ROOT } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { FILE, project } from './own-spec.setup.js';

const TEST = 'test/vote-spec.test.mts';

const MANUAL = readFileSync(join(PACKAGE_ROOT, 'src/manual/26-models.md'), 'utf8');
const [TOKEN = '', TRACE = ''] = [...MANUAL.matchAll(/```(?:ts|json)\n(.*?)```/gs)].map(([, code]) => code);
const [MAPPING = '', IN_A_TEST = ''] = MANUAL.match(/^ {4}(?:mapping:|import ).*\n(?: {4}.*\n|\n)*/gm) ?? [];
const DRAIN = readFileSync(join(PACKAGE_ROOT, 'src/manual/examples/raft-drain.ts'), 'utf8');
const MAPPED = TOKEN.replace(/\}\);\n$/, `${MAPPING}});`);

it('the specification of `assay new spec` is explored, walked through, and judges a trace', async () => {
  const { created, write, spec } = await project();
  expect(created.stdout).toContain(`npx --no assay spec check ${FILE}`);
  const sound = await spec('check', FILE, '--nodes', '2', '--bound', 'terms=2', '--workers', '2', '--json');
  expect(JSON.parse(sound.stdout)).toMatchObject({
    verdict: 'valid',
    protocol: 'vote',
    bounds: { nodes: 2, terms: 2 },
  });
  const walked = await spec('simulate', `./${FILE}`, '--defect', 'votes-twice', '--seed', '1');
  expect([walked.exitCode, walked.stdout]).toEqual([1, expect.stringContaining('both lead term 1')]);
  const send = '{"node":"a","name":"Send","to":"b","message":{"type":"Hello"},"state":{}}\n';
  write('t.ndjson', `{"node":"a","name":"Campaign","term":3}\n{"node":"a","name":"Elected","term":3}\n${send}`);
  const traced = await spec('trace', 't.ndjson', '--spec', FILE, '--nodes', '3');
  expect([traced.exitCode, traced.stdout]).toEqual([1, expect.stringMatching(/t.ndjson, line 2.*HasMajority/s)]);
  expect(traced.stdout + traced.stderr).toContain('ignored fields of Send events: state (t.ndjson, line 3');
});

it('the test of `assay new spec` and the examples of the manual pass with the installed package', async () => {
  const { folder, write, spec } = await project();
  installAssay(folder);
  write('specs/token.ts', TOKEN);
  const assertions = `import assert from 'node:assert/strict';
    const expect = (actual, message) => ({ toBe: (expected) => assert.equal(actual, expected, message) });`;
  write('test/token.test.mts', `${assertions}\n${IN_A_TEST}`);
  const tests = ['--import', 'assay/typescript', '--test-reporter=tap', '--test', TEST, 'test/token.test.mts'];
  expect((await execa(process.execPath, tests, { cwd: folder, reject: false })).stdout).toMatch(/# pass 5\n# fail 0/);
  write('t.ndjson', TRACE);
  expect((await spec('trace', 't.ndjson', '--spec', 'specs/token.ts')).stdout).toMatch(/^valid: 3 trace events of 3/);
  write('mapped.ts', MAPPED);
  write('t.ndjson', TRACE.replace('"Pass","to"', '"handover","peer"').replaceAll('"passes"', '"seq"'));
  expect((await spec('trace', 't.ndjson', '--spec', 'mapped.ts')).stdout).toMatch(/^valid: 3 trace events of 3/);
});

it("the manual's feature of Raft is model checked, and judges the trace of a run", async () => {
  const folder = folderWith({ 'drain.ts': DRAIN, 'weak.ts': DRAIN.replace('=> !drained', '=> true') });
  expect((await quickAssay(folder, ['spec', 'check', 'drain.ts', '--symmetry'])).stdout).toMatch(
    /^valid.*^Drain +[1-9]/ms,
  );
  expect((await quickAssay(folder, ['spec', 'check', 'weak.ts'])).stdout).toMatch(
    /^invalid: DrainedNeverLeads.*drained false → true/s,
  );
  const run = [
    'run',
    'raft',
    '--nodes',
    '3',
    '--time-limit',
    '10',
    '--rate',
    '20',
    '--nemesis',
    'kill:interval=2s',
    '--seed',
    '1',
  ];
  const { id } = JSON.parse((await quickAssay(folder, [...run, '--json'])).stdout);
  expect((await quickAssay(folder, ['spec', 'trace', 'latest', '--spec', 'drain.ts'])).stdout).toMatch(/^valid/);
  const trace = gunzipSync(readFileSync(join(folder, 'results', id, 'trace.ndjson.gz'))).toString();
  const drained = trace.replace(/^.*"node":("\w+"),"name":"InitState".*$/gm, '$&\n{"node":$1,"name":"Drain"}');
  writeFileSync(join(folder, 'drained.ndjson'), drained);
  const refused = await quickAssay(folder, ['spec', 'trace', 'drained.ndjson', '--spec', 'drain.ts']);
  expect([refused.exitCode, refused.stdout]).toEqual([
    1,
    expect.stringContaining('The guard that failed is NotDrained'),
  ]);
});

nightly(it)('what `assay new spec` writes and the examples of the manual pass the type checker', async () => {
  const { folder, write } = await project();
  installAssay(folder);
  mkdirSync(join(folder, 'node_modules/@types'));
  symlinkSync(join(PACKAGE_ROOT, 'node_modules/@types/node'), join(folder, 'node_modules/@types/node'));
  write('mapped.mts', MAPPED);
  const tsc = join(PACKAGE_ROOT, 'node_modules/typescript/bin/tsc');
  const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--types', 'node'];
  write('drain.mts', DRAIN);
  const files = [FILE, TEST, 'mapped.mts', 'drain.mts'];
  expect((await execa(process.execPath, [tsc, ...flags, ...files], { cwd: folder, reject: false })).stdout).toBe('');
});
