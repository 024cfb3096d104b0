import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { copyOf, folderWith } from '../support/plugin-folder.js';
import { assay, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const words = (command: string) => command.split(' ');

it('a new scenario is listed, played by name, counted by a hunt, and replayed without its file', async () => {
  const folder = temporaryFolder();
  const printed = async (command: string) => {
    const { stdout, exitCode } = await quickAssay(folder, words(command), { DOCKER_HOST: `unix://${folder}/no.sock` });
    expect(exitCode).toBe(0);
    return stdout;
  };
  expect(await printed('new scenario mine')).toContain('assay run raft --scenario mine');
  expect(await printed('list scenarios')).toMatch(
    /^Scenarios.*\n {2}mine +Cuts.*\n {4}needs successor\n {2}built in: .*a-cut-off-leader/m,
  );

  const flags = '--seed 1 --nodes 4 --workload register:keys=2 --time-limit 1 --rate 20 --pre-vote true';
  const { options, counts, replay, streamHash } = JSON.parse(await printed(`run raft --scenario mine ${flags} --json`));
  expect(options).toMatchObject({ nodes: 4, timeLimitMs: 1000, rate: 20, seed: 1 });
  expect(options).toMatchObject({ workloadOptions: { keys: '2' }, systemOptions: { preVote: 'true' } });
  expect(counts.faults.kill.confirmed).toBe(1);

  // The cases would come between the standard scenarios and the user's.
  const summary = await printed(
    'hunt raft --backend sim --nodes 3 --runs 20 --seed 1 --jobs 1 --workload register --without conformance',
  );
  expect(summary).toMatch(/^Your scenarios: mine in [1-9]\d* of 20 runs\.$/m);

  rmSync(join(folder, 'scenarios'), { recursive: true });
  const again = JSON.parse(await printed(`${replay.replace('npx --no assay ', '')} --json`));
  expect([again.streamHash, typeof streamHash]).toEqual([streamHash, 'string']);
});

it('a broken scenario stops a hunt, but no plain run', async () => {
  const folder = folderWith({ 'scenarios/mine.mjs': "import { defineScenario } from 'assay/plugin';" });
  const stderr = expect.stringContaining('mine.mjs has no default export created with defineScenario');
  expect(await quickAssay(folder, words('hunt raft --runs 1'))).toMatchObject({ exitCode: 254, stderr });
  const plain = words('run raft --nodes 3 --time-limit 2 --rate 20 --nemesis none --seed 1');
  expect(await quickAssay(folder, plain)).toMatchObject({ exitCode: 0, stderr });
});

it("--scenario contradicts --nemesis, unless it is the system's own option", async () => {
  const own = "name: 'mine', options: own.options.extend({ scenario: z.string().default('') })";
  const folder = folderWith({
    'systems/mine.mjs': `import { z } from 'assay/plugin';\n${copyOf('src/systems/raft', own, true)}`,
  });
  const flags = '--nodes 3 --time-limit 2 --rate 20 --nemesis none --seed 1 --json --scenario laggards';
  expect((await quickAssay(temporaryFolder(), words(`run raft ${flags}`))).stderr).toContain(
    '--scenario contradicts --nemesis',
  );
  const { options } = JSON.parse((await assay(folder, words(`run mine ${flags}`))).stdout);
  expect(options).toMatchObject({ systemOptions: { scenario: 'laggards' }, nemeses: [] });
});
