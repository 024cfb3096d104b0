import { defineSystem, httpClient, outcomes, type PeerMessages, z } from 'assay/plugin';

interface Server {
  readonly name: string;
  readonly file: string;
  readonly messages: Omit<PeerMessages, 'decoder'>;
  readonly recoversFromPeers?: boolean;
}

/** The adapter of a server in this folder. */
export const adapterOf = ({ name, file, messages, recoversFromPeers = false }: Server) =>
  defineSystem({
    name,
    options: z.object({
      mistake: z.string().default('none').describe('one of the names that the server asks `makes` for'),
    }),
    offers: ['read', 'write'],
    defaultNodes: 3,
    node: {
      program: new URL(file, import.meta.url),
      command: ({ id, nodes, options }) => ({
        command: [file],
        env: { NODE: id, NODES: nodes.join(), MISTAKE: options.mistake },
      }),
      clientPort: 8080,
      peerPorts: [7000],
      keepsConnections: true,
    },
    promises: { electionMs: 1000 },
    limits: { leastNodes: 3, usesOnlyRequests: true, recoversFromPeers },
    observation: { peerMessages: { decoder: 'json-lines', ...messages } },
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
