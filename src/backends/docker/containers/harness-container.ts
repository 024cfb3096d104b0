import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import type Docker from 'dockerode';
import { type Engine, undefinedIfNotFound } from '../engine/engine.js';

/**
 * Finds the container whose network the harness uses. Undefined if the harness does not run in a container of this
 * engine.
 */
export async function harnessContainer(engine: Engine): Promise<Docker.ContainerInspectInfo | undefined> {
  for (const id of harnessContainerIds()) {
    const container = await inspectContainer(engine, id);
    if (!container) continue;
    const [, other] = /^container:(.+)$/.exec(container.HostConfig.NetworkMode ?? '') ?? [];
    return other === undefined ? container : ((await inspectContainer(engine, other)) ?? container);
  }
  return undefined;
}

export function inspectContainer(engine: Engine, id: string): Promise<Docker.ContainerInspectInfo | undefined> {
  return undefinedIfNotFound(engine.ask(`inspect the container ${id}`, (docker) => docker.getContainer(id).inspect()));
}

/**
 * Possible ids of the container that the harness runs in. An engine mounts /etc/hostname and the like from a folder
 * named by the container's id, and by default the host name is the start of that id.
 */
function harnessContainerIds(): string[] {
  return containerIdsIn(process.platform === 'linux' ? readFileSync('/proc/self/mountinfo', 'utf8') : '', hostname());
}

export function containerIdsIn(mountinfo: string, hostName: string): string[] {
  const mounted = mountinfo.matchAll(/containers\/([0-9a-f]{64})\/\S* \/etc\/(?:hostname|hosts|resolv\.conf) /g);
  const ids = new Set([...mounted].map(([, id = '']) => id));
  if (/^[0-9a-f]{12}$/.test(hostName) && ![...ids].some((id) => id.startsWith(hostName))) ids.add(hostName);
  return [...ids];
}
