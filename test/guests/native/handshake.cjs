// Makes a TLS connection to itself, and then tells each HTTP client how that went. Usage: handshake.cjs CERTIFICATE KEY
const { readFileSync } = require('node:fs');
const http = require('node:http');
const tls = require('node:tls');

const [cert, key] = process.argv.slice(2).map((file) => readFileSync(file));

function serve(result) {
  http
    .createServer((_, response) => response.setHeader('content-type', 'application/json').end(JSON.stringify(result)))
    .listen(8080);
}

tls.createServer({ cert, key }).listen(8443, () => {
  const socket = tls.connect({ host: 'n1', port: 8443, ca: cert });
  // The message Finished is a digest of the whole handshake.
  socket.on('secureConnect', () => serve(`${socket.getProtocol()} ${socket.getFinished().toString('hex')}`));
  socket.on('error', ({ code }) => serve(code));
});
