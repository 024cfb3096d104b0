import { defineSystem, httpClient, type Operation, outcomes } from 'assay/plugin';

const options = {
  request: ({ key, value = '' }: Operation) => ({ path: `/${key}/${value}`, timeout: 5, moreBodies: [1] }),
  outcome: (_: number, body: unknown) => outcomes.ok(Object(body).value),
  retries: 3,
};

/** A working adapter with fields that have no effect. It has `ports`, so its code runs in a process of its own. */
export default defineSystem({
  name: 'careless',
  defaultNodes: 1,
  offers: ['read', 'write'],
  node: { program: new URL('../two-ports-server.cjs', import.meta.url), clientPort: 8080, ports: { admin: 9000 } },
  client: (context) => httpClient(context, options),
});
