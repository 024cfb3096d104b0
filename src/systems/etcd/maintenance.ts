import type { NodeId, ProbeResult, Requests } from 'assay/plugin';
import { errorOf } from './api.js';
import { listMembers } from './members.js';

/** `snapshot` downloads a backup. A compaction changes what clients may read, so it is an operation of the workloads. */
export const MAINTENANCE_ACTIONS = ['defragment', 'snapshot'] as const;

const TIMEOUT_MS = 5000;

/** A backup is read only so long, because a member with a damaged database may send one without end. */
const DOWNLOAD_MS = 20;

export async function runMaintenance(requests: Requests, node: NodeId, action: string): Promise<ProbeResult> {
  // A removed member keeps running for a second, but closes its database. A user's adapter may name the members otherwise.
  const names = (await listMembers(requests, node)).map(({ name }) => name);
  if (names.length === 0 || (names.some((name) => /^n\d+$/.test(name)) && !names.includes(node)))
    return { confirmed: false, detail: 'it does not list itself as a member' };
  const reply = await requests.request(node, {
    method: 'POST',
    path: `/v3/maintenance/${action}`,
    body: {},
    timeoutMs: TIMEOUT_MS,
    ...(action === 'snapshot' && { collectMs: DOWNLOAD_MS }),
  });
  if (reply.kind !== 'answered') return { confirmed: false, detail: reply.error };
  const confirmed = reply.status === 200;
  return { confirmed, detail: confirmed ? 'done' : errorOf(reply.status, reply.body) };
}
