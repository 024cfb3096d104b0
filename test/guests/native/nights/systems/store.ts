import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';

export default defineSystem({
  name: 'store',
  description: 'Registers in one file.',
  options: z.object({ bin: z.string().default('./store') }),
  offers: ['read', 'write'],
  defaultNodes: 1,
  node: { kind: 'guest', program: ({ bin }) => bin, command: () => ({ command: ['store'] }), clientPort: 8080 },
  client: (context) =>
    httpClient(context, {
      request: ({ f, key, value }) => ({ method: 'GET', path: f === 'read' ? `/${key}` : `/${key}/${value}` }),
      outcome: (_, body, { f }) => (f === 'read' ? outcomes.ok(JSON.parse(String(body))) : outcomes.ok()),
    }),
  status: async (requests, node) => ({
    up: (await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 })).kind === 'answered',
  }),
  observation: { leaderless: true },
});
