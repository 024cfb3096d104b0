import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { lacksSupervisor } from '../support/native.js';
import { folderWith } from '../support/plugin-folder.js';
import { PACKAGE_ROOT } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

/** Registers in memory, behind lines over TCP. A kill loses them. */
const SERVER = `
import json, socketserver
values = {}
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for operation in map(json.loads, self.rfile):
            if operation["f"] == "write":
                values[operation["key"]] = operation["value"]
            self.wfile.write(json.dumps(values.get(operation.get("key"))).encode())
socketserver.TCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
`;

const ADAPTER = `
import { once } from 'node:events';
import { connect } from 'node:net';
import { connectedClient, defineSystem, outcomes, z } from '${join(PACKAGE_ROOT, 'dist/src/systems/plugin/index.js')}';

async function ask(socket, operation) {
  socket.write(JSON.stringify(operation) + '\\n');
  return JSON.parse(await once(socket, 'data'));
}
async function open(address) {
  const socket = connect(address).on('error', () => {});
  await ask(socket, { f: 'read' });
  return socket;
}
export default defineSystem({
  name: 'lines',
  description: 'A server that speaks no HTTP.',
  options: z.object({}),
  offers: ['read', 'write'],
  defaultNodes: 1,
  node: {
    kind: 'guest',
    program: 'python3',
    command: () => ({ command: ['python3', '-m', 'server'], env: { PYTHONPATH: process.cwd() + '/code' } }),
    clientPort: 7000,
  },
  client: (context) =>
    connectedClient(context, {
      connect: (node) => open(context.address(node)),
      invoke: async (socket, operation) => {
        const held = await ask(socket, operation);
        return operation.f === 'read' ? outcomes.ok(held) : outcomes.ok();
      },
      close: (socket) => socket.destroy(),
    }),
  status: (_requests, node, _nodes, address) =>
    open(address(node)).then((socket) => ({ up: socket.destroy().destroyed }), () => ({ up: false })),
  observation: { leaderless: true },
});`;

describe.skipIf(await lacksSupervisor())('a Linux server', () => {
  it('is reached by clients with sockets of their own, and finds its code in a folder that a path names', async () => {
    const folder = folderWith({ 'systems/lines.mjs': ADAPTER, 'code/server.py': SERVER });
    const run = async (nemesis: string) => {
      const flags = `lines --workload register:cas=0,keys=20 --nemesis ${nemesis} --time-limit 2s --rate 60 --seed 1`;
      const { stdout, stderr } = await quickAssay(folder, ['run', ...flags.split(' ')]);
      const record = runRecordSchema.parse(JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8')));
      return { verdict: record.verdict, output: stdout + stderr };
    };
    const calm = await run('none');
    expect(calm.verdict, calm.output).toBe('valid');
    expect((await run('kill:target=all,interval=500ms,duration=100ms')).output).toMatch(/that write is lost/);
  });
});
