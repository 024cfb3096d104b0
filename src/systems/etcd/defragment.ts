import { type ClientContext, type NodeId, type Requests, z } from 'assay/plugin';
import { lacks, listMembers } from './members.js';

export const DEFRAGMENTS = z
  .enum(['never', 'sometimes', 'often'])
  .default('never')
  .describe(
    'how often a random member is defragmented during the workload: never, sometimes (every 3 s) or often (every 300 ms)',
  );

export type Defragments = z.output<typeof DEFRAGMENTS>;

const PAUSE_US = { sometimes: 3_000_000, often: 300_000 } as const;

const TIMEOUT_MS = 5000;

/** When each cluster is next due. Its clients share one `Requests`. */
const dueUs = new WeakMap<Requests, number>();

/** Asks a member to rewrite its database file, as an operator does. Nobody waits for it, and no client may notice it. */
export function defragmentIfDue(
  { requests, nodes, clock, random }: ClientContext<unknown>,
  defragments: Defragments = 'never',
): void {
  if (defragments === 'never' || clock.nowUs() < (dueUs.get(requests) ?? 0)) return;
  dueUs.set(requests, clock.nowUs() + PAUSE_US[defragments]);
  void defragment(requests, random.pick(nodes), nodes);
}

async function defragment(requests: Requests, node: NodeId, nodes: readonly NodeId[]): Promise<void> {
  // A removed member keeps running for a second, but closes its database.
  const members = await listMembers(requests, node);
  if (members.length === 0 || lacks(members, node, nodes)) return;
  await requests.request(node, { method: 'POST', path: '/v3/maintenance/defragment', body: {}, timeoutMs: TIMEOUT_MS });
}
