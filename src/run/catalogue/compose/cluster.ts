import { enumerated } from '../../../core/kernel/count.js';
import { didYouMean } from '../../../core/kernel/did-you-mean.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { nodeIds } from '../../../core/kernel/ids.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { containersOf, type ServiceContainer } from './members.js';
import type { Project } from './project.js';
import { clusterServicesAmong, guessServiceRoles, mayBeJob, type ServiceRole } from './service-roles.js';
import { type ComposeMachine, type MemberWithRole, toMachines } from './start-and-volumes.js';

/** The containers of a project. */
export interface ComposedCluster {
  /** Those that become the nodes `n1`, `n2`, … */
  readonly members: readonly ComposeMachine[];
  /** All others that Compose would start. */
  readonly companions: readonly ComposeMachine[];
  /** The services that last and are no clients, whether they are nodes or not. */
  readonly servers: readonly string[];
  /** Settings of the compose files that the adapter omits, one line each. */
  readonly leftOut: readonly string[];
  /** Those lines of `leftOut` without which the services would not do what the files say. */
  readonly lacks: readonly string[];
}

const MOST_NODES = 99;

const SERVERS: readonly ServiceRole[] = ['cluster', 'server'];

const HEADINGS: Readonly<Record<ServiceRole, string>> = {
  client: 'Clients',
  job: 'Jobs',
  spared: 'Labelled as excluded from faults',
  cluster: 'Other servers',
  server: 'Other servers',
};

/**
 * @param wanted names of services. Default: those that look like a cluster.
 * @throws AssayError `bad-argument` for an unknown service; `bad-file` if there is no node, or one without an image
 */
export function clusterOf(project: Project, wanted?: readonly string[]): ComposedCluster {
  const names = [...project.services.keys()];
  const unknown = wanted?.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    throw new AssayError('bad-argument', `--services: there is no service "${unknown}"`, didYouMean(unknown, names));
  }
  const all = names.flatMap((name) => containersOf(name, project));
  const members = wanted
    ? [...new Set(wanted)].flatMap((name) => all.filter(({ service }) => service === name))
    : clusterServicesAmong(all, project);
  if (members.length === 0 || members.length > MOST_NODES) {
    const wayOut = `Name the services of 1 to ${MOST_NODES} nodes with --services. The services are ${enumerated(names)}.`;
    const needsProfile =
      !wanted && members.length === 0 && [...project.services.values()].some((each) => each.profiles);
    const what = `the compose file starts ${members.length} containers that would be nodes${needsProfile ? ' unless COMPOSE_PROFILES enables a profile' : ''}`;
    throw new AssayError('bad-file', what, wayOut);
  }
  const bare = members.find(({ image }) => image === undefined);
  if (bare) {
    const wayOut = 'Give the service an `image`, or a `build` with a Dockerfile on this machine.';
    throw new AssayError('bad-file', `the service ${bare.service} has no image that Assay can pull or build`, wayOut);
  }
  const parts = guessServiceRoles(all, project);
  const lasting = [...parts].flatMap(([{ service, image }, part]) => (image && SERVERS.includes(part) ? service : []));
  const servers = [...new Set(lasting)];
  // If the user has chosen none of the guessed cluster, the guess was wrong.
  const isGuessed = members.some((member) => parts.get(member) === 'cluster') || wanted?.join() === servers.join();
  const asNode = (member: ServiceContainer): MemberWithRole => {
    const part = isGuessed && parts.get(member) === 'server' ? 'server' : 'cluster';
    return { ...member, part, mayBeJob: part === 'server' && mayBeJob(member, all, project) };
  };
  const others = all.filter((member) => !members.includes(member) && parts.has(member));
  const identified = toMachines(
    inOrderOfIds(members).map(asNode),
    others.flatMap((other) => (hindranceOf(other) ? [] : { ...other, part: parts.get(other) as ServiceRole })),
    project,
  );
  const machines = [...identified.members, ...identified.companions];
  const listed = (linesOf: (machine: ComposeMachine) => readonly string[]) =>
    [...new Set(machines.flatMap(linesOf))].map((line) => {
      const concerned = machines.filter((machine) => linesOf(machine).includes(line));
      return concerned.length === machines.length ? line : `${line} (${servicesOf(concerned)})`;
    });
  const lacks = [
    ...new Set(others.flatMap((other) => hindranceOf(other) ?? [])),
    ...listed((machine) => machine.lacks),
  ];
  const { unset } = project.variables;
  const leftOut = [
    ...lacks,
    ...(unset.size > 0 ? [`variables without a value, now empty: ${[...unset].join(', ')}`] : []),
    ...project.warnings,
    ...project.ignored,
    ...listed((machine) => machine.leftOut),
  ];
  return { ...identified, servers, leftOut, lacks };
}

/** Why a container cannot be a companion. */
function hindranceOf({ service, image, hostNames }: ServiceContainer): string | undefined {
  if (image === undefined) return `the service ${service}: it has no image that Assay can pull or build`;
  const id = hostNames.find((name) => /^n\d+$/.test(name));
  return id && `the service ${service}: only a node may have the name ${id}. Add it to --services, or rename it`;
}

/** Which service each node runs, which parts the others have, and how to change that. */
export function describeMachines({ members, companions }: ComposedCluster): string {
  const groups = [...groupBy(companions, ({ part }) => HEADINGS[part])];
  return [
    `Nodes: ${members.map(({ id, service }) => `${id} is ${service}`).join(', ')}.`,
    ...groups.map(([heading, some]) => `${heading}: ${servicesOf(some)}.`),
    `Faults are injected only into the nodes. To choose other nodes, change --services ${servicesOf(members).replaceAll(' ', '')}.`,
  ].join('\n');
}

/**
 * Orders the members so that a service with the host name `n2` becomes the node n2, and so on. Otherwise that name
 * would stand for two nodes.
 */
function inOrderOfIds(members: readonly ServiceContainer[]): ServiceContainer[] {
  const fixed = nodeIds(members.length).map((id) => members.find(({ hostNames }) => hostNames.includes(id)));
  const free = members.filter((member) => !fixed.includes(member));
  return fixed.map((member, index) =>
    member && fixed.indexOf(member) === index ? member : (free.shift() as ServiceContainer),
  );
}

function servicesOf(members: readonly ServiceContainer[]): string {
  return [...new Set(members.map(({ service }) => service))].join(', ');
}
