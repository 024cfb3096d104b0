import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type Address, connectedClient, defineSystem, outcomes, z } from 'assay/plugin';

/** Registers in memory, behind lines over TCP. A kill loses them. */
const SERVER = `
if (process.env.TROUBLE === 'crash') process.abort();
const values = {};
require('node:net').createServer((socket) => {
  socket.on('error', () => {}).on('data', (line) => {
    const { f, key, value } = JSON.parse(line);
    if (f === 'write' && process.env.TROUBLE === 'write') require('node:fs').writeFileSync('/usr/share/written', '');
    if (f === 'write') values[key] = value;
    socket.write(JSON.stringify(values[key] ?? null));
  });
}).listen(7000);
console.log(process.env.GREETING);
`;

async function open(address: Address) {
  const socket = connect(address).on('error', () => {});
  await once(socket, 'connect');
  const ask = async (question: object) => {
    socket.write(JSON.stringify(question));
    return JSON.parse(String(await once(socket, 'data')));
  };
  await ask({ f: 'read' });
  return { socket, ask };
}

/** As an adapter reads the configuration of a compose file, which may lie anywhere. */
const GREETING = readFileSync(join(String(process.env.SETTINGS), 'greeting'), 'utf8').trim();

const options = z.object({ trouble: z.enum(['none', 'crash', 'write']).default('none') });

/** Uses all that an adapter of containers can, with a client that has real sockets and real timers. */
export default defineSystem({
  name: 'forgetful',
  description: 'One node that keeps its registers in memory.',
  options,
  offers: ['read', 'write'],
  defaultNodes: 1,
  leaderless: true,
  node: {
    kind: 'container',
    image: { files: { '/app/server.js': SERVER } },
    command: ({ id, options: given }) => ({
      command: ['node', '/app/server.js'],
      env: { TROUBLE: options.parse(given).trouble },
      files: { '/assay/data/env': `GREETING="${GREETING} from ${id}"` },
      envFile: '/assay/data/env',
      beside: { helper: ['sh', '-c', 'until [ -f /tmp/note ]; do sleep 1; done; cat /tmp/note; exit 3'] },
    }),
    clientPort: 7000,
    ports: { lines: 7000 },
    peerPorts: [],
    immune: {},
  },
  client: (context) =>
    connectedClient(context, {
      connect: (node) => open(context.address(node, 'lines')),
      async invoke({ ask }, operation) {
        await wait(5 * Math.random());
        const held = await ask(operation);
        return operation.f === 'read' ? outcomes.ok(held) : outcomes.ok();
      },
      close: ({ socket }) => socket.destroy(),
    }),
  async status(_requests, node, _nodes, address) {
    const connection = await open(address(node, 'lines')).catch(() => undefined);
    connection?.socket.destroy();
    return { up: connection !== undefined };
  },
  async setUp({ execute }) {
    const missing = await execute('n1', ['no-such-program']);
    const { exitCode, output } = await execute('n1', ['sh', '-c', 'cat /assay/data/env; exit 4']);
    const note = `set up: ${missing.exitCode > 125} ${exitCode} ${output}`;
    await execute('n1', ['sh', '-c', 'echo "$0" >/tmp/note', note]);
  },
});
