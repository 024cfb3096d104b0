// The sidecar of a node. It owns the node's network namespace, so that killing the node does not remove it. It measures
// the effect of faults on the links, and delays TCP connections (relay.mjs): iptables redirects the connections to it,
// except those of the sidecar's own user.
//
// The harness controls it with JSON over HTTP on CONTROL_PORT:
//   GET  /health                  204
//   GET  /clock                   {"wallMs": …}: the machine's wall clock, which no fault changes
//   GET  /listens?port=N          true or false: whether the node has a TCP socket that listens on this port; 0 is any
//   POST /sync                    204, once a small file is synced to the machine's disk
//   POST /routes                  {routes: [{listenPort, host, port, out: {meanMs, jitterMs}, back: {…}}]}
//                                 sets all delays: `out` for bytes to the peer, `back` for bytes from it
//   POST /drop-unopened           204, once the relay has dropped the connections that it has not opened yet
//   POST /datagrams               {from, nonce, count, hosts}: sends `count` datagrams to each host within 150 ms
//   GET  /datagrams?nonce=N       {"n1": 20}: number of datagrams received from each sender
//
// `node sidecar.mjs round-trip TIMEOUT_MS HOST…` prints {"n2": 160.4}: the milliseconds that a byte takes to the echo
// port of each host and back, or null without an answer. Only the connections of the sidecar's own user bypass the
// relay, so run this command as another user to measure the delays of the server.
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { open, readFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { Relay } from './relay.mjs';

// Above the ports that servers usually listen on, and above those that the kernel uses for outgoing connections.
const CONTROL_PORT = 64070;
const DATAGRAM_PORT = 64071;
const ECHO_PORT = 64072;

const [command, timeoutMs, ...hosts] = process.argv.slice(2);
if (command === 'round-trip') {
  const answers = await Promise.all(hosts.map((host) => roundTrip(host, Number(timeoutMs))));
  console.log(JSON.stringify(Object.fromEntries(answers)));
  process.exit(0);
}

/** Measures several round trips on one connection and returns the shortest, which a busy machine lengthens least. */
function roundTrip(host, timeoutMs) {
  return new Promise((resolve) => {
    const socket = connect({ host, port: ECHO_PORT, noDelay: true });
    const beganMs = performance.now();
    let sentMs = 0;
    let shortestMs = null;
    let rounds = 0;
    const end = () => {
      clearTimeout(deadline);
      socket.destroy();
      resolve([host, shortestMs]);
    };
    const send = () => {
      sentMs = performance.now();
      socket.write('x');
    };
    const deadline = setTimeout(end, timeoutMs);
    socket.on('error', end);
    socket.on('connect', send);
    socket.on('data', () => {
      const nowMs = performance.now();
      shortestMs = Math.min(shortestMs ?? Infinity, nowMs - sentMs);
      rounds++;
      if (rounds === 5 || (rounds >= 3 && nowMs - beganMs > 400)) end();
      else send();
    });
  });
}

// --- Datagrams. They measure one direction of a link, which a TCP connection cannot.

const received = new Map();
const datagrams = createSocket({ type: 'udp4', recvBufferSize: 1_000_000 });
datagrams.on('message', (message) => {
  const { nonce, from } = JSON.parse(message.toString());
  const counts = received.get(nonce) ?? {};
  counts[from] = (counts[from] ?? 0) + 1;
  received.set(nonce, counts);
  // The harness asks for the latest probes only.
  if (received.size > 100) received.delete(received.keys().next().value);
});
// Sending fails if the buffer is full or a rule rejects the datagram. It then counts as lost.
datagrams.on('error', () => {});
datagrams.bind(DATAGRAM_PORT);

async function sendDatagrams({ from, nonce, count, hosts }) {
  const addresses = await Promise.all(hosts.map(async (host) => (await lookup(host, 4)).address));
  const message = Buffer.from(JSON.stringify({ nonce, from }));
  const batch = Math.ceil(count / 15);
  for (let sent = 0; sent < count; sent += batch) {
    for (const address of addresses) {
      for (let index = sent; index < Math.min(count, sent + batch); index++) {
        datagrams.send(message, DATAGRAM_PORT, address, () => {});
      }
    }
    await wait(10);
  }
}

// --- Echo.

createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => socket.destroy());
  socket.on('data', (bytes) => socket.write(bytes));
}).listen(ECHO_PORT, '0.0.0.0');

// --- Disk. The engine keeps the files of all containers on the same one.

async function sync() {
  const file = await open('/tmp/sync', 'a');
  try {
    await file.write('.');
    await file.datasync();
  } finally {
    await file.close();
  }
}

/** Docker's name server listens at 127.0.0.11 in each container. */
const NAME_SERVER = '0B00007F';

/** Reads the kernel's tables, because a connection would show up in the server's log. */
async function listens(port) {
  const tables = await Promise.all(['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => '')));
  const sockets = [...tables.join('').matchAll(/(\w+):(\w{4}) \S+ 0A /g)];
  return sockets.some(([, address, hex]) => {
    const local = Number.parseInt(hex, 16);
    return port === 0 ? local < CONTROL_PORT && address !== NAME_SERVER : local === port;
  });
}

// --- Control.

const relay = new Relay();

const actions = {
  'GET /health': async () => undefined,
  'GET /clock': async () => ({ wallMs: Date.now() }),
  'GET /listens': (_, query) => listens(Number(query.get('port'))),
  'POST /sync': sync,
  'POST /routes': async (body) => void (await relay.setRoutes(body.routes)),
  'POST /drop-unopened': async () => relay.dropUnopened(),
  'POST /datagrams': async (body) => void (await sendDatagrams(body)),
  'GET /datagrams': async (_, query) => received.get(query.get('nonce')) ?? {},
};

const control = createHttpServer(async (request, response) => {
  try {
    const url = new URL(request.url, 'http://sidecar');
    const action = actions[`${request.method} ${url.pathname}`];
    if (action === undefined) return response.writeHead(404).end();
    let text = '';
    for await (const chunk of request) text += chunk;
    const answer = await action(text === '' ? undefined : JSON.parse(text), url.searchParams);
    if (answer === undefined) response.writeHead(204).end();
    else response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
  } catch (error) {
    response.writeHead(500, { 'content-type': 'application/json' }).end(JSON.stringify({ error: String(error) }));
  }
});
// The harness reuses idle connections. If the sidecar closed one just as a request arrives, the request would be lost.
control.keepAliveTimeout = 3_600_000;
control.listen(CONTROL_PORT, '0.0.0.0');
