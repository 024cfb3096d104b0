import { cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { type ResultsStore, RUN_RECORD_FILE } from './results.js';

/**
 * Copies a run from another results folder. Does nothing if that folder lacks the run, or if the store has it already.
 */
export function copyRun(results: string, runId: string, store: ResultsStore): void {
  // Guard against path traversal, because the record may come from another machine.
  if (basename(runId) !== runId) throw new AssayError('bad-file', `"${runId}" in ${results} is not the id of a run`);
  const from = join(results, runId);
  const to = join(store.path, runId);
  if (from === to || !existsSync(join(from, RUN_RECORD_FILE))) return;
  if (!existsSync(to)) {
    // Copy to a temporary name and rename at the end, so that an interrupted copy is not mistaken for the run.
    const aside = `${to}.tmp`;
    store.prepare();
    rmSync(aside, { recursive: true, force: true });
    cpSync(from, aside, { recursive: true });
    renameSync(aside, to);
  }
  const record = (folder: string) => readFileSync(join(folder, RUN_RECORD_FILE), 'utf8');
  if (record(from) !== record(to)) {
    throw new AssayError(
      'bad-argument',
      `${to} already holds a different run than ${from}`,
      'Name an empty folder with --results.',
    );
  }
}
