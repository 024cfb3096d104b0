import { defineSystem, httpClient, type NodeId, outcomes, type Requests, wholeNumber, z } from 'assay/plugin';

async function order(requests: Requests, node: NodeId, path: string) {
  const reply = await requests.request(node, { method: 'POST', path, timeoutMs: 2000 });
  const answer = reply.kind === 'answered' ? reply.status : reply.error;
  return { confirmed: answer === 200, detail: `${path} at ${node}: ${answer}` };
}

/** Gives no digests, members or trace, so that only the messages and the clients judge the server. */
export default defineSystem({
  name: 'switch-raft',
  options: z.object({
    bin: z.string().min(1).describe('a build of ../server'),
    design: z.string().default('plain').describe('correct features, joined by +'),
    mistake: z.string().default('none').describe('one of the names that the server asks `makes` for'),
    batch: wholeNumber(0, { min: 0 }).describe('entries in a message; 0: no limit'),
    snapshotEntries: wholeNumber(400, { min: 1 }).describe('entries between snapshots'),
    keptEntries: wholeNumber(8, { min: 0 }).describe('entries that stay in the log after a snapshot'),
  }),
  offers: ['read', 'write', 'append'],
  defaultNodes: 3,
  node: {
    program: ({ bin }: { bin: string }) => bin,
    command: ({ id, nodes, options }) => ({
      command: ['switch-raft'],
      env: {
        NODE: id,
        NODES: nodes.join(),
        DESIGN: options.design,
        MISTAKE: options.mistake,
        BATCH: `${options.batch}`,
        SNAPSHOT_ENTRIES: `${options.snapshotEntries}`,
        KEPT_ENTRIES: `${options.keptEntries}`,
      },
    }),
    clientPort: 8080,
    peerPorts: [7000],
    keepsConnections: true,
  },
  promises: { electionMs: 1000 },
  limits: {
    leastNodes: 3,
    varies: true,
    usesOnlyRequests: true,
    intolerable: ({ design }) => (design.includes('leases') ? ['clock-rate'] : []),
  },
  observation: {
    peerMessages: ({ design }) => ({
      decoder: 'json-lines',
      groups: [],
      mapping: { ignore: ['Forward', 'ForwardResult'] },
      ...(design.includes('flexible') && { quorums: { election: (voters: number) => voters - 1, commit: 2 } }),
    }),
  },
  administration: {
    demotes: true,
    changeStages: ['learner'],
    changeMembership: (requests, leader, { change, node, staysLearner }) =>
      order(requests, leader, `/${staysLearner ? 'demote' : change}/${node}`),
    transferLeadership: (requests, leader, target) => order(requests, leader, `/transfer/${target}`),
    slowApply: (requests, node, delayMs) => order(requests, node, `/slow-apply/${delayMs}ms`),
    maintenanceActions: ['snapshot'],
    runMaintenance: (requests, node) => order(requests, node, '/snapshot'),
  },
  async status(requests, node) {
    const reply = await requests.request(node, { path: '/status', timeoutMs: 1000 });
    return reply.kind === 'answered' ? { up: true, ...Object(reply.body) } : { up: false };
  },
  client: (context) =>
    httpClient(context, {
      request: ({ f, key, value }) => ({ path: '/kv', body: { f, key, ...(f !== 'read' && { value }) } }),
      outcome(status, body, { f }) {
        if (status === 421) return 'elsewhere';
        return status === 200 ? outcomes.ok(f === 'read' ? body : undefined) : outcomes.unknown('timeout');
      },
    }),
});
