import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { run } from '../../../src/library.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { defineSystem, httpClient, outcomes } from '../../../src/systems/plugin/index.js';
import { pathOf } from '../../support/short-adapters.js';

const program = fileURLToPath(new URL('../../guests/javascript/leaving-server.cjs', import.meta.url));

it.each([
  ['at once', 'remove', '/leave'],
  ['only when it is back', 'promote', '/leave-late'],
])('a server that the last phase removes, and that exits %s, has not crashed', async (_when, last, path) => {
  const asked: string[] = [];
  const system = defineSystem({
    name: 'leaving',
    node: { kind: 'guest', program, command: ({ id }) => ({ command: [program, id] }), clientPort: 8080 },
    offers: ['read', 'write'],
    client: (context) =>
      httpClient(context, {
        request: (operation) => ({ path: pathOf(operation) }),
        outcome: (status, body) => (status === 200 ? outcomes.ok(body) : 'elsewhere'),
      }),
    async status(requests, node) {
      const { kind } = await requests.request(node, { path: '/health', timeoutMs: 500 });
      return kind === 'answered'
        ? { up: true, leader: 'n1', role: node === 'n1' ? 'leader' : 'follower' }
        : { up: false };
    },
    promises: { electionMs: 1000 },
    async changeMembership(requests, _, { change, node }) {
      asked.push(change);
      const { kind } = await requests.request(node, { path: change === last ? path : '/health' });
      return { confirmed: change !== 'promote' || kind === 'answered', detail: `asked to ${change}` };
    },
  });
  const catalogue = { ...(await loadCatalogue('.')), systems: new Map([['leaving', system]]) };
  const options = { system: 'leaving', backend: 'sim', nodes: 3, nemeses: [], rate: 20, timeLimitMs: 2000, seed: 1 };
  const { checks } = await run(options, { catalogue });
  expect(asked).toContain('remove');
  expect(checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
});
