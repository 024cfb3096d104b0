import { NO_FAULTS_LABEL } from './ignored-keys.js';
import { hostPattern, mentionsMember, type ServiceContainer } from './members.js';
import { TEST_COMMANDS_PATH } from './mounts.js';
import type { Project } from './project.js';

/** What a service is for. `cluster` and `server` are lasting ones, and `spared` has a label against faults. */
export type ServiceRole = 'cluster' | 'server' | 'client' | 'job' | 'spared';

/** Names of services that test the cluster, and are no part of it. */
const TESTER = /(^|[-_.])(client|workload|driver|tester|checker)s?($|[-_.\d])/i;

/** The word "test" marks a tester too, but not in a series of names such as `test-node1` or `db-test-a`. */
const LONE_TEST = /^(?!.*(\d|[-_.][a-z])$)(.*[-_.])?tests?($|[-_.])/i;

/** These names tell a part only if nothing shows that the service is a server. */
const CLIENT =
  /(^|[-_.])(check|cli|bench(mark)?|load$|load[-_]?(gen|test)\w*|generator|stress|fuzz(er)?|verifier)s?($|[-_.\d])/i;
const JOB =
  /(^|[-_.])(init|initiali[sz]er|set-?up|migrat\w+|genesis|configurator|provision\w*|create\w*|job$)($|[-_.\d])/i;

/** Guesses the part of each container that Compose would start. The cluster's come first. */
export function guessServiceRoles(
  all: readonly ServiceContainer[],
  project: Project,
): Map<ServiceContainer, ServiceRole> {
  const cluster = clusterServicesAmong(all, project);
  const partOf = (member: ServiceContainer): ServiceRole => {
    const { service, files } = member;
    if (!staysUp(service, project)) return 'job';
    if (project.services.get(service)?.labels?.[NO_FAULTS_LABEL]) return 'spared';
    const isKin = cluster.includes(member) && cluster.filter((each) => stemOf(each) === stemOf(member)).length > 1;
    if (isKin) return 'cluster';
    if (isTester(member)) return cluster.includes(member) ? 'cluster' : 'client';
    if (!showsServer(member, all)) {
      if (CLIENT.test(service)) return 'client';
      if (JOB.test(service)) return 'job';
      const hasCommands = Object.keys(files).some((path) => TEST_COMMANDS_PATH.test(path));
      if (hasCommands && !cluster.includes(member)) return 'client';
    }
    const isRequired = cluster.length === 1 || !isOptional(member, project);
    return cluster.includes(member) && isRequired ? 'cluster' : 'server';
  };
  const started = [...cluster, ...all.filter(({ service }) => isEnabled(service, project))];
  return new Map(started.map((member) => [member, partOf(member)]));
}

/** The services of one kind that an adapter's client would talk to. */
export function clusterServicesAmong(all: readonly ServiceContainer[], project: Project): ServiceContainer[] {
  return likelyCluster(withoutTesters(all.filter(({ service }) => staysUp(service, project))));
}

/** Whether a server may turn out to be a job. Its own ports and checks may come from an anchor that a job shares. */
export function mayBeJob(
  member: ServiceContainer,
  all: readonly ServiceContainer[],
  project: Project,
): boolean | 'successful' {
  if (isOptional(member, project)) return true;
  const conditions = [...project.services.values()].map(({ depends_on }) => depends_on?.[member.service]?.condition);
  if (conditions.includes('service_healthy') || isNamedWithPort(member, all)) return false;
  return member.healthCheck || showsServer(member, all) ? 'successful' : true;
}

function showsServer(member: ServiceContainer, all: readonly ServiceContainer[]): boolean {
  return member.published.length + member.exposed.length > 0 || isNamedWithPort(member, all);
}

function isNamedWithPort({ hostNames, address }: ServiceContainer, all: readonly ServiceContainer[]): boolean {
  const withPort = new RegExp(
    `(${hostNames
      .concat(address ?? [])
      .map(hostPattern)
      .join('|')}):\\d`,
  );
  return all.some(({ settings }) => withPort.test(settings));
}

/** Whether some services wait for it, and none requires it. */
function isOptional({ service }: ServiceContainer, { services }: Project): boolean {
  const waits = [...services.values()]
    .map(({ depends_on }) => depends_on?.[service])
    .filter((each) => each !== undefined);
  return waits.length > 0 && waits.every((each) => each?.required === false);
}

function isTester({ service }: ServiceContainer): boolean {
  return TESTER.test(service) || LONE_TEST.test(service);
}

/** Its service's name without a number or a last letter. */
function stemOf({ service }: ServiceContainer): string {
  return service.replace(/[-_.]?\d+|[-_.][a-z]$/gi, '');
}

/** Whether `docker compose up` starts the service. */
function isEnabled(name: string, { services, profiles }: Project): boolean {
  const own = services.get(name)?.profiles ?? [];
  return own.length === 0 || profiles.some((each) => each === '*' || own.includes(each));
}

/** Whether the service is long-running: it is started, and no other service waits for it to complete. */
function staysUp(name: string, project: Project): boolean {
  const awaited = [...project.services.values()].map(({ depends_on }) => depends_on?.[name]?.condition);
  return isEnabled(name, project) && !awaited.includes('service_completed_successfully');
}

function withoutTesters(members: readonly ServiceContainer[]): readonly ServiceContainer[] {
  const servers = members.filter((member) => !isTester(member));
  return servers.length > 0 ? servers : members;
}

/**
 * Guesses the cluster: three or more services whose names differ only in a number or a last letter, plus the services
 * with the same image that they mention. Otherwise, the largest group of services that share an image.
 */
function likelyCluster(members: readonly ServiceContainer[]): ServiceContainer[] {
  const imageKey = ({ image }: ServiceContainer) =>
    image?.build ? `${image.build.context} ${image.build.dockerfile}` : image?.name.replace(/(:[^/]*|@.*)$/, '');
  const largest = (keyOf: (member: ServiceContainer) => unknown) =>
    members
      .map((member) => members.filter((other) => keyOf(other) === keyOf(member)))
      .reduce((most, group) => (group.length > most.length ? group : most), []);
  const alike = largest(stemOf);
  if (alike.length < 3) return largest(imageKey);
  return members.filter(
    (other) =>
      alike.includes(other) || alike.some((each) => imageKey(each) === imageKey(other) && mentionsMember(each, other)),
  );
}
