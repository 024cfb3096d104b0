// Registers on n1, which answers only when n2 has echoed a byte. It has no timeout, and crashes if that connection breaks.
// With the argument `sulks`, it answers no more after a wait of 10 s.
const http = require('node:http');
const net = require('node:net');

const values = new Map();
const waiting = [];
let mirror;
let isSulking = false;

function confirm(answer) {
  mirror ??= net.connect(7000, 'n2').on('data', ({ length }) => {
    for (const each of waiting.splice(0, length)) {
      isSulking ||= process.argv.includes('sulks') && Date.now() - each.sinceMs > 10_000;
      if (!isSulking) each.answer();
    }
  });
  waiting.push({ answer, sinceMs: Date.now() });
  mirror.write('x');
}

net.createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7000);
http
  .createServer(({ url }, response) => {
    const [, f, key, value] = url.split('/');
    if (f === 'write') values.set(key, value);
    const answer = values.get(key) ?? 'null';
    confirm(() => response.end(answer));
  })
  .listen(8080);
