// A server of registers. The host `primary` keeps them in memory, and the others forward requests to it. The server
// refuses to start in a wrong image.
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';

const { PORT, PRIMARY, GREETING } = process.env;
if (readFileSync('/greeting', 'utf8') !== GREETING) throw new Error('this is the image of another service');
writeFileSync('/registers/started', '');
const registers = new Map();

createServer(async (request, response) => {
  const { method, url } = request;
  let body = '';
  for await (const chunk of request) body += chunk;
  if (hostname() !== 'primary') {
    const answer = await fetch(PRIMARY + url, { method, ...(body && { body }) }).catch(() => undefined);
    return answer ? response.writeHead(answer.status).end(await answer.text()) : response.destroy();
  }
  if (method === 'PUT') registers.set(url, body);
  response.writeHead(registers.has(url) ? 200 : 404).end(registers.get(url));
}).listen(PORT);
