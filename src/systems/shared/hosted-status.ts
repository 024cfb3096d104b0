import type { NodeId, NodeStatus, Requests, StateDigests } from 'assay/plugin';

/** The status that a hosted node reports at its client port. A node without a valid answer counts as down. */
export async function hostedStatus(requests: Requests, node: NodeId): Promise<NodeStatus> {
  const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
  const known = reply.kind === 'answered' && reply.status === 200 ? statusOf(reply.body) : undefined;
  return known ?? { up: false };
}

const ROLES: readonly unknown[] = ['leader', 'candidate', 'follower', undefined] satisfies NodeStatus['role'][];

function statusOf(body: unknown): NodeStatus | undefined {
  if (typeof body !== 'object' || body === null) return undefined;
  const { up, role, leader, term, commitIndex, lastIndex }: { readonly [K in keyof NodeStatus]?: unknown } = body;
  const known =
    typeof up === 'boolean' &&
    ROLES.includes(role) &&
    (leader === undefined || typeof leader === 'string') &&
    [term, commitIndex, lastIndex].every((number) => number === undefined || typeof number === 'number');
  return known ? (body as NodeStatus) : undefined;
}

/** The digests of a hosted node's state. */
export async function hostedDigest(requests: Requests, node: NodeId): Promise<StateDigests | undefined> {
  const reply = await requests.request(node, { method: 'GET', path: '/digest', timeoutMs: 1000 });
  return reply.kind === 'answered' && reply.status === 200 ? (reply.body as StateDigests) : undefined;
}
