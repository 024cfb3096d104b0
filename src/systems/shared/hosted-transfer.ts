import type { NodeId, ProbeResult, Requests } from 'assay/plugin';

/** The request timeout. It is longer than any transfer, because the leader gives up after an election timeout. */
const TIMEOUT_MS = 5000;

/** Asks a hosted node to hand its leadership over. */
export async function hostedTransfer(requests: Requests, leader: NodeId, target: NodeId): Promise<ProbeResult> {
  const reply = await requests.request(leader, {
    method: 'POST',
    path: '/transfer-leadership',
    body: { to: target },
    timeoutMs: TIMEOUT_MS,
  });
  if (reply.kind !== 'answered') return { confirmed: false, detail: `${leader}: ${reply.error}` };
  const { type, error } = Object(reply.body) as Record<string, unknown>;
  if (type === 'ok') return { confirmed: true, accepted: true, detail: `${leader} made way for ${target}` };
  if (type === 'info')
    return { confirmed: false, accepted: true, detail: `${leader} was asked, but ${target} did not take over` };
  // Count this as accepted too: another fault has removed the target from the cluster.
  if (error === 'not-a-voter')
    return { confirmed: false, accepted: true, detail: `${leader} was asked, but ${target} is no voter` };
  const reason = typeof error === 'string' ? error : `status ${reply.status}`;
  return { confirmed: false, detail: `${leader} did not take the request: ${reason}` };
}
