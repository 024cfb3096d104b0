import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findInPath } from '../../src/backends/process/command.js';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { lacksSupervisor } from '../support/native.js';
import { nightly, sized } from '../support/nightly.js';
import { assay, temporaryFolder } from '../support/program.js';
import { lack, lacksCargo, lacksPackages } from '../support/requirements.js';

const cannotRun = lacksPackages() || (await lacksSupervisor());
const lacksRust = cannotRun || (await lacksCargo());
const lacksJava = cannotRun || lack('maven', findInPath('mvn') ? undefined : 'there is no command `mvn`');

const WITH_BUILD = { timeout: 1_500_000 };
const REPLACE = 'membership:change=replace,rounds=1,interval=2s,duration=1s';

/** Expects a valid run in which every fault took effect and the replicas were compared. Returns the nodes' logs. */
async function logsOfValidRun(flags: string): Promise<string> {
  const folder = temporaryFolder();
  const command = `run ${flags} --snapshot-entries 10 --chunk-bytes 64 --seed 1 --verbose`;
  const { exitCode, stdout } = await assay(folder, command.split(' '));
  const output = stdout.replace(/\s+/g, ' ');
  expect(exitCode, stdout).toBe(0);
  expect(output).toMatch(/faults confirmed (\d+) of \1 /);
  expect(output).toMatch(/[1-9]\d* digests of their states were compared/);
  // A commit during a change of members may count a node whose vote is in doubt.
  const { checks } = runRecordSchema.parse(JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8')));
  const quorum = checks.flatMap(({ properties = [] }) => properties).find(({ name }) => name === 'Commit quorum');
  expect(quorum?.evidence.count).toBeGreaterThan(0);
  expect(quorum?.lacks ?? 'the voters were in doubt').toMatch(/^the voters were in doubt[^;]*$/);
  return ['n1', 'n2', 'n3']
    .map((node) => readFileSync(join(folder, `results/latest/nodes/${node}.log`), 'utf8'))
    .join('');
}

describe.skipIf(lacksRust)('the store over openraft', WITH_BUILD, () => {
  const faults = [
    REPLACE,
    'power:target=all,cue=ack,rounds=1,interval=6s,duration=200ms',
    'disk:kind=full,target=one,rounds=1,interval=10s,duration=1s',
    'membership:change=learner,rounds=1,interval=14s,duration=2s',
  ];

  it.each(sized(['append'], ['register', 'append']))(
    'survives a wipe, a power failure and a full disk: %s',
    async (workload) => {
      const logs = await logsOfValidRun(
        `openraft --workload ${workload} --time-limit 20s${sized(' --rate 15', '')} --nemesis ${faults.join(',')}`,
      );
      expect(logs).toContain('installed the snapshot');
      expect(logs).toContain('the disk failed: No space left');
    },
  );

  it('may commit alone while the check of the idle cluster has removed one of two members', async () => {
    const command = 'run openraft --nodes 2 --nemesis none --time-limit 1s --rate 20 --seed 1';
    const { exitCode, stdout } = await assay(temporaryFolder(), command.split(' '));
    expect(exitCode, stdout).toBe(0);
    expect(stdout).toContain('◐ Commit quorum');
  });

  nightly(it)('0.9.24 commits on a minority, which only its messages show, also in the stored run', async () => {
    const folder = temporaryFolder();
    const command =
      'run openraft --nodes 7 --rate 150 --concurrency 20 --time-limit 4s --seed 1 --nemesis packet:kind=reorder,links=all,interval=100ms,duration=3s --release';
    expect((await assay(folder, `${command} 0.9.26`.split(' '))).exitCode).toBe(0);
    const { exitCode, stdout } = await assay(folder, `${command} 0.9.24`.split(' '));
    expect(exitCode, stdout).toBe(1);
    expect(stdout).toMatch(/✓ Linearizability.*✗ Commit quorum/s);
    expect((await assay(folder, ['check', 'results/latest'])).exitCode).toBe(1);
  });

  nightly(it)('shows that a long snapshot transfer deposes an idle leader', async () => {
    const command =
      'run openraft --workload append --chunk-bytes 1 --snapshot-entries 10 --trailing-entries 0 --time-limit 8s --recovery 10s --seed 1 --nemesis kill:target=leader,rounds=1,interval=4s,duration=3s';
    const { exitCode, stdout } = await assay(temporaryFolder(), command.split(' '));
    expect(exitCode, stdout).toBe(1);
    expect(stdout).toContain('without load, the leader was replaced');
  });

  nightly(it)('works with the oldest release', async () => {
    const logs = await logsOfValidRun(`openraft --release 0.9.7 --time-limit 8s --nemesis ${REPLACE}`);
    expect(logs).toContain('installed the snapshot');
  });
});

describe.skipIf(lacksJava)('the store over Ratis', WITH_BUILD, () => {
  // Ratis itself may not survive a power failure or a full disk (src/systems/finds.md).
  const faults = [
    REPLACE,
    'transfer:rounds=1,interval=6s,duration=1s',
    'kill:target=one,rounds=1,interval=9s,duration=1s',
  ];
  const flags = `--reads log --segment-bytes 512 --time-limit 13s --nemesis ${faults.join(',')}`;

  it('survives a wipe, a transfer and a kill', async () => {
    const logs = await logsOfValidRun(`ratis --workload append ${flags}`);
    expect(logs).toContain('successfully install the entire snapshot');
  });

  nightly(it)('works with the oldest release', async () => {
    expect(await logsOfValidRun(`ratis --release 3.0.0 ${flags}`)).toContain(
      'successfully install the entire snapshot',
    );
  });
});
