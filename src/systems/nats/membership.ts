import { type MembershipChange, type MembershipReply, messageOf, type NodeId, type Requests } from 'assay/plugin';
import { MAX_REPLICAS } from './bucket.js';
import { callOnce, type Login } from './connection.js';
import { type RaftGroupInfo, readGroups, readRaftState } from './monitoring.js';
import { nameFile, newName, nodeNamed } from './names.js';

/** A user of the system account, which alone may remove a server. */
export const OPERATOR_LOGIN: Login = { user: 'operator', pass: 'operator' };

interface Members {
  readonly now: string;
  /** The names in the meta group, its leader first. */
  readonly servers: readonly string[];
  /** The names in the bucket's group. */
  readonly replicas: readonly string[];
  /** Those of them that have joined and caught up. */
  readonly ready: readonly string[];
}

/**
 * Replaces a server as an operator does. Its removal from the meta group also takes it out of the bucket's group. Nobody
 * asks to add a server: a new one joins the meta group by itself, which then gives it the missing replica.
 */
export async function changeMembers(
  requests: Requests,
  leader: NodeId,
  { change, node }: MembershipChange,
): Promise<MembershipReply> {
  const members = await readMembers(requests, leader);
  if (!members) return { confirmed: false, detail: `${leader} and the meta leader do not list the members` };
  const { now, servers, replicas, ready } = members;
  const isOwn = (name: string): boolean => nodeNamed(name) === node;
  switch (change) {
    case 'remove': {
      const name = servers.find(isOwn);
      if (name !== undefined)
        return { confirmed: false, detail: await askToRemove(requests, leader, name, name === servers[0]) };
      const mayRemain = [...servers, ...replicas].some((each) => isOwn(each) || !nodeNamed(each));
      return { confirmed: !mayRemain, detail: mayRemain ? `${node} may still be a member` : `${node} is no member` };
    }
    case 'add': {
      const files = nameFile(newName(node, now));
      return { confirmed: true, postponed: true, files, detail: `${node} gets a new name` };
    }
    case 'promote': {
      const confirmed = servers.some(isOwn) && (ready.some(isOwn) || ready.length === MAX_REPLICAS);
      return { confirmed, detail: `${node} has ${confirmed ? 'joined' : 'not joined, or not caught up'}` };
    }
  }
}

/**
 * Takes the next step of a removal, and says what happened. Older releases answer before the commit, so only a later look
 * at the members confirms it. The meta leader steps down first: if it removes itself, it keeps its streams (finds.md).
 */
async function askToRemove(requests: Requests, via: NodeId, name: string, leadsMeta: boolean): Promise<string> {
  const call = leadsMeta ? { api: 'META.LEADER.STEPDOWN', body: '' } : { api: 'SERVER.REMOVE', body: { peer: name } };
  const answer = await callOnce(requests, via, { ...call, login: OPERATOR_LOGIN }).then(() => 'it agreed', messageOf);
  return `the meta leader, asked to ${leadsMeta ? 'step down' : `remove ${name}`}: ${answer}`;
}

/** Asks the leaders of both groups. */
async function readMembers(requests: Requests, leader: NodeId): Promise<Members | undefined> {
  const own = await readGroups(requests, leader);
  const metaLeader = nodeNamed(own?.meta?.leader);
  if (!own?.bucket || nodeNamed(own.bucket.leader) !== leader || !metaLeader) return undefined;
  const meta = (metaLeader === leader ? own : await readGroups(requests, metaLeader))?.meta;
  const raft = await readRaftState(requests, leader);
  if (!meta || nodeNamed(meta.leader) !== metaLeader || raft === 'silent') return undefined;
  // The meta group assigns the replicas, and the bucket's Raft follows later.
  const peers = raft === 'untold' ? undefined : Object.values(raft.peers);
  const hasVote = (name: string): boolean => peers?.some((peer) => peer.name === name && peer.known) ?? true;
  const followers = own.bucket.replicas.filter(({ name, current }) => current && hasVote(name));
  return {
    now: own.now,
    servers: namesIn(meta),
    replicas: [...namesIn(own.bucket), ...(peers ?? []).map(({ name }) => name)],
    ready: namesIn({ ...own.bucket, replicas: followers }),
  };
}

function namesIn({ leader = '', replicas }: RaftGroupInfo): string[] {
  return [leader, ...replicas.map(({ name }) => name)];
}
