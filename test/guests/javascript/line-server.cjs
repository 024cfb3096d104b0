// Registers over lines: `read KEY` and `write KEY VALUE`. Port 9000 tells its role.
const net = require('node:net');

const values = new Map();

function answerTo(line) {
  const [f, key, value] = line.split(' ');
  if (f === 'write') values.set(key, value);
  return f === 'write' ? 'done' : (values.get(key) ?? 'null');
}

function serve(socket) {
  let rest = '';
  socket.on('error', () => {});
  socket.on('data', (bytes) => {
    const lines = (rest + bytes).split('\n');
    rest = lines.pop();
    for (const line of lines) socket.write(`${answerTo(line)}\n`);
  });
}

net.createServer(serve).listen(7000);
net.createServer((socket) => socket.on('error', () => {}).end('leader\n')).listen(9000);
