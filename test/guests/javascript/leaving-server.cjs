#!/usr/bin/env node
// Registers that only n1 serves. A node exits at /leave, or once it has answered /leave-late, as a removed server may.
const registers = new Map();

require('node:http')
  .createServer(({ url }, response) => {
    const [, name, value] = url.split('/');
    if (name === 'leave') process.exit(0);
    if (name === 'leave-late') return response.end(() => process.exit(0));
    if (value) registers.set(name, value);
    const serves = process.argv[2] === 'n1' || name === 'health';
    response.writeHead(serves ? 200 : 503, { 'content-type': 'application/json' }).end(registers.get(name) ?? 'null');
  })
  .listen(8080);
