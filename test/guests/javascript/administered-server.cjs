// Speaks the protocol of the client templates. n1 holds the registers and knows who leads. The others forward to it.
const { createServer } = require('node:http');

const registers = {};
const status = { leader: 'n1:7000', term: 1 };

function answer(url, body) {
  if (url === '/status') return status;
  const { f, key, value } = JSON.parse(body);
  if (url === '/admin' && f === 'transferLeadership') Object.assign(status, { leader: key, term: status.term + 1 });
  if (f === 'write') registers[key] = value;
  return registers[key] ?? null;
}

createServer(async (request, response) => {
  const { url, method } = request;
  let body = '';
  for await (const chunk of request) body += chunk;
  if (process.argv[2] === 'n1') return response.end(JSON.stringify(answer(url, body)));
  const forwarded = await fetch(`http://n1:8080${url}`, { method, ...(body && { body }) }).catch(() => undefined);
  response.writeHead(forwarded ? 200 : 500).end(await forwarded?.text());
}).listen(8080);
