import type Docker from 'dockerode';
import { IMAGE_LABEL } from '../../src/backends/docker/containers/image-build.js';
import { imagesOf } from '../../src/backends/docker/containers/images.js';
import { isDead, LABEL, ownerOf } from '../../src/backends/docker/containers/labels.js';
import type { Engine } from '../../src/backends/docker/engine/engine.js';
import type { ContainerNode } from '../../src/core/contracts/system.js';

/**
 * The names of all containers, networks and volumes of an engine, to compare before and after a test. Those of other
 * running harnesses are omitted, because they can change at any time.
 */
export async function listEverything(docker: Docker): Promise<string[]> {
  const [containers, networks, volumes] = await Promise.all([
    docker.listContainers({ all: true }),
    docker.listNetworks(),
    docker.listVolumes(),
  ]);
  return [
    ...containers
      .filter(({ Labels }) => !isOfAnother(Labels))
      .flatMap(({ Names }) => Names.map((name) => `container ${name}`)),
    ...networks.filter(({ Labels }) => !isOfAnother(Labels ?? {})).map(({ Name }) => `network ${Name}`),
    ...volumes.Volumes.map(({ Name }) => `volume ${Name}`),
  ].sort();
}

/** The containers that the harness in this process started. */
export async function containersOf(docker: Docker, pid: number | undefined): Promise<Docker.ContainerInfo[]> {
  return await docker.listContainers({ filters: { label: [`${LABEL.pid}=${pid}`] } });
}

function isOfAnother(labels: Readonly<Record<string, string>>): boolean {
  const owner = ownerOf(labels);
  return owner !== undefined && owner.pid !== process.pid && !isDead(owner);
}

/** Removes the images that Assay built for a system. */
export async function removeImagesOf(docker: Docker, system: string): Promise<void> {
  const images = await docker.listImages({ filters: { label: [`${IMAGE_LABEL}=${system}`] } });
  for (const { Id } of images) await docker.getImage(Id).remove({ force: true });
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
