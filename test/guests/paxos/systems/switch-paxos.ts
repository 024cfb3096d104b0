import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';

export default defineSystem({
  name: 'switch-paxos',
  options: z.object({
    mistake: z.string().default('none').describe('one of the names that the server asks `makes` for'),
  }),
  offers: ['read', 'write'],
  defaultNodes: 3,
  node: {
    program: new URL('../server.cjs', import.meta.url),
    command: ({ id, nodes, options }) => ({
      command: ['server.cjs'],
      env: { NODE: id, NODES: nodes.join(), MISTAKE: options.mistake },
    }),
    clientPort: 8080,
    peerPorts: [7000],
    keepsConnections: true,
  },
  promises: { electionMs: 1000 },
  limits: { leastNodes: 3, usesOnlyRequests: true },
  observation: {
    peerMessages: {
      decoder: 'json-lines',
      facts: {
        Prepare: ({ ballot, fromSlot }) => ({ epoch: ballot, asked: true, fromSlot }),
        Promise: ({ ballot, entries }) => ({
          epoch: ballot,
          promised: true,
          entries: entries.map((each: { slot: number; ballot: number[] }) => ({ slot: each.slot, epoch: each.ballot })),
        }),
        Accept: ({ ballot, slot, value }) => ({ epoch: ballot, proposed: { slot, values: [value] } }),
        Accepted: ({ ballot, slot }) => ({ epoch: ballot, accepted: { slot } }),
        Nack: ({ ballot }) => ({ epoch: ballot, refused: true }),
        Heartbeat: ({ ballot }) => ({ epoch: ballot, led: true }),
        Alive: ({ ballot }) => ({ epoch: ballot }),
        Chosen: ({ slot, value }) => ({ committed: { slot, value } }),
      },
    },
  },
  async status(requests, node) {
    const reply = await requests.request(node, { path: '/status', timeoutMs: 1000 });
    return reply.kind === 'answered' ? { up: true, ...Object(reply.body) } : { up: false };
  },
  client: (context) =>
    httpClient(context, {
      request: ({ f, key, value }) => ({ path: `/${f}?key=${key}&value=${value}` }),
      outcome(status, body, { f }) {
        if (status === 421) return 'elsewhere';
        return status === 200 ? outcomes.ok(f === 'read' ? body : undefined) : outcomes.unknown(`status ${status}`);
      },
    }),
});
