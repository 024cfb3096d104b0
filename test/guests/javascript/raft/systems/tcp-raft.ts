import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';

export default defineSystem({
  name: 'tcp-raft',
  options: z.object({ mistake: z.string().default('none'), batch: z.coerce.number().default(0) }),
  offers: ['read', 'write'],
  defaultNodes: 3,
  node: {
    program: new URL('../tcp-raft.cjs', import.meta.url),
    command: ({ id, nodes, options }) => ({
      command: ['tcp-raft', id, nodes.join(), options.mistake, `${options.batch}`],
    }),
    clientPort: 8080,
    peerPorts: [7000],
  },
  client: (context) =>
    httpClient(context, {
      request: ({ f, key, value }) => ({ path: `/${f}/${key}/${value}` }),
      outcome: (status, body, { f }) => {
        if (status === 421) return 'elsewhere';
        return status === 200
          ? outcomes.ok(f === 'read' ? JSON.parse(`${body}`) : undefined)
          : outcomes.unknown('replaced');
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 200 });
    return reply.kind === 'answered' ? { up: true, ...JSON.parse(`${reply.body}`) } : { up: false };
  },
  observation: { peerMessages: { decoder: 'json-lines' } },
});
