import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { z } from 'zod';
import { AssayError } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { CAMPAIGN_FILES, type CampaignRecord } from './campaign-record.js';
import { readRecordFile } from './parse-record.js';
import { EXPLORATION_FILE, HUNT_FILE, type ResultsStore, type RunFolder } from './results.js';
import { storedCampaignSchema } from './upgrade/campaign.js';
import { storedExplorationSchema, storedHuntSchema } from './upgrade/searches.js';

/**
 * Opens a campaign by its id, a unique prefix of its id, its folder, or `latest`.
 *
 * @param command `latest` is the newest campaign that this command made, if there is one
 * @throws AssayError `not-found`, with names of existing campaigns, or `bad-file`
 */
export async function openCampaign(
  store: ResultsStore,
  name: string,
  command?: 'certify' | 'prove-fix',
): Promise<{ readonly folder: RunFolder; readonly record: CampaignRecord }> {
  const kind = { noun: 'campaign', file: CAMPAIGN_FILES.json, command: 'certify' };
  const latest =
    name === 'latest' ? store.named('', kind).findLast((id) => id.startsWith(`-${command}-`, 15)) : undefined;
  const folder = store.open(latest ?? name, kind);
  return { folder, record: readCampaign(folder.file(CAMPAIGN_FILES.json)) };
}

/**
 * Reads the campaign with this id. Returns undefined if it is missing or unreadable, so that a damaged old campaign
 * cannot abort a new one.
 */
export function campaignIn(store: ResultsStore, id: string): CampaignRecord | undefined {
  return tryOrUndefined(() => readCampaign(join(store.path, id, CAMPAIGN_FILES.json)));
}

/** The files that may hold a campaign's record, the present one first. */
const SCHEMAS: Readonly<Record<string, z.ZodType<CampaignRecord>>> = {
  [CAMPAIGN_FILES.json]: storedCampaignSchema,
  [HUNT_FILE]: storedHuntSchema,
  [EXPLORATION_FILE]: storedExplorationSchema,
};

export const CAMPAIGN_RECORD_FILES: readonly string[] = Object.keys(SCHEMAS);

/** The path of the campaign's record in this folder, if it has one. */
export function campaignFileIn(folder: string): string | undefined {
  return CAMPAIGN_RECORD_FILES.map((name) => join(folder, name)).find(existsSync);
}

/** @throws AssayError `bad-file` */
export function readCampaign(file: string): CampaignRecord {
  const words = { what: 'the record of a campaign', wayOut: '`assay serve` lists all campaigns.' };
  return readRecordFile(file, SCHEMAS[basename(file)] ?? storedCampaignSchema, { kind: 'campaign', ...words });
}

/**
 * The error for a campaign that cannot be resumed, because another command made it or it has no plan.
 */
export function cannotResume(
  { id, system, profile, command, search, proof, plan }: CampaignRecord,
  by: string,
): AssayError {
  if (!search && !proof && !plan)
    return new AssayError(
      'unsupported',
      `${id} cannot be resumed: it has no record of its planned runs`,
      `Repeat it: ${command}`,
    );
  const other = search ? `${profile} ${system}` : plan ? 'certify' : profile;
  return new AssayError(
    'unsupported',
    `${id} was not made by \`assay ${by}\``,
    `Continue it: npx --no assay ${other} --resume ${id}`,
  );
}
