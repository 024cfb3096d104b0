#!/usr/bin/env node
// One node with its registers in files, and without timers. Usage: two-ports-server.cjs [REQUESTS]
// After that many requests it answers no more. Port 9000 answers with its name.
const fs = require('node:fs');
const http = require('node:http');

let left = Number(process.argv[2] ?? Infinity);

http
  .createServer((request, response) => {
    if (left-- <= 0) return;
    const [, key, value] = request.url.split('/');
    if (value) fs.writeFileSync(key, value);
    response.setHeader('content-type', 'application/json');
    response.end(`{"value":${fs.existsSync(key) ? fs.readFileSync(key, 'utf8') : null}}`);
  })
  .listen(8080, () => console.log('listening'));

http.createServer((_, response) => response.end('admin')).listen(9000);
