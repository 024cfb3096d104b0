import { majority, type NodeId, type NodeStatus, type Requests } from 'assay/plugin';
import { MAX_REPLICAS } from './bucket.js';
import { type RaftGroupInfo, readGroups, readOwnName, readRaftState } from './monitoring.js';
import { nodeNamed } from './names.js';

const ROLES: Readonly<Record<string, NodeStatus['role']>> = {
  LEADER: 'leader',
  CANDIDATE: 'candidate',
  FOLLOWER: 'follower',
};

/** Three heartbeats, and less than the shortest election timeout. */
const IN_TOUCH_NS = 3e9;

/** The clusters in which a server is newer than 2.9, so that it is worth asking for the Raft state first. */
const newer = new WeakSet<Requests>();

/** The clusters whose bucket was seen to have replicas. A user's adapter may create one without. */
const replicated = new WeakSet<Requests>();

/** The nodes with a replica, as a leader last listed them. A server's own word is not enough: it may have lost its replica. */
const placements = new WeakMap<Requests, readonly (NodeId | undefined)[]>();

/**
 * A server's place in the Raft group of the bucket. It has no `members`: the meta group can change them without an entry
 * in this group's log, so correct servers may differ at one index.
 */
export async function readStatus(requests: Requests, node: NodeId, nodes: readonly NodeId[]): Promise<NodeStatus> {
  if (!newer.has(requests)) {
    const status = await readRole(requests, node, nodes);
    if (!newer.has(requests)) return status;
  }
  const raft = await readRaftState(requests, node);
  if (raft === 'silent') return { up: false };
  if (raft === 'untold') return await readRole(requests, node, nodes);
  replicated.add(requests);
  const role = ROLES[raft.state];
  if (!role) return { up: true };
  if (role === 'leader') notePlacement(requests, node, Object.values(raft.peers));
  const leader = role === 'leader' ? node : nodeNamed(raft.peers[raft.leader]?.name);
  return {
    up: true,
    role,
    ...(leader && nodes.includes(leader) && { leader }),
    term: raft.term,
    // A server lowers its `committed` on purpose, to apply a snapshot again.
    commitIndex: raft.applied,
    lastIndex: raft.pindex,
  };
}

/**
 * The status of a server that tells no term. A leader that is cut off keeps its title for up to 20 s, and nothing would
 * tell it from its successor. So it counts as the leader only while it hears from a majority.
 */
async function readRole(requests: Requests, node: NodeId, nodes: readonly NodeId[]): Promise<NodeStatus> {
  const groups = await readGroups(requests, node);
  if (groups?.bucket?.raft_group) newer.add(requests);
  if (groups?.bucket?.replicas.length) replicated.add(requests);
  if (groups && !groups.bucket && isPlacedWithout(requests, node, nodes)) return { up: true, holdsNoReplica: true };
  if (!groups?.bucket?.leader) return { up: groups !== undefined };
  const { bucket } = groups;
  // Until a restarted server has joined the group, it calls itself the leader of a bucket without replicas.
  if (bucket.replicas.length === 0 && replicated.has(requests)) return { up: true };
  const leader = nodes.find((each) => each === nodeNamed(bucket.leader));
  // A user's adapter may name the servers differently.
  const leads = leader ? leader === node : (await readOwnName(requests, node)) === bucket.leader;
  if (leads && !hearsMajority(bucket)) return { up: true };
  if (leads) notePlacement(requests, node, bucket.replicas);
  return { up: true, role: leads ? 'leader' : 'follower', ...(leader && { leader }) };
}

function notePlacement(requests: Requests, leader: NodeId, followers: readonly { readonly name: string }[]): void {
  placements.set(requests, [leader, ...followers.map(({ name }) => nodeNamed(name))]);
}

function isPlacedWithout(requests: Requests, node: NodeId, nodes: readonly NodeId[]): boolean {
  const holders = nodes.filter((each) => placements.get(requests)?.includes(each));
  return holders.length >= MAX_REPLICAS && !holders.includes(node);
}

function hearsMajority({ replicas }: RaftGroupInfo): boolean {
  return (
    1 + replicas.filter(({ active }) => active > 0 && active < IN_TOUCH_NS).length >= majority(1 + replicas.length)
  );
}
