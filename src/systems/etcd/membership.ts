import type { MembershipChange, MembershipReply, NodeId, Requests } from 'assay/plugin';
import { errorOf } from './api.js';
import { type EtcdMember, listMembers, peerUrl } from './members.js';
import { reportedVersion } from './status.js';

/** The request timeout. It allows time for a commit, because etcd answers only after it has committed the change. */
const TIMEOUT_MS = 5000;

/**
 * The file that tells a server without data which cluster to join. etcd ignores the settings in it once it has data.
 */
export const CLUSTER_FILE = '/assay/data/cluster';

/** The text of {@link CLUSTER_FILE}, which becomes part of etcd's environment. */
export function clusterText(state: 'new' | 'existing', peerUrls: readonly string[]): string {
  const members = peerUrls.map((url) => `${new URL(url).hostname}=${url}`);
  return `export ETCD_INITIAL_CLUSTER_STATE=${state} ETCD_INITIAL_CLUSTER=${members.join(',')}\n`;
}

/**
 * Asks the leading member to remove a server, to add it as a learner, or to give the learner its vote. A removed member never
 * returns under its old identity, so the server joins with an empty disk.
 */
export async function changeMembers(
  requests: Requests,
  leader: NodeId,
  { change, node, wiped }: MembershipChange,
): Promise<MembershipReply> {
  const members = await listMembers(requests, leader);
  if (members.length === 0) return { confirmed: false, detail: `${leader} does not list the members` };
  const member = members.find(({ peerURLs }) => peerURLs.includes(peerUrl(node)));
  const ask = (action: string, body: object) => send(requests, leader, action, body, `${change} ${node}`);
  switch (change) {
    case 'remove':
      return member === undefined
        ? { confirmed: true, detail: `${node} is no member` }
        : await ask('remove', { ID: member.ID });
    case 'add': {
      const files = { [CLUSTER_FILE]: clusterText('existing', urlsWith(members, node)) };
      const added =
        member === undefined
          ? await ask('add', { peerURLs: [peerUrl(node)], isLearner: true })
          : { confirmed: true, detail: `${node} is a member` };
      const unaware = added.confirmed && wiped ? await unawareOf(requests, leader, node) : undefined;
      if (unaware === undefined) return { ...added, files };
      return { confirmed: false, detail: `${added.detail}, but ${unaware} does not list it yet` };
    }
    case 'promote':
      if (member === undefined) return { confirmed: false, detail: `${node} is no member` };
      return member.isLearner
        ? await ask('promote', { ID: member.ID })
        : { confirmed: true, detail: `${node} has a vote` };
  }
}

/**
 * A voter that does not list the added node under its new id. An empty server takes its id from the first member that
 * answers. If that one lags, the server exits, or runs under the id that was removed (etcd-io/etcd 9613). So it must
 * not start yet.
 */
async function unawareOf(requests: Requests, leader: NodeId, node: NodeId): Promise<NodeId | undefined> {
  const idIn = (members: readonly EtcdMember[]) => members.find(({ peerURLs }) => peerURLs.includes(peerUrl(node)))?.ID;
  const members = await listMembers(requests, leader);
  const id = idIn(members);
  if (id === undefined) return leader;
  // A learner refuses to list the members.
  const voters = members.filter(({ ID, isLearner }) => ID !== id && !isLearner);
  for (const voter of voters.flatMap(({ peerURLs }) => peerURLs.map((url) => new URL(url).hostname)))
    if (idIn(await listMembers(requests, voter)) !== id) return voter;
  return undefined;
}

function urlsWith(members: readonly EtcdMember[], node: NodeId): string[] {
  return [...new Set([...members.flatMap(({ peerURLs }) => peerURLs), peerUrl(node)])];
}

async function send(
  requests: Requests,
  leader: NodeId,
  action: string,
  body: object,
  wish: string,
): Promise<MembershipReply> {
  const path = `/v3/cluster/member/${action}`;
  const reply = await requests.request(leader, { method: 'POST', path, body, timeoutMs: TIMEOUT_MS });
  if (reply.kind !== 'answered') return { confirmed: false, detail: `${leader}, asked to ${wish}: ${reply.error}` };
  if (reply.status === 200) return { confirmed: true, detail: `${leader} did ${wish}` };
  const error = errorOf(reply.status, reply.body);
  const needsHealthyMembers = error.includes('unhealthy cluster');
  const needsOnlyQuorum = needsHealthyMembers && (action === 'remove' || addsWithQuorum(requests, leader));
  return { confirmed: false, needsOnlyQuorum, needsHealthyMembers, detail: `${leader} refused to ${wish}: ${error}` };
}

/** Older series add a member only if all voters are connected. In 3.6, that counts as a bug, which 3.6.11 has fixed. */
function addsWithQuorum(requests: Requests, leader: NodeId): boolean {
  const [major = 0, minor = 0] = reportedVersion(requests, leader)?.split('.').map(Number) ?? [];
  return major > 3 || minor >= 6;
}
