import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';

const options = z.object({
  bin: z.string().optional().describe('the server, built for Linux; default: its sources, in WebAssembly'),
  bug: z.enum(['none', 'stale-candidate']).default('none'),
  spec: z.enum(['raft', 'quint']).default('raft'),
});

const statusSchema = z.object({ role: z.enum(['follower', 'candidate', 'leader']), leader: z.string().nullable() });

/** A Raft in Go that writes its steps to `ASSAY_TRACE`, for the simulator and for Docker. */
export default defineSystem({
  name: 'go-raft',
  description: 'A key-value store on a Raft in Go.',
  options,
  offers: ['read', 'write'],
  node: {
    kind: 'container',
    program: (given) => options.parse(given).bin ?? new URL('.', import.meta.url),
    image: ([given]) => ({ copy: { '/usr/local/bin/raft': options.parse(given).bin ?? 'raft' } }),
    command: ({ id, nodes, options: given }) => ({
      command: ['raft', '-id', id, '-nodes', nodes.join(','), '-data', '/assay/data', '-bug', options.parse(given).bug],
    }),
    clientPort: 8080,
    peerPorts: [7000],
    dataFolder: '/assay/data',
    immune: { 'clock-jump': 'Go reads the time from the kernel' },
  },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: '/execute', body: operation }),
      outcome(status, body, { f }) {
        if (status === 421) return 'elsewhere';
        if (status !== 200) return outcomes.unknown(`status ${status}`);
        return f === 'read' ? outcomes.ok(z.json().parse(body)) : outcomes.ok();
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
    if (reply.kind !== 'answered') return { up: false };
    const { role, leader } = statusSchema.parse(reply.body);
    return { up: true, role, ...(leader && { leader }) };
  },
  specification: ({ spec }) =>
    spec === 'quint' ? new URL('../../../../spec/raft/raft.qnt', import.meta.url) : { name: 'raft', complete: true },
  limits: { leastNodes: 2 },
});
