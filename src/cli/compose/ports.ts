import { hostPattern, type Member } from './members.js';

/** The port and path that a health check requests over HTTP, with curl or wget. */
export function healthRequestOf({ healthCheck = [], hostNames }: Member): { port: number; path: string } | undefined {
  const line = healthCheck.join(' ');
  if (!/\b(curl|wget)\b/.test(line) || line.includes('https:')) return undefined;
  const hosts = ['localhost', '127.0.0.1', '0.0.0.0', ...hostNames].map(hostPattern).join('|');
  const found = new RegExp(`(?:${hosts})(?::(\\d+))?(/[^\\s'"|;&)]*)?(?![\\w:.-])`).exec(line);
  return found ? { port: Number(found[1] ?? 80), path: found[2] ?? '/' } : undefined;
}

/** The ports that follow the names of these hosts in a member's settings, as in `n2:2888:3888`. */
export function portsNamedBy({ settings }: Member, hosts: readonly Member[]): number[] {
  return hosts
    .flatMap(({ hostNames }) => hostNames)
    .flatMap((name) => [...settings.matchAll(new RegExp(`${hostPattern(name)}((?::\\d{2,5})+)`, 'g'))])
    .flatMap(([, list = '']) => list.slice(1).split(':').map(Number));
}

/** The port that clients most likely use. Undefined if the service names none. */
export function clientPortOf(member: Member, peerPorts: readonly number[]): number | undefined {
  const { published, exposed } = member;
  const checked = healthRequestOf(member)?.port;
  if (checked !== undefined && (published.length === 0 || published.includes(checked))) return checked;
  return [...published, ...exposed].find((port) => !peerPorts.includes(port)) ?? published[0] ?? exposed[0];
}
