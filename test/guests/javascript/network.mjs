// Prints the same in Node and in the simulator.
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';

const { log } = console;
const HOST = '127.0.0.1';
const listening = async (server) => {
  await once(server.listen(0, HOST), 'listening');
  return server.address().port;
};

const echo = net.createServer((socket) => socket.pipe(socket));
const port = await listening(echo);
const large = 'abcdefg'.repeat(300_000);
const echoed = net.connect(port, HOST).end(large).setEncoding('utf8');
log((await text(echoed)) === large);
log((await once(net.createServer().listen(port, HOST), 'error'))[0].code);
const idle = net.connect({ port, host: HOST, timeout: 5 });
await once(idle, 'timeout');
log(await once(idle.end(), 'close'));
await once(echo.close(), 'close');
const refused = new net.Socket().connect(port, HOST);
log((await once(refused, 'error'))[0].message.replace(port, 'PORT'));

const rude = net.createServer((socket) => socket.once('data', () => socket.resetAndDestroy()));
const reset = net.connect(await listening(rude), HOST, () => reset.write('hello'));
log((await once(reset, 'error'))[0].code);
rude.close();

const web = http.createServer(async (request, response) => {
  if (request.url === '/moved') response.writeHead(307, { location: '/here' }).end();
  else if (request.url !== '/silent') {
    response.writeHead(201, { 'x-path': request.url }).write(`${request.method} `);
    response.end(await text(request));
  }
});
const url = `http://${HOST}:${await listening(web)}`;
for (const body of ['first', 'second']) {
  const [answer] = await once(http.request(`${url}/a?b`, { method: 'PUT' }).end(body), 'response');
  log(answer.statusCode, answer.headers['x-path'], await text(answer));
}
const moved = await fetch(`${url}/moved`, { method: 'POST', body: 'kept' });
log(moved.status, moved.redirected, moved.headers.get('x-path'), await moved.text());
log(await fetch(`${url}/silent`, { signal: AbortSignal.timeout(20) }).catch((error) => error.name));
web.closeAllConnections();
await once(web.close(), 'close');
log(await fetch(url).catch((error) => error.message));
