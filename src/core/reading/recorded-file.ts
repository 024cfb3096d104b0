import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

// Not in results.ts: importing that loads schemas which a history of another tool does not need.
export const RUN_RECORD_FILE = 'run.json';
export const HISTORY_FILE = 'history.ndjson';
export const TRACE_FILE = 'trace.ndjson';

/** Suffix of a compressed file. gzip, because `zcat`, `zgrep` and every supported version of Node read it. */
export const COMPRESSED = '.gz';

/**
 * Where a recorded file is: at `path` while the run is going on, and at `path` with the suffix `.gz` afterwards. If there
 * is neither, `path` itself, so that the reader names it in its error.
 */
export function recordedFile(path: string): string {
  // If the harness was killed while it replaced one by the other, both exist, and both are complete.
  return !existsSync(path) && existsSync(path + COMPRESSED) ? path + COMPRESSED : path;
}

/** Where a run's file `name` is, if the target is a run's folder or that file beside the run's record. */
export function fileOfRun(target: string, name: string): string | undefined {
  const file = recordedFile(isFolder(target) ? join(target, name) : target);
  return basename(file).startsWith(name) && existsSync(join(dirname(file), RUN_RECORD_FILE)) ? file : undefined;
}

export function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}
