import type { Renaming } from '../specification.js';
import type { RaftMessage } from './messages.js';
import { ascending, type Bookkeeping, type Server } from './server.js';

/** Permutes the servers in the variables and messages of Raft without features. */
export const RAFT_RENAMED: Renaming<Server, RaftMessage, Bookkeeping> = {
  node: (node, to) => ({
    ...node,
    votedFor: node.votedFor === null ? null : (to[node.votedFor] as number),
    votesGranted: renamedServers(node.votesGranted, to),
    nextIndex: byNewNumber(node.nextIndex, to),
    matchIndex: byNewNumber(node.matchIndex, to),
    pendingResponse: byNewNumber(node.pendingResponse, to),
  }),
  message: (message, to) => ({ ...message, from: to[message.from] as number, to: to[message.to] as number }),
  shared: (shared) => shared,
};

/** Reorders a list that has one item per server by the new numbers of the servers. */
export function byNewNumber<Item>(list: readonly Item[], to: readonly number[]): Item[] {
  const renamed = [...list];
  list.forEach((item, server) => {
    renamed[to[server] as number] = item;
  });
  return renamed;
}

export function renamedServers(servers: readonly number[], to: readonly number[]): number[] {
  return ascending(servers.map((server) => to[server] as number));
}
