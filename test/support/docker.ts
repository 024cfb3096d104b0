import type Docker from 'dockerode';
import { IMAGE_LABEL } from '../../src/backends/docker/containers/image-build.js';
import { imagesOf } from '../../src/backends/docker/containers/images.js';
import { currentScopeLabel, LABEL_KEYS } from '../../src/backends/docker/containers/labels.js';
import type { Engine } from '../../src/backends/docker/engine/engine.js';
import type { ContainerNode } from '../../src/core/contracts/system.js';

const inScope = () => ({ label: [`${LABEL_KEYS.scope}=${currentScopeLabel()}`] });

/** The names of the containers, networks and volumes that this test file and its programs have made (`own-scope.ts`). */
export async function listOwn(docker: Docker): Promise<string[]> {
  const networks = await docker.listNetworks({ filters: inScope() });
  const { Volumes } = await docker.listVolumes({ filters: inScope() });
  return [
    ...(Volumes ?? []).map(({ Name }) => `volume ${Name}`),
    ...(await ownContainers(docker)).map(({ Names }) => `container ${Names[0]}`),
    ...networks.map(({ Name }) => `network ${Name}`),
  ].sort();
}

/** The containers of this test file and its programs, also those that have stopped. */
export function ownContainers(docker: Docker): Promise<Docker.ContainerInfo[]> {
  return docker.listContainers({ all: true, filters: inScope() });
}

/** The container with this node's server, in the only cluster that the test file has. */
export async function containerOf(docker: Docker, node: string): Promise<Docker.Container> {
  const server = (await ownContainers(docker)).find(({ Names }) => Names[0]?.endsWith(`-${node}`));
  return docker.getContainer(server?.Id ?? `there is no ${node}`);
}

/** Removes the images that Assay built for a system. */
export async function removeImagesOf(docker: Docker, system: string): Promise<void> {
  const list = () => docker.listImages({ filters: { label: [`${IMAGE_LABEL}=${system}`] } });
  const remove = ({ Id }: Docker.ImageInfo) => docker.getImage(Id).remove({ force: true });
  // An image stays while another one extends it, and the list is sorted only by whole seconds.
  for (const image of await list()) await remove(image).catch(() => undefined);
  for (const image of await list()) await remove(image);
}

/** Gets the image for a system with this name and `image` setting. Also returns Assay's progress messages. */
export async function imageFor(engine: Engine, name: string, image: ContainerNode['image']) {
  const progress: string[] = [];
  const command = () => ({ command: [] });
  const node: ContainerNode = { kind: 'container', image, command, clientPort: 1, peerPorts: [], immune: {} };
  const { server } = await imagesOf(engine, { name, node }, (text) => progress.push(text));
  return { tag: server.tag, progress };
}

/** Runs a command in a new container of this image, as the image's user, and returns its output. */
export async function outputIn(engine: Engine, image: string, command: string): Promise<string> {
  const settings = { Image: image, Cmd: ['sh', '-c', command], Tty: true, NetworkDisabled: true };
  const container = await engine.docker.createContainer(settings);
  try {
    await container.start();
    await container.wait();
    return String(await container.logs({ stdout: true, stderr: true })).replaceAll('\r', '');
  } finally {
    await container.remove({ force: true });
  }
}
