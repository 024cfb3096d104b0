import type Docker from 'dockerode';
import { messageOf } from '../../../core/kernel/errors.js';
import { Engine, isEngineLost, undefinedIfNotFound } from '../engine/engine.js';
import { inspectContainer } from './harness-container.js';
import { currentScopeLabel, isOfThisMachine, isOwnerDead, LABEL_KEYS, type OwnerProcess, ownerOf } from './labels.js';

/** How long a request that the engine has refused is sent again, and how long if it is removing the object for another. */
const PATIENCE_MS = { refused: 10_000, beingRemoved: 60_000 } as const;
const PAUSE_MS = 100;

interface DockerObject {
  readonly kind: 'container' | 'network' | 'volume';
  readonly id: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

export interface Removal {
  /** The names of the removed objects. */
  readonly removed: string[];
  /** For each network or volume that the engine refused to remove: its name, the reason and the way out. */
  readonly refusals: string[];
}

/**
 * Removes the containers, networks and volumes of harnesses that died without cleaning up. Objects without our labels,
 * and those of running harnesses or of another scope, stay.
 *
 * @throws AssayError `no-engine` if no engine answers
 */
export async function removeLeftovers(engine = new Engine()): Promise<Removal> {
  return await cleanUpLeftovers(engine, (scope) => scope === currentScopeLabel());
}

export interface Leftovers extends Removal {
  /** Runs started from other machines, by name. We cannot check from here whether their harnesses are still alive. */
  readonly foreign: ReadonlyMap<string, OwnerProcess>;
}

/**
 * Like {@link removeLeftovers}, but in all scopes unless this process has one. Also returns the runs that stay because
 * they belong to other machines.
 */
export async function cleanUpLeftovers(
  engine = new Engine(),
  covers = (scope: string) => ['', scope].includes(currentScopeLabel()),
): Promise<Leftovers> {
  await engine.mustAnswer();
  const dead: DockerObject[] = [];
  const foreign = new Map<string, OwnerProcess>();
  for (const object of await labelled(engine, LABEL_KEYS.run)) {
    const owner = ownerOf(object.labels);
    if (owner === undefined || !covers(object.labels[LABEL_KEYS.scope] ?? '')) continue;
    if (isOwnerDead(owner) || (await isInDeadContainer(engine, owner))) dead.push(object);
    else if (!isOfThisMachine(owner)) foreign.set(object.labels[LABEL_KEYS.run] ?? '', owner);
  }
  return { ...(await remove(engine, dead)), foreign };
}

/** A harness inside a container of this engine is dead if that container no longer runs. */
async function isInDeadContainer(engine: Engine, { container }: OwnerProcess): Promise<boolean> {
  if (container === undefined) return false;
  return (await inspectContainer(engine, container))?.State.Running !== true;
}

/** Removes all containers, networks and volumes of one run. */
export async function removeRun(engine: Engine, run: string): Promise<Removal> {
  return await remove(engine, await labelled(engine, `${LABEL_KEYS.run}=${run}`));
}

/** Whether the engine has a container of this run, even a stopped one. */
export async function hasContainers(engine: Engine, run: string): Promise<boolean> {
  return (await listContainers(engine, `${LABEL_KEYS.run}=${run}`)).length > 0;
}

function listContainers(engine: Engine, label: string): Promise<Docker.ContainerInfo[]> {
  return insist(engine, 'list containers', (docker) =>
    docker.listContainers({ all: true, filters: { label: [label] } }),
  );
}

async function labelled(engine: Engine, label: string): Promise<DockerObject[]> {
  const filters = { label: [label] };
  const [containers, networks, { Volumes: volumes }] = await Promise.all([
    listContainers(engine, label),
    insist(engine, 'list networks', (docker) => docker.listNetworks({ filters })),
    insist(engine, 'list volumes', (docker) => docker.listVolumes({ filters })),
  ]);
  return [
    ...containers.map(({ Id, Names, Labels }): DockerObject => {
      return { kind: 'container', id: Id, name: Names[0]?.slice(1) ?? Id, labels: Labels };
    }),
    ...networks.map(
      ({ Id, Name, Labels }): DockerObject => ({ kind: 'network', id: Id, name: Name, labels: Labels ?? {} }),
    ),
    ...(volumes ?? []).map(
      ({ Name, Labels }): DockerObject => ({ kind: 'volume', id: Name, name: Name, labels: Labels ?? {} }),
    ),
  ];
}

/**
 * Removes containers first: the engine keeps a network or a volume while a container uses it. An object that another
 * harness or the engine removed first counts as removed.
 *
 * @throws AssayError if a container stays, since it may still be running
 */
async function remove(engine: Engine, objects: readonly DockerObject[]): Promise<Removal> {
  const containers = objects.filter(({ kind }) => kind === 'container');
  const others = objects.filter(({ kind }) => kind !== 'container');
  await Promise.all(containers.map(({ id }) => removeContainer(engine, id)));
  const refusals = await Promise.all(others.map((object) => removeOrExplain(engine, object)));
  return {
    removed: [...containers, ...others.filter((_, index) => !refusals[index])].map(({ name }) => name),
    refusals: refusals.filter((refusal) => refusal !== undefined),
  };
}

async function removeContainer(engine: Engine, id: string): Promise<void> {
  await insist(engine, 'remove a container', (docker) =>
    undefinedIfNotFound(docker.getContainer(id).remove({ force: true, v: true })),
  );
}

/** Removes a network or a volume, or says why it stays. That is no error, or one object would block all later runs. */
async function removeOrExplain(engine: Engine, { kind, id, name }: DockerObject): Promise<string | undefined> {
  const stays = `The ${kind} ${name} was not removed.`;
  let emptyRefusals = 0;
  const tryOnce = async (docker: Docker): Promise<string | undefined> => {
    try {
      await undefinedIfNotFound((kind === 'network' ? docker.getNetwork(id) : docker.getVolume(id)).remove());
      return undefined;
    } catch (error) {
      // One refusal proves nothing: the last container may have left just after it.
      if (!(await hasOnlyMiscountedEndpoints(docker.getNetwork(id), error)) || ++emptyRefusals < 2) throw error;
      return `${stays} Docker says that the network has active endpoints, but lists none. Restart the engine, then run \`assay clean\`.`;
    }
  };
  return await insist(engine, `remove a ${kind}`, tryOnce).catch((error: unknown) => {
    if (isEngineLost(error)) throw error;
    return `${stays} ${messageOf(error).trim()}. Stop whatever uses the ${kind}, then run \`assay clean\`.`;
  });
}

/** Docker can miscount a network's endpoints (moby/moby#42119). It then refuses until it restarts, so waiting is in vain. */
async function hasOnlyMiscountedEndpoints(network: Docker.Network, refusal: unknown): Promise<boolean> {
  if (!messageOf(refusal).includes('has active endpoints')) return false;
  return Object.keys((await network.inspect()).Containers ?? {}).length === 0;
}

/**
 * Asks again while the engine refuses, because others use it too. An object may be busy, and Podman fails to list
 * anything if a container vanishes meanwhile.
 */
async function insist<T>(engine: Engine, what: string, request: (docker: Docker) => Promise<T>): Promise<T> {
  // The time counts from the first refusal, since a busy engine may take long to give it.
  for (let refusedMs: number | undefined; ; await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))) {
    try {
      return await engine.ask(what, request);
    } catch (error) {
      if (isEngineLost(error)) throw error;
      refusedMs ??= performance.now();
      const patienceMs = PATIENCE_MS[/already in progress/.test(messageOf(error)) ? 'beingRemoved' : 'refused'];
      if (performance.now() - refusedMs > patienceMs) throw error;
    }
  }
}
