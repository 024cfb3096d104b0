import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { dataFilesOf, matchesFileName } from '../../../../../src/backends/docker/containers/data-files.js';
import { packTar } from '../../../../../src/backends/docker/containers/tar.js';

describe('data files', () => {
  it('are those of the folder whose names match, sorted, without the zeros at their end', async () => {
    const padded = Buffer.concat([Buffer.from('a\0\0b'), Buffer.alloc(200_000)]);
    const archive = packTar([
      { name: 'wal/', content: '' },
      { name: 'wal/2.wal', content: padded },
      { name: 'wal/1.wal', content: '' },
      { name: 'wal/0.tmp', content: 'no' },
      { name: 'wal/old/3.wal', content: 'no' },
    ]);
    const files = await dataFilesOf(
      Readable.from([archive.subarray(0, 700), archive.subarray(700)]),
      '/data/wal',
      '*.wal',
    );
    expect(files.map(({ path, bytes }) => [path, Buffer.from(bytes).toString('latin1')])).toEqual([
      ['/data/wal/1.wal', ''],
      ['/data/wal/2.wal', 'a\0\0b'],
    ]);
  });

  it('have names in which only * is special', () => {
    expect(matchesFileName('*.wal', 'x.wal')).toBe(true);
    expect(matchesFileName('*.wal', 'xwal')).toBe(false);
    expect(matchesFileName('a*[1].*', 'abc[1].x')).toBe(true);
    expect(matchesFileName('log', 'log2')).toBe(false);
  });
});
