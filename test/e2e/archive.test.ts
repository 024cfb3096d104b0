import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { type Headers, pack } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import { buildFolder } from '../support/native.js';
import { quickAssay } from '../support/quick-assay.js';
import { zipOf } from '../support/zip.js';

describe('an archive', () => {
  const folder = buildFolder();
  const victim = join(folder, 'victim');
  const link: Headers = { name: 'machine/link', type: 'symlink', linkname: folder };

  async function archiveOf(fields: object, entries: readonly Headers[]): Promise<Buffer> {
    const tar = pack();
    const manifest = {
      format: 1,
      assay: '0',
      system: 'raft',
      project: '/p',
      workingFolder: '/p',
      bytes: 4,
      unread: {},
      answers: {},
    };
    tar.entry({ name: 'assay-archive.json' }, JSON.stringify({ ...manifest, ...fields }));
    for (const name of ['run', 'machine', 'machine/p']) tar.entry({ name, type: 'directory' });
    for (const entry of entries) tar.entry(entry, entry.type ? '' : 'text');
    tar.finalize();
    return gzipSync(await buffer(tar));
  }

  it.each<[string, object, Headers[]]>([
    ['leads out of its folder', {}, [{ name: `../../../../..${victim}` }]],
    ['leads out of its folder', { unread: { 'machine/link/victim': 1 } }, [link, { name: 'machine/link/victim' }]],
    ['leads out of its folder', { workingFolder: '/link' }, [link]],
    ['is a link', {}, [{ name: 'hard', type: 'link', linkname: victim }]],
    ['that its manifest declares', {}, [{ name: 'one' }, { name: 'two' }]],
    ['no valid size', {}, [{ name: 'less', type: 'directory', pax: { size: '-9' } } as Headers]],
    ['the limit is 4096.0 MiB', { bytes: 2 ** 33 }, []],
    ['has programs for s390', { architecture: 's390' }, []],
    ['Upgrade Assay', { format: 3 }, []],
  ])('is refused with "%s" (%#)', async (message, fields, entries) => {
    writeFileSync(victim, 'untouched');
    writeFileSync(join(folder, 'bad.tgz'), await archiveOf(fields, entries));
    expect((await quickAssay(folder, ['replay', 'bad.tgz', '--trust'])).stderr).toContain(message);
    expect(readFileSync(victim, 'utf8')).toBe('untouched');
  });

  it.each([0, 60, -12])('that is cut at byte %i is named as damaged', async (end) => {
    writeFileSync(join(folder, 'cut.tgz'), (await archiveOf({}, [])).subarray(0, end));
    const { exitCode, stderr } = await quickAssay(folder, ['replay', 'cut.tgz', '--trust']);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('cut.tgz is not an intact Assay archive')]);
  });

  it.each<[string, (packed: Buffer) => Buffer]>([
    ['a zip with several archives: a.tgz and b.tgz', (packed) => zipOf({ 'a.tgz': packed, 'b.tgz': packed })],
    ['a zip with no archive', () => zipOf({ 'notes.txt': '' })],
    ['a zip with the unpacked files', () => zipOf({ 'assay-archive.json': '{}' })],
    ['not an intact Assay archive', (packed) => zipOf({ 'a.tgz': packed }).subarray(0, 80)],
    ['its end is missing', (packed) => gunzipSync(packed).subarray(0, -1024)],
  ])('that was downloaded is refused with "%s"', async (message, download) => {
    writeFileSync(join(folder, 'download'), download(await archiveOf({}, [])));
    const { exitCode, stderr } = await quickAssay(folder, ['replay', 'download', '--trust']);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining(message)]);
  });
});
