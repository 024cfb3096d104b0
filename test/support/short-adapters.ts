import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { type Catalogue, loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import {
  type ClientContext,
  defineSystem,
  httpClient,
  outcomes,
  type SetUpContext,
  type SystemDefinition,
} from '../../src/systems/plugin/index.js';

const guest = (name: string) => fileURLToPath(new URL(`../guests/javascript/${name}`, import.meta.url));

export const pathOf = ({ key, value }: { key?: string; value?: unknown }) =>
  value === undefined ? `/${key}` : `/${key}/${value}`;

/** The shortest adapter: only the required fields. */
export const REGISTERS = {
  name: 'registers',
  node: { program: guest('register-server.cjs'), command: 'server n1', clientPort: 8080 },
  offers: ['read', 'write'],
  client: (context: ClientContext<unknown>) =>
    httpClient(context, {
      request: (operation) => ({ path: pathOf(operation) }),
      outcome: (status, body) => (status === 200 ? outcomes.ok(Object(body).value) : outcomes.unknown(`${status}`)),
    }),
};

/** A server that knows of no other nodes, and causes no event while it is idle. */
export const SINGLE = {
  ...REGISTERS,
  name: 'single',
  defaultNodes: 1,
  node: { program: guest('two-ports-server.cjs'), clientPort: 8080 },
};

/** A server that needs an operator. */
export const SEALED = {
  name: 'sealed',
  node: { program: guest('sealed-server.cjs'), clientPort: 8080 },
  mostNodes: 1,
  offers: ['read', 'write'],
  async setUp({ requests }) {
    const reply = await requests.request('n1', { path: '/init' });
    if (reply.kind !== 'answered' || reply.status !== 200) throw new Error(JSON.stringify(reply));
    return { token: String(reply.body) };
  },
  async afterStart({ node, requests, prepared }) {
    const reply = await requests.request(node, { path: '/unseal', headers: prepared });
    if (reply.kind !== 'answered' || reply.status !== 200) throw new Error(JSON.stringify(reply));
  },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: pathOf(operation), headers: { ...context.prepared } }),
      outcome: (status, body) => (status === 200 ? outcomes.ok(body) : 'elsewhere'),
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { path: '/health', timeoutMs: 500 });
    return { up: reply.kind === 'answered' && reply.status === 200 };
  },
  leaderless: true,
} satisfies SystemDefinition<never, { token: string }>;

/** The `setUp` of {@link SEALED}, repeated while the server is busy. */
export async function whenReady(context: SetUpContext<never>): Promise<{ token: string }> {
  for (; ; await wait(250)) {
    const prepared = await SEALED.setUp(context).catch(() => undefined);
    if (prepared) return prepared;
  }
}

export async function catalogueOf(definition: object): Promise<Catalogue> {
  const system = defineSystem(definition as SystemDefinition);
  return { ...(await loadCatalogue(undefined)), systems: new Map([[system.name, system]]) };
}
