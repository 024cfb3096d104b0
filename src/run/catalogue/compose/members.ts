import { LOCAL_OUTPUT_VARIABLE, OUTPUT_DIR_VARIABLE } from '../../../backends/assertions/sdk-files.js';
import { whyNotAddress } from '../../../backends/start-and-volumes/addresses.js';
import { healthCheckCommand } from '../../../backends/start-and-volumes/health-check.js';
import type { GracefulStop } from '../../../core/contracts/graceful-stop.js';
import type { NamedImage } from '../../../core/contracts/system.js';
import { parseStopSignal } from '../../../core/kernel/stop-signals.js';
import { hideSecrets } from '../../../core/secrets/hide-secrets.js';
import { type DataFolder, dataFolderOf } from './data-folder.js';
import { ignoredServiceKeys, UNSUPPORTED_ESSENTIAL_KEYS } from './ignored-keys.js';
import { type Mounts, mountsOf } from './mounts.js';
import type { Project } from './project.js';
import { isRemoteContext, type Service } from './service.js';

/** One container of a service, in an adapter's terms. */
export interface ServiceContainer extends Mounts, DataFolder {
  readonly service: string;
  /** The service's name, with a number if it has replicas. */
  readonly name: string;
  readonly hostNames: readonly string[];
  /** The `context` of its `build` is an absolute path. Undefined if the service has no image that Assay can get. */
  readonly image: NamedImage | undefined;
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly healthCheck: readonly string[] | undefined;
  /** How long Compose lets the health check fail at the start, if the service says so. */
  readonly startsWithinMs: number | undefined;
  readonly gracefulStop: GracefulStop | undefined;
  readonly address: string | undefined;
  readonly published: readonly number[];
  readonly exposed: readonly number[];
  /** Its command, environment and files as one text, which is searched for ports and other hosts' names. */
  readonly settings: string;
}

const CONSEQUENCES: Readonly<Record<string, string>> = {
  network_mode: 'each node has an address of its own',
};

const SWARM_TEMPLATE = /\{\{\s*\.(Task|Service|Node)\./;

/** The containers of a service: one, unless it has replicas. */
export function containersOf(name: string, project: Project): ServiceContainer[] {
  const service = project.services.get(name) ?? {};
  const { entrypoint, command, healthcheck, ports = [], expose = [] } = service;
  const mounts = mountsOf(service, project);
  const words = [...(entrypoint?.words ?? []), ...(command?.words ?? [])];
  const env = { ...service.environment } as Record<string, string>;
  // An empty value turns the SDK off. Any other would hide the service's assertions.
  const redirections = [LOCAL_OUTPUT_VARIABLE, OUTPUT_DIR_VARIABLE].filter((variable) => env[variable]);
  for (const variable of redirections) delete env[variable];
  const addresses = addressesOf(service, project);
  const texts = Object.values(mounts.files).map(({ text }) => text.replace(/^\s*#.*$/gm, ''));
  const settings = [words.join(' '), ...Object.entries(env).map((pair) => pair.join('=')), ...texts].join('\n');
  const writable = mounts.volumes.flatMap(({ path, isReadOnly }) => (isReadOnly ? [] : path));
  const member = {
    ...mounts,
    service: name,
    image: imageOf(name, project),
    command: words,
    env,
    published: ports,
    exposed: expose,
    healthCheck: healthcheck?.disable ? undefined : healthCheckCommand(healthcheck?.test?.words),
    address: addresses.address,
    startsWithinMs: patienceOf(service),
    gracefulStop: stopOf(service),
    settings,
    ...dataFolderOf(settings, writable),
    leftOut: [
      ...mounts.leftOut,
      ...leftOutOf(service, project),
      ...addresses.leftOut,
      ...redirections.map((variable) => `${variable}: Assay sets this variable itself, to collect assertions`),
    ],
    lacks: [
      ...mounts.lacks,
      ...lacksOf(service),
      ...addresses.lacks,
      ...(project.missingFiles.get(name) ?? []).map((path) => `env_file ${path}: it does not exist`),
    ],
  };
  const replicas = service.deploy?.replicas ?? service.scale ?? 1;
  return Array.from({ length: replicas }, (_, index) => {
    const generated = `${project.name}-${name}-${index + 1}`;
    // The first name becomes the node's own. Swarm fills in a replica's number.
    const hostname = service.hostname?.replace(/\{\{\s*\.Task\.Slot\s*\}\}/g, String(index + 1));
    const given = hostname && !SWARM_TEMPLATE.test(hostname) ? hostname : undefined;
    const names = hostNamesOf(name, given, project);
    const own = replicas > 1 ? [given ?? generated, generated, ...names] : names;
    const qualified = networksOf(service, project).flatMap((network) =>
      [...names, generated].map((each) => `${each}.${network}`),
    );
    // Docker resolves all these names. Only those that the project mentions are added.
    const used = [generated, ...qualified].filter((each) => textOf(project).includes(each));
    return {
      ...member,
      name: replicas > 1 ? `${name}-${index + 1}` : name,
      hostNames: [...new Set([...own, ...used])],
    };
  });
}

const USUAL_START_MS = 30_000;

/** A run's default for the start, if the health checks of these members get more than the usual time. */
export function startTimeoutOf(members: readonly ServiceContainer[]): { startTimeoutMs: number } | undefined {
  const patienceMs = Math.max(...members.map(({ startsWithinMs = 0 }) => startsWithinMs));
  return patienceMs > USUAL_START_MS ? { startTimeoutMs: patienceMs + USUAL_START_MS } : undefined;
}

const texts = new WeakMap<Project, string>();

/** All services with their mounted files, as one text. */
function textOf(project: Project): string {
  const services = [...project.services.values()];
  const all = () => services.map((service) => [service, mountsOf(service, project).files]);
  const text = texts.get(project) ?? JSON.stringify(all(), (_key, value) => (typeof value === 'bigint' ? 0 : value));
  texts.set(project, text);
  return text;
}

/** The names that the engine has for a service's networks. */
function networksOf({ networks = { default: null } }: Service, project: Project): string[] {
  return Object.keys(networks).map((key) => project.networks.get(key) ?? `${project.name}_${key}`);
}

function patienceOf({ healthcheck = {} }: Service): number | undefined {
  const { start_period, interval, retries, timeout, disable } = healthcheck;
  if (disable || (start_period ?? interval ?? retries ?? timeout) === undefined) return undefined;
  return Math.ceil((start_period ?? 0) + (retries ?? 3) * ((interval ?? 30_000) + (timeout ?? 0)));
}

function stopOf({ stop_signal = '', stop_grace_period: graceMs }: Service): GracefulStop | undefined {
  const signal = parseStopSignal(stop_signal)?.name;
  if (signal === undefined && graceMs === undefined) return undefined;
  return { ...(signal && { signal }), ...(graceMs !== undefined && { graceMs }) };
}

function hostNamesOf(name: string, hostname: string | undefined, { services }: Project): string[] {
  const { domainname, container_name, networks = {} } = services.get(name) ?? {};
  const links = [...services.values()].flatMap(({ links = [] }) => links.map((link) => link.split(':')));
  const names = [
    ...[hostname, name, container_name, hostname && domainname && `${hostname}.${domainname}`],
    ...Object.values(networks).flatMap((network) => network?.aliases ?? []),
    ...links.flatMap(([service, alias]) => (service === name ? [alias] : [])),
  ];
  return [...new Set(names.filter((each): each is string => Boolean(each)))];
}

function imageOf(name: string, { services, name: project }: Project): NamedImage | undefined {
  const { image, entrypoint, user, working_dir, build: own } = services.get(name) ?? {};
  // Without a `build` of its own, use that of a service with the same image name: often one service builds the image
  // for all.
  const build = own ?? [...services.values()].find((other) => other.build && image && other.image === image)?.build;
  const start = {
    ...(entrypoint && { skipsEntrypoint: true }),
    ...(user && { user }),
    ...(working_dir && { workingFolder: working_dir }),
  };
  if (!build || !canBuild(build)) return image ? { name: image, ...start } : undefined;
  const { context = '', dockerfile, target, args = {} } = build;
  const given = Object.keys(args).length > 0 && { args: args as Record<string, string> };
  return {
    name: image ?? (project || 'server'),
    build: { context, ...(dockerfile && { dockerfile }), ...(target && { target }), ...given },
    ...start,
  };
}

function canBuild({ context = '', dockerfile_inline }: NonNullable<Service['build']>): boolean {
  return !isRemoteContext(context) && dockerfile_inline === undefined;
}

function leftOutOf(service: Service, { variables }: Project): string[] {
  // These lines become comments of a generated adapter.
  const shown = (text: string): string =>
    [...variables.filled].some((each) => each.includes(text)) ? `${text.split(/[\s/]/)[0]} …` : hideSecrets(text);
  const { build, networks = {}, entrypoint, command, restart = '' } = service;
  const dropped = entrypoint?.dropped ?? command?.dropped;
  return [
    ...ignoredServiceKeys(service),
    ...(restart.includes(':') ? ['the retry limit in restart'] : []),
    ...(isRemoteContext(build?.context ?? '')
      ? [`the build from ${shown(build?.context ?? '')}: clone the repository, and use its folder as the build context`]
      : []),
    ...(Object.keys(networks).length > 1 ? ['separate networks: all nodes share one network'] : []),
    ...(dropped === undefined
      ? []
      : [`"${shown(dropped).replace(/\s+/g, ' ')}" of the command: Compose drops it too, because no shell runs`]),
  ];
}

function lacksOf(service: Service): string[] {
  const templated = [service.hostname?.replace(/\.Task\.Slot/g, ''), ...Object.values(service.environment ?? {})];
  return [
    ...UNSUPPORTED_ESSENTIAL_KEYS.filter((key) => key in service).map(withConsequence),
    ...(templated.some((text) => SWARM_TEMPLATE.test(text ?? ''))
      ? ["Swarm's templates, except {{.Task.Slot}} in hostname: write each node's value into `perNode`"]
      : []),
  ];
}

function withConsequence(attribute: string): string {
  return attribute in CONSEQUENCES ? `${attribute}: ${CONSEQUENCES[attribute]}` : attribute;
}

/** A machine has one address. A further one is a lack only if the project uses it. */
function addressesOf(
  { networks = {} }: Service,
  project: Project,
): Pick<ServiceContainer, 'address' | 'leftOut' | 'lacks'> {
  const ofProject = [...project.services.values()]
    .flatMap((service) => Object.values(service.networks ?? {}))
    .flatMap((network) => network?.ipv4_address || []);
  const first = ofProject.find((each) => isUsed(each, project)) ?? ofProject[0] ?? '';
  const whyNot = (each: string) => (each.includes(':') ? 'is an IPv6 address' : whyNotAddress(each, first));
  const all = Object.values(networks).flatMap((each) => [each?.ipv4_address || [], each?.ipv6_address || []].flat());
  const used = all.filter((each) => isUsed(each, project));
  const address = [...used, ...all].find((each) => !whyNot(each));
  const lines = (some: readonly string[]): string[] =>
    some
      .filter((each) => each !== address)
      .map(
        (each) =>
          `the address ${each}, which ${whyNot(each) ?? 'is a second address of this service'}: use a host name instead`,
      );
  return { address, lacks: lines(used), leftOut: lines(all.filter((each) => !used.includes(each))) };
}

/** Whether the project names a fixed address anywhere but where a service gets it. */
function isUsed(address: string, project: Project): boolean {
  return new RegExp(`(?<!_address":")${hostPattern(address)}(?!\\w)`).test(textOf(project));
}

/** Whether a member's settings name the other one. */
export function mentionsMember({ settings }: ServiceContainer, other: ServiceContainer): boolean {
  return other.hostNames.some((name) => new RegExp(`${hostPattern(name)}(?![\\w/-])`).test(settings));
}

/** Matches a host name where a word begins, but not in a path. */
export function hostPattern(name: string): string {
  return `(?<![\\w.-]|[^/]/|^/)${name.replace(/[^\w-]/g, '\\$&')}`;
}
