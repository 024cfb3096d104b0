import { isDeepStrictEqual } from 'node:util';
import { defineSystem, httpClient, outcomes } from 'assay/plugin';

/** An adapter with `ports`, so its code runs in a process of its own. It starts only if requests reach the right ports. */
export default defineSystem({
  name: 'two-ports',
  defaultNodes: 1,
  offers: ['read', 'write'],
  node: { program: new URL('../two-ports-server.cjs', import.meta.url), clientPort: 8080, ports: { admin: 9000 } },
  async setUp({ requests }) {
    const ask = (port: string | number) =>
      requests.request('n1', { path: '/k', port }).then(
        (reply) => Object(reply).body,
        () => 'refused',
      );
    const told = [await ask('admin'), await ask(9000), await ask(8080), await ask('other')];
    if (!isDeepStrictEqual(told, ['admin', 'admin', { value: null }, 'refused'])) throw new Error(JSON.stringify(told));
  },
  client: (context) =>
    httpClient(context, {
      request: ({ key, value = '' }) => ({ path: `/${key}/${value}` }),
      outcome: (_, body) => outcomes.ok(Object(body).value),
    }),
});
