import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXIT } from '../../../src/cli/exit-codes.js';
import { renderCampaignHtml } from '../../../src/results/report/campaign-html.js';
import { listResults } from '../../../src/results/report/list-results.js';
import { readCampaign } from '../../../src/results/store/open-campaign.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { measureProgram } from '../measure-program.js';
import { schedulesIn } from './old-results.js';

export interface Findings {
  /** One entry for each run, campaign, schedule file, folder of bugs and archive. */
  readonly results: { readonly name: string; readonly problem: string | undefined }[];
  /** `attempts` counts the stored timing as 1, and is undefined if the failure never showed. */
  readonly schedules: { readonly name: string; readonly attempts: number | undefined; readonly output: string }[];
}

/** Lets the working tree open and replay what a project has stored. It works on a copy, since a migration writes. */
export async function examine(project: string): Promise<Findings> {
  const copy = mkdtempSync(join(tmpdir(), 'assay-stored-'));
  try {
    cpSync(project, copy, { recursive: true, verbatimSymlinks: true });
    const findings: Findings = { results: [], schedules: [] };
    const failedRuns = await openResults(copy, findings);
    const files = schedulesIn(join(copy, 'results')).map((file) => `results/${file}`);
    // Before there were schedules, a failure was kept as its run.
    for (const name of files.length > 0 ? files : failedRuns) await replay(name, copy, findings);
    if (existsSync(join(copy, 'bugs'))) await replayBugs(copy, findings);
    if (existsSync(join(copy, 'bug.tar.gz'))) await replay('bug.tar.gz', copy, findings, '--trust');
    return findings;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** Reads each record, verifies a certificate with its runs, and reports other runs. Returns the runs that failed. */
async function openResults(folder: string, { results }: Findings): Promise<string[]> {
  const entries = await listResults(new ResultsStore(join(folder, 'results')));
  const isCertified = entries.some((entry) => entry.kind === 'campaign' && entry.files.includes('certificate.json'));
  for (const entry of entries) {
    let problem = entry.kind === 'broken' ? entry.reason : undefined;
    if (entry.kind === 'run' && !isCertified) problem = await problemOfReport(entry.run, folder);
    if (entry.kind === 'campaign') {
      renderCampaignHtml(entry.campaign);
      if (entry.files.includes('certificate.json')) problem = await problemOfCertificate(entry.id, folder);
    }
    results.push({ name: entry.id, problem });
  }
  return entries.flatMap((entry) =>
    entry.kind === 'run' && entry.run.verdict === 'invalid' ? `results/${entry.id}` : [],
  );
}

async function problemOfReport({ id, verdict }: RunRecord, folder: string): Promise<string | undefined> {
  const { exitCode, output } = await measureProgram(['report', id], folder);
  return exitCode === EXIT[verdict] ? undefined : `its report exits with ${exitCode}: ${output}`;
}

/** The exit code would not do, because it is 2 for each certificate that a budget has cut short. */
async function problemOfCertificate(id: string, folder: string): Promise<string | undefined> {
  const { output } = await measureProgram(['verify', id, '--json'], folder);
  return /"intact": ?"valid"/.test(output) ? undefined : `it is not verified: ${output}`;
}

async function replay(name: string, folder: string, findings: Findings, ...flags: string[]): Promise<void> {
  const { exitCode, output } = await measureProgram(['replay', name, '--results', 'replays', ...flags], folder);
  // Another violation also exits with 1.
  const asStored = exitCode === EXIT.invalid && !output.includes('did not lead to');
  const nearby = /(?:\(attempt (\d+) of \d+\)|function or lock), the failure is still there/.exec(output);
  const attempts = asStored ? 1 : nearby ? 1 + Number(nearby[1] ?? 1) : undefined;
  findings.schedules.push({ name, attempts, output });
  const isAnswered = attempts !== undefined || exitCode === EXIT.invalid || exitCode === EXIT.unknown;
  findings.results.push({ name, problem: isAnswered ? undefined : `its replay exits with ${exitCode}: ${output}` });
}

async function replayBugs(folder: string, findings: Findings): Promise<void> {
  const { exitCode, output } = await measureProgram(['replay', 'bugs', '--results', 'replays'], folder);
  const isAnswered = exitCode === EXIT.invalid || exitCode === EXIT.unknown;
  findings.results.push({
    name: 'bugs',
    problem: isAnswered ? undefined : `its replay exits with ${exitCode}: ${output}`,
  });
  if (!isAnswered) return;
  for (const { file, conclusion, tries } of readCampaign(join(folder, 'replays/latest/campaign.json')).bugs?.replays ??
    [])
    findings.schedules.push({ name: `bugs/${file}`, attempts: conclusion === 'occurs' ? tries : undefined, output });
}
