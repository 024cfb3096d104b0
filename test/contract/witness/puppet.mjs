// The node of test/guests/native/puppet.c in JavaScript. With the argument `server` it takes its orders over HTTP, and with `lock-step` in steps.
import { appendFileSync, existsSync, readFileSync, unlinkSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';

const face = process.argv.at(-1);
const folder = face === 'server' ? '/assay/data' : '.';

function obey(hex) {
  if (hex.startsWith('T')) return process.on('SIGTERM', () => obey(hex.slice(1)));
  if (hex.startsWith('I')) return process.on('SIGINT', () => obey(hex.slice(1)));
  const [end, ...lines] = Buffer.from(hex, 'hex').toString().split('\n');
  try {
    if (face !== 'lock-step' && lines[0] !== 'idle') {
      // More than a block, so that a full disk refuses it.
      appendFileSync(`${folder}/log`, Buffer.alloc(8192), { flush: true });
      readFileSync(`${folder}/log`);
    }
  } catch {
    // The order says how to react.
  }
  writeSync(2, lines.join('\n'));
  if (lines[0] === 'half a message') writeSync(1, '{"answ');
  if (end.startsWith('exit ')) process.exit(Number(end.slice('exit '.length)));
  // Node's own `abort` prints a stack first.
  if (end === 'abort') return face === 'sandbox' ? process.abort() : process.kill(process.pid, 'SIGABRT');
  if (end === 'segv') process.kill(process.pid, 'SIGSEGV');
}

if (existsSync(`${folder}/order`)) {
  const hex = readFileSync(`${folder}/order`, 'utf8');
  unlinkSync(`${folder}/order`);
  obey(hex);
}

if (face === 'server') {
  createServer(async (request, response) => {
    let body = '';
    for await (const piece of request) body += piece;
    if (body) obey(JSON.parse(body).operation.value);
    const answer = body ? { type: 'ok' } : { up: true, role: 'leader', leader: 'n1', term: 1 };
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
  }).listen(7080);
} else {
  createInterface({ input: process.stdin }).on('line', (line) => {
    const [, , request, value] = (face === 'lock-step' ? (JSON.parse(line).message ?? '') : line).split(' ');
    if (request) writeSync(1, `{"answers":${request}}\n`);
    if (value) obey(JSON.parse(value));
    if (face === 'lock-step') writeSync(1, '{"idle":true}\n');
  });
}
