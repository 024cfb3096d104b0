import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { Verdict } from '../../core/contracts/checker.js';
import { messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { statOf } from '../../core/reading/files.js';
import { CAMPAIGN_FILES, type CampaignRecord, campaignRecordSchema } from '../store/campaign-record.js';
import { parseRecord } from '../store/parse-record.js';
import { EXPLORATION_FILE, HUNT_FILE, type ResultsStore, RUN_RECORD_FILE, RunFolder } from '../store/results.js';
import type { RunRecord } from '../store/run-record.js';
import { storedRunSchema } from '../store/upgrade/run.js';
import { verdictForCi } from '../verdict/known.js';

/** Hunts and explorations of older versions have only these files, and no page. */
const SEARCHES = [
  { title: 'Hunt', file: HUNT_FILE },
  { title: 'Exploration', file: EXPLORATION_FILE },
] as const;

/** The fields of those files that the list shows. */
const listedHuntSchema = z.object({
  system: z.string(),
  seed: z.number(),
  startedAt: z.string(),
  finished: z.boolean(),
  wallMs: z.number(),
  verdict: campaignRecordSchema.shape.verdict,
  failures: z.array(
    z.object({
      rule: z.string(),
      smallest: z.object({ runId: z.string().optional() }).optional(),
      story: z.object({ runId: z.string() }).optional(),
    }),
  ),
  /** Ignore any other shape: in an exploration, `error` is a string. */
  error: z
    .object({ runIds: z.array(z.string()).optional() })
    .optional()
    .catch(undefined),
});

export type ListedHunt = z.infer<typeof listedHuntSchema>;

/** One folder of the results. */
export type ListEntry = { readonly id: string; readonly bytes: number; readonly changedAt: Date } & (
  | { readonly kind: 'run'; readonly run: RunRecord }
  | { readonly kind: 'campaign'; readonly campaign: CampaignRecord; readonly hasCertificate: boolean }
  | { readonly kind: 'hunt'; readonly hunt: ListedHunt; readonly title: string; readonly file: string }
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

export function recordOf(entry: Exclude<ListEntry, { kind: 'broken' }>): RunRecord | CampaignRecord | ListedHunt {
  if (entry.kind === 'run') return entry.run;
  return entry.kind === 'campaign' ? entry.campaign : entry.hunt;
}

async function readEntry(path: string, id: string): Promise<ListEntry | undefined> {
  let common = { id, bytes: 0, changedAt: new Date(0) };
  try {
    common = { id, ...measure(path) };
    if (existsSync(join(path, CAMPAIGN_FILES.json))) {
      const text = readFileSync(join(path, CAMPAIGN_FILES.json), 'utf8');
      return {
        ...common,
        kind: 'campaign',
        campaign: campaignRecordSchema.parse(parseRecord(text)),
        hasCertificate: existsSync(join(path, 'certificate.html')),
      };
    }
    const search = SEARCHES.find(({ file }) => existsSync(join(path, file)));
    if (search) {
      const text = readFileSync(join(path, search.file), 'utf8');
      return { ...common, ...search, kind: 'hunt', hunt: listedHuntSchema.parse(parseRecord(text)) };
    }
    if (existsSync(join(path, RUN_RECORD_FILE))) {
      return { ...common, kind: 'run', run: runWithoutCoverage(path) ?? (await new RunFolder(path).readRecord()) };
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
