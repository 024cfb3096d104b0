import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findInPath } from '../../src/backends/process/command.js';
import { lacksSupervisor } from '../support/native.js';
import { nightly } from '../support/nightly.js';
import { assay, temporaryFolder } from '../support/program.js';
import { lack, lacksPackages } from '../support/requirements.js';

const ETCD = findInPath('etcd');
const lacksSimulator = await lacksSupervisor();

async function runEtcd(folder: string, flags: string): Promise<string> {
  const { exitCode } = await assay(folder, `run etcd --time-limit 8s --rate 15 --seed 1 ${flags}`.split(' '));
  expect(exitCode).toBe(0);
  return ['n1', 'n2'].map((node) => readFileSync(join(folder, `results/latest/nodes/${node}.log`), 'utf8')).join('');
}

it.skipIf(lacksSimulator || lack('etcd', ETCD ? undefined : 'there is no command `etcd`'))(
  'an upgrade restarts a node with another build, and rolls it back',
  async () => {
    const folder = temporaryFolder();
    for (const name of ['a', 'b'])
      writeFileSync(join(folder, name), `#!/bin/sh\necho this is ${name}\nexec ${ETCD} "$@"\n`, { mode: 0o755 });
    const log = await runEtcd(
      folder,
      '--backend sim --nodes 2 --bin a --nemesis upgrade:to=bin=b,rounds=1,interval=1s,duration=4s',
    );
    expect(log.match(/(?<=this is )\w$/gm)?.join('')).toMatch(/^(abaa|aaba)$/);
  },
);

nightly(it.skipIf(lacksSimulator || lacksPackages()))(
  'a published release runs without Docker',
  { timeout: 1_500_000 },
  async () => {
    expect(await runEtcd(temporaryFolder(), '--release v3.7.4 --nemesis none')).toContain('"etcd-version":"3.7.4"');
  },
);
