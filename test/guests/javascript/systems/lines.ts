import { defineSystem, lineClient, outcomes, tcpConnection } from 'assay/plugin';

/** With `setUp` beside `ports`, its code runs in a process of its own. */
export default defineSystem({
  name: 'lines',
  defaultNodes: 1,
  offers: ['read', 'write'],
  node: { program: new URL('../line-server.cjs', import.meta.url), clientPort: 7000, ports: { admin: 9000 } },
  async setUp({ requests }) {
    (await tcpConnection(requests, 'n1')).close();
  },
  client: (context) =>
    lineClient(context, {
      request: ({ f, key, value }) => `${f} ${key} ${value}`,
      outcome: (answer, { f }) =>
        f === 'read' ? outcomes.ok(answer === 'null' ? null : Number(answer)) : outcomes.ok(),
    }),
  status: (requests, node) =>
    tcpConnection(requests, node, { port: 'admin', timeoutMs: 200 })
      .then((connection) => connection.readLine())
      .then(
        (role) => ({ up: true, role: role === 'leader' ? 'leader' : 'follower' }),
        () => ({ up: false }),
      ),
});
