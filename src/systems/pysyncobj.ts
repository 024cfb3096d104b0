import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';
import { ONE_SERVER, ownImage, ownServerOptions } from './shared/own-server.js';

const CLIENT_PORT = 8080;
const PEER_PORT = 4321;

/** PySyncObj is a library, so the adapter brings a program that uses it: a replicated dictionary, served over HTTP. */
const SERVER = `
import json, sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated
from pysyncobj.config import FAIL_REASON

class Registers(SyncObj):
    def __init__(self, own, others):
        folder = '/assay/data/'
        super().__init__(own, others, SyncObjConf(commandsWaitLeader=False, connectionRetryTime=0.5,
            journalFile=folder + 'journal', fullDumpFile=folder + 'dump', bindAddress='0.0.0.0:${PEER_PORT}'))
        self.values = {}

    @replicated
    def execute(self, f, key, value):
        held = self.values.get(key)
        if f == 'cas' and held != value[0]: return [False, held]
        if f != 'read': self.values[key] = value[1] if f == 'cas' else value
        return [True, held]

SURELY_NOT = [FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER, FAIL_REASON.NOT_LEADER, FAIL_REASON.REQUEST_DENIED]
registers = Registers(sys.argv[1], sys.argv[2:])

class Handler(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    def log_message(self, *args): pass
    def answer(self, status, body):
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header('Content-Type', 'application/json')
        self.send_header('Content-Length', str(len(data)))
        self.end_headers()
        self.wfile.write(data)
    def do_GET(self):
        self.answer(200, {name: str(value) for name, value in registers.getStatus().items()})
    def do_POST(self):
        operation = json.loads(self.rfile.read(int(self.headers['Content-Length'])))
        try:
            self.answer(200, registers.execute(*(operation.get(name) for name in ('f', 'key', 'value')), sync=True, timeout=10))
        except SyncObjException as error:
            self.answer(503 if error.errorCode in SURELY_NOT else 500, error.errorCode)

ThreadingHTTPServer(('0.0.0.0', ${CLIENT_PORT}), Handler).serve_forever()
`;

const ROLES = { 0: 'follower', 1: 'candidate', 2: 'leader' } as const;
const statusSchema = z.object({
  state: z.enum(['0', '1', '2']),
  leader: z.string(),
  raft_term: z.coerce.number(),
  commit_idx: z.coerce.number(),
});
const resultSchema = z.tuple([z.boolean(), z.json()]);

export default defineSystem({
  name: 'pysyncobj',
  description:
    'PySyncObj from its Debian package: a Raft library for Python, with a small server that stores registers.',
  options: z
    .object(ownServerOptions({ image: 'python3 and PySyncObj', bin: 'folder of the package pysyncobj' }))
    .refine(...ONE_SERVER),
  offers: ['read', 'write', 'cas'],
  defaultNodes: 3,
  node: {
    kind: 'container',
    image: ([options]) =>
      ownImage(options, '/app/pysyncobj', {
        packages: ['python3'],
        run: ['cd /app && python3 -c "import pysyncobj.config"'],
      }) ?? { packages: ['python3-pysyncobj'] },
    clientPort: CLIENT_PORT,
    peerPorts: [PEER_PORT],
    dataFolder: '/assay/data',
    command({ id, nodes }) {
      const others = nodes.filter((node) => node !== id);
      const addresses = [id, ...others].map((node) => `${node}:${PEER_PORT}`);
      return { command: ['python3', '-u', '/app/server.py', ...addresses], files: { '/app/server.py': SERVER } };
    },
    immune: {},
  },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: '/', body: operation }),
      outcome(status, body, { f }) {
        if (status === 503) return 'elsewhere';
        if (status !== 200) return outcomes.unknown(`PySyncObj answered with the error ${body}`);
        const [done, value] = resultSchema.parse(body);
        if (!done) return outcomes.casMismatch();
        return f === 'read' ? outcomes.ok(value) : outcomes.ok();
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/', timeoutMs: 1000 });
    if (reply.kind !== 'answered') return { up: false };
    const { state, leader, raft_term: term, commit_idx: commitIndex } = statusSchema.parse(reply.body);
    const name = leader.split(':')[0];
    return { up: true, role: ROLES[state], ...(name !== 'None' && { leader: name }), term, commitIndex };
  },
});
