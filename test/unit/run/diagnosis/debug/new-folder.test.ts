import { mkdirSync, readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { FileContent } from '../../../../../src/backends/sim/files/bytes.js';
import type { CopiedEntry } from '../../../../../src/run/diagnosis/debug/files/disk-snapshot.js';
import { fillNewFolder, writeTree } from '../../../../../src/run/diagnosis/debug/files/new-folder.js';
import { temporaryFolder } from '../../../../support/program.js';

function file(path: string): CopiedEntry {
  const content = new FileContent();
  content.write(0, Buffer.from('ab'));
  return { kind: 'file', path, inode: 2, mode: 0o100000, size: 4, content, unsynced: [], writes: [], syncedSize: 4 };
}

describe("the folder for the nodes' files", () => {
  it.each(['new/below', 'empty'])('may be %s', (name) => {
    const above = temporaryFolder();
    mkdirSync(join(above, 'empty'));
    fillNewFolder(join(above, name), (hidden) => writeTree(hidden, [file('/log')]));
    expect(readdirSync(join(above, name))).toEqual(['log']);
    expect(readFileSync(join(above, name, 'log'), 'latin1')).toBe('ab\0\0');
  });

  it.each(['.', 'mine', 'dangling'])('is refused if %s is in use', (name) => {
    const above = temporaryFolder();
    writeFileSync(join(above, 'mine'), 'text');
    symlinkSync('nothing', join(above, 'dangling'));
    expect(() => fillNewFolder(join(above, name), () => {})).toThrow('--files would overwrite');
    expect(readdirSync(above)).toEqual(['dangling', 'mine']);
  });

  it('does not exist after a write has failed', () => {
    const above = temporaryFolder();
    const twice = (hidden: string) => writeTree(hidden, [file('/log'), file('/log')]);
    expect(() => fillNewFolder(join(above, 'new/below'), twice)).toThrow('--files cannot write');
    expect(readdirSync(above)).toEqual([]);
  });

  it.each([
    ['/etc/hosts', '../etc/hosts'],
    ['../../../../log', '../log'],
    ['/data', '.'],
  ])("turns a link to %s into one that stays among the node's files", (target, inside) => {
    const root = temporaryFolder();
    writeTree(root, [
      { kind: 'folder', path: '/data' },
      { kind: 'link', path: '/data/link', target },
    ]);
    expect(readlinkSync(join(root, 'data/link'))).toBe(inside);
  });
});
