import { describe, expect, it, onTestFinished } from 'vitest';
import { ensureImage } from '../../src/backends/docker/containers/images.js';
import { labelsOf, thisProcessAsOwner } from '../../src/backends/docker/containers/labels.js';
import { removeRun } from '../../src/backends/docker/containers/leftovers.js';
import { OWN_DISK_SETTINGS } from '../../src/backends/docker/containers/own-disk.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { sized } from '../support/nightly.js';
import { lacksDocker } from '../support/requirements.js';

/** The first start is killed before every nth of its commands: every seventh, or at night each one. */
const STRIDE = sized(7, 1);
const TEXT = 'the first file of the server';

/** Each `start` runs in a new mount namespace, which simulates one life of the container: its mounts end with it. */
const PRELUDE = `set -e
echo '${TEXT}' >/assay/data/file
start() { timeout 20 unshare --mount /assay/own-disk start /assay/data "$@"; }
`;

/** Runs a script in a container that may have a disk of its own. */
async function run(script: string) {
  const engine = new Engine();
  const name = `assay-own-disk-${crypto.randomUUID().slice(0, 8)}`;
  onTestFinished(async () => void (await removeRun(engine, name)));
  const { tag } = await ensureImage(engine, 'tools', () => undefined);
  const container = await engine.docker.createContainer({
    name,
    Image: tag,
    Cmd: ['sleep', '300'],
    Labels: labelsOf(name, thisProcessAsOwner(), new Date()),
    ...OWN_DISK_SETTINGS,
  });
  await container.start();
  return await engine.execute(name, '0:0', ['bash', '-c', PRELUDE + script]);
}

describe.skipIf(await lacksDocker())("a server's own disk", () => {
  it('is whole at the next start, before whichever command its first start was killed', async () => {
    const { exitCode, output } = await run(`
      killed='set -T; trap "((++commands != $0)) || kill -KILL $$" DEBUG; . /assay/own-disk start /assay/data true'
      for ((step = 1; ; step += ${STRIDE})); do
        rm -f /assay/disk.img
        { unshare --mount bash -c "$killed" $step; } 2>/dev/null && break
        start cat /assay/data/file
      done`);
    const starts = output.trim().split('\n');
    expect({ exitCode, read: new Set(starts) }).toEqual({ exitCode: 0, read: new Set([TEXT]) });
    expect(starts.length).toBeGreaterThan(20 / STRIDE);
  });

  it('keeps a flipped bit restored if its power fails', async () => {
    const { output } = await run(`
      echo 'flip 1 /assay/data/file' >/assay/disk-faults
      start cat /assay/data/file
      : >/assay/disk-faults
      unshare --mount sh -c '(/assay/own-disk start /assay/data true) && unshare --pid --fork --mount-proc /assay/own-disk cut-power'
      start cat /assay/data/file`);
    expect(output.trim().split('\n')).toEqual([expect.not.stringContaining(TEXT), TEXT]);
  });

  it('is neither filled nor shut down before it is mounted, because that would hit the disk below', async () => {
    const result = await run(`
      mkdir /assay/disk
      mount -t tmpfs -o size=1m below /assay/disk
      /assay/own-disk fill
      ls /assay/disk
      unshare --pid --fork --mount-proc /assay/own-disk cut-power`);
    expect(result).toEqual({ exitCode: 0, output: 'full: the disk is not mounted yet\n' });
  });
});
