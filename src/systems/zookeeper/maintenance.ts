import type { NodeId, ProbeResult, Requests } from 'assay/plugin';

/** The admin server has this command from 3.9 on, and accepts it once in five minutes. With `skipACL`, any login will do. */
export async function takeSnapshot(requests: Requests, node: NodeId): Promise<ProbeResult> {
  const reply = await requests.request(node, {
    method: 'GET',
    path: '/commands/snapshot?streaming=false',
    headers: { Authorization: 'digest operator:operator' },
    timeoutMs: 5000,
  });
  if (reply.kind !== 'answered') return { confirmed: false, detail: reply.error };
  const { error } = Object(reply.body);
  return { confirmed: reply.status === 200 && !error, detail: error ?? `status ${reply.status}` };
}
