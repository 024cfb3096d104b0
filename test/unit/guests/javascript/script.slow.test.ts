import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { loadScript } from '../../../../src/guests/javascript/load.js';
import type { Limits } from '../../../../src/guests/limits.js';
import { loadGuest } from '../../../../src/guests/load.js';
import { nightly } from '../../../support/nightly.js';
import { temporaryFolder } from '../../../support/program.js';
import { runScript, writeProgram } from './run-script.js';

const EXITED = { kind: 'exited', code: 0 };

const load = (main: string, limits?: Partial<Limits>) => loadScript(writeProgram({ 'main.js': main }), limits);
const run = async (main: string, limits?: Partial<Limits>) => runScript(await load(main, limits));

it.each(['timers.cjs', 'files.mjs', 'network.mjs'])('%s prints what it prints in Node', async (name) => {
  const file = fileURLToPath(new URL(`../../../guests/javascript/${name}`, import.meta.url));
  const real = await execa(process.execPath, [file], { cwd: temporaryFolder(), env: { TZ: 'UTC', NO_COLOR: '1' } });
  expect(await runScript(await loadScript(file))).toEqual({ halt: EXITED, lines: real.stdout.split('\n') });
});

describe('modules', () => {
  const FILES = {
    'src/main.ts': `
      import './first.mjs';
      import { Shape, Kind, area } from './shapes.js';
      import legacy, { named } from '../legacy.cjs';
      import * as all from '../legacy.cjs';
      import dual from 'dual';
      import settings from './settings.json' with { type: 'json' };
      const shape: Shape = { side: settings.side };
      console.log(area(shape), Kind.Square, named, all.named, dual, legacy.loaded, import.meta.url, process.argv.slice(1));
      console.log((await import('./late.mjs')).late, await legacy.later(), await import('none').catch((e) => e.code));`,
    'src/first.mjs': 'globalThis.order = "first";',
    'src/late.mjs': 'export const late = await new Promise((resolve) => setTimeout(resolve, 5000, "late"));',
    'src/shapes.ts': `export interface Shape { side: number }\nexport enum Kind { Square = 4 }
      export const area = ({ side }: Shape): number => side * side;`,
    'src/settings.json': '\uFEFF{ "side": 3 }\r\n',
    'legacy.cjs': `
      exports.named = 'named';
      exports.loaded = [require('dual'), require('./plugins/' + ['a'][0]), require('./plain.mjs').plain].join();
      try { require('optional'); } catch (error) { exports.loaded += ',' + error.code; }
      exports.later = async () => (await import('dual')).default;`,
    'plain.mjs': 'export const plain = "plain";',
    'plugins/a.js': 'module.exports = __filename;',
    'node_modules/dual/package.json': '{ "exports": { "import": "./esm.mjs", "require": "./cjs.js" } }',
    'node_modules/dual/esm.mjs': 'export default "imported";',
    'node_modules/dual/cjs.js': 'module.exports = "required";',
  };

  it('of all kinds load each other', async () => {
    const { halt, lines } = await runScript(await loadScript(writeProgram(FILES)));
    expect(halt).toEqual(EXITED);
    expect(lines).toEqual([
      '9 4 named named imported required,/assay/data/plugins/a.js,plain,MODULE_NOT_FOUND ' +
        "file:///assay/data/src/main.ts [ '/assay/data/src/main.ts' ]",
      'late imported ERR_MODULE_NOT_FOUND',
    ]);
  });

  it('all count for the hash, and their folder does not', async () => {
    const hashOf = async (changes: object) => (await loadScript(writeProgram({ ...FILES, ...changes }))).hash;
    const hash = await hashOf({});
    expect(await hashOf({ 'unused.js': '' })).toBe(hash);
    for (const file of ['node_modules/dual/cjs.js', 'plugins/a.js'])
      expect(await hashOf({ [file]: '' })).not.toBe(hash);
  });

  it('are read again after a change to one that is imported', async () => {
    const file = writeProgram({ 'main.js': 'require("./log")', 'log.js': 'console.log(1)' });
    const before = await loadGuest({ file, args: [] });
    expect(await loadGuest({ file, args: [] })).toBe(before);
    writeFileSync(join(file, '../log.js'), 'console.log(22)');
    expect((await runScript(await loadGuest({ file, args: [] }))).lines).toEqual(['22']);
  });

  it('may be TypeScript for CommonJS, whose stacks have the lines of the source', async () => {
    const main = writeProgram({
      'src/main.ts': `#!/usr/bin/env tsx
        import { Log } from '@/log';
        import Shape, { Entry } from './types';
        import os = require('os');
        if (require.main === module) console.log(__dirname, os.hostname());
        new Log('x').fail();`,
      'src/types.d.ts': 'export interface Entry {}\nexport default interface Shape {}',
      'src/log.ts':
        'export class Log {\n\n\n\n\n\n  constructor(private name: string) {}\n\n  fail() { throw new Error(this.name) } }',
      'tsconfig.json': '{ // aliases\n "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    });
    const { halt, lines } = await runScript(await loadScript(main));
    expect(lines).toEqual(['/assay/data n1']);
    expect(halt).toMatchObject({
      stack: [expect.stringMatching(/log\.ts:9\)$/), expect.stringMatching(/main\.ts:6$/)],
    });
  });

  it('say which package to install', async () => {
    const main = writeProgram({
      'main.mjs': "/*\nimport 'old';\n*/\nimport 'fs';\nimport { a } from '@some/raft/log.js';",
    });
    await expect(loadScript(main)).rejects.toMatchObject({ wayOut: expect.stringMatching(/npm install @some\/raft$/) });
  });

  it('survive a collection of garbage between their linking and their evaluation', async () => {
    const main = writeProgram({
      'main.mjs': "import './garbage.mjs'; import { sep } from 'node:path'; console.log(sep);",
      'garbage.mjs': 'for (let round = 0; round < 40; round++) globalThis.junk = new Array(2e6).fill(0);',
    });
    expect((await runScript(await loadScript(main))).lines).toEqual(['/']);
  });

  it('may be a script without an ending', async () => {
    const file = writeProgram({ node: '#!/usr/bin/env node\r\nconsole.log(require.main === module)' });
    expect((await runScript(await loadGuest({ file, args: [] }))).lines).toEqual(['true']);
  });

  it.each([
    ['main.cjs', '\n\nlet let;', /SyntaxError: main\.cjs:3: /],
    ['main.mjs', '\n\nlet let;', /SyntaxError: main\.mjs/],
    ['main.ts', '\n\nlet x: = 1;', /SyntaxError: main\.ts: .*line 3/],
    ['main.mjs', 'import "./none.js"', /Cannot find module '.\/none.js' from main.mjs/],
  ])('name the mistake in %s', async (name, text, says) => {
    const { halt } = await runScript(await loadScript(writeProgram({ [name]: text })));
    expect(halt).toMatchObject({ kind: 'crashed', reason: expect.stringMatching(says) });
  });
});

it.each([
  'require("readline").createInterface({ input: process.stdin }).on("line", (line) => console.log(line))',
  'import rl from "readline"; for await (const line of rl.createInterface(process.stdin)) console.log(line)',
  'process.stdin.pipe(process.stdout)',
  'process.stdin.on("readable", () => { for (let c; (c = process.stdin.read()); ) process.stdout.write(c) })',
  'const fs = require("fs"), b = Buffer.alloc(2); for (;;) fs.writeSync(1, b, 0, fs.readSync(0, b))',
])('stdin reaches %s', async (main) => {
  const ended = await runScript(await load(main), { input: ['on', 'e\ntwo\n', 'three\n'] });
  expect(ended).toEqual({ halt: { kind: 'waits' }, lines: ['one', 'two', 'three'] });
});

it('a seed decides all that a process sees, whatever earlier processes did', async () => {
  const program = await load(`
    const { randomBytes, randomInt, createHash } = require('crypto');
    const util = require('util'), events = require('events'), fs = require('fs');
    const things = [globalThis, Array.prototype, util, events.prototype, fs, process.env, exports, Buffer];
    console.log(things.map((each) => (each.count = (each.count ?? 0) + 1)).join(), events.defaultMaxListeners++);
    console.log(Math.random(), randomBytes(4), randomInt(1e9), crypto.randomUUID(), crypto.getRandomValues(new Uint8Array(2)));
    console.log(new Date(), performance.now(), process.hrtime(), new Event('').timeStamp, createHash('md5').update('').digest('hex'));
    Math.floor = setTimeout = undefined;`);
  const first = await runScript(program);
  expect(first.lines[0]).toBe('1,1,1,1,1,1,1,1 10');
  expect(await runScript(program)).toEqual(first);
  expect((await runScript(program, { seed: 2 })).lines[1]).not.toBe(first.lines[1]);
});

it("`util.parseArgs` reads the guest's own arguments", async () => {
  const { lines } = await run(
    'process.argv.push("--id=7"); console.log({ ...require("util").parseArgs({ strict: false }) })',
  );
  expect(lines).toEqual(["{ values: [Object: null prototype] { id: '7' }, positionals: [] }"]);
});

it('a process that freezes a prototype does not pass it on', async () => {
  const program = await load('console.log(Object.isFrozen(Map.prototype)); Object.freeze(Map.prototype)');
  for (const _ of [1, 2]) expect((await runScript(program)).lines).toEqual(['false']);
});

it('a guest sees no file of the real machine', async () => {
  const secret = writeProgram({ 'secret.json': '1' });
  const { lines, halt } = await run(`
    const path = ${JSON.stringify([...secret])}.join('');
    console.log(require('fs').existsSync(path));
    require(path);`);
  expect(lines).toEqual(['false']);
  expect(halt).toMatchObject({ kind: 'unsupported', what: expect.stringContaining('whose name it computes') });
});

describe('a process ends', () => {
  it.each([
    ['process.exitCode = 3; setTimeout(() => {}, 100)', 3],
    ['try { process.exit(4) } catch {} console.log("on")', 4],
    ['await new Promise(() => {})', 13],
    ['process.stdin.resume(); setTimeout(() => process.stdin.pause(), 5)', 0],
    ['let on = true; setTimeout(() => (on = false), 50); (function poll() { if (on) setImmediate(poll) })()', 0],
  ])('after %s', async (main, code) => {
    expect(await run(main)).toEqual({ halt: { kind: 'exited', code }, lines: [] });
  });

  it.each([
    [
      'setTimeout(function late() { null.x }, 5)',
      /^threw TypeError: Cannot read/,
      'Timeout.late (/assay/data/main.js:1:35)',
    ],
    ['(async function lost() { throw new Error("no") })()', /^left a rejection unhandled: Error: no/, 'lost ('],
    ['await 1; throw new RangeError("no")', /^threw RangeError: no/, 'file:///assay/data/main.js:1:16'],
    ['(function deep() { deep() })()', /Maximum call stack/, 'deep ('],
  ])('with a stack after %s', async (main, reason, frame) => {
    const { halt } = await run(main);
    expect(halt).toMatchObject({ kind: 'crashed', reason: expect.stringMatching(reason) });
    const stack = halt?.kind === 'crashed' ? halt.stack : [];
    expect(stack[0]).toContain(frame);
    expect(stack.filter((line) => !line.includes('/assay/data/main.js'))).toEqual([]);
  });

  it('with a stack if it spins on the clock', async () => {
    const { halt } = await run('(function busy() { for (;;) try { Date.now(); } catch { return } })()', {
      calls: 1000,
    });
    expect(halt).toEqual({
      kind: 'spun',
      stack: [expect.stringContaining('busy ('), expect.stringContaining('main.js')],
    });
  });

  it('with a stack if it spins without a call', async () => {
    const { halt } = await run('setTimeout(function elect() { for (;;); }, 5)', { cpuMs: 300 });
    expect(halt).toEqual({ kind: 'spun', stack: [expect.stringContaining('elect (')] });
  });

  const spins = (loop: string) =>
    it(`if it spins in ${loop}, and its log is kept`, async () => {
      const ended = await run(`console.log('before'); ${loop}`, { cpuMs: 300 });
      expect(ended).toMatchObject({ halt: { kind: 'spun' }, lines: ['before'] });
    });
  spins('(async () => { for (;;) await 1 })()');
  nightly(spins)('(function tick() { process.nextTick(tick) })()');

  const grows = (loop: string) =>
    it(`if it outgrows its memory in ${loop}`, async () => {
      const { halt } = await run(`const all = []; ${loop}`, { memoryMiB: 32, cpuMs: 60_000 });
      expect(halt).toMatchObject({ kind: 'unsupported', what: 'outgrew its memory of 32 MiB' });
    });
  grows('setInterval(() => all.push(Buffer.alloc(1e6)), 1)');
  grows('for (;;) all.push(new Array(1000).fill(1))');
  it('if it leaks, and the next one is not blamed for that', async () => {
    const limits = { memoryMiB: 32, cpuMs: 60_000 };
    const leaked = await run('const all = []; setInterval(() => all.push(new Array(50_000).fill(1)), 1)', limits);
    expect(leaked.halt).toMatchObject({ kind: 'unsupported', what: 'outgrew its memory of 32 MiB' });
    expect((await run('setTimeout(() => {}, 5)', limits)).halt).toEqual(EXITED);
  });
  it('in the first of its ticks, and the next one gets none of the others', async () => {
    const ticks = 'for (let i = 0; i < 200; i++) process.nextTick(() => { throw new Error("no") })';
    expect((await run(ticks)).halt).toMatchObject({ kind: 'crashed', reason: 'threw Error: no' });
    expect(await run('setTimeout(() => console.log("on"), 5)')).toEqual({ halt: EXITED, lines: ['on'] });
  });
  nightly(grows)('for (;;) all.push(Buffer.alloc(1e6, 1))');
  nightly(grows)('for (;;) all.push(1.5)');
  nightly(grows)('const map = new Map(); for (let i = 0; ; i++) map.set(i, i)');
});

describe('what the simulator lacks', () => {
  it('may be imported', async () => {
    const { halt } = await run(`
      import { spawn } from 'node:child_process';
      import { Worker, isMainThread } from 'node:worker_threads';
      import https from 'node:https';
      import { promisify } from 'node:util';
      class Mine extends Worker {}
      promisify(spawn);
      process.exitCode = isMainThread && https.request ? 0 : 1;`);
    expect(halt).toEqual(EXITED);
  });

  it.each([
    ['require("child_process").execSync("true")', 'child_process.execSync'],
    ['new (require("node:worker_threads").Worker)("x")', 'worker_threads.Worker'],
    ['require("dgram").createSocket("udp4")', 'dgram.createSocket'],
    ['require("fs").watch(".")', 'fs.watch'],
    ['require("crypto").generateKeyPairSync("ed25519")', 'crypto.generateKeyPairSync'],
    ['require("net").createServer().listen("x.sock")', 'Unix socket'],
    ['require("./addon.node").open()', 'the native module addon.node'],
  ])('is refused by name, even if %s is caught', async (call, name) => {
    const main = writeProgram({ 'main.js': `try { ${call} } catch {} console.log('on')`, 'addon.node': '' });
    const ended = await runScript(await loadScript(main));
    const stack = [expect.stringContaining('main.js:1')];
    expect(ended).toMatchObject({
      halt: { kind: 'unsupported', what: expect.stringContaining(name), stack },
      lines: [],
    });
  });

  it('throws if it is process.binding, and ends the run only if nothing catches that', async () => {
    const ended = await run(`try { process.binding('util') } catch { console.log('on') }\nprocess.binding('fs')`);
    const stack = [expect.stringContaining('main.js:2')];
    expect(ended).toMatchObject({ halt: { kind: 'unsupported', stack }, lines: ['on'] });
  });
});

describe('a package with a native module', () => {
  const PACKAGES = {
    'node_modules/bindings/index.js':
      'module.exports = () => { throw new Error("Could not locate the bindings file") }',
    'node_modules/searches/index.js': 'module.exports = require("bindings")("addon")',
    'node_modules/calls/index.js': 'require("./addon.node").init(); exports.open = () => {}',
    'node_modules/calls/addon.node': '',
    'node_modules/computes/index.js': 'module.exports = require(process.arch + "/addon.node")',
    'node_modules/modern/package.json': '{ "type": "module", "main": "index.js" }',
    'node_modules/modern/index.js': 'import find from "bindings"; export const { open } = find("addon")',
    'node_modules/above/index.js': 'const below = require("searches"); exports.open = () => below.open()',
    'node_modules/optional/index.js':
      'try { module.exports = require("bindings")("addon") } catch { exports.open = () => console.log("slow") }',
  };
  const runWith = async (main: string) => runScript(await loadScript(writeProgram({ 'main.js': main, ...PACKAGES })));

  it.each([
    'const db = require("searches")',
    'const db = require("calls")',
    'const db = require("computes")',
    'const db = require("above")',
    'const db = require("bindings")("addon")',
    'import db from "searches"',
    'import * as db from "calls"',
    'import * as db from "modern"',
  ])('ends the run only when it is used, after %s', async (line) => {
    const { halt, lines } = await runWith(`${line}\nconsole.log('on')\ndb.open()`);
    expect(lines).toEqual(['on']);
    const stack = expect.arrayContaining([expect.stringContaining('main.js:3')]);
    expect(halt).toMatchObject({ kind: 'unsupported', what: expect.stringContaining('the native module'), stack });
  });

  it.each([
    'require("optional").open()',
    'try { if (1) { require("above").open() } } catch { console.log("slow") }',
    'import("searches").catch(() => console.log("slow"))',
  ])('fails to load for code that can do without it: %s', async (main) => {
    expect(await runWith(main)).toEqual({ halt: EXITED, lines: ['slow'] });
  });
});
