import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it, vi } from 'vitest';
import { cacheFolder } from '../../../../src/core/modules/cache-folder.js';
import { listImages } from '../../../../src/guests/image/cache.js';
import { temporaryFolder } from '../../../support/program.js';

/** The folder of images in a new cache, with these empty folders. */
function cacheWith(...names: string[]): string {
  vi.stubEnv('TMPDIR', temporaryFolder());
  const folder = join(cacheFolder(), 'images');
  for (const name of names) mkdirSync(join(folder, name), { recursive: true });
  return folder;
}

const names = () => listImages().map(({ name }) => name);

describe.skipIf(process.platform !== 'linux')('the list of unpacked images', () => {
  it('leaves out one that another process removes meanwhile', async () => {
    const cwd = cacheWith('a', 'b');
    // The list waits at this pipe until the other process has removed the next folder.
    execaSync('mkfifo', ['a/settings.json'], { cwd });
    const other = execa('sh', ['-c', `{ rmdir b; echo '{"name":"first"}'; } >a/settings.json`], { cwd });
    expect(names()).toEqual(['first']);
    await other;
  });

  it('has one whose settings are not yet written', () => {
    writeFileSync(join(cacheWith('draft'), 'draft/settings.json'), '');
    expect(names()).toEqual(['draft']);
  });

  it('lets two processes remove the same', () => {
    const folder = cacheWith('a', 'b');
    const listed = listImages();
    rmSync(join(folder, 'a'), { recursive: true });
    for (const { remove } of listed) remove();
    expect(names()).toEqual([]);
  });
});
