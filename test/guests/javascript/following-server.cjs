// n1 holds the data, and the others follow its commit index. After a failed request, n3 stops following for the given
// number of milliseconds, or until the load has ended.
const { createServer } = require('node:http');

const [id, pauseMs] = process.argv.slice(2);
const values = {};
let [commitIndex, writtenAt, pausedUntil] = [1, 0, 0];

createServer((request, response) => {
  const [, f, key, value] = request.url.split('/');
  if (f === 'write') [values[key], commitIndex, writtenAt] = [Number(value), commitIndex + 1, Date.now()];
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify({ value: values[key] ?? null, commitIndex, isIdle: Date.now() - writtenAt > 10_000 }));
}).listen(8080);

async function follow() {
  try {
    const leader = await (await fetch('http://n1:8080/status', { signal: AbortSignal.timeout(400) })).json();
    if (id === 'n2' || leader.isIdle || Date.now() >= pausedUntil) ({ commitIndex } = leader);
  } catch {
    pausedUntil = Date.now() + Number(pauseMs);
  }
}

if (id !== 'n1') setInterval(follow, 500);
