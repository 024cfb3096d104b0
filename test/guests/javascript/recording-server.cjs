// One node with registers in a file. It writes the lines of AT_START to its trace, and AT_WRITE for each write.
const { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { createServer } = require('node:http');

const { ASSAY_TRACE, AT_START = '', AT_WRITE = '' } = process.env;
const record = (text) => ASSAY_TRACE && appendFileSync(ASSAY_TRACE, text);
const registers = existsSync('registers') ? JSON.parse(readFileSync('registers', 'utf8')) : {};
record(AT_START);
if (process.env.ROTATES) renameSync(ASSAY_TRACE, `${ASSAY_TRACE}.1`);

createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  const { f, key, value } = JSON.parse(body || '{}');
  if (f === 'write') {
    record(AT_WRITE.replace('VALUE', value));
    registers[key] = value;
    writeFileSync('new', JSON.stringify(registers), { flush: true });
    renameSync('new', 'registers');
  }
  response.setHeader('Content-Type', 'application/json');
  response.end(JSON.stringify(registers[key] ?? null));
}).listen(8080);
