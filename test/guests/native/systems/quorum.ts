import { defineSystem, lineClient, outcomes, tcpConnection, z } from 'assay/plugin';

const options = z.object({
  bin: z.string().default('quorum').describe('a build of ../races/quorum.c'),
  race: z.enum(['none', 'unlocked']).default('none').meta({ drawn: false }),
});

export default defineSystem({
  name: 'quorum',
  description: 'Registers without a leader, whose replicas may let an older write replace a newer one.',
  options,
  offers: ['read', 'write'],
  defaultNodes: 3,
  node: {
    kind: 'guest',
    program: (given) => options.parse(given).bin,
    command: ({ options: given, id, nodes }) => ({ command: ['quorum', options.parse(given).race, id, ...nodes] }),
    clientPort: 8080,
  },
  client: (context) =>
    lineClient(context, {
      request: ({ f, key, value }) => `${f} ${key} 0 ${JSON.stringify(value ?? null)}`,
      outcome(answer, { f }) {
        const [version, value = ''] = answer.split(' ');
        if (version === 'unknown') return outcomes.unknown('no majority');
        return f === 'read' ? outcomes.ok(z.json().parse(JSON.parse(value))) : outcomes.ok();
      },
    }),
  async status(requests, node) {
    const connection = await tcpConnection(requests, node, { timeoutMs: 1000 }).catch(() => undefined);
    connection?.close();
    return { up: connection !== undefined };
  },
  promises: { consistency: 'linearizable' },
  observation: { leaderless: true },
  limits: { intolerable: () => ['disk-full', 'disk-unreadable', 'bit-flip'], leastNodes: 3, mostNodes: 7 },
});
