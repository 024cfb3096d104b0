import { type NodeId, type NodeStatus, type Requests, z } from 'assay/plugin';
import { askForMembers, lacksMember } from './members.js';

const STATUS_TIMEOUT_MS = 1000;

const statusSchema = z.object({
  header: z.object({ member_id: z.string() }),
  leader: z.string().default('0'),
  version: z.string().optional(),
  raftTerm: z.coerce.number().optional(),
  /** "The current raft committed index of the responding member" (rpc.proto). */
  raftIndex: z.coerce.number().optional(),
});

/**
 * Maps etcd's unique member ids to node ids. It is cached because etcd reports its leader by member id, and a learner
 * refuses to list the members.
 */
const memberNames = new WeakMap<Requests, Map<string, NodeId>>();

export async function readStatus(requests: Requests, node: NodeId, nodes: readonly NodeId[]): Promise<NodeStatus> {
  const known = memberNames.get(requests) ?? new Map<string, NodeId>();
  memberNames.set(requests, known);
  // The list costs as much as the status, and can have no news before the first removal.
  const members = requests.hasFirstMembers && known.size >= nodes.length ? [] : await askForMembers(requests, node);
  if (members === undefined) return { up: false };
  // Do not ask a removed member for its status. It keeps running for a second, and panics if asked in that time
  // (etcd-io/etcd 21966).
  if (lacksMember(members, node, nodes)) return { up: true };
  const reply = await requests.request(node, {
    method: 'POST',
    path: '/v3/maintenance/status',
    body: {},
    timeoutMs: STATUS_TIMEOUT_MS,
  });
  if (reply.kind !== 'answered' || reply.status !== 200) return { up: false };
  const parsed = statusSchema.safeParse(reply.body);
  if (!parsed.success) return { up: false };
  const { header, leader, raftTerm, raftIndex, version } = parsed.data;
  // Learn this member's id from its own answer, because a user's adapter may give members names that differ from the
  // node ids.
  known.set(header.member_id, node);
  for (const { ID, name } of members) if (nodes.includes(name)) known.set(ID, name);
  versions.set(requests, { ...versions.get(requests), [node]: version });
  const leaderNode = known.get(leader);
  return {
    up: true,
    ...(leader !== '0' && { role: leader === header.member_id ? 'leader' : 'follower' }),
    ...(leaderNode !== undefined && { leader: leaderNode }),
    ...(raftTerm !== undefined && { term: raftTerm }),
    ...(raftIndex !== undefined && { commitIndex: raftIndex }),
    ...(version !== undefined && { version }),
  };
}

const versions = new WeakMap<Requests, Readonly<Record<NodeId, string | undefined>>>();

/** The version in the node's latest status. */
export function reportedVersion(requests: Requests, node: NodeId): string | undefined {
  return versions.get(requests)?.[node];
}
