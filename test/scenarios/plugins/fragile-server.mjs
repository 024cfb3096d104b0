/**
 * One node of fragile-server.ts, in a container: `node --input-type=module -e SOURCE ID FAILURE AFTER_MS PORT`. n1 has
 * the registers in memory, n2 fails, and the others do nothing.
 */
import { spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [id, failure, afterMs, port] = process.argv.slice(1);
const registers = new Map();

function answer({ f, key, value }) {
  const held = registers.get(key) ?? null;
  if (f === 'read') return { type: 'ok', value: held };
  if (f === 'cas' && held !== value[0]) return { type: 'fail', error: 'cas-mismatch' };
  registers.set(key, f === 'cas' ? value[1] : value);
  return { type: 'ok' };
}

function fail() {
  throw new RangeError('commit index 7 is beyond 5');
}

function stop() {
  process.exit(0);
}

createServer((request, response) => {
  let body = '';
  request.on('data', (chunk) => {
    body += chunk;
  });
  request.on('end', () => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(body === '' ? { up: true } : answer(JSON.parse(body))));
  });
}).listen(Number(port), () => console.log('panic: so begins what a client wrote, and this is none'));

const isFragile = id === 'n2';
process.on('SIGTERM', isFragile && failure === 'last-words' ? fail : stop);
if (isFragile) {
  const mark = '/assay/data/started';
  if (failure === 'stillborn' && existsSync(mark)) {
    console.error(JSON.stringify({ level: 'fatal', msg: 'cannot start' }));
    process.exit(4);
  }
  writeFileSync(mark, '');
  setTimeout(() => {
    const eaten = [];
    // Uses up the container's memory, but at most 2 GB.
    while (failure === 'hungry' && eaten.length < 200) eaten.push(Buffer.alloc(10_000_000, 1));
    if (failure === 'throw') fail();
    if (failure === 'exit') process.exit(3);
    if (failure === 'worker') spawn(process.execPath, ['-e', `(${fail})()`], { stdio: 'inherit' });
  }, Number(afterMs));
}
