import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Headers, pack } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import { FileSystem } from '../../../../src/backends/sim/files/file-system.js';
import { plainVariables } from '../../../../src/guests/hosting/env-file.js';
import { populateDisk, type RootFileSystem } from '../../../../src/guests/image/root.js';
import { unpack } from '../../../../src/guests/image/unpack.js';
import { temporaryFolder } from '../../../support/program.js';

async function unpacked(entries: readonly (Headers & { text?: string })[], folder = join(temporaryFolder(), 'root')) {
  const archive = pack();
  for (const { text = '', ...header } of entries) archive.entry(header, text);
  archive.finalize();
  return { folder, ...(await unpack(archive, folder)) };
}

it('an image keeps its times and links, and puts nothing outside its folder', async () => {
  const outside = temporaryFolder();
  const { folder } = await unpacked(
    [
      { name: 'tool', text: 'code', mode: 0o4755, mtime: new Date(5000) },
      { name: 'twin', type: 'link', linkname: 'tool' },
      { name: 'out', type: 'symlink', linkname: outside },
      { name: 'out/through-link', text: 'x' },
      { name: '../above', text: 'x' },
    ],
    join(outside, 'root'),
  );
  expect(statSync(join(folder, 'twin'))).toMatchObject({ mtimeMs: 5000, nlink: 2, mode: 0o100755 });
  expect(readFileSync(join(folder, 'tool'), 'utf8')).toBe('code');
  expect([readdirSync(outside), existsSync(join(folder, 'above'))]).toEqual([['root'], true]);
});

it("a new disk gets the image's data, the folders of its users and the first files, but keeps those of a returning member", async () => {
  const image = await unpacked([
    ...['run', 'var', 'db', 'opt'].map((name) => ({ name, type: 'directory', uid: 0 }) as const),
    { name: 'var/run', type: 'symlink', linkname: '/run' },
    { name: 'run/server', type: 'directory', uid: 999 },
    { name: 'opt/program', type: 'directory', uid: 999 },
    { name: 'opt/program/code', text: 'stays in the image' },
    { name: 'db/seed', text: 'seed' },
  ]);
  const root = { ...image, user: '999', volumes: [], files: {} } as unknown as RootFileSystem;
  const disk = new FileSystem();
  disk.putFile('/db/cluster', Buffer.from('existing'), 0);
  const files = { '/db/cluster': 'new', '/var/run/start': '#!/bin/sh' };
  populateDisk(disk, root, { image: {}, dataFolder: '/db', workingFolder: '/', files }, 0);
  expect(disk.files().map(([path, { current }]) => `${path}: ${Buffer.from(current.written)}`)).toEqual([
    '/db/cluster: existing',
    '/db/seed: seed',
    '/run/start: #!/bin/sh',
  ]);
  expect([disk.find('/run/server').kind, disk.find('/run/start').mode]).toEqual(['folder', 0o100755]);
});

describe("an image's user", () => {
  async function writable(user: string) {
    const image = await unpacked([
      ...['conf', 'group', 'roots', 'usr'].map(
        (name) =>
          ({
            name,
            type: 'directory',
            uid: name === 'conf' ? 999 : 0,
            mode: name === 'group' ? 0o775 : 0o755,
          }) as const,
      ),
      { name: 'conf/log.xml', uid: 999, text: 'own' },
      { name: 'conf/code.jar', uid: 999 },
      { name: 'group/settings', mode: 0o664 },
      { name: 'roots/settings', mode: 0o644 },
      { name: 'usr/tool', mode: 0o755 },
    ]);
    const disk = new FileSystem();
    const root = { ...image, name: 'i', user: '999', volumes: [], files: {} } as unknown as RootFileSystem;
    populateDisk(disk, root, { image: { name: 'i', user }, dataFolder: undefined, workingFolder: '/', files: {} }, 0);
    return disk
      .files()
      .map(([path]) => path)
      .sort();
  }

  it("may change its own files and its group's", async () => {
    expect(await writable('')).toEqual(['/conf/log.xml', '/group/settings']);
  });

  it("may also change root's if the adapter says that it is root", async () => {
    expect(await writable('root')).toEqual(['/conf/log.xml', '/group/settings', '/roots/settings']);
  });
});

it.each([
  ['# note\nexport A=1 B="x y"\nC=\'$z\'\n', { A: '1', B: 'x y', C: '$z' }],
  ['A=$HOME', undefined],
  ['A=1 run', undefined],
  ['A="open', undefined],
])('the variables of %j are %j without a shell', (text, variables) => {
  expect(plainVariables(text)).toEqual(variables);
});
