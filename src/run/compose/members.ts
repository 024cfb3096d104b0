import { FOLDER_VARIABLE, LOCAL_VARIABLE } from '../../backends/assertions/sdk-files.js';
import type { NamedImage } from '../../core/contracts/system.js';
import { type DataFolder, dataFolderOf } from './data-folder.js';
import { type Mounts, mountsOf } from './mounts.js';
import type { Project } from './project.js';
import { isRemote, type Service } from './service.js';

/** One container of a service, in an adapter's terms. */
export interface Member extends Mounts, DataFolder {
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
  readonly published: readonly number[];
  readonly exposed: readonly number[];
  /** Its command, environment and files as one text, which is searched for ports and other hosts' names. */
  readonly settings: string;
}

/** Service attributes that a {@link Member} covers, or that are irrelevant to a test. */
const COVERED = new Set([
  ...['image', 'build', 'entrypoint', 'command', 'environment', 'ports', 'expose', 'volumes', 'configs', 'secrets'],
  ...[
    'healthcheck',
    'hostname',
    'domainname',
    'container_name',
    'user',
    'working_dir',
    'networks',
    'links',
    'scale',
    'deploy',
  ],
  ...['depends_on', 'profiles', 'labels', 'annotations', 'logging', 'pull_policy', 'init', 'develop', 'attach'],
]);

const CONSEQUENCES: Readonly<Record<string, string>> = {
  restart: 'a server that ends by itself has crashed',
  network_mode: 'each node has an address of its own',
};

/** The attributes that a service cannot do without. */
const RELIED_ON = ['network_mode', 'volumes_from', 'post_start', 'pid', 'ipc', 'devices'];

const SWARM_TEMPLATE = /\{\{\s*\.(Task|Service|Node)\./;

/** The containers of a service: one, unless it has replicas. */
export function membersOf(name: string, project: Project): Member[] {
  const service = project.services.get(name) ?? {};
  const { entrypoint, command, healthcheck, ports = [], expose = [] } = service;
  const mounts = mountsOf(service, project);
  const words = [...(entrypoint?.words ?? []), ...(command?.words ?? [])];
  const env = { ...service.environment } as Record<string, string>;
  // An empty value turns the SDK off. Any other would hide the service's assertions.
  const redirections = [LOCAL_VARIABLE, FOLDER_VARIABLE].filter((variable) => env[variable]);
  for (const variable of redirections) delete env[variable];
  const [form, ...test] = healthcheck?.disable ? [] : (healthcheck?.test?.words ?? []);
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
    healthCheck: form === 'CMD' ? test : form === 'CMD-SHELL' ? ['/bin/sh', '-c', test.join(' ')] : undefined,
    startsWithinMs: patienceOf(service),
    settings,
    ...dataFolderOf(settings, writable),
    leftOut: [
      ...mounts.leftOut,
      ...leftOutOf(service, project),
      ...redirections.map((variable) => `${variable}: Assay sets it, to read the assertions`),
    ],
    lacks: [
      ...mounts.lacks,
      ...lacksOf(service, project),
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
export function startTimeoutOf(members: readonly Member[]): { startTimeoutMs: number } | undefined {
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
  const { start_period, interval, retries, disable } = healthcheck;
  if (disable || (start_period ?? interval ?? retries) === undefined) return undefined;
  return Math.ceil((start_period ?? 0) + (retries ?? 3) * (interval ?? 30_000));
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
  return !isRemote(context) && dockerfile_inline === undefined;
}

function leftOutOf(service: Service, project: Project): string[] {
  const { build, deploy = {}, networks = {}, entrypoint, command, healthcheck } = service;
  const others = (part: object, covered: readonly string[], prefix: string) =>
    Object.keys(part).flatMap((key) => (covered.includes(key) || key.startsWith('x-') ? [] : [prefix + key]));
  const attributes = [
    ...others(service, [...COVERED, ...RELIED_ON, ...(service.restart === 'no' ? ['restart'] : [])], ''),
    ...Object.values(networks).flatMap((each) =>
      others(each ?? {}, ['aliases', 'ipv4_address', 'ipv6_address'], 'networks.'),
    ),
    ...others(deploy, ['replicas', 'labels'], 'deploy.'),
    ...others(build ?? {}, ['context', 'dockerfile', 'target', 'args', 'labels', 'tags'], 'build.'),
  ];
  const hasUnusedAddress = addressesOf(service).some((address) => !isUsed(address, project));
  const dropped = entrypoint?.dropped ?? command?.dropped;
  return [
    ...attributes.map(withConsequence),
    ...(isRemote(build?.context ?? '') ? [`the build from ${build?.context}: clone it, and name the folder`] : []),
    ...(healthcheck && !healthcheck.test && !healthcheck.disable ? ["the image's own health check"] : []),
    ...(hasUnusedAddress ? ['fixed addresses: use host names instead'] : []),
    ...(Object.keys(networks).length > 1 ? ['separate networks: all nodes share one'] : []),
    ...(dropped === undefined
      ? []
      : [`"${dropped.replace(/\s+/g, ' ')}" of the command: Compose drops it too, because no shell runs`]),
  ];
}

function lacksOf(service: Service, project: Project): string[] {
  const templated = [service.hostname?.replace(/\.Task\.Slot/g, ''), ...Object.values(service.environment ?? {})];
  return [
    ...RELIED_ON.filter((key) => key in service).map(withConsequence),
    ...(templated.some((text) => SWARM_TEMPLATE.test(text ?? ''))
      ? ["Swarm's templates, except {{.Task.Slot}} in hostname: write each node's value into `perNode`"]
      : []),
    ...(addressesOf(service).some((address) => isUsed(address, project))
      ? ['fixed addresses that the services use: use host names instead']
      : []),
  ];
}

function withConsequence(attribute: string): string {
  return attribute in CONSEQUENCES ? `${attribute}: ${CONSEQUENCES[attribute]}` : attribute;
}

function addressesOf({ networks = {} }: Service): string[] {
  return Object.values(networks).flatMap((network) =>
    [network?.ipv4_address ?? [], network?.ipv6_address ?? []].flat(),
  );
}

/** Whether the project names a fixed address anywhere but where a service gets it. */
function isUsed(address: string, project: Project): boolean {
  return new RegExp(`(?<!_address":")${hostPattern(address)}(?!\\w)`).test(textOf(project));
}

/** Whether a member's settings name the other one. */
export function mentions({ settings }: Member, other: Member): boolean {
  return other.hostNames.some((name) => new RegExp(`${hostPattern(name)}(?![\\w/-])`).test(settings));
}

/** Matches a host name where a word begins, but not in a path. */
export function hostPattern(name: string): string {
  return `(?<![\\w.-]|[^/]/|^/)${name.replace(/[^\w-]/g, '\\$&')}`;
}
