import { createReadStream, createWriteStream } from 'node:fs';
import { posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { AssayError } from '../../../core/kernel/errors.js';
import { ARCHIVE_PARTS } from '../../../guests/archive/host.js';
import type { FileTree } from './file-tree.js';
import { ARCHIVE_LIMITS, type Manifest, showSize } from './manifest.js';

/** A file whose content is in an archive. */
export interface PackedFile {
  /** Its tree: one of `ARCHIVE_PARTS`, or `images/DIGEST`. */
  readonly part: string;
  readonly path: string;
  readonly bytes: number;
}

/** @param trees by their folders in the archive */
export async function writeArchive(
  file: string,
  trees: ReadonlyMap<string, FileTree>,
  about: Omit<Manifest, 'bytes' | 'unread'>,
): Promise<PackedFile[]> {
  const all = [...trees].flatMap(([part, { root, entries }]) =>
    [...entries].map(([path, entry]) => ({ ...entry, part, path, name: posix.join(part, path), source: root + path })),
  );
  const packed = all
    .filter(({ isRead }) => isRead)
    .map(({ part, path, status }) => ({ part, path, bytes: status.size }));
  const bytes = packed.reduce((sum, each) => sum + each.bytes, 0);
  if (bytes > ARCHIVE_LIMITS.bytes || all.length >= ARCHIVE_LIMITS.entries) {
    const what = `the run uses ${showSize(bytes)} in ${all.length} files, and an archive holds at most ${showSize(ARCHIVE_LIMITS.bytes)} in ${ARCHIVE_LIMITS.entries} files`;
    throw new AssayError('unsupported', what, 'Keep the schedule and the build instead of an archive.');
  }
  const unread = all.filter(({ status, isRead }) => status.isFile() && !isRead && status.size > 0);
  const manifest: Manifest = {
    ...about,
    bytes,
    unread: Object.fromEntries(unread.map(({ name, status }) => [name, status.size])),
  };

  const archive = pack();
  const fill = async (): Promise<void> => {
    archive.entry({ name: ARCHIVE_PARTS.manifest }, JSON.stringify(manifest));
    archive.entry({ name: ARCHIVE_PARTS.images, type: 'directory' });
    for (const { name, source, status, target, isRead } of all) {
      // `status.mtime` is rounded, perhaps into the next second.
      const header = { name, mode: status.mode & 0o777, mtime: new Date(Math.floor(status.mtimeMs)) };
      if (target !== undefined) archive.entry({ ...header, type: 'symlink', linkname: target });
      else if (status.isDirectory()) archive.entry({ ...header, type: 'directory' });
      else if (!isRead) archive.entry(header, '');
      else await pipeline(createReadStream(source), archive.entry({ ...header, size: status.size }));
    }
    archive.finalize();
  };
  await Promise.all([pipeline(archive, createGzip({ level: 3 }), createWriteStream(file)), fill()]);
  return packed;
}
