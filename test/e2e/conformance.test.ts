import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { CONFORMANCE_CASES } from '../../src/scenarios/conformance/index.js';
import { assay, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const NAME = CONFORMANCE_CASES[0]?.name as string;

function command(text: string) {
  const folder = temporaryFolder();
  return quickAssay(folder, text.split(' '), { DOCKER_HOST: `unix://${folder}/no.sock` });
}

function folderWithScript(script: string): string {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'scenarios'));
  writeFileSync(
    join(folder, 'scenarios/mine.ts'),
    `import { defineScenario, raftSteps } from 'assay/plugin';
     export default defineScenario({ name: 'mine', steps: raftSteps('${script}') });`,
  );
  return folder;
}

it('`assay list cases` shows each case', async () => {
  const { stdout } = await command('list cases');
  for (const { name, rule } of CONFORMANCE_CASES) expect(stdout).toMatch(`${name.padEnd(10)} ${rule}`);
});

it('`--scenario NAME` plays one case, and prints its result', async () => {
  const { stdout, exitCode } = await command(`run raft --scenario ${NAME}`);
  expect(stdout).toMatch(new RegExp(`^${NAME} .* passed$`, 'm'));
  expect(exitCode).toBe(0);
});

it('`--scenario conformance` gives each case a result, and the reference fails none', async () => {
  const { stdout, exitCode } = await command('run raft --scenario conformance --nodes 3 --json');
  const { cases } = JSON.parse(stdout) as { cases: { name: string; result: string }[] };
  expect(cases.map(({ name }) => name)).toEqual(CONFORMANCE_CASES.map(({ name }) => name));
  expect(cases.filter(({ result }) => result === 'failed' || result === 'unplayed')).toEqual([]);
  expect(cases.filter(({ result }) => result === 'passed').length).toBeGreaterThan(cases.length / 3);
  expect(exitCode).toBe(0);
});

it('a case that is ruled out leaves its own run unknown', async () => {
  const { stdout, exitCode } = await command('run raft --pre-vote false --scenario late-pre-vote');
  expect(stdout).toMatch(/^late-pre-vote .* ruled out$/m);
  expect(exitCode).toBe(2);
});

it('a scenario whose script stalls is unknown, and names the step', async () => {
  const folder = folderWithScript('S1 commits 1 with S2; S3 is elected by S2');
  const { stdout, exitCode } = await quickAssay(folder, ['run', 'raft', '--scenario', 'mine']);
  expect(stdout.replace(/\s+/g, ' ')).toContain('stalled at "S3 is elected by S2"');
  expect(exitCode).toBe(2);
});

it('a scenario with a wrong script is refused with its own line, and with none of Assay', async () => {
  // In the test's process, the stack would have the test's lines too.
  const { stderr } = await assay(folderWithScript('S1 explodes'), ['run', 'raft', '--scenario', 'mine']);
  expect(stderr.match(/^ +at .*/gm)).toEqual([expect.stringContaining('mine.ts')]);
});

it('Docker cannot stage the cases, and names the simulator', async () => {
  const stderr = expect.stringMatching(/Docker cannot stage the cases; try --backend sim/);
  expect(await command('run raft --backend docker --scenario conformance')).toMatchObject({ exitCode: 254, stderr });
});

it('a case is refused for a system that nothing can steer, and for the wrong number of nodes', async () => {
  expect(await command(`run pbft --scenario ${NAME}`)).toMatchObject({ exitCode: 254 });
  const stderr = expect.stringContaining('and you passed --nodes 7');
  expect(await command(`run raft --scenario ${NAME} --nodes 7`)).toMatchObject({ exitCode: 254, stderr });
});
