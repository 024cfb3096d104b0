import { hostPattern, type ServiceContainer } from './members.js';

/** The port and path that a health check requests over HTTP, with curl or wget. */
export function healthRequestOf({
  healthCheck = [],
  hostNames,
}: ServiceContainer): { port: number; path: string } | undefined {
  const line = healthCheck.join(' ');
  if (!/\b(curl|wget)\b/.test(line) || line.includes('https:')) return undefined;
  const hosts = ['localhost', '127.0.0.1', '0.0.0.0', ...hostNames].map(hostPattern).join('|');
  const found = new RegExp(`(?:${hosts})(?::(\\d+))?(/[^\\s'"|;&)]*)?(?![\\w:.-])`).exec(line);
  return found ? { port: Number(found[1] ?? 80), path: found[2] ?? '/' } : undefined;
}

/** The ports that follow the names of these hosts in a member's settings, as in `n2:2888:3888`. */
function portsNamedBy({ settings }: ServiceContainer, hosts: readonly ServiceContainer[]): number[] {
  return hosts
    .flatMap(({ hostNames }) => hostNames)
    .flatMap((name) => [...settings.matchAll(new RegExp(`${hostPattern(name)}((?::\\d{2,5})+)`, 'g'))])
    .flatMap(([, list = '']) => list.slice(1).split(':').map(Number));
}

/** The ports at which the members' settings name each other. */
export function portsBetween(members: readonly ServiceContainer[]): number[] {
  return members.flatMap((member) =>
    portsNamedBy(
      member,
      members.filter((other) => other !== member),
    ),
  );
}

/**
 * The ports that the members most likely use among themselves.
 *
 * @param usual those of the server, if Assay knows it
 */
export function peerPortsOf(
  members: readonly ServiceContainer[],
  clientPorts: readonly (number | undefined)[],
  usual?: readonly number[],
): number[] {
  const isFree = (port: number) => !clientPorts.includes(port);
  const named = portsBetween(members);
  const unnamed = usual ?? members.flatMap(({ exposed, published }) => [...exposed, ...published]).filter(isFree);
  // A node that joins another one names only its own port for peers.
  const advertised = usual ? [] : members.flatMap((member) => portsNamedBy(member, [member])).filter(isFree);
  return [...new Set([...(named.length > 0 ? named : unnamed), ...advertised])].sort((a, b) => a - b);
}

/** An option or a variable, and the port that it sets, alone or at the end of an address. */
const PORT_OPTION = /([\w.-]+)\s*[=: ]\s*["']?(?:\w+:\/\/)?(?:[\w.[\]-]*:)?(\d{2,5})(?![\w.:-])/g;
const FOR_CLIENTS = /client.*(port|addr|url|listen)|(listen|bind).*client/i;
const FOR_OTHERS = /metric|prom|monitor|admin|debug|pprof|jmx|health|peer|raft|gossip|cluster/i;

function portsSetBy({ settings }: ServiceContainer, isMeant: (option: string) => boolean): number[] {
  return [...settings.matchAll(PORT_OPTION)].flatMap(([, option = '', port]) => (isMeant(option) ? Number(port) : []));
}

/** The port that the member's settings give to clients. Undefined if they name none, or several. */
export function statedClientPortOf(member: ServiceContainer): number | undefined {
  const ports = new Set(portsSetBy(member, (option) => FOR_CLIENTS.test(option) && !FOR_OTHERS.test(option)));
  return ports.size === 1 ? [...ports][0] : undefined;
}

/** The port that clients most likely use. Undefined if the service names none. */
export function clientPortOf(member: ServiceContainer, peerPorts: readonly number[]): number | undefined {
  const { published, exposed } = member;
  const taken = portsSetBy(member, (option) => FOR_OTHERS.test(option));
  const checked = healthRequestOf(member)?.port;
  const isChecked =
    checked !== undefined && !taken.includes(checked) && (published.length === 0 || published.includes(checked));
  const open = [...published, ...exposed];
  const free = open.filter((port) => !peerPorts.includes(port));
  return (
    statedClientPortOf(member) ??
    (isChecked ? checked : undefined) ??
    free.find((port) => !taken.includes(port)) ??
    free[0] ??
    open[0]
  );
}
