import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { CAMPAIGN_RECORD_FILES } from './open-campaign.js';
import { parseRecord } from './parse-record.js';
import { HISTORY_FILE, REPORT_FILE, type ResultsStore, RUN_RECORD_FILE } from './results.js';

/** A run, or a campaign or hunt with its runs, in the results folder. */
export interface StoredResult {
  readonly id: string;
  readonly bytes: number;
  /** The Unix time of the last change, in milliseconds. */
  readonly changedMs: number;
  /** Runs that belong to a campaign or hunt. */
  readonly runs: readonly string[];
  readonly finished: boolean;
}

export interface RetentionPolicy {
  /** Number of newest results to keep. A campaign or hunt counts as one, together with its runs. */
  readonly newest?: number;
  /** Results that changed after this Unix time, in milliseconds, are kept. */
  readonly sinceMs?: number;
}

/** An unfinished result that changed this recently may still be in progress. */
const IN_PROGRESS_MS = 60 * 60 * 1000;

/**
 * The results to delete, oldest first. Keeps the target of `latest`, and results that may still be in progress. A
 * campaign or hunt is kept or deleted together with its runs. Other folders are never deleted.
 */
export function resultsToDelete(store: ResultsStore, keep: RetentionPolicy, nowMs: number): StoredResult[] {
  const results = store.names().flatMap((id) => resultIn(store, id) ?? []);
  const partOf = new Set(results.flatMap(({ runs }) => runs));
  const alone = results.filter(({ id }) => !partOf.has(id));
  const latest = store.latest();
  const kept = new Set(
    [
      ...(keep.newest === undefined ? [] : alone.slice(Math.max(0, alone.length - keep.newest))),
      ...results.filter(
        (result) =>
          result.id === latest ||
          (keep.sinceMs !== undefined && result.changedMs >= keep.sinceMs) ||
          mayBeInProgress(result, nowMs),
      ),
    ].map(({ id }) => id),
  );
  for (const { id, runs } of results) {
    const whole = [id, ...runs];
    if (whole.some((each) => kept.has(each))) for (const each of whole) kept.add(each);
  }
  return results.filter(({ id }) => !kept.has(id));
}

/**
 * Deletes a run, or a campaign or hunt together with the runs that no other result needs. Returns the deleted ids.
 *
 * @throws AssayError `not-found` if `id` is not a result of Assay; `bad-argument` if it may still be in progress, or if
 * it is part of a campaign or hunt
 */
export function deleteWithRuns(store: ResultsStore, id: string, nowMs: number): string[] {
  const results = store.names().flatMap((each) => resultIn(store, each) ?? []);
  const chosen = results.find((each) => each.id === id);
  if (!chosen) {
    throw new AssayError(
      'not-found',
      `Assay wrote no run or campaign named ${id}`,
      'If the folder exists, delete it yourself.',
    );
  }
  const ownerOf = (runId: string) => results.find((each) => each !== chosen && each.runs.includes(runId));
  const owner = ownerOf(id);
  if (owner)
    throw new AssayError('bad-argument', `${id} is a part of ${owner.id}`, 'Delete that campaign, with all its runs.');
  // Delete the campaign after its runs, so that an interrupted deletion can be repeated.
  const whole = [
    ...results.filter((each) => each !== chosen && chosen.runs.includes(each.id) && !ownerOf(each.id)),
    chosen,
  ];
  const busy = whole.find((each) => mayBeInProgress(each, nowMs));
  if (busy) {
    throw new AssayError(
      'bad-argument',
      `${busy.id} may still be running`,
      'Wait until it ends. If it was stopped, try again in an hour or delete its folder yourself.',
    );
  }
  for (const each of whole) deleteResult(store, each.id);
  return whole.map((each) => each.id);
}

function mayBeInProgress({ finished, changedMs }: StoredResult, nowMs: number): boolean {
  return !finished && changedMs > nowMs - IN_PROGRESS_MS;
}

/** The files that mark a folder as a result: the records of campaigns, and that of a run. */
const RECORDS = [...CAMPAIGN_RECORD_FILES, RUN_RECORD_FILE];

/** Deletes a result. Its record goes last, so that an interrupted deletion can be repeated. */
export function deleteResult(store: ResultsStore, id: string): void {
  const folder = join(store.path, id);
  for (const name of readdirSync(folder)) {
    if (!RECORDS.includes(name)) rmSync(join(folder, name), { recursive: true });
  }
  rmSync(folder, { recursive: true });
  if (store.latest() === id) store.relinkLatest();
}

function resultIn(store: ResultsStore, id: string): StoredResult | undefined {
  const folder = join(store.path, id);
  const read = (name: string) =>
    tryOrUndefined<AnyRecord>(() => parseRecord(readFileSync(join(folder, name), 'utf8')) as AnyRecord);
  const record = RECORDS.map(read).find((found) => found !== undefined);
  // Require the record's id to match the folder's name. This excludes foreign files with the same name, and copies that
  // the user has renamed.
  if (typeof record?.format !== 'number' || record.id !== id) return undefined;
  return {
    id,
    ...measure(folder),
    runs: [...new Set(runIdsIn(record))],
    finished: record.finished === true && !isBeingReported(folder),
  };
}

/** The runs that a record names anywhere. This needs no schema, so a record of any format keeps its runs, even if it is damaged. */
function runIdsIn(value: unknown, key = ''): string[] {
  if (typeof value === 'string') return key === 'runId' || key === 'runIds' ? [value] : [];
  return Object.entries(value ?? {}).flatMap(([name, each]) => runIdsIn(each, Array.isArray(value) ? key : name));
}

/**
 * Whether a run is still writing its report or compressing its events. It does both after its verdict, through
 * temporary files.
 */
function isBeingReported(folder: string): boolean {
  const names = readdirSync(folder);
  return names.some((name) => name.endsWith('.tmp')) || (names.includes(HISTORY_FILE) && !names.includes(REPORT_FILE));
}

interface AnyRecord {
  readonly format?: unknown;
  readonly id?: unknown;
  readonly finished?: unknown;
}

function measure(folder: string): { bytes: number; changedMs: number } {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  // Skip files that vanish meanwhile, because a run in progress renames its files.
  const stats = files.flatMap(
    ({ parentPath, name }) => statSync(join(parentPath, name), { throwIfNoEntry: false }) ?? [],
  );
  return {
    bytes: stats.reduce((sum, { size }) => sum + size, 0),
    changedMs: stats.reduce((latest, { mtimeMs }) => Math.max(latest, mtimeMs), 0),
  };
}
