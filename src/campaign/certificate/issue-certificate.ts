import type { KeyObject } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { propertiesOfCampaign } from '../../results/properties/table.js';
import { hasCertificate } from '../../results/report/campaign/kind.js';
import { CAMPAIGN_FILES, type CampaignRecord } from '../../results/store/campaign-record.js';
import { FORMATS } from '../../results/store/formats.js';
import { LCOV_FILE } from '../../results/store/function-coverage.js';
import { REPORT_FILE, RUN_RECORD_FILE, RunFolder } from '../../results/store/results.js';
import { reportedRunsOf } from '../../results/verdict/reported-runs.js';
import { describeReleaseAdvice } from '../../results/words/describe-result.js';
import { nameWithOptions } from '../../results/words/describe-run.js';
import { changedOptionsOf } from '../../results/words/describe-system.js';
import { CERTIFICATE_PAGES, hashPages } from './certificate-pages.js';
import {
  caveatsOfCampaign,
  certificateFactsOf,
  certifiedFailuresOf,
  summarySentenceOf,
  VERDICT_DISCLAIMERS,
} from './describe-campaign.js';
import { filesIn, hashFiles } from './run-files.js';
import { CERTIFICATE_FILES, type Certificate, type CertificateContent, type CertifiedFolder } from './schema.js';
import { certificateText, seal } from './seal.js';

/** The facts of a run that say nothing about what was tested on what. */
const NO_VERSIONS = ['notTested', 'notUsed', 'refused', 'replayDoubt', 'systemCalls'];

/**
 * Writes the certificate of a finished certification into its folder, as JSON, HTML and text. For any other campaign,
 * it writes none and deletes an existing one.
 *
 * @param results folder that holds the runs
 * @param privateKey Ed25519 key that signs it; without one, the certificate is not signed
 */
export async function issueCertificate(
  folder: RunFolder,
  campaign: CampaignRecord,
  results: string,
  privateKey?: KeyObject,
): Promise<Certificate | undefined> {
  if (!hasCertificate(campaign)) {
    for (const file of Object.values(CERTIFICATE_FILES)) folder.remove(file);
    return undefined;
  }
  const versions = new Map<string, Set<string>>();
  const runs: Certificate['runs'] = [];
  for (const { runId, title, seed, verdict, reproduced } of campaign.runs) {
    const run = new RunFolder(join(results, runId));
    // The run's folder may be missing: the shards of a merged campaign can be kept without their runs.
    const record = existsSync(run.file(RUN_RECORD_FILE)) ? await run.readRecord() : undefined;
    for (const [fact, value] of Object.entries(record?.facts ?? {})) {
      if (!NO_VERSIONS.includes(fact)) versions.set(fact, (versions.get(fact) ?? new Set()).add(value));
    }
    const hashes = await hashRun(run.path);
    runs.push({ id: runId, title, seed, verdict, reproduced, events: record?.streamHash, ...hashes });
  }
  const { system, verdict, ...facts } = certificateFactsOf(campaign);
  const replaced: NonNullable<Certificate['replaced']> = [];
  const examples: typeof replaced = [];
  for (const { runId: id, ...told } of reportedRunsOf(campaign)) {
    if (runs.some((run) => run.id === id)) continue;
    const list = campaign.replaced?.some(({ runId }) => runId === id) ? replaced : examples;
    list.push({ id, ...told, ...(await hashRun(join(results, id))) });
  }
  const caveats = caveatsOfCampaign(campaign);
  const properties = propertiesOfCampaign(campaign);
  const content: CertificateContent = {
    format: FORMATS.certificate,
    system,
    verdict,
    statement: summarySentenceOf(campaign),
    meaning: VERDICT_DISCLAIMERS[verdict],
    profile: campaign.profile,
    failures: certifiedFailuresOf(campaign),
    ...(campaign.properties && {
      subject: nameWithOptions(system, changedOptionsOf(campaign)),
      advice: describeReleaseAdvice(campaign, properties),
      properties,
    }),
    ...(caveats.length > 0 && { caveats }),
    ...facts,
    versions: Object.fromEntries([...versions].map(([fact, values]) => [fact, [...values]])),
    runs,
    ...(replaced.length > 0 && { replaced }),
    ...(examples.length > 0 && { examples }),
    files: await hashFiles(folder.path, [...Object.values(CAMPAIGN_FILES), LCOV_FILE]),
  };
  const certificate = seal({ ...content, pages: hashPages(seal(content, privateKey)) }, privateKey);
  folder.write(CERTIFICATE_FILES.json, certificateText(certificate));
  for (const [name, render] of Object.entries(CERTIFICATE_PAGES)) folder.write(name, render(certificate));
  return certificate;
}

/** Hashes the files of a run, except the half-written `.tmp` files that a killed harness leaves behind. */
async function hashRun(folder: string): Promise<Omit<CertifiedFolder, 'id'>> {
  const paths = filesIn(folder).filter((path) => !path.endsWith('.tmp'));
  const { [REPORT_FILE]: report, ...files } = await hashFiles(folder, paths);
  return { files, report };
}
