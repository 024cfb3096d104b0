// Registers in a log, which is compacted into a snapshot after a few writes and at each start. The argument names a bug.
const fs = require('node:fs');
const { createServer } = require('node:http');

const bug = process.argv.at(-1);
const [FOLDER, LOG, SNAPSHOT] = ['/assay/data', '/assay/data/log', '/assay/data/snapshot'];
const WRITES = bug === 'never-compacts' ? Infinity : 12;

const read = (path) => (fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : '');
const entries = read(LOG).split('\0')[0].split('\n').slice(0, -1);
const state = Object.assign(JSON.parse(read(SNAPSHOT) || '{}'), ...entries.map((line) => JSON.parse(line)));
let writes = 0;

function sync(path) {
  const file = fs.openSync(path, 'r');
  fs.fsyncSync(file);
  fs.closeSync(file);
}

function compact(emptiesFirst) {
  const temporary = `${FOLDER}/${Math.random().toString(16).slice(2)}.tmp`;
  if (emptiesFirst) fs.writeFileSync(LOG, '');
  fs.writeFileSync(temporary, JSON.stringify(state));
  sync(temporary);
  fs.renameSync(temporary, SNAPSHOT);
  sync(FOLDER);
  fs.writeFileSync(LOG, '');
  sync(LOG);
}

function store(key, value) {
  state[key] = value;
  if (bug === 'unsynced-rename') {
    fs.writeFileSync(`${SNAPSHOT}.new`, JSON.stringify(state));
    sync(`${SNAPSHOT}.new`);
    return fs.renameSync(`${SNAPSHOT}.new`, SNAPSHOT);
  }
  fs.appendFileSync(LOG, `${JSON.stringify({ [key]: value })}\n`);
  if (bug !== 'unsynced-log') sync(LOG);
  if (++writes % WRITES === 0) compact(false);
}

if (bug === 'second-try' && fs.existsSync(`${FOLDER}/pid`)) {
  fs.unlinkSync(`${FOLDER}/pid`);
  throw new Error('stale pid file');
}
if (bug === 'second-try') fs.writeFileSync(`${FOLDER}/pid`, '1');
compact(bug === 'bad-recovery');
createServer((request, response) => {
  const [, f, key, value] = request.url.split('/');
  if (f === 'write') store(key, JSON.parse(value));
  response.end(JSON.stringify(state[key] ?? null));
}).listen(8080);
