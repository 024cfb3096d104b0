import { readFileSync } from 'node:fs';
import { judgedRuns, sumCounts } from '../../../results/report/campaign/sum-counts.js';
import { type CampaignRecord, campaignRecordSchema } from '../../../results/store/campaign-record.js';
import { parseRecord } from '../../../results/store/parse-record.js';
import { byVerdict, countRuns, tallyRowOf } from '../../../results/verdict/tally.js';
import { certificateFactsOf } from '../describe-campaign.js';
import type { StoredCertificate } from './schema.js';

/** The fields that a certificate repeats, and that the upgrade of the campaign's record adds or changes. */
const changedSchema = campaignRecordSchema.pick({ tally: true, caveats: true, properties: true }).partial();

/**
 * The facts and the counts of properties that the issuer of this certificate took from the campaign's record.
 *
 * @param file from which `campaign` was read
 */
export function factsAsIssued(certificate: StoredCertificate, campaign: CampaignRecord, file: string) {
  const facts = certificateFactsOf(campaign);
  if (certificate.format !== 1) return { facts, properties: campaign.properties };
  const { tally, caveats, properties } = changedSchema.parse(parseRecord(readFileSync(file, 'utf8')));
  // The first certificates counted only the listed runs.
  const counted = tally ?? campaign.runs.map((run) => tallyRowOf(run, 'required'));
  const hasBackends = certificate.backends !== undefined;
  const sums = sumCounts(hasBackends ? judgedRuns(campaign) : campaign.runs);
  const { operations, acknowledged, acknowledgedUnderFaults, faults } = sums;
  const totals = { runs: countRuns(counted), ...byVerdict(counted), operations, acknowledged, acknowledgedUnderFaults };
  const backends = hasBackends ? facts.backends : undefined;
  return { facts: { ...facts, totals, tally: tally && facts.tally, backends, faults, excused: caveats }, properties };
}
