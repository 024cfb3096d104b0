import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';

const options = z.object({
  bin: z.string().default('races').describe('a build of one of the programs in ../races'),
  race: z
    .enum(['none', 'cas', 'buffer', 'snapshot'])
    .default('none')
    .meta({ drawn: false })
    .describe('only races.c has buffer, and only snapshots.c has snapshot'),
});

const word = (value: unknown): string => JSON.stringify(value ?? null);

/** One server that keeps registers in memory. */
export default defineSystem({
  name: 'races',
  description: 'A store of registers whose threads race without a system call between.',
  options,
  offers: ['read', 'write', 'cas'],
  defaultNodes: 1,
  node: {
    kind: 'guest',
    program: (given) => options.parse(given).bin,
    command: ({ options: given }) => ({ command: ['races', options.parse(given).race] }),
    clientPort: 8080,
  },
  client: (context) =>
    httpClient(context, {
      request({ f, key, value }) {
        const [from, to] = f === 'cas' ? (value as unknown[]) : [null, value];
        return { method: 'GET', path: `/?f=${f}&key=${key}&from=${word(from)}&to=${word(to)}` };
      },
      outcome(status, body, { f }) {
        if (status !== 200) return outcomes.unknown(`status ${status}`);
        if (f === 'read') return outcomes.ok(z.json().parse(body));
        return body === true ? outcomes.ok() : outcomes.casMismatch();
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, {
      method: 'GET',
      path: '/?f=status&key=0&from=0&to=0',
      timeoutMs: 1000,
    });
    return { up: reply.kind === 'answered' };
  },
  promises: { consistency: 'linearizable' },
  observation: { leaderless: true },
  limits: { intolerable: () => ['kill', 'power', 'disk-full', 'disk-unreadable', 'bit-flip'], mostNodes: 1 },
});
