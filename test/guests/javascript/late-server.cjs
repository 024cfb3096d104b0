// Registers on n1. After a restart, a node needs as many seconds as its argument says before it listens. With `deaf` as
// its second argument, it listens at once, but does not answer in that time.
const { existsSync, writeFileSync } = require('node:fs');
const http = require('node:http');

const [seconds, manner] = process.argv.slice(-2);
const lateMs = existsSync('/assay/data/started') ? 1000 * Number(seconds) : 0;
const readyMs = Date.now() + lateMs;
writeFileSync('/assay/data/started', '');

const values = new Map();
const server = http.createServer(({ url }, response) => {
  const [, f, key, value] = url.split('/');
  if (f === 'write') values.set(key, value);
  if (Date.now() >= readyMs) response.end(values.get(key) ?? 'null');
});
setTimeout(() => server.listen(8080), manner === 'deaf' ? 0 : lateMs);
