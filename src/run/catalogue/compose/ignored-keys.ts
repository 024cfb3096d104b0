import type { Service } from './service.js';

/** The label with which Antithesis spares a service. */
export const NO_FAULTS_LABEL = 'com.antithesis.exclude_from_faults';

/** The attributes that a service cannot do without, and that are not carried over. */
export const UNSUPPORTED_ESSENTIAL_KEYS = ['network_mode', 'volumes_from', 'pid', 'ipc', 'devices'];

/** The attributes that only a node uses, because no other machine is stopped gracefully. */
export const STOP_KEYS = ['stop_signal', 'stop_grace_period'];

const READ = [
  ...['image', 'build', 'entrypoint', 'command', 'environment', 'ports', 'expose', 'volumes', 'configs', 'secrets'],
  ...['healthcheck', 'hostname', 'domainname', 'container_name', 'user', 'working_dir', 'networks', 'links'],
  ...['scale', 'deploy', 'depends_on', 'profiles', 'labels', 'restart', 'post_start'],
  ...STOP_KEYS,
];

type Part = object | null | undefined;

function others(part: Part, read: readonly string[], prefix = ''): string[] {
  return Object.keys(part ?? {}).flatMap((key) => (read.includes(key) || key.startsWith('x-') ? [] : prefix + key));
}

function othersOfEach(parts: Part, read: readonly string[], prefix: string): string[] {
  return Object.values(parts ?? {}).flatMap((part) => others(part, read, prefix));
}

/** The keys of a service that have no effect, except for {@link UNSUPPORTED_ESSENTIAL_KEYS}. */
export function ignoredServiceKeys(service: Service): string[] {
  const { build, deploy, networks, healthcheck, depends_on, post_start, volumes = {}, labels } = service;
  return [
    ...others(service, [...READ, ...UNSUPPORTED_ESSENTIAL_KEYS]),
    ...(others(labels, [NO_FAULTS_LABEL]).length > 0 ? ['labels'] : []),
    ...othersOfEach(networks, ['aliases', 'ipv4_address', 'ipv6_address'], 'networks.'),
    ...others(deploy, ['replicas', 'restart_policy'], 'deploy.'),
    ...others(deploy?.restart_policy, ['condition'], 'deploy.restart_policy.'),
    ...others(build, ['context', 'dockerfile', 'target', 'args'], 'build.'),
    ...others(healthcheck, ['test', 'disable', 'timeout', 'start_period', 'interval', 'retries'], 'healthcheck.'),
    ...othersOfEach(depends_on, ['condition', 'required'], 'depends_on.'),
    ...othersOfEach(post_start, ['command', 'user', 'working_dir', 'environment'], 'post_start.'),
    ...othersOfEach(volumes, ['type', 'source', 'target', 'read_only', 'volume'], 'volumes.'),
    ...Object.values(volumes).flatMap(({ volume }) => others(volume, ['subpath'], 'volumes.volume.')),
  ];
}

/** The keys of a file that have no effect, outside its services. `version` has none in Compose either. */
export function ignoredFileKeys(top: { readonly networks?: Part; readonly volumes?: Part }): string[] {
  const below = (kind: keyof typeof top, read: readonly string[]): string[] =>
    Object.entries(top[kind] ?? {}).flatMap(([name, part]) => others(part, read, `${kind}.${name}.`));
  return [
    ...others(top, ['version', 'name', 'include', 'services', 'networks', 'volumes', 'configs', 'secrets']),
    ...below('networks', ['name']),
    ...below('volumes', []),
  ];
}
