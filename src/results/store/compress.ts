import { createReadStream, createWriteStream, renameSync, rmSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { COMPRESSED_SUFFIX } from '../../core/reading/recorded-file.js';

const CHUNK = 1024 * 1024;

/**
 * Compresses a recorded file into a temporary one beside it, on another thread. The original stays readable until the
 * returned function replaces it. Never rejects: if the disk is full, the original simply stays.
 */
export async function compress(path: string): Promise<() => void> {
  const aside = `${path}${COMPRESSED_SUFFIX}.tmp`;
  try {
    await pipeline(
      createReadStream(path, { highWaterMark: CHUNK }),
      createGzip({ level: 6, memLevel: 9, chunkSize: CHUNK }),
      createWriteStream(aside),
    );
  } catch {
    rmSync(aside, { recursive: true, force: true });
    return () => {};
  }
  return () => {
    renameSync(aside, path + COMPRESSED_SUFFIX);
    rmSync(path);
  };
}
