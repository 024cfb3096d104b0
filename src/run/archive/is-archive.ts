import { constants, gunzipSync } from 'node:zlib';
import { orUndefined } from '../../core/kernel/thrown.js';
import { isFile, readPart } from '../../core/reading/files.js';
import { PARTS } from '../../guests/archive/host.js';

/** Whether the file begins as an archive of Assay does. */
export function isArchive(file: string): boolean {
  if (!isFile(file)) return false;
  const head = orUndefined(() => gunzipSync(readPart(file, 0, 4096), { finishFlush: constants.Z_SYNC_FLUSH }));
  return head?.toString('latin1', 0, PARTS.manifest.length) === PARTS.manifest;
}

/** Whether the user means an archive by this name, which may be a damaged one. */
export function meansArchive(name: string): boolean {
  return /\.(tar\.gz|tgz)$/.test(name) || isArchive(name);
}
