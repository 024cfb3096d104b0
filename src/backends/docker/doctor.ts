import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { RequirementStatus } from '../requirement.js';
import { adviceOnBaseImage, baseImage, ensureBase, ensureImage } from './containers/images.js';
import { labelsOf, thisProcessAsOwner } from './containers/labels.js';
import { removeRun } from './containers/leftovers.js';
import { whyNoOwnDisk } from './containers/own-disk.js';
import { publishedPortsOf } from './containers/published-ports.js';
import { startSidecar } from './containers/sidecar-container.js';
import { Engine, findEngine } from './engine/engine.js';
import { traitsOfEngine } from './engine/traits.js';

/** Enough for the images and for the logs of some runs. */
const WANTED_FREE_BYTES = 2e9;

/** Kernel features that faults need. Each is tried in a container, as a run would use it. */
const KERNEL_TRIALS: readonly { name: string; command: string; wayOut: string }[] = [
  {
    name: 'iptables cuts',
    command: 'iptables -A INPUT -s 192.0.2.1 -j DROP',
    wayOut: 'Partitions need it: load the kernel modules nf_tables and xt_* on the Docker host.',
  },
  {
    name: 'iptables loss',
    command: 'iptables -A INPUT -s 192.0.2.1 -m statistic --mode random --probability 0.5 -j DROP',
    wayOut: 'packet:kind=loss needs it: load the kernel module xt_statistic on the Docker host.',
  },
  {
    name: 'iptables redirection',
    command:
      'iptables -t nat -A OUTPUT -p tcp -d 192.0.2.1 --dport 1 -m owner ! --uid-owner 1 -j REDIRECT --to-ports 2 && ' +
      'iptables -A OUTPUT -p tcp -d 192.0.2.1 -j REJECT --reject-with tcp-reset',
    wayOut: 'packet:kind=delay needs it: load the modules xt_owner, xt_REDIRECT and ipt_REJECT on the Docker host.',
  },
  {
    name: 'wall clock',
    command:
      'echo +1000000 >/assay/clock/offset && ' +
      'test "$(LD_PRELOAD=/assay/wall-clock.so date +%s)" -gt "$(($(date +%s) + 900000))"',
    wayOut: 'Clock jumps need it: the base image must be Debian (ASSAY_BASE_IMAGE).',
  },
];

/** Checks the engine and its machine. Never throws: each problem becomes a finding. */
export async function examineDocker(): Promise<RequirementStatus[]> {
  const engine = await findEngine();
  if (!(engine instanceof Engine)) {
    return [{ name: 'Docker engine', ok: false, detail: engine.reason, wayOut: engine.wayOut }];
  }
  const findings = [await finding('Docker engine', () => describeEngine(engine))];
  const base = await finding('base image', () => describeBase(engine));
  findings.push(base);
  if (base.ok) findings.push(...(await tryContainer(engine)), await tryDisk(engine));
  return findings;
}

async function finding(name: string, examine: () => Promise<string>): Promise<RequirementStatus> {
  try {
    return { name, ok: true, detail: await examine() };
  } catch (error) {
    const wayOut = error instanceof AssayError ? error.wayOut : undefined;
    return { name, ok: false, detail: messageOf(error), ...(wayOut !== undefined && { wayOut }) };
  }
}

async function describeEngine(engine: Engine): Promise<string> {
  const { Version, KernelVersion, Arch } = await engine.ask('report its version', (docker) => docker.version());
  const { product, isRootless } = await traitsOfEngine(engine);
  return `${isRootless ? 'rootless ' : ''}${product}, version ${Version} on Linux ${KernelVersion} (${Arch}) at ${engine.name}`;
}

async function describeBase(engine: Engine): Promise<string> {
  const { name, id } = await baseImage(engine);
  if (id !== undefined) return `${(await ensureBase(engine, () => undefined)).name} is present`;
  throw new AssayError(
    'not-found',
    `${name} is not present`,
    `The first run pulls the image from its registry. ${adviceOnBaseImage()}`,
  );
}

/**
 * Runs the checks of ports, disk space and kernel features. They run inside a container, because the engine may be on
 * another machine.
 */
async function tryContainer(engine: Engine): Promise<RequirementStatus[]> {
  let image: string;
  try {
    image = (await ensureImage(engine, 'tools', () => undefined)).tag;
  } catch (error) {
    return [await finding('image with the tools', () => Promise.reject(error))];
  }
  // All trials run in one container. Each prints "ok" and its number if it succeeded.
  const trials = KERNEL_TRIALS.map(({ command }, index) => `(${command}) 2>&1 && echo "ok ${index}"`);
  // `df /` measures the engine's free space: a container's root lies on the same disk as the engine's images and logs.
  const script = ['df -P -B1 / | awk \'NR == 2 { print "free " $4 }\'', ...trials].join('\n');
  let output: string | undefined;
  const reached = await finding('ports of containers', async () => {
    const trial = await runOnce(engine, image, script);
    output = trial.output;
    return `reached at ${trial.host}`;
  });
  if (output === undefined) return [reached];
  const printed = output;
  const kernel = KERNEL_TRIALS.map(({ name, wayOut }, index) => {
    const ok = printed.includes(`ok ${index}`);
    return ok
      ? { name, ok, detail: 'tried, works' }
      : { name, ok, detail: printed.trim().split('\n').join('; '), wayOut };
  });
  return [reached, describeSpace(printed), ...kernel];
}

async function tryDisk(engine: Engine): Promise<RequirementStatus> {
  const reason = await whyNoOwnDisk(engine);
  if (reason === undefined) return { name: 'disks of servers', ok: true, detail: 'tried, works' };
  const wayOut =
    'Only disk faults and power failures of servers such as etcd need this. The Docker host ' +
    'must have loop devices and ext4, and containers must be allowed to mount file systems, ' +
    'which rootless Docker forbids.';
  return { name: 'disks of servers', ok: false, detail: reason, wayOut };
}

function describeSpace(output: string): RequirementStatus {
  const name = 'disk space of the engine';
  const free = Number(/^free (\d+)$/m.exec(output)?.[1] ?? Number.NaN);
  if (Number.isNaN(free)) return { name, ok: false, detail: output.trim() };
  const ok = free >= WANTED_FREE_BYTES;
  const detail = `${(free / 1e9).toFixed(1)} GB free`;
  return { name, ok, detail, ...(!ok && { wayOut: 'Remove unused images and containers: `docker system prune`.' }) };
}

/** Runs a script in a container that is started and reached like a node's sidecar. */
async function runOnce(engine: Engine, image: string, script: string): Promise<{ output: string; host: string }> {
  const name = `assay-doctor-${crypto.randomUUID().slice(0, 8)}`;
  const publishedPorts = await publishedPortsOf(engine);
  const more = { Labels: labelsOf(name, thisProcessAsOwner(), new Date()) };
  try {
    const { control } = await startSidecar(engine, { name, image, publishedPorts, ports: [], more });
    return { output: (await engine.execute(name, '0:0', ['sh', '-c', script])).output, host: control.host };
  } finally {
    await removeRun(engine, name);
    await publishedPorts.close();
  }
}
