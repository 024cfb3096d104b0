// Registers in files. After its first restart, it exits 4 s after each start, as many times as its argument says.
const { existsSync, readFileSync, writeFileSync } = require('node:fs');
const http = require('node:http');

const starts = existsSync('starts') ? Number(readFileSync('starts', 'utf8')) : 0;
writeFileSync('starts', String(starts + 1));
if (starts > 0 && starts <= Number(process.argv.at(-1)))
  setTimeout(() => {
    console.log('connect ECONNREFUSED n2');
    process.exit(1);
  }, 4000);

http
  .createServer(({ url }, response) => {
    const [, f, key, value] = url.split('/');
    if (f === 'write') writeFileSync(key, value);
    response.end(existsSync(key) ? readFileSync(key) : 'null');
  })
  .listen(8080);
