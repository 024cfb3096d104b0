import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isFolder } from './files.js';

// The file with a run's record. It is defined here, not in results.ts, so that reading another tool's history does not
// load that file's schemas.
export const RUN_RECORD_FILE = 'run.json';
export const HISTORY_FILE = 'history.ndjson';
export const TRACE_FILE = 'trace.ndjson';

/** Suffix of a compressed file. gzip, because `zcat`, `zgrep` and every supported version of Node read it. */
export const COMPRESSED_SUFFIX = '.gz';

/**
 * Locates a recorded file: it is at `path` during the run, and at `path` plus `.gz` afterwards. If neither exists,
 * returns `path`, so that the reader's error names it.
 */
export function recordedFile(path: string): string {
  // Prefer the plain file. Both exist if the harness was killed while it replaced one by the other, and both are then
  // complete.
  return !existsSync(path) && existsSync(path + COMPRESSED_SUFFIX) ? path + COMPRESSED_SUFFIX : path;
}

/** Locates a run's file `name`. `target` is the run's folder, or that file itself if the run's record is beside it. */
export function fileOfRun(target: string, name: string): string | undefined {
  const file = recordedFile(isFolder(target) ? join(target, name) : target);
  return basename(file).startsWith(name) && existsSync(join(dirname(file), RUN_RECORD_FILE)) ? file : undefined;
}
