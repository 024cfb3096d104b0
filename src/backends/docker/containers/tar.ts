import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { extract, pack } from 'tar-stream';

/** One file or folder of a tar archive. */
export interface TarFile {
  /** The name of a folder ends with a slash. */
  readonly name: string;
  readonly content: string | Uint8Array;
  /** The target, if it is a symbolic link. */
  readonly link?: string;
  /** Id of the owning user and group. Default: 0. */
  readonly owner?: number;
  /** Permissions. Default: 0644. */
  readonly mode?: number;
}

/** Packs small files into a tar archive, the engine's format for image builds and for files in containers. */
export function packTar(files: readonly TarFile[]): Buffer {
  const archive = pack();
  for (const { name, content, owner = 0, mode = 0o644, link } of files) {
    const type = link !== undefined ? 'symlink' : name.endsWith('/') ? 'directory' : 'file';
    // With a fixed time, the same files give the same archive.
    archive.entry(
      { name, type, uid: owner, gid: owner, mode, mtime: new Date(0), linkname: link },
      Buffer.from(content),
    );
  }
  archive.finalize();
  return archive.read();
}

/**
 * The content of the first regular file of an archive, in pieces: it may be far larger than memory. The archive is read to its
 * end, so that its connection can be reused.
 *
 * @throws Error if the archive is damaged or ends within an entry
 */
export async function* firstFileOfTar(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const content = new PassThrough();
  const entries = extract();
  let isFound = false;
  entries.on('entry', ({ type }, entry, next) => {
    entry.on('end', next);
    if (type === 'file' && !isFound) entry.pipe(content, { end: false });
    else entry.resume();
    isFound ||= type === 'file';
  });
  pipeline(archive, entries).then(
    () => content.end(),
    (error) => content.destroy(error),
  );
  try {
    yield* content;
  } finally {
    entries.destroy();
  }
}
