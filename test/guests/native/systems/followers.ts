import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';

const options = z.object({
  bin: z.string().default('followers').describe('a build of one of the programs in ../followers'),
  bug: z.enum(['none', 'crash']).default('none').meta({ drawn: false }),
});

/** One register, for the tests of gdb. */
export default defineSystem({
  name: 'followers',
  description: 'A register in the memory of n1, which sends each write to the other nodes.',
  options,
  offers: ['read', 'write'],
  defaultNodes: 3,
  node: {
    kind: 'guest',
    program: (given) => options.parse(given).bin,
    command: ({ id, options: given }) => ({ command: ['followers', id, options.parse(given).bug] }),
    clientPort: 8080,
  },
  client: (context) =>
    httpClient(context, {
      request: ({ f, value }) => ({ method: 'GET', path: `/?f=${f}&to=${JSON.stringify(value ?? null)}` }),
      outcome(status, body, { f }) {
        if (status !== 200) return 'elsewhere';
        return f === 'read' ? outcomes.ok(z.json().parse(body)) : outcomes.ok();
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/?f=status&to=0', timeoutMs: 1000 });
    return { up: reply.kind === 'answered' };
  },
  promises: { consistency: 'linearizable' },
  observation: { leaderless: true },
});
