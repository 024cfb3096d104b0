import { execSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { FileTree } from '../../../../../src/run/diagnosis/archive/file-tree.js';
import { leaveOut, type Named } from '../../../../../src/run/diagnosis/archive/left-out.js';
import { temporaryFolder } from '../../../../support/program.js';

type Files = Readonly<Record<string, string>>;

function folderWith(files: Files): string {
  const folder = realpathSync(temporaryFolder());
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

/** Packs these files of the project, or of an image. */
function pack(project: string, names: readonly string[], named: Partial<Named> = {}, image?: string) {
  const [tree, prefix] = [new FileTree(image ?? ''), image ? '/' : `${project}/`];
  for (const name of names) tree.add(prefix + name, 'read');
  const trees = new Map([[image ? 'images/1' : 'machine', tree]]);
  const result = leaveOut({ project, trees, answers: {}, options: {} }, { files: [], secrets: [], ...named });
  const packed = [...tree.entries].filter(([, { isRead }]) => isRead).map(([path]) => path.slice(prefix.length));
  return { ...result, packed };
}

const CODE: Files = {
  'server.py': 'serve()',
  start: '#!/bin/sh',
  'package.json': '{}',
  'node_modules/lib/table.dat': '1',
};
const DATA: Files = { 'conf/a.yaml': 'port: 1', 'conf/b.yaml': 'password: madeup', 'env.sh': 'A=b', notes: 'wax' };
const ALL = Object.keys({ ...CODE, ...DATA });

it('a project without git gives only its code and packages', () => {
  const project = folderWith({ ...CODE, ...DATA });
  const { packed, leftOut } = pack(project, ALL);
  expect(packed).toEqual(Object.keys(CODE));
  expect(leftOut.files).toContainEqual({
    part: 'machine',
    path: join(project, 'notes'),
    kind: 'not tracked by git',
    isNeeded: true,
  });
});

it('a tracked file or its copy comes in, unless it has a secret, but not the file behind a tracked link', () => {
  const project = folderWith({ ...DATA, 'built/a.yaml': 'port: 1' });
  symlinkSync('notes', join(project, 'link'));
  execSync('git init -q && git add conf link', { cwd: project });
  writeFileSync(join(project, 'conf/a.yaml'), 'port: 2');
  expect(pack(project, [...ALL, 'link', 'built/a.yaml']).packed).toEqual(['conf/a.yaml', 'built/a.yaml']);
});

it('a named folder comes in without its secrets, and a secret only by its own name', () => {
  const project = folderWith(DATA);
  const [conf, unknown] = [join(project, 'conf'), join(project, 'unknown')];
  expect(pack(project, ALL, { files: [conf, unknown] })).toMatchObject({
    packed: ['conf/a.yaml'],
    unmatched: { files: [unknown] },
  });
  expect(pack(project, ALL, { secrets: [conf, join(conf, 'b.yaml')] }).packed).toEqual(['conf/b.yaml']);
});

it('a checkout that git cannot read has no tracked files, and the user learns why', () => {
  const { packed, gitErrors } = pack(folderWith({ ...DATA, '.git': 'damaged' }), ALL);
  expect([packed, gitErrors]).toEqual([[], [expect.stringContaining('cannot tell which files')]]);
});

it("an image gives a package's settings only if nobody has changed them", () => {
  const md5 = createHash('md5').update('stock').digest('hex');
  const files = { 'etc/a.conf': 'stock', 'etc/b.conf': 'changed', 'app/notes': 'wax', 'app/named': 'x' };
  const image = folderWith({ ...files, 'var/lib/dpkg/status': `Conffiles:\n /etc/a.conf ${md5}\n /etc/b.conf ${md5}` });
  const { packed } = pack(folderWith({}), Object.keys(files), { files: ['/app/named'] }, image);
  expect(packed).toEqual(['etc/a.conf', 'app/named']);
});

it("a file that only lies among a system's is searched like the user's own", () => {
  const files = {
    'usr/lib/os-release': 'ID=debian',
    'usr/local/bin/entrypoint.sh': '#!/bin/sh\nexport DB_PASSWORD=madeup2abc',
    'usr/local/share/app/password.txt': 'madeup',
  };
  expect(pack(folderWith({}), Object.keys(files), {}, folderWith(files)).packed).toEqual(['usr/lib/os-release']);
});
