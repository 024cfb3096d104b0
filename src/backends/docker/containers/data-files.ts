import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import { extract } from 'tar-stream';
import type { DataFile } from '../../../core/contracts/server-logs.js';

/** Whether a file name matches the pattern, in which `*` stands for any characters. */
export function matchesFileName(pattern: string, name: string): boolean {
  const parts = pattern.split('*').map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`, 's').test(name);
}

/** Whether one of these absolute patterns matches the path. */
export function matchesAnyPath(patterns: readonly string[], path: string): boolean {
  return patterns.some((each) => posix.dirname(each) === posix.dirname(path) && matchesFileName(each, path));
}

/**
 * The files of a folder whose names match, sorted by path. Zeros at a file's end are left out.
 *
 * @param archive the folder as the engine packs it: names begin with the folder's own name
 */
export function dataFilesOf(archive: Readable, folder: string, pattern: string): Promise<DataFile[]> {
  return new Promise((resolve, reject) => {
    const files: DataFile[] = [];
    const entries = extract();
    entries.on('entry', ({ name, type }, entry, next) => {
      const path = posix.join(posix.dirname(folder), name);
      const isWanted =
        type === 'file' && posix.dirname(path) === folder && matchesFileName(pattern, posix.basename(path));
      const pieces: Uint8Array[] = [];
      let zeros = 0;
      entry.on('data', (piece: Buffer) => {
        if (!isWanted) return;
        const end = isBlank(piece) ? 0 : piece.findLastIndex((byte) => byte !== 0) + 1;
        if (end > 0) {
          pieces.push(new Uint8Array(zeros), piece.subarray(0, end));
          zeros = 0;
        }
        zeros += piece.length - end;
      });
      entry.on('end', () => {
        if (isWanted) files.push({ path, bytes: Buffer.concat(pieces) });
        next();
      });
    });
    entries.on('finish', () => resolve(files.sort((left, right) => (left.path < right.path ? -1 : 1))));
    entries.on('error', reject);
    archive.on('error', reject);
    archive.pipe(entries);
  });
}

/**
 * Whether the buffer is all zeros. A server may preallocate 64 MB for its log, and a JavaScript loop over that would
 * take a second.
 */
function isBlank(piece: Buffer): boolean {
  return piece[0] === 0 && piece.subarray(1).equals(piece.subarray(0, -1));
}
