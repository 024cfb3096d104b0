import { defineSystem, type Effect, httpClient, type Outcome, outcomes, z } from 'assay/plugin';

const options = z.object({ forgets: z.boolean().default(false).describe('lose the count in a restart') });

/** Each node counts ticks on its disk, and records them as actions of `Counter.tla`. */
export default defineSystem({
  name: 'counter',
  description: 'Counts ticks.',
  options,
  offers: ['propose'],
  node: {
    kind: 'hosted',
    create({ id, options: given }) {
      let count = 0;
      const timer: Effect<never, never> = { kind: 'set-timer', timer: 'tick', afterUs: 200_000 };
      const trace = (action: string) => ({
        kind: 'trace' as const,
        step: { name: action, action, args: [id], state: { [`count[${id}]`]: count } },
      });
      return {
        start(recovered) {
          count = options.parse(given).forgets ? 0 : recovered.length;
          return [trace('Start'), timer];
        },
        step(input) {
          if (input.kind === 'request') return [{ kind: 'reply', id: input.id, response: outcomes.ok(1) }];
          count++;
          return [{ kind: 'persist', mode: 'append', records: [{}], then: [trace('Tick'), timer] }];
        },
        status: () => ({ up: true, metrics: {} }),
      };
    },
  },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: '/operation', body: { operation } }),
      outcome: (status, body) => (status === 200 ? (body as Outcome) : 'elsewhere'),
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
    return { up: reply.kind === 'answered' && reply.status === 200 };
  },
  specification: { tla: 'Counter.tla', nodes: 'Node' },
  observation: { leaderless: true },
});
