import {
  closeSync,
  existsSync,
  fdatasyncSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import type { Logger } from '../log.js';

/**
 * Suffix of a file's companion (`wal.synced`). The companion holds the length up to which the file survives a power
 * failure.
 */
export const SYNCED_SUFFIX = '.synced';
/** Content of the companion while a file is being replaced: the whole file survives, old or new. */
export const WHOLE_FILE_SYNCED = 'whole';
/** Suffix of an unfinished replacement. */
export const TEMPORARY_SUFFIX = '.tmp';
/** Name of the file that requests a simulated power failure at boot. */
export const POWER_LOSS_FILE = 'power-loss.json';

const markerSchema = z.strictObject({ tornBytes: z.number().int().nonnegative() });

/**
 * Applies a simulated power failure at boot. A killed process loses none of its writes, because the kernel has them. To
 * simulate a power failure, kill the process and write `power-loss.json` with `{"tornBytes": k}` to its folder. At the
 * next boot each file is cut to its synced length plus up to `k` of the following bytes, as if only these had reached
 * the disk.
 *
 * @throws AssayError `bad-file` if the request does not contain `tornBytes`
 */
export function applyPowerLoss(folder: string, log: Logger): void {
  const markerPath = join(folder, POWER_LOSS_FILE);
  if (!existsSync(markerPath)) return;
  const { tornBytes } = readMarker(markerPath);
  for (const name of readdirSync(folder)) {
    if (name.endsWith(TEMPORARY_SUFFIX)) rmSync(join(folder, name));
    if (!name.endsWith(SYNCED_SUFFIX)) continue;
    const file = name.slice(0, -SYNCED_SUFFIX.length);
    const path = join(folder, file);
    if (!existsSync(path)) continue;
    const size = statSync(path).size;
    const synced = readSyncedLength(join(folder, name), size);
    const kept = Math.min(size, synced + tornBytes);
    if (kept < size) truncateDurably(path, kept);
    log('warn', `power failure: ${file} lost ${size - kept} of ${size - synced} bytes not synced`, {
      file,
      syncedBytes: synced,
      tornBytes: kept - synced,
      lostBytes: size - kept,
    });
  }
  // Remove the marker last: if the process is killed before this line, the next boot repeats the cut, with the same
  // result.
  rmSync(markerPath);
}

/** Reads the synced length of a file of `size` bytes. Without a companion nothing was ever synced. */
export function readSyncedLength(companionPath: string, size: number): number {
  if (!existsSync(companionPath)) return 0;
  const text = readFileSync(companionPath, 'utf8').trim();
  return text === WHOLE_FILE_SYNCED ? size : Math.min(size, Number(text));
}

/** Truncates a file, durably. */
export function truncateDurably(path: string, length: number): void {
  const descriptor = openSync(path, 'r+');
  try {
    ftruncateSync(descriptor, length);
    fdatasyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function readMarker(path: string): z.output<typeof markerSchema> {
  try {
    return markerSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch (error) {
    throw new AssayError(
      'bad-file',
      `${path} does not contain the number of torn bytes: ${messageOf(error)}`,
      'Write {"tornBytes": 0}, or remove the file.',
      { cause: error },
    );
  }
}
