import { createHash } from 'node:crypto';
import { createReadStream, lstatSync, realpathSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { AssayError } from '../../../core/kernel/errors.js';
import {
  ARCHIVE_PARTS,
  hostAccess,
  localPathOf,
  OPENED_ARCHIVE_VARIABLE,
  withOriginalPaths,
} from '../../../guests/archive/host.js';
import { cachedImage, cacheImage, markUsed } from '../../../guests/image/cache.js';
import { unpack } from '../../../guests/image/unpack.js';
import { folderContains, withFolderMoved } from '../../../guests/linux/project.js';
import { workingSupervisor } from '../../../guests/linux/supervisor.js';
import { RunFolder } from '../../../results/store/results.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { bytesOfArchive } from './archive-bytes.js';
import { ARCHIVE_LIMITS, damagedArchiveError, type Manifest, showSize, UNTRACKED } from './manifest.js';
import { type SuppliedFiles, suppliedFiles } from './supplied.js';

export interface OpenedArchive {
  /** The run that was packed. */
  readonly run: RunFolder;
  /** The options with the archive's files in place of those of the project that was packed. */
  relocated<Options extends RunOptions>(options: Options): Options;
}

export interface Opening {
  /** The digest that the archive had when a stored run was played from it. */
  readonly expected?: string | undefined;
  /** The folder with the files that were left out of it. */
  readonly secrets?: string | undefined;
}

/**
 * Unpacks an archive into the cache, and makes it stand in for this machine for the rest of the process. The working folder
 * becomes that of the archive. None of its code has run when this returns.
 *
 * @throws AssayError `bad-file` if it is damaged or too large; `unsupported` if this machine cannot run its programs;
 * and as `suppliedFiles` does
 */
export async function openArchive(
  file: string,
  manifest: Manifest,
  { expected, secrets }: Opening = {},
): Promise<OpenedArchive> {
  const { architecture, bytes, project, workingFolder } = manifest;
  if (bytes > ARCHIVE_LIMITS.bytes)
    throw damagedArchiveError(
      file,
      `it unpacks to ${showSize(bytes)}, and the limit is ${showSize(ARCHIVE_LIMITS.bytes)}`,
    );
  if (architecture !== undefined && architecture !== process.arch) {
    const wayOut = `Extract the run, and replay its schedule with a build for this machine: tar -xf ${file} ${ARCHIVE_PARTS.run}`;
    throw new AssayError(
      'unsupported',
      `${file} has programs for ${architecture}, and this machine is ${process.arch}`,
      wayOut,
    );
  }
  const supplied = suppliedFiles(file, manifest, secrets);
  // If Assay must start again in a container, it unpacks there.
  if (architecture !== undefined) await workingSupervisor();
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  const digest = hash.digest('hex').slice(0, 24);
  if ((expected ?? digest) !== digest)
    throw new AssayError(
      'bad-file',
      `${file} has been replaced: it is no longer the archive that this run came from`,
      'Pass the archive to `assay replay`, instead of this run.',
    );
  const folder = await unpacked(file, digest, manifest, supplied);
  process.env[OPENED_ARCHIVE_VARIABLE] = folder;
  hostAccess.opened = { archive: realpathSync(file), archiveDigest: digest };
  process.chdir(localPathOf(workingFolder));
  const leftOut = new Map(manifest.leftOut?.files.map(({ part, path, kind }) => [part + path, kind]));
  // A program would read zeros from a file that the archive lacks, and be blamed for what follows.
  const requireContent = (root: string, path: string, isOnDisk: boolean): void => {
    const name = (root ? root + path : localPathOf(path)).slice(folder.length + 1);
    const kind = leftOut.get(name);
    if (!Object.hasOwn(manifest.unread, name) || supplied.has(name) || (isOnDisk && !kind)) return;
    const [why, wayOut] = kind
      ? [
          kind === UNTRACKED ? 'git did not track it' : 'it looks like a secret',
          'Put it into a folder, and pass --secrets FOLDER.',
        ]
      : ['the packed run did not open it', 'Run this command in the original project, not on the archive.'];
    throw new AssayError('unsupported', `a program has opened ${path}, which the archive lacks because ${why}`, wayOut);
  };
  hostAccess.observer = {
    onUse: (root, path, use) => void (use === 'read' && requireContent(root, path, false)),
    onDiskRead: (root, path) => requireContent(root, path, true),
  };
  const moved = (value: unknown) =>
    typeof value === 'string' ? withFolderMoved(withOriginalPaths(value), project, localPathOf(project)) : value;
  return {
    run: new RunFolder(join(folder, ARCHIVE_PARTS.run)),
    relocated: (options) => ({
      ...options,
      systemOptions: Object.fromEntries(
        Object.entries(options.systemOptions).map(([name, value]) => [name, moved(value)]),
      ),
    }),
  };
}

/** It is kept as images are, so `assay clean` removes it. Other secrets give another copy. */
async function unpacked(file: string, ofArchive: string, manifest: Manifest, supplied: SuppliedFiles): Promise<string> {
  const hash = createHash('sha256').update(ofArchive);
  for (const [name, content] of supplied) hash.update(`${name}\0${content.length}\0`).update(content);
  const digest = supplied.size === 0 ? ofArchive : hash.digest('hex').slice(0, ofArchive.length);
  const fill = async (root: string) => {
    await unpackInto(root, file, manifest, supplied).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOSPC' && error.code !== 'EDQUOT') throw damagedArchiveError(file, error);
      const wayOut = 'Free some space, or set TMPDIR to another disk.';
      throw new AssayError('no-space', `the disk is full: ${file} unpacks to ${showSize(manifest.bytes)}`, wayOut);
    });
    return { name: `the archive ${file}`, digest };
  };
  const cached = cachedImage(digest) ?? (await cacheImage(digest, fill));
  markUsed(cached);
  return realpathSync(cached.root);
}

/** A tar ends with this many zeros. */
const END_BYTES = 1024;

async function unpackInto(root: string, file: string, manifest: Manifest, supplied: SuppliedFiles): Promise<void> {
  let [bytes, entries] = [0, 0];
  const plain = new PassThrough();
  const unpacking = unpack(plain, root, ({ name, type, size = 0 }) => {
    if (!Number.isSafeInteger(size) || size < 0) throw new Error(`its entry ${name} has no valid size`);
    if (entries++ > 0) bytes += size;
    if (bytes > manifest.bytes)
      throw new Error(`it holds more than the ${showSize(manifest.bytes)} that its manifest declares`);
    if (entries > ARCHIVE_LIMITS.entries + 1) throw new Error(`it has more than ${ARCHIVE_LIMITS.entries} entries`);
    if (/^\/|(^|\/)\.\.(\/|$)/.test(name)) throw new Error(`its entry ${name} leads out of its folder`);
    if (!['file', 'directory', 'symlink'].includes(type ?? '')) throw new Error(`its entry ${name} is a ${type}`);
  });
  let ending = Buffer.alloc(0);
  plain.on('data', (piece: Buffer) => {
    ending = Buffer.concat([ending, piece.subarray(-END_BYTES)]).subarray(-END_BYTES);
  });
  await Promise.all([unpacking, pipeline(bytesOfArchive(file), plain)]);
  // Without gzip's checksum, only this shows that a file was cut between two entries.
  if (!ending.equals(Buffer.alloc(END_BYTES))) throw new Error('its end is missing');
  const top = realpathSync(root);
  const inside = (name: string): string => {
    const path = resolve(top, name);
    if (!folderContains(top, path) || realpathSync.native(path) !== path)
      throw new Error(`${name} leads out of its folder`);
    return path;
  };
  for (const name of [ARCHIVE_PARTS.run, ARCHIVE_PARTS.machine + manifest.workingFolder]) inside(name);
  for (const [name, size] of Object.entries(manifest.unread)) {
    const path = inside(name);
    const { mtime } = lstatSync(path);
    const content = supplied.get(name);
    if (content) writeFileSync(path, content);
    // A hole takes no room.
    else truncateSync(path, size);
    utimesSync(path, mtime, mtime);
  }
}
