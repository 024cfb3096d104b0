import { isAbsolute } from 'node:path';
import { isInFolder } from '../../../backends/start-and-volumes/volume-owners.js';
import type { StartAndVolumes, Volume } from '../../../core/contracts/companions.js';
import { nodeIds } from '../../../core/kernel/ids.js';
import type { MachineId } from '../../../core/ports/programs.js';
import { dataFolderOf, isNamedForData } from './data-folder.js';
import { STOP_KEYS } from './ignored-keys.js';
import type { ServiceContainer } from './members.js';
import { type MountedVolume, shownPath } from './mounts.js';
import type { Project } from './project.js';
import type { Service } from './service.js';
import type { ServiceRole } from './service-roles.js';

/** A container with its part. */
export interface MemberWithRole extends ServiceContainer, Pick<StartAndVolumes, 'mayBeJob'> {
  readonly part: ServiceRole;
}

/** A container as a node or a companion. */
export interface ComposeMachine extends MemberWithRole {
  readonly id: MachineId;
  readonly startAndVolumes: StartAndVolumes;
}

type Named = Omit<ComposeMachine, 'startAndVolumes'>;
type Condition = NonNullable<StartAndVolumes['dependsOn']>[string];

const CONDITIONS: Readonly<Record<string, Condition>> = {
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

/** Host names that mean something else on every machine. */
const RESERVED = ['clients', 'localhost'];

/** Gives each container its id, and says in those ids what it waits for and shares. */
export function toMachines(
  nodes: readonly MemberWithRole[],
  others: readonly MemberWithRole[],
  project: Project,
): { members: ComposeMachine[]; companions: ComposeMachine[] } {
  const ids = nodeIds(nodes.length);
  const members = nodes.map((member, index) => ({
    ...withOwnData(member, nodes, others),
    id: ids[index] as MachineId,
  }));
  const companions = withOwnNames(others, nodes);
  const all = [...members, ...companions];
  const volumeNames = new Map<string, string>();
  const awaited = new Map(all.map((machine) => [machine, awaitedBy(machine, all, project)]));
  const toMachine = (machine: Named): ComposeMachine => {
    const isNode = members.includes(machine);
    const dependsOn = awaited.get(machine) ?? {};
    const isChecked = [...awaited.values()].some((each) => each[machine.id] === 'healthy');
    const data = isNode ? machine.volumes.find(({ path }) => path === machine.dataFolder) : undefined;
    const sharers = all.filter((other) => other !== machine && data && has(other, data));
    // The data folder is a volume only for the sake of others. Nodes alone cannot share it: each has its own disk.
    const isOwnData = sharers.every((other) => members.includes(other) && has(other, data, other.dataFolder));
    const volumes = machine.volumes
      .filter((volume) => volume !== data || !isOwnData)
      .map((volume) => ({
        ...volumeOf(volume, machine, project, volumeNames),
        ...(holdsNoData(volume, members, companions) && { holdsNoData: true }),
      }));
    const service = project.services.get(machine.service) ?? {};
    const startsWithout = all.flatMap((other) =>
      service.depends_on?.[other.service]?.required === false ? other.id : [],
    );
    const [healthCheck, healthTimeoutMs] = [healthCheckOf(machine, project), service.healthcheck?.timeout];
    const startAndVolumes = {
      ...(Object.keys(dependsOn).length > 0 && { dependsOn }),
      ...(isChecked && healthCheck && { healthCheck, ...(healthTimeoutMs && { healthTimeoutMs }) }),
      ...(volumes.length > 0 && { volumes }),
      ...(startsWithout.length > 0 && { startsWithout }),
      ...(machine.address && { address: machine.address }),
      ...(machine.mayBeJob && { mayBeJob: machine.mayBeJob }),
      ...startOf(service),
    };
    const unshared = `sharing of ${shownPath(data?.source ?? '', project)} between nodes: each node has its own disk`;
    const unchecked = all.filter(
      (other) => !healthCheckOf(other, project) && conditionOf(machine, other.service, project) === 'healthy',
    );
    return {
      ...machine,
      startAndVolumes,
      lacks: [...machine.lacks, ...(isOwnData && sharers.length > 0 ? [unshared] : [])],
      leftOut: [
        ...machine.leftOut,
        ...STOP_KEYS.filter((key) => !isNode && key in service),
        ...unchecked.map(({ service }) => `waiting until ${service} is healthy: its health check is turned off`),
        ...(startAndVolumes.restart
          ? [
              `restart after a successful start: ${isNode ? 'a server that exits later counts as crashed' : 'a command that exits later is not restarted'}`,
            ]
          : []),
      ],
    };
  };
  return { members: members.map(toMachine), companions: companions.map(toMachine) };
}

function healthCheckOf(
  { service, healthCheck }: ServiceContainer,
  { services }: Project,
): StartAndVolumes['healthCheck'] {
  const { disable, test } = services.get(service)?.healthcheck ?? {};
  return healthCheck ?? (disable || test?.words.length ? undefined : 'image');
}

export function startOf({ restart, deploy, post_start = [] }: Service): Pick<StartAndVolumes, 'restart' | 'postStart'> {
  const policy = deploy?.restart_policy ? (deploy.restart_policy.condition ?? 'any') : (restart ?? '');
  const postStart = post_start.map(({ command: { words }, user, working_dir, environment = {} }) => ({
    command: working_dir ? ['/bin/sh', '-c', 'cd "$0" && exec "$@"', working_dir, ...words] : words,
    ...(Object.keys(environment).length > 0 && { env: environment as Record<string, string> }),
    ...(user && { user }),
  }));
  return {
    ...(policy.startsWith('on-failure') && { restart: 'on-failure' }),
    ...(['always', 'unless-stopped', 'any'].includes(policy) && { restart: 'always' }),
    ...(postStart.length > 0 && { postStart }),
  };
}

/** The paths at which a container may write to a volume that others can mount. */
function writesOf({ volumes }: ServiceContainer, { source }: MountedVolume): string[] {
  return volumes.flatMap((each) =>
    source !== undefined && each.source === source && !each.isReadOnly ? each.path : [],
  );
}

/** Guesses a node's data folder again, without the volumes that others have as good a claim to. */
function withOwnData(
  node: MemberWithRole,
  nodes: readonly MemberWithRole[],
  companions: readonly MemberWithRole[],
): MemberWithRole {
  const writable = node.volumes.filter(({ isReadOnly }) => !isReadOnly);
  // In a cluster of several, a volume that only one of them has is its own, whoever else mounts it.
  // A lone node has no better claim than the other servers.
  const cluster = nodes.filter(({ part }) => part === 'cluster');
  const isShared = (volume: MountedVolume): boolean => {
    const isWrittenBy = (some: readonly MemberWithRole[]) =>
      some.some((other) => other !== node && writesOf(other, volume).length > 0);
    if (node.part === 'cluster')
      return !isNamedForData(volume.path) && isWrittenBy(cluster.length > 1 ? cluster : nodes);
    return isWrittenBy([...nodes, ...companions.filter(({ part }) => part !== 'job')]);
  };
  const pathsOf = (some: readonly MountedVolume[]): string[] => some.map(({ path }) => path);
  return { ...node, ...dataFolderOf(node.settings, pathsOf(writable), pathsOf(writable.filter(isShared))) };
}

/** Whether a node and another lasting container may write to the volume, and no node seems to keep data there. */
function holdsNoData(
  volume: MountedVolume,
  nodes: readonly MemberWithRole[],
  companions: readonly MemberWithRole[],
): boolean {
  const writers = (some: readonly MemberWithRole[]) =>
    some.filter((each) => each.part !== 'job' && writesOf(each, volume).length > 0);
  const own = writers(nodes);
  const keepsData = (node: MemberWithRole): boolean =>
    writesOf(node, volume).some(
      (path) =>
        isInFolder(node.dataFolder ?? '', path) ||
        (own.length === 1 && node.part === 'cluster' && isNamedForData(path)),
    );
  return own.length > 0 && own.length + writers(companions).length > 1 && !own.some(keepsData);
}

/** Companions share no name, as replicas do. The first machine that has a name keeps it. */
function withOwnNames(others: readonly MemberWithRole[], nodes: readonly ServiceContainer[]): Named[] {
  const taken = new Set([...RESERVED, ...nodes.flatMap(({ hostNames }) => hostNames)]);
  return others.map((member) => {
    const id = taken.has(member.name) ? `${member.name}-companion` : member.name;
    const hostNames = member.hostNames.filter((name) => !taken.has(name));
    const lost = member.hostNames.filter((name) => taken.has(name));
    for (const name of [id, ...hostNames]) taken.add(name);
    const leftOut = [...member.leftOut, ...lost.map((name) => `a second machine with the host name ${name}`)];
    return { ...member, id, hostNames, leftOut };
  });
}

function conditionOf({ service }: Named, other: string, { services }: Project): Condition | undefined {
  const given = services.get(service)?.depends_on?.[other];
  return given === undefined ? undefined : (CONDITIONS[given?.condition ?? ''] ?? 'started');
}

function awaitedBy(machine: Named, all: readonly Named[], project: Project): Record<MachineId, Condition> {
  return Object.fromEntries(
    all.flatMap((other) => {
      const { id, service } = other;
      const condition = conditionOf(machine, service, project);
      return condition ? [[id, condition === 'healthy' && !healthCheckOf(other, project) ? 'started' : condition]] : [];
    }),
  );
}

/** @param at where the machine must have the volume. Default: anywhere. */
function has({ volumes }: ServiceContainer, volume: MountedVolume | undefined, at?: string): boolean {
  return volumes.some(({ source, path }) => source !== undefined && source === volume?.source && path === (at ?? path));
}

/**
 * A volume's name is never a path: no backend may touch the folders of the host that the files name.
 *
 * @param names those given so far, by origin. Two folders never get the same one.
 */
function volumeOf(
  { source, path, isReadOnly }: MountedVolume,
  { id }: Named,
  project: Project,
  names: Map<string, string>,
): Volume {
  const origin =
    source === undefined ? `${id}${path}` : isAbsolute(source) ? `host/${shownPath(source, project)}` : source;
  let name = names.get(origin) ?? origin.replace(/\/\.?\/|[^\w.-]/g, '-');
  while (!names.has(origin) && [...names.values()].includes(name)) name += '_';
  names.set(origin, name);
  return { name, path, ...(isReadOnly && { isReadOnly }) };
}
