// Prints the same in Node and in the simulator.
import fs from 'node:fs';
import * as fsp from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';

const { log } = console;
const failure = (work) => {
  try {
    work();
  } catch (error) {
    log(error instanceof Error, error.code, error.errno, error.message);
  }
};

fs.mkdirSync('a/b', { recursive: true });
fs.writeFileSync('a/one', 'hello');
fs.appendFileSync('a/one', Buffer.from(' world'), { flush: true });
const fd = fs.openSync('a/one', 'r+');
const buffer = Buffer.alloc(8, '.');
log(fs.writeSync(fd, 'J'), fs.writeSync(fd, Buffer.from('xWx'), 1, 1, 6), fs.readSync(fd, buffer, 1, 6), `${buffer}`);
fs.ftruncateSync(fd, 9);
fs.fsyncSync(fd);
log(fs.fstatSync(fd).size, (await promisify(fs.read)(fd, buffer, 0, 8, 5)).bytesRead);
fs.closeSync(fd);
fs.renameSync('a/one', 'a/b/two');
fs.copyFileSync('a/b/two', 'a/three');
log(fs.readFileSync('a/three', 'utf8'), fs.existsSync('a/one'), fs.readdirSync('a', { recursive: true }).sort());
log(
  fs
    .readdirSync('a', { withFileTypes: true })
    .map((entry) => [entry.name, entry.isDirectory()])
    .sort(),
);
failure(() => fs.readFileSync('none'));
failure(() => fs.readFileSync('a'));
failure(() => fs.writeFileSync('a/three', '', { flag: 'wx' }));
failure(() => fs.writeSync(fs.openSync('a/three'), 'x'));
failure(() => fs.renameSync('none', 'other'));
failure(() => fs.rmdirSync('a'));
failure(() => fs.mkdirSync('a'));
failure(() => fs.statSync('a/three/x'));

const handle = await fsp.open('wal', 'a+');
await handle.write('one\n');
await handle.writev([Buffer.from('two'), Buffer.from('\n')]);
await handle.appendFile('three\n');
await handle.sync();
log((await handle.stat()).size, (await handle.read({ buffer, position: 4, length: 3 })).bytesRead, `${buffer}`);
await handle.close();
log(await handle.stat().catch((error) => error.code));
const folder = await fsp.open('.');
await folder.sync();
await folder.close();
await pipeline(fs.createReadStream('wal', { start: 4 }), fs.createWriteStream('copy', { flush: true }));
for await (const line of createInterface({ input: fs.createReadStream('copy') })) log(line);
const large = Buffer.alloc(3_000_000, 'abcdefg');
await promisify(fs.writeFile)('large', large);
log(large.equals(await fsp.readFile('large')), await fsp.access('none').catch((error) => error.code));
await fsp.cp('a', 'twin/a', { recursive: true });
await fsp.utimes('twin', 1, 1);
for await (const entry of await fsp.opendir('twin')) log(entry.name, entry.isDirectory());
log(fs.readdirSync('twin', { recursive: true }).sort());
await fsp.rm('a', { recursive: true });
log(await promisify(fs.readdir)('.'));
