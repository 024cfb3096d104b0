import { join } from 'node:path';
import { messageOf } from '../../core/kernel/errors.js';
import { isFile } from '../../core/reading/files.js';
import { renderHtml } from '../../results/report/run-html.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { campaignIn } from '../../results/store/open-campaign.js';
import { REPORT_FILE, type ResultsStore, type RunFolder } from '../../results/store/results.js';
import { UNUSUAL_FILE, type UnusualFindings } from '../../results/store/unusual.js';
import { readUnusual } from '../../results/store/unusual-file.js';
import { causesOf } from '../../results/verdict/causes.js';
import {
  type FailureId,
  failureOf,
  findingOf,
  firstFailureOf,
  nameOf,
  sameFailure,
} from '../../results/verdict/failure.js';
import { provenAtUs } from '../../results/verdict/findings.js';
import { byCause } from '../../results/verdict/occurrences.js';
import { CERTIFICATE_FILES } from '../certificate/schema.js';
import { compareWithValidRuns } from './compare.js';
import { readEventsToViolation } from './stored-signs.js';

/** Later failures are mostly consequences of these. */
const MOST_FAILURES = 8;

/** Adds what is unusual to the campaign's failures, and to the runs that show them. It changes `record`. */
export async function explainFailures(
  record: CampaignRecord,
  store: ResultsStore,
  signal?: AbortSignal,
): Promise<void> {
  if (!record.signs) return;
  const ofSearch = byCause(record).map(({ failure }) => ({
    owner: failure,
    failure: failureOf(failure),
    runId: (failure.story ?? failure.smallest)?.runId,
  }));
  const listed = causesOf(record.runs.filter(({ isKnown }) => !isKnown)).flatMap(({ shortest: owner }) =>
    owner.failure ? { owner, failure: owner.failure, runId: owner.runId } : [],
  );
  // After Ctrl-C, writing the page of each run again would take too long.
  for (const { owner, failure, runId } of [...ofSearch, ...listed].slice(0, signal?.aborted ? 1 : MOST_FAILURES)) {
    // Shards may be merged without their runs.
    if (runId === undefined || !store.names().includes(runId)) continue;
    try {
      const unusual = await explainRun(store.open(runId), failure, record);
      if (unusual) owner.unusual = unusual;
      else delete owner.unusual;
    } catch (error) {
      record.leftOut.push(`how runs with ${nameOf(failure)} differ from valid runs (${messageOf(error)})`);
    }
  }
}

/** Compares a run that was shrunk from another with the same valid runs, if the campaign of those is still there. */
export async function explainShrunk(
  shrunk: RunFolder,
  origin: RunFolder,
  failure: FailureId,
  store: ResultsStore,
): Promise<void> {
  const id = readUnusual(origin)?.campaign;
  const campaign = id === undefined ? undefined : campaignIn(store, id);
  if (campaign) await explainRun(shrunk, failure, campaign);
}

async function explainRun(
  folder: RunFolder,
  failure: FailureId,
  campaign: CampaignRecord,
): Promise<UnusualFindings | undefined> {
  const { signs, search, plan, failures = [] } = campaign;
  const run = await folder.readRecord();
  const anomaly = findingOf(run.checks, failure)?.anomaly;
  if (!signs || !anomaly) return undefined;
  const chosen = (search ?? plan?.options)?.systemOptions ?? {};
  const unusual = compareWithValidRuns(
    {
      failure,
      events: await readEventsToViolation(folder, run, provenAtUs(anomaly)),
      drawn: Object.fromEntries(Object.entries(run.options.systemOptions).filter(([name]) => !(name in chosen))),
      kept: failures.find((each) => sameFailure(each, failure))?.keptOptions ?? [],
    },
    signs,
  );
  // A run may show several failures, but its page tells only one.
  const isTold = sameFailure(failure, run.options.schedule?.shows ?? firstFailureOf(run));
  if (!unusual || !isTold || isCertifiedByAnother(folder, campaign)) return unusual;
  folder.write(UNUSUAL_FILE, `${JSON.stringify({ campaign: campaign.id, ...unusual }, null, 2)}\n`);
  folder.write(REPORT_FILE, await renderHtml(folder.path));
  return unusual;
}

/** Shards may be merged twice into one folder. The certificate of the first merge has the hashes of the run's files. */
function isCertifiedByAnother(folder: RunFolder, { id }: CampaignRecord): boolean {
  const other = readUnusual(folder)?.campaign ?? id;
  return other !== id && isFile(join(folder.path, '..', other, CERTIFICATE_FILES.json));
}
