import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { hashOfBuild } from '../../../src/backends/build/build.js';
import { buildOfCommands } from '../../../src/backends/build/command-build.js';
import { buildOfImage } from '../../../src/backends/build/images.js';
import { lacksTool } from '../../support/native.js';
import { temporaryFolder } from '../../support/program.js';
import { zipOf } from '../../support/zip.js';

type Files = Readonly<Record<string, string | Buffer>>;

function folderWith(files: Files): string {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

/** `~` stands for the folder. */
async function hashOf(line: string, folder: string): Promise<string> {
  return hashOfBuild(await buildOfCommands([{ words: line.split(' ').map((word) => word.replaceAll('~', folder)) }]));
}

/** Changes each file, the last first, and returns those that change the hash. */
async function coveredAmong(names: readonly string[], hash: () => Promise<string>, folder: string): Promise<string[]> {
  const covered: string[] = [];
  for (const name of names.toReversed()) {
    const before = await hash();
    appendFileSync(join(folder, name), '\n');
    if ((await hash()) !== before) covered.unshift(name);
  }
  return covered;
}

const UNUSED: Files = { 'server.conf': 'a', 'lib/notes.txt': 'b', 'other.jar': 'c', 'other.py': 'd', 'other.js': 'e' };

describe('the hash of a command', () => {
  it.each<[string, Files]>([
    ['runtime -cp ~/lib/*:~/classes Main', { 'lib/a.jar': '1', 'lib/b.jar': '2', 'classes/kv/Main.class': '3' }],
    [
      'runtime -javaagent:~/agent.jar=fast -jar ~/app.jar',
      {
        'app.jar': zipOf({ 'META-INF/MANIFEST.MF': 'Class-Path: lib/ra\r\n ft.jar\r\n' }),
        'lib/raft.jar': '1',
        'agent.jar': '2',
      },
    ],
    [
      '~/bin/start',
      {
        'bin/start':
          '#!/bin/sh\nTOP="$(cd "$(dirname "$0")/.." && pwd)"\n. "$TOP/env.sh"\nexec runtime -cp "$TOP/lib/*" Main',
        'env.sh': '',
        'lib/a.jar': '1',
      },
    ],
    ['~/start', { start: '#!/bin/sh\ncd "$(dirname "$0")" && exec ./server # not other.py', server: '\x7fELF' }],
    [
      'runtime ~/main.py',
      { 'main.py': 'import os, kv.log', 'kv/__init__.py': '', 'kv/log.py': 'from wal import x', 'wal.py': '1' },
    ],
    ['env PYTHONPATH=~/site python0 -m kv.server', { 'site/kv/server.py': 'import wal', 'site/wal.py': '1' }],
    [
      'runtime ~/main.js',
      { 'main.js': "require('./lib/log')", 'lib/log.js': "require('wal')", 'node_modules/wal/index.js': '1' },
    ],
    [
      'runtime ~/node_modules/kv/a.js',
      {
        'node_modules/kv/a.js': "require('./b'); require('./c.js')",
        'node_modules/kv/b.js': '2',
        'node_modules/kv/c.js': '1',
      },
    ],
    ['runtime --app-dir ~/site kv:app', { 'site/kv.py': '1' }],
    ['runtime ~/main.rb', { 'main.rb': "require_relative 'lib/log'", 'lib/log.rb': '1' }],
    ['runtime --plugin-dir=~/lib', { 'lib/raft.so': '1' }],
  ])('`%s` covers its code and nothing else, wherever it lies', async (line, code) => {
    const files = { ...code, ...UNUSED };
    const folder = folderWith(files);
    const hash = () => hashOf(`${line} --mode sync --home ~ --config ~/server.conf`, folder);
    expect(await hash()).toBe(await hashOf(line, folderWith(code)));
    expect(await coveredAmong(Object.keys(files), hash, folder)).toEqual(Object.keys(code));
  });

  it.skipIf(lacksTool('cc') || process.platform !== 'linux')(
    'covers the libraries that a binary is linked to, or opens',
    async () => {
      const folder = folderWith({
        'log.c': 'int append(const char *plugin) { return !plugin; }',
        'main.c': 'int append(const char *); int main(void) { return append("plugin.so"); }',
        'lib/plugin.so': '1',
        'lib/unused.so': '2',
      });
      await execa('cc', ['-shared', '-Wl,-soname,liblog.so.1', '-o', 'lib/liblog.so.1', 'log.c'], { cwd: folder });
      await execa('cc', ['-o', 'server', 'main.c', 'lib/liblog.so.1'], { cwd: folder });
      const code = ['server', 'lib/liblog.so.1', 'lib/plugin.so'];
      const hash = () => hashOf('env LD_LIBRARY_PATH=~/lib ~/server', folder);
      expect(await coveredAmong([...code, 'lib/unused.so'], hash, folder)).toEqual(code);
    },
  );
});

describe('the hash of an image that Assay builds', () => {
  const built = (list = '') => ({ digest: crypto.randomUUID(), packageList: () => list });

  it("covers a Dockerfile's context without Assay's results, and not the digest", async () => {
    const files = { Dockerfile: '', server: '', 'out/one/run.json': '' };
    const folder = folderWith(files);
    const hash = async () => hashOfBuild(await buildOfImage({ name: 'kv', build: { context: folder } }, built()));
    expect(await coveredAmong(Object.keys(files), hash, folder)).toEqual(['Dockerfile', 'server']);
  });

  it("covers the versions of a recipe's packages and their dependencies, and no others", async () => {
    const list =
      'Package: kv\nVersion: 1\nDepends: wal (>= 0)\n\nPackage: wal\nVersion: 2\n\nPackage: tcc\nVersion: 3\n';
    const hash = async (text: string) => hashOfBuild(await buildOfImage({ packages: ['kv'] }, built(text)));
    const isCovered = async (version: string) => (await hash(list)) !== (await hash(list.replace(version, '9')));
    expect(await Promise.all(['1', '2', '3'].map(isCovered))).toEqual([true, true, false]);
  });
});
