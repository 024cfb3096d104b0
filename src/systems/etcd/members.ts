import { type NodeId, type Requests, z } from 'assay/plugin';

export const PEER_PORT = 2380;
const TIMEOUT_MS = 1000;

const memberSchema = z.object({
  ID: z.string(),
  /** Empty until the member has started for the first time. */
  name: z.string().default(''),
  peerURLs: z.array(z.string()).default([]),
  /** Whether the member is a learner, which replicates the log but has no vote. */
  isLearner: z.boolean().default(false),
});
const listSchema = z.object({ members: z.array(memberSchema) });

export type EtcdMember = z.output<typeof memberSchema>;

/** The address at which the other members reach this one. */
export function peerUrl(node: NodeId): string {
  return `http://${node}:${PEER_PORT}`;
}

/** The members of the cluster, according to `node`. Empty if `node` does not answer. */
export async function listMembers(requests: Requests, node: NodeId): Promise<readonly EtcdMember[]> {
  return (await askForMembers(requests, node)) ?? [];
}

/** Like {@link listMembers}, but undefined if the node does not answer. Empty if it refuses. */
export async function askForMembers(requests: Requests, node: NodeId): Promise<readonly EtcdMember[] | undefined> {
  const reply = await requests.request(node, {
    method: 'POST',
    path: '/v3/cluster/member/list',
    body: {},
    timeoutMs: TIMEOUT_MS,
  });
  return reply.kind === 'answered' ? (listSchema.safeParse(reply.body).data?.members ?? []) : undefined;
}

/** Whether this list lacks the node. A user's adapter may give members other names than the node ids, and then none is missed. */
export function lacksMember(members: readonly EtcdMember[], node: NodeId, nodes: readonly NodeId[]): boolean {
  const names = members.map(({ name }) => name);
  return names.some((name) => nodes.includes(name)) && !names.includes(node);
}
