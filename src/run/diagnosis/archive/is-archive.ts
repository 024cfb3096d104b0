import { constants, gunzipSync } from 'node:zlib';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { archiveKind } from '../../../core/reading/decompress.js';
import { isFile, readPart } from '../../../core/reading/files.js';
import { ARCHIVE_PARTS } from '../../../guests/archive/host.js';

/** Whether the file begins as an archive of Assay does. */
export function isArchive(file: string): boolean {
  if (!isFile(file)) return false;
  const head = firstBytesOf(file);
  return beginsWithManifest(tryOrUndefined(() => gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH })) ?? head);
}

export function beginsWithManifest(tar: Uint8Array): boolean {
  return (
    archiveKind(tar) === 'tar' &&
    Buffer.from(tar.subarray(0, ARCHIVE_PARTS.manifest.length)).toString() === ARCHIVE_PARTS.manifest
  );
}

/** Whether the user means an archive by this name, which may be a damaged one. */
export function meansArchive(name: string): boolean {
  if (/\.(tar(\.(gz|xz|zst|bz2))?|tgz|zip)$/.test(name) || isArchive(name)) return true;
  return isFile(name) && archiveKind(firstBytesOf(name)) !== undefined;
}

function firstBytesOf(file: string): Buffer {
  return tryOrUndefined(() => readPart(file, 0, 4096)) ?? Buffer.alloc(0);
}
