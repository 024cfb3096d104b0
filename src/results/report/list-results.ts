import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Verdict } from '../../core/contracts/checker.js';
import { messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { statOf } from '../../core/reading/files.js';
import { CAMPAIGN_FILES, type CampaignRecord } from '../store/campaign-record.js';
import { campaignFileIn, readCampaign } from '../store/open-campaign.js';
import { parseRecord } from '../store/parse-record.js';
import { type ResultsStore, RUN_RECORD_FILE, readRun } from '../store/results.js';
import type { RunRecord } from '../store/run-record.js';
import { storedRunSchema } from '../store/upgrade/run.js';
import { verdictForCi } from '../verdict/known.js';

/** One folder of the results. */
export type ListEntry = { readonly id: string; readonly bytes: number; readonly changedAt: Date } & (
  | { readonly kind: 'run'; readonly run: RunRecord }
  /** `files` are the names of those in its folder. */
  | { readonly kind: 'campaign'; readonly campaign: CampaignRecord; readonly files: readonly string[] }
  /** A folder whose record cannot be read, and why. */
  | { readonly kind: 'broken'; readonly reason: string }
);

/**
 * All runs, campaigns and hunts, newest first. Folders without a readable record are listed as broken, empty ones not at all.
 */
export async function listResults(store: ResultsStore): Promise<ListEntry[]> {
  const entries: ListEntry[] = [];
  // Read sequentially: there may be thousands of folders, and a process cannot open that many files at once.
  for (const id of store.names()) {
    const entry = await readEntry(join(store.path, id), id);
    if (entry) entries.push(entry);
  }
  return entries.sort((a, b) => startedAt(b).localeCompare(startedAt(a)) || b.id.localeCompare(a.id));
}

/** ISO time at which the run or campaign started. For a broken folder, the time of its last change. */
export function startedAt(entry: ListEntry): string {
  return entry.kind === 'broken' ? entry.changedAt.toISOString() : recordOf(entry).startedAt;
}

export function verdictOf(entry: ListEntry): Verdict {
  return entry.kind === 'broken' ? 'unknown' : verdictForCi(recordOf(entry));
}

export function recordOf(entry: Exclude<ListEntry, { kind: 'broken' }>): RunRecord | CampaignRecord {
  return entry.kind === 'run' ? entry.run : entry.campaign;
}

async function readEntry(path: string, id: string): Promise<ListEntry | undefined> {
  let common = { id, bytes: 0, changedAt: new Date(0) };
  try {
    common = { id, ...measure(path) };
    const file = campaignFileIn(path);
    if (file) return { ...common, kind: 'campaign', campaign: readCampaign(file), files: readdirSync(path) };
    if (existsSync(join(path, RUN_RECORD_FILE))) {
      return { ...common, kind: 'run', run: runWithoutCoverage(path) ?? readRun(path) };
    }
    if (common.bytes === 0) return undefined;
    return {
      ...common,
      kind: 'broken',
      reason: `the folder has neither ${RUN_RECORD_FILE} nor ${CAMPAIGN_FILES.json}`,
    };
  } catch (error) {
    return { ...common, kind: 'broken', reason: firstLine(messageOf(error)) };
  }
}

/**
 * A run's record without the coverage of its checks. That is most of the record, and the list does not show it.
 * Undefined if the record is damaged.
 */
function runWithoutCoverage(path: string): RunRecord | undefined {
  return tryOrUndefined(() => {
    const record = parseRecord(readFileSync(join(path, RUN_RECORD_FILE), 'utf8')) as RunRecord;
    return storedRunSchema.parse({ ...record, checks: record.checks.map(({ coverage: _, ...check }) => check) });
  });
}

/** Total size of the folder's own files, without the nodes' logs in its sub-folder. */
function measure(path: string): { bytes: number; changedAt: Date } {
  let bytes = 0;
  for (const file of readdirSync(path, { withFileTypes: true })) {
    // A run in progress renames its files.
    if (file.isFile()) bytes += statOf(join(path, file.name))?.size ?? 0;
  }
  return { bytes, changedAt: statSync(path).mtime };
}

function firstLine(text: string): string {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.length > 1 ? `${lines[0]} …` : text;
}
