import type Docker from 'dockerode';
import { AssayError, invariant, messageOf } from '../../../core/kernel/errors.js';
import type { Address } from '../../../core/ports/requests.js';
import type { Engine } from '../engine/engine.js';
import { type PublishedPorts, waitUntilReachable } from './published-ports.js';
import { CONTROL_PORT, SIDECAR_UID } from './sidecar-contract.js';

interface SidecarOptions {
  readonly name: string;
  readonly image: string;
  readonly publishedPorts: PublishedPorts;
  /** Ports to publish in addition to the sidecar's own. */
  readonly ports: readonly number[];
  readonly more?: Docker.ContainerCreateOptions;
}

interface SidecarContainer {
  readonly settings: Docker.ContainerInspectInfo['NetworkSettings'];
  readonly mounts: Docker.ContainerInspectInfo['Mounts'];
  /** The address of the sidecar's control port. */
  readonly control: Address;
  /** The addresses of the other ports, in their order. */
  readonly others: readonly Address[];
}

/**
 * Starts a container with docker/sidecar.mjs and waits until the harness reaches it.
 *
 * @throws AssayError `not-ready` if its ports cannot be published or reached
 */
export async function startSidecar(engine: Engine, options: SidecarOptions): Promise<SidecarContainer> {
  const { name, image, publishedPorts, more } = options;
  const { publishOn, wayOut } = publishedPorts;
  const ports = [CONTROL_PORT, ...options.ports].map((port) => `${port}/tcp`);
  const container = await engine.ask(`create ${name}`, (docker) =>
    docker.createContainer({
      name,
      Image: image,
      Cmd: ['node', '/assay/sidecar.mjs'],
      User: String(SIDECAR_UID),
      ...more,
      ExposedPorts: Object.fromEntries(ports.map((port) => [port, {}])),
      HostConfig: {
        // The engine picks a free host port for each.
        PortBindings: Object.fromEntries(ports.map((port) => [port, [{ HostIp: publishOn, HostPort: '' }]])),
        // Needed for iptables, which the harness runs in this container as root. The sidecar's own process is not root
        // and cannot use them.
        CapAdd: ['NET_ADMIN', 'NET_RAW'],
        Init: true,
        ...more?.HostConfig,
      },
    }),
  );
  try {
    await engine.ask(`start ${name}`, () => container.start());
  } catch (error) {
    if (!/assign requested address/.test(messageOf(error))) throw error;
    const reason = `The Docker host has no address ${publishOn} on which to publish ports`;
    throw new AssayError('not-ready', reason, wayOut, { cause: error });
  }
  const { NetworkSettings: settings, Mounts: mounts } = await engine.ask(`inspect ${name}`, () => container.inspect());
  const published = ports.map((port) => {
    const [binding] = settings.Ports[port] ?? [];
    invariant(binding, () => `${name}: port ${port} was not published`);
    return Number(binding.HostPort);
  });
  const [control, ...others] = await publishedPorts.reach(published);
  invariant(control, () => `${name}: its ports ${published} have no address`);
  await waitUntilReachable(name, control, { wayOut, listens: () => listens(engine, name) });
  return { settings, mounts, control, others };
}

async function listens(engine: Engine, name: string): Promise<boolean> {
  return (await engine.execute(name, '0:0', ['ss', '-Hltn', `sport = :${CONTROL_PORT}`])).output.trim() !== '';
}
