import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Verdict } from '../../core/contracts/checker.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { messageOf } from '../../core/kernel/errors.js';
import { isFile } from '../../core/reading/files.js';
import { casesLackingFor } from '../../results/properties/cases.js';
import { isRenderedFrom } from '../../results/report/rendered-from.js';
import { CAMPAIGN_FILES, type CampaignRecord } from '../../results/store/campaign-record.js';
import { LCOV_FILE } from '../../results/store/function-coverage.js';
import { KNOWN_FAILURES_FILE, knownFailuresText } from '../../results/store/known-failures.js';
import { readCampaign } from '../../results/store/open-campaign.js';
import { REPORT_FILE } from '../../results/store/results.js';
import { withoutNpxDownload } from '../../results/store/upgrade/values.js';
import { suggestedKnownEntries } from '../../results/verdict/known.js';
import { CERTIFICATE_PAGES, comparePage } from './certificate-pages.js';
import type { VerificationFindings } from './findings.js';
import { factsAsIssued } from './format-1/facts.js';
import type { StoredCertificate } from './format-1/schema.js';
import { filesIn, hashFiles } from './run-files.js';
import { CERTIFICATE_FILES, type CertifiedFolder, type CertifiedRun } from './schema.js';

/** Compares the certificate's pages in `folder` with the certificate. */
export function checkPages(certificate: StoredCertificate, folder: string, remarks: VerificationFindings): void {
  const same: string[] = [];
  for (const name of Object.keys(CERTIFICATE_PAGES).filter((each) => isFile(join(folder, each)))) {
    const comparison = comparePage(certificate, name, readFileSync(join(folder, name)));
    if (comparison === 'same') same.push(name);
    else if (comparison === 'changed') remarks.changes.push(`${name} is not the page of this certificate.`);
    else
      remarks.uncovered.push(
        `${name} has the same text as the certificate. ${NO_HASH} its layout, which could hide or add words.`,
      );
  }
  if (same.length > 0) remarks.proved.push(unchanged(same));
}

const NO_HASH = 'An earlier version of Assay issued the certificate, so it has no hash of';

/**
 * Compares the files of the campaign in `folder`, and of the runs next to it, with the certificate.
 *
 * @returns the runs whose evidence is as it was certified
 */
export async function checkFiles(
  certificate: StoredCertificate,
  folder: string,
  remarks: VerificationFindings,
): Promise<CertifiedRun[]> {
  const files = new ResultFiles(dirname(folder), remarks);
  await files.checkCampaign(certificate, folder);
  if (isFile(join(folder, CAMPAIGN_FILES.json))) compareWithRecord(certificate, folder, remarks);
  const whole: CertifiedRun[] = [];
  for (const run of certificate.runs) if (await files.checkRun(run)) whole.push(run);
  for (const run of [...(certificate.replaced ?? []), ...(certificate.examples ?? [])]) await files.checkRun(run);
  files.sumUp();
  return whole;
}

/** Files from which the checkers reach a verdict. */
const IS_EVIDENCE = /^(run|history|trace|nodes)\b/;

class ResultFiles {
  private unchangedRuns = 0;
  private readonly absentRuns: string[] = [];
  private readonly reports = { same: 0, deleted: 0, withoutHash: 0 };
  private readonly withoutHash: string[] = [];
  private readonly added: string[] = [];

  constructor(
    private readonly results: string,
    private readonly remarks: VerificationFindings,
  ) {}

  async checkCampaign({ files, pages = {} }: StoredCertificate, folder: string): Promise<void> {
    const names: readonly string[] = [...Object.values(CAMPAIGN_FILES), LCOV_FILE];
    const found = await hashFiles(folder, names);
    const same: string[] = [];
    for (const name of names.filter((each) => found[each] !== undefined)) {
      if (found[name] === files[name]) same.push(name);
      else if (files[name] === undefined && name !== CAMPAIGN_FILES.json) this.withoutHash.push(name);
      else this.remarks.changes.push(`${name} is not the file that was certified.`);
    }
    if (same.length > 0) this.remarks.proved.push(unchanged(same));
    const certified = new Set([CAMPAIGN_FILES.json, ...Object.keys(files), ...Object.keys(pages)]);
    for (const name of [...certified].filter((each) => !isFile(join(folder, each)))) {
      this.remarks.unchecked.push(`${name} is not next to the certificate.`);
    }
    // Without the campaign's record, the certificate may have been copied into any folder, so do not report the other
    // files there.
    if (found[CAMPAIGN_FILES.json] === undefined) return;
    const known = new Set([...names, ...Object.values(CERTIFICATE_FILES)]);
    this.added.push(...filesIn(folder).filter((name) => !known.has(name) && !isUneditedOffer(folder, name)));
  }

  /** @returns whether the run's evidence is as it was certified */
  async checkRun({ id, files, report }: CertifiedFolder): Promise<boolean> {
    if (basename(id) !== id || /^\.{0,2}$/.test(id)) {
      this.remarks.changes.push(`"${id}" is not the id of a run.`);
      return false;
    }
    const folder = join(this.results, id);
    const paths = filesIn(folder);
    if (paths.length === 0 || Object.keys(files).length === 0) {
      this.absentRuns.push(id);
      return false;
    }
    const found = await hashFiles(folder, paths);
    const changes = Object.entries(files).flatMap(([path, hash]) => {
      if (found[path] === undefined) return [`${id}/${path} was deleted.`];
      return found[path] === hash ? [] : [`${id}/${path} was changed.`];
    });
    for (const path of paths.filter((each) => !Object.hasOwn(files, each) && each !== REPORT_FILE)) {
      // An added evidence file counts as a change, unless it is a half-written `.tmp` file left by a killed harness.
      if (IS_EVIDENCE.test(path) && !path.endsWith('.tmp')) changes.push(`${id}/${path} was added.`);
      else this.added.push(`${id}/${path}`);
    }
    this.remarks.changes.push(...changes);
    if (changes.length > 0) return false;
    this.unchangedRuns++;
    await this.checkReport(id, report, found[REPORT_FILE]);
    return true;
  }

  /**
   * Checks a run's report. It must match the certified hash, or be what `assay report` renders from the certified
   * files.
   */
  private async checkReport(id: string, certified: string | undefined, found: string | undefined): Promise<void> {
    if (found === undefined) this.reports.deleted += certified === undefined ? 0 : 1;
    else if (certified === undefined) this.reports.withoutHash++;
    else if (found === certified || (await isRenderedFrom(join(this.results, id)))) this.reports.same++;
    else {
      this.remarks.changes.push(
        `${id}/${REPORT_FILE} was changed. \`assay report ${id}\` writes it again from the certified files.`,
      );
    }
  }

  sumUp(): void {
    const { absentRuns, unchangedRuns, reports, added } = this;
    const { unchecked, uncovered, leftOut, proved } = this.remarks;
    if (absentRuns.length > 0) {
      unchecked.push(
        `The results of ${count(absentRuns.length, 'run')} are not next to the campaign's folder, beginning with ${absentRuns[0]}. Their verdicts cannot be checked.`,
      );
    }
    if (unchangedRuns > 0) proved.push(`The stored files of ${count(unchangedRuns, 'run')} are unchanged.`);
    if (reports.same > 0) proved.push(`${count(reports.same, 'report shows', 'reports show')} what was certified.`);
    const withoutHash = [
      ...this.withoutHash,
      ...(reports.withoutHash > 0 ? [`the ${REPORT_FILE} of ${count(reports.withoutHash, 'run')}`] : []),
    ];
    if (withoutHash.length > 0)
      uncovered.push(`${NO_HASH} ${enumerated(withoutHash)}. Anyone could have changed these files.`);
    if (reports.deleted > 0) {
      leftOut.push(
        `${count(reports.deleted, 'report was', 'reports were')} deleted. \`assay report RUN\` writes a report again.`,
      );
    }
    if (added.length > 0) {
      const named =
        added.length > MAX_NAMES ? [...added.slice(0, MAX_NAMES), `${added.length - MAX_NAMES} more`] : added;
      uncovered.push(`The certificate does not cover what was added to its folders: ${enumerated(named)}.`);
    }
  }
}

/** Whether the file is the list for `--known` that the campaign wrote itself. Its text follows from the campaign's record. */
function isUneditedOffer(folder: string, name: string): boolean {
  if (name !== KNOWN_FAILURES_FILE) return false;
  try {
    const offered = suggestedKnownEntries(readCampaign(join(folder, CAMPAIGN_FILES.json)));
    return readFileSync(join(folder, name), 'utf8') === knownFailuresText(offered);
  } catch {
    // `compareWithRecord` reports a record that cannot be read.
    return false;
  }
}

/** How many added files a sentence names at most. */
const MAX_NAMES = 5;

function unchanged(names: readonly string[]): string {
  return `${enumerated(names)} ${names.length === 1 ? 'is' : 'are'} unchanged.`;
}

/** Compares the certificate with the campaign's record, value by value. */
function compareWithRecord(certificate: StoredCertificate, folder: string, { changes }: VerificationFindings): void {
  let campaign: CampaignRecord;
  try {
    campaign = readCampaign(join(folder, CAMPAIGN_FILES.json));
  } catch (error) {
    changes.push(`${messageOf(error)}.`);
    return;
  }
  const { facts, properties = [] } = factsAsIssued(certificate, campaign, join(folder, CAMPAIGN_FILES.json));
  for (const name of Object.keys(facts) as (keyof typeof facts)[]) {
    const [certified, recorded] = [certificate[name], facts[name]].map(textOf);
    if (certified === recorded) continue;
    changes.push(
      `${name}: the certificate has ${short(certified)}, but ${CAMPAIGN_FILES.json} has ${short(recorded)}.`,
    );
  }
  const { profile = campaign.profile, failures = [] } = certificate;
  if (profile !== campaign.profile)
    changes.push(`profile: the certificate has ${short(profile)}, but ${CAMPAIGN_FILES.json} has ${campaign.profile}.`);
  // Another version may group the runs differently, so only each failure's example is compared.
  for (const { runId, headline, isKnown = false } of failures) {
    const run = campaign.runs.find((each) => each.runId === runId && each.verdict === 'invalid');
    if (!run || textOf(run.headline) !== textOf(headline) || Boolean(run.isKnown) !== isKnown)
      changes.push(`failures: the certificate and ${CAMPAIGN_FILES.json} differ on ${short(runId)}.`);
  }
  // Only the counts are compared, because another version may word a row differently.
  const names = [...(certificate.properties ?? []), ...properties.filter(({ runs }) => runs.broken)];
  for (const name of new Set(names.map((each) => each.name))) {
    const row = certificate.properties?.find((each) => each.name === name);
    const { runs = {}, evidence = {} } = properties.find((each) => each.name === name) ?? {};
    const isTrue = runs.broken
      ? row?.status === 'broken'
      : row?.status !== 'holds' || (runs.held && !runs.undecided && !casesLackingFor(name, campaign));
    if (!isTrue || !isDeepStrictEqual([row?.runs, row?.evidence], [runs, evidence]))
      changes.push(`properties: the certificate and ${CAMPAIGN_FILES.json} differ on ${name}.`);
  }
  const verdicts = (runs: readonly { title: string; verdict: Verdict }[]) =>
    runs.map(({ title, verdict }) => `${title}: ${verdict}`);
  const recorded = new Set(verdicts(campaign.runs));
  const certified = new Set(verdicts(certificate.runs));
  for (const run of certified) {
    if (!recorded.has(run)) changes.push(`The certificate has "${run}", but ${CAMPAIGN_FILES.json} does not.`);
  }
  // Compare in the other direction too. A run that the certificate omits would otherwise escape all checks.
  for (const run of recorded) {
    if (!certified.has(run)) changes.push(`${CAMPAIGN_FILES.json} has "${run}", but the certificate does not.`);
  }
}

/** The record's commands were upgraded when it was read. */
function textOf(value: unknown): string | undefined {
  return value === undefined ? undefined : withoutNpxDownload(JSON.stringify(value));
}

function short(text = 'nothing'): string {
  return text.length > 80 ? `${text.slice(0, 80)}…` : text;
}
