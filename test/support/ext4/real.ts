import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { compileC } from '../linux-guests.js';
import { type FileCall, lineOf } from './sequences.js';

/**
 * Plays the sequences on a new image of ext4, and returns the state that each recovers to. Each gets a power cut of its
 * own, because the syncs of one would commit the journal for all. It needs root and a loop device.
 */
export async function realStates(sequences: readonly (readonly FileCall[])[]): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-ext4-'));
  let device: string | undefined;
  try {
    const [player, image] = [await compileC('file-calls.c', folder), join(folder, 'image')];
    await execa('mkfs.ext4', ['-q', '-T', 'default', '-m', '0', '-E', 'lazy_itable_init=0', image, '32M']);
    device = (await execa('losetup', ['--find', '--show', image])).stdout;
    const input = sequences.flatMap((calls) => [...calls.map(lineOf), 'cut']).join('\n');
    const { stdout } = await execa(player, [device, folder], { input });
    return stdout.split('\n').map((line) => line.trim());
  } finally {
    if (device) await execa('losetup', ['--detach', device]);
    rmSync(folder, { recursive: true, force: true });
  }
}
