import type Docker from 'dockerode';
import { messageOf } from '../../../core/kernel/errors.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { plainText } from '../../crashes/log-line.js';
import type { Engine } from '../engine/engine.js';
import { DATA_DIR } from './first-files.js';
import { ensureImage } from './images.js';
import { labelsOf, thisProcessAsOwner } from './labels.js';
import { removeRun } from './leftovers.js';
import { logLines } from './log-lines.js';

/** docker/own-disk in the images that Assay builds. */
export const OWN_DISK_SCRIPT = '/assay/own-disk';

/**
 * Two files in `/assay`. At its next start, docker/own-disk reads the faults from the first and writes its measurements
 * to the second.
 */
export const DISK_FAULTS_FILE = 'disk-faults';
export const DISK_REPORT_FILE = 'disk-report';

/** Writing this empty file over the old disk image makes docker/own-disk create a new disk. */
export const EMPTY_DISK_IMAGE = { name: 'assay/disk.img', content: '' };

/**
 * Settings of a container that mounts a disk. Only docker/own-disk gets these rights; it drops all of them before it
 * runs the server.
 */
export const OWN_DISK_SETTINGS = {
  User: '0:0',
  HostConfig: {
    CapDrop: ['ALL'],
    // Needed to mount, to copy files with their owners, to switch to the server's user and to stop the server's
    // processes.
    CapAdd: ['SYS_ADMIN', 'MKNOD', 'CHOWN', 'FOWNER', 'DAC_OVERRIDE', 'SETUID', 'SETGID', 'SETPCAP', 'KILL'],
    Devices: [{ PathOnHost: '/dev/loop-control', PathInContainer: '/dev/loop-control', CgroupPermissions: 'rwm' }],
    // All loop devices: the kernel chooses one.
    // Podman ignores this, so it gets no faults that need a loop device.
    DeviceCgroupRules: ['b 7:* rwm'],
    // AppArmor's usual profile forbids all mounts.
    SecurityOpt: ['no-new-privileges', 'apparmor=unconfined'],
  },
} satisfies Docker.ContainerCreateOptions;

/** Results of {@link whyNoOwnDisk} by engine: the answer does not change while this process runs. */
const answers = new Map<string, Promise<string | undefined>>();

/** Why containers of this engine cannot have disks of their own; undefined if they can. */
export function whyNoOwnDisk(engine: Engine): Promise<string | undefined> {
  return getOrAdd(answers, engine.name, () => tryOwnDisk(engine));
}

async function tryOwnDisk(engine: Engine): Promise<string | undefined> {
  const name = `assay-trial-${crypto.randomUUID().slice(0, 8)}`;
  try {
    const { tag: image } = await ensureImage(engine, 'tools', () => undefined);
    const container = await engine.ask(`create ${name}`, (docker) =>
      docker.createContainer({
        name,
        Image: image,
        Cmd: [OWN_DISK_SCRIPT, 'start', DATA_DIR, 'touch', `${DATA_DIR}/file`],
        Labels: labelsOf(name, thisProcessAsOwner(), new Date()),
        ...OWN_DISK_SETTINGS,
      }),
    );
    await engine.ask(`start ${name}`, () => container.start());
    const { StatusCode } = await engine.ask(`wait for ${name}`, () => container.wait());
    if (StatusCode === 0) return undefined;
    const log = await engine.ask(`read the log of ${name}`, () =>
      container.logs({ stdout: true, stderr: true, timestamps: true }),
    );
    return logLines(log).map(plainText).join('; ');
  } catch (error) {
    return messageOf(error);
  } finally {
    await removeRun(engine, name);
  }
}
