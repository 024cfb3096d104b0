import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { CAMPAIGN_FILES, type CampaignRecord, campaignRecordSchema } from './campaign-record.js';
import { parseRecord } from './parse-record.js';
import type { ResultsStore, RunFolder } from './results.js';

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

/** @throws AssayError `bad-file` */
export function readCampaign(file: string): CampaignRecord {
  try {
    return campaignRecordSchema.parse(parseRecord(readFileSync(file, 'utf8')));
  } catch (error) {
    throw new AssayError(
      'bad-file',
      `${file} is not the record of a campaign: ${messageOf(error)}`,
      '`assay serve` lists all campaigns.',
      { cause: error },
    );
  }
}

/**
 * The error for a campaign that cannot be resumed, because another command made it or an older version stored no plan.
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
