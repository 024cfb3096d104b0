// ZooKeeper's dynamic configuration, which lists the members.
import { type NodeId, type NodeStatus, type Requests, tcpConnection } from 'assay/plugin';

/** The configuration with which an empty server starts. The server writes later ones to other files. */
export const FIRST_CONFIGURATION = '/assay/data/members.cfg';

export interface Configuration {
  readonly voters: readonly NodeId[];
  readonly observers: readonly NodeId[];
  /** The transaction that set it, or 0 if no leader has. */
  readonly version: number;
}

export function serverId(node: NodeId): string {
  return node.replace(/^n/, '');
}

export function serverLine(node: NodeId, role: 'participant' | 'observer'): string {
  return `server.${serverId(node)}=${node}:2888:3888:${role};2181`;
}

export function configurationFile(voters: readonly NodeId[], observers: readonly NodeId[]): Record<string, string> {
  const lines = [
    ...voters.map((node) => serverLine(node, 'participant')),
    ...observers.map((node) => serverLine(node, 'observer')),
  ];
  return { [FIRST_CONFIGURATION]: `${lines.join('\n')}\n` };
}

/** The committed configuration that a server uses. Undefined unless it serves. */
export async function readConfiguration(requests: Requests, node: NodeId): Promise<Configuration | undefined> {
  const text = await askFourLetters(requests, node, 'conf');
  const version = /^version=(\w+)/m.exec(text)?.[1];
  if (version === undefined) return undefined;
  const withRole = (role: string): NodeId[] =>
    [...text.matchAll(new RegExp(`^server\\.(\\d+)=.*:${role}`, 'gm'))].map(([, id]) => `n${id}`);
  return { voters: withRole('participant'), observers: withRole('observer'), version: Number.parseInt(version, 16) };
}

/** The members take two connections, which cost more than the rest of a status. */
const STATUSES_PER_REPORT = 8;
const statusCounts = new WeakMap<Requests, Map<NodeId, number>>();

/**
 * The members for a status, now and then, from the second on. The process for the npm client has new `requests` in each
 * call, so its runs keep their events.
 */
export async function readMembers(requests: Requests, node: NodeId): Promise<NodeStatus['members']> {
  const counts = statusCounts.get(requests) ?? new Map<NodeId, number>();
  const count = counts.get(node) ?? 0;
  statusCounts.set(requests, counts.set(node, count + 1));
  if (count % STATUSES_PER_REPORT !== 1) return undefined;
  // Read the last applied transaction first, so that the configuration reflects every change up to it.
  const zxid = /^Zxid: (\w+)\n/m.exec(await askFourLetters(requests, node, 'srvr'))?.[1];
  const configuration = zxid === undefined ? undefined : await readConfiguration(requests, node);
  if (!configuration?.version) return undefined;
  const { voters, observers, version } = configuration;
  return { voters, learners: observers, sinceIndex: version, asOfIndex: Number(zxid) };
}

/** The answer to one of ZooKeeper's four-letter commands, or an empty text. */
async function askFourLetters(requests: Requests, node: NodeId, word: string): Promise<string> {
  try {
    const connection = await tcpConnection(requests, node, { port: 'zookeeper', timeoutMs: 1000 });
    connection.write(word);
    return Buffer.from(await connection.readToEnd()).toString();
  } catch {
    return '';
  }
}
