import type { Defect } from './defects.js';
import { durableIndexOf, range, type Server } from './server.js';
import { names } from './words.js';

type Has = (server: number) => boolean;

/**
 * The servers that vote and whose copies of an entry count. Normally one list; in joint consensus two, and a quorum
 * needs a majority of each. If the configuration never changes, the list has all servers.
 */
export function electoratesOf({ configuration, next, matchIndex }: Server): readonly (readonly number[])[] {
  const voters = configuration ?? range(0, matchIndex.length - 1);
  return next === undefined ? [voters] : [voters, next];
}

export function isVoter(node: Server, server: number): boolean {
  return electoratesOf(node).some((voters) => voters.includes(server));
}

/** Whether the servers for which `has` is true include a majority of the node's configuration. */
export function isQuorumOf(node: Server, has: Has): boolean {
  for (const voters of electoratesOf(node)) if (2 * countOf(voters, has) <= voters.length) return false;
  return true;
}

function countOf(servers: Iterable<number>, has: Has): number {
  let count = 0;
  for (const server of servers) if (has(server)) count++;
  return count;
}

/** Describes a quorum: "a majority of n1, n2, n3", or in joint consensus "a majority of n1, n2 and of n2, n3". */
export function quorumInWords(node: Server): string {
  const lists = electoratesOf(node).map((voters) => names(voters));
  return `a majority of ${lists.join(' and of ')}`;
}

/** Lists the servers for which `has` is true, to end a sentence of a report: "n1, n3 had". */
export function whoHad({ matchIndex }: Server, has: Has): string {
  return `${names([...matchIndex.keys()].filter(has), 'none')} had answered`;
}

/**
 * Like {@link isQuorumOf}, for elections and commits, which some defects count wrongly.
 *
 * @param leader the leader that is counting copies of an entry; absent in an election
 */
export function decides(node: Server, has: Has, defect: Defect | undefined, leader?: number): boolean {
  if (defect === undefined) return isQuorumOf(node, has);
  const also = [
    ...(defect === 'learners-count' ? (node.learners ?? []) : []),
    ...(defect === 'removed-leader-counts-itself' && leader !== undefined ? [leader] : []),
  ];
  return electoratesOf(node)
    .slice(defect === 'joint-needs-new-majority-only' ? -1 : 0)
    .every(({ length }, position, lists) => {
      const count = countOf(new Set([...(lists[position] as readonly number[]), ...also]), has);
      return defect === 'half-is-a-quorum' ? count >= Math.floor(length / 2) : 2 * count > length;
    });
}

/** The highest index that a quorum has on disk, as far as this leader knows. */
export function agreedIndex(node: Server, self: number, defect?: Defect): number {
  const { matchIndex, log } = node;
  const own = defect === 'counts-unsynced-self' ? log.length : durableIndexOf(node);
  let agreed = 0;
  let index = 0;
  const has = (server: number) => (server === self ? own : (matchIndex[server] ?? 0)) >= index;
  for (let server = 0; server < matchIndex.length; server++) {
    index = Math.min(log.length, server === self ? own : (matchIndex[server] as number));
    if (index > agreed && decides(node, has, defect, self)) agreed = index;
  }
  return agreed;
}
