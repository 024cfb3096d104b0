import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { checkerStoryOf } from '../../src/results/story/checker-story.js';
import { worstFindingsFirst } from '../../src/results/verdict/findings.js';
import { installAssay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const SERVER = join(PACKAGE_ROOT, 'test/guests/javascript/two-ports-server.cjs');
const SHORT = ['--time-limit', '500ms', '--rate', '40', '--nemesis', 'none', '--seed', '1'];

/** A project whose adapter `store` names a program that is missing, and which has several builds of a server. */
function project(fields = '', node = '') {
  const folder = temporaryFolder();
  installAssay(folder);
  mkdirSync(join(folder, 'systems'));
  const adapter = `import { httpClient, outcomes, z } from 'assay/plugin';
export default {
  name: 'store', defaultNodes: 1, offers: ['read', 'write'], ${fields}
  node: { program: './missing.cjs', clientPort: 8080, ${node} },
  client: (context) => httpClient(context, {
    request: ({ key, value = '' }) => ({ path: '/' + key + '/' + value }),
    outcome: (_, body) => outcomes.ok(body.value),
  }),
};`;
  writeFileSync(join(folder, 'systems/store.mjs'), adapter);
  const server = readFileSync(SERVER, 'utf8');
  writeFileSync(join(folder, 'good.cjs'), server);
  writeFileSync(
    join(folder, 'forgets.cjs'),
    server.replace('if (value)', "if (value) return response.end('{}');\nif (false)"),
  );
  writeFileSync(
    join(folder, 'sticks.cjs'),
    server.replace('let left =', "let left = fs.readdirSync('.').length ? 0 :"),
  );
  const exits = 'setTimeout(() => process.exit(3), 450);\n';
  writeFileSync(join(folder, 'exits.cjs'), readFileSync(join(folder, 'forgets.cjs'), 'utf8') + exits);
  const latest = (): RunRecord => JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8'));
  return { folder, latest, assay: (...args: string[]) => quickAssay(folder, args) };
}

function debugCommandsIn(stdout: string): string[][] {
  return [...stdout.matchAll(/Debug: npx --no assay (.*)/g)].map(([, line = '']) =>
    [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word),
  );
}

describe('--bin, for an adapter without such an option', () => {
  it('replaces the program, stays with the run, and is hidden from the adapter', async () => {
    // The server would answer only as many requests as an argument says.
    const { assay, latest } = project('', "command: ({ options }) => ['store', ...Object.keys(options).map(() => 0)]");
    const run = await assay('run', 'store', '--bin', 'forgets.cjs', ...SHORT);
    expect(run).toMatchObject({ exitCode: 1, stdout: expect.stringMatching(/Replay: .* --bin forgets.cjs/) });
    const { id } = latest();
    expect((await assay('debug', id)).stdout).toContain('at the violation');
    await assay('replay', id, '--bin', 'good.cjs');
    expect(latest()).toMatchObject({ verdict: 'valid', facts: { program: expect.stringContaining('good.cjs') } });
    expect((await assay('shrink', id, '--bin', 'gone.cjs')).stderr).toMatch(/there is no file \S+gone.cjs/);
  });

  it('stays with the runs of a hunt, also with a shrunk one', async () => {
    const { assay } = project();
    const hunt = await assay('hunt', 'store', '--bin', 'forgets.cjs', '--seed', '1', '--jobs', '1', '--fail-fast');
    expect(hunt.exitCode).toBe(1);
    expect(JSON.parse((await assay('report', 'latest', '--json')).stdout)).toMatchObject({
      story: expect.any(Array),
      options: { systemOptions: { bin: 'forgets.cjs' } },
    });
  });

  it('is refused where the image would run instead', async () => {
    const { assay } = project('', "image: 'store'");
    expect(await assay('run', 'store', '--bin', 'good.cjs', '--backend', 'docker')).toMatchObject({
      exitCode: 254,
      stderr: expect.stringContaining('--bin replaces the `program` of store, but docker does not run that program'),
    });
  });

  it("leaves an adapter's own option `bin` its meaning", async () => {
    const { assay } = project('options: z.object({ bin: z.string().optional() }),');
    expect((await assay('run', 'store', '--bin', 'good.cjs', ...SHORT)).stderr).toMatch(/there is no file \S+missing/);
  });
});

it('the doctor suggests a hunt of the cluster that it has tried', async () => {
  const flags = '--backend sim --nodes 3 --start-timeout 20000ms';
  const { stdout } = await project().assay('doctor', 'raft', ...flags.split(' '));
  expect(stdout).toContain(`assay hunt raft ${flags}`);
});

it('the doctor keeps the steps in which a cluster stuck, and `debug` repeats them', async () => {
  const { assay } = project();
  const doctor = await assay('doctor', 'store', '--bin', 'sticks.cjs');
  expect(doctor).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('failed  restart') });
  const [command = []] = debugCommandsIn(doctor.stdout);
  const debugged = await assay(...command);
  expect(debugged.stdout).toMatch(/^Stopped at [\d.]+ s, where the doctor has stopped/);
  expect(debugged.stderr).not.toContain('differs');
  expect((await assay('debug', 'latest', '--at', 'log:listening', '--nth', '2')).stdout).toContain('as n1 logs');
  expect((await assay(...command, '--bin', 'good.cjs')).stderr).toContain('This replay differs');
  expect((await assay(...command, '--at', 'step:1')).stderr).toContain('has no story');
});

it('two failures of a run get a `Debug:` line each, which stops there and takes a step of its story', async () => {
  const { assay, latest } = project();
  const commands = debugCommandsIn((await assay('run', 'store', '--bin', 'exits.cjs', ...SHORT)).stdout);
  const findings = worstFindingsFirst(latest());
  expect(findings.map(({ checker }) => checker).slice(0, 2)).toEqual(['linearizability', 'crashes']);
  for (const [at, { checker, anomaly }] of findings.slice(0, 2).entries()) {
    const command = commands[at] ?? [];
    expect((await assay(...command)).stdout.split('\n', 1)[0]).toContain(anomaly.title);
    const { steps, remarks } = checkerStoryOf({ checker, anomaly }, 'brief');
    const length = steps.length + remarks.length;
    expect((await assay(...command, '--at', 'step:99')).stderr).toContain(`Pass a step from 1 to ${length}.`);
  }
});
