import { cpSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { buildSupervisor } from '../../src/guests/linux/build.js';
import { temporaryFolder } from './program.js';

/** A folder for `TMPDIR`, in which Assay's cache has only the supervisor: it would take seconds to compile again. */
export async function emptyCache(folder = temporaryFolder()): Promise<string> {
  const built = dirname((await buildSupervisor()).supervisor);
  cpSync(built, join(folder, relative(tmpdir(), built)), { recursive: true });
  return folder;
}
