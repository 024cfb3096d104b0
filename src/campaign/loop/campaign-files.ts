import type { KeyObject } from 'node:crypto';
import { renderCampaignHtml } from '../../results/report/campaign-html.js';
import { campaignJunit } from '../../results/report/junit.js';
import { renderLcov } from '../../results/report/lcov.js';
import { renderSummary } from '../../results/report/summary-markdown.js';
import { BUG_REPLAY_PROFILE } from '../../results/store/bugs.js';
import { CAMPAIGN_FILES, type CampaignRecord, storedRunsOf } from '../../results/store/campaign-record.js';
import { NO_CAVEATS } from '../../results/store/caveats.js';
import { FORMATS } from '../../results/store/formats.js';
import { LCOV_FILE } from '../../results/store/function-coverage.js';
import { KNOWN_FAILURES_FILE, knownFailuresText } from '../../results/store/known-failures.js';
import { type ResultsStore, type RunFolder, timeStamp } from '../../results/store/results.js';
import { changesSince } from '../../results/verdict/causes.js';
import { overallVerdict } from '../../results/verdict/judge.js';
import { suggestedKnownEntries, verdictWithoutKnown } from '../../results/verdict/known.js';
import { tallyOfLists } from '../../results/verdict/tally.js';
import { runsOfUnaccepted, withBugs } from '../../results/verdict/with-bugs.js';
import { recordBesideFolder } from '../bugs/for-change.js';
import { recordNight } from '../bugs/record-night.js';
import { issueCertificate } from '../certificate/issue-certificate.js';
import type { StoredCampaign } from '../runs/environment.js';
import { explainFailures } from '../unusual/explain.js';
import { earlierCampaign } from './earlier-campaign.js';
import type { CampaignRules } from './strategy.js';

/** What is known of a campaign before its first run. */
export type InitialCampaignRecord = Pick<CampaignRecord, 'system' | 'backends' | 'profile' | 'seed' | 'command'> &
  Partial<CampaignRecord>;

/**
 * Creates the folder and the record of a campaign. Validate the campaign's options before calling this, so that an
 * invalid option does not leave an empty folder behind.
 */
export function createCampaign(
  store: ResultsStore,
  frame: InitialCampaignRecord,
  startedAt = new Date(),
): { readonly folder: RunFolder; readonly record: CampaignRecord } {
  const { system, profile, seed, shard } = frame;
  const what = frame.plan ? `certify-${system}-${profile}` : `${profile}-${system}`;
  const part = shard ? `-shard-${shard.index}-of-${shard.of}` : '';
  const folder = store.create(`${timeStamp(startedAt)}-${what}-${seed}${part}`);
  const empty = {
    format: FORMATS.campaign,
    id: '',
    finished: false,
    wallMs: 0,
    verdict: 'unknown' as const,
    tally: [],
    runs: [],
    caveats: NO_CAVEATS,
    leftOut: [],
  };
  return { folder, record: { ...empty, ...frame, id: folder.id, startedAt: startedAt.toISOString() } };
}

/** The record with the verdict of the runs so far. */
export function judgeCampaign(draft: CampaignRecord, rules: CampaignRules, store: ResultsStore): CampaignRecord {
  const { evidence: _, since: __, ...counted } = inPlannedOrder(draft);
  const tally = draft.search ? draft.tally : tallyOfLists(counted);
  const { progress, ...standard } = rules.conclude({ ...counted, tally });
  // A second try is judged in place of its first.
  const judged = tally.filter(({ role, verdict }) => role !== 'replaced' || verdict !== 'unknown');
  const { verdict, evidence } = overallVerdict(judged, standard);
  const { finished } = standard;
  const earlier =
    finished && draft.plan && !draft.shard && !draft.bugs ? earlierCampaign(store, draft.id, draft.command) : undefined;
  const record = {
    ...counted,
    finished,
    verdict,
    tally,
    ...(counted.known && {
      known: { ...counted.known, verdict: verdictWithoutKnown(counted.known, judged, standard) },
    }),
    ...(progress && { progress }),
    ...(evidence && { evidence }),
    ...(earlier && { since: changesSince(earlier, counted.runs) }),
  };
  return withBugs(record, judged, standard);
}

/**
 * Judges the runs so far, and writes the record as JSON, HTML and JUnit. Returns what it wrote.
 *
 * @param files `json` leaves the files for readers as they are
 */
export function writeCampaign(
  folder: RunFolder,
  draft: CampaignRecord,
  rules: CampaignRules,
  store: ResultsStore,
  files: 'all' | 'json' = 'all',
): CampaignRecord {
  const record = judgeCampaign(draft, rules, store);
  const asJson = (content: object): string => `${JSON.stringify(content, null, record.hunt ? 0 : 2)}\n`;
  folder.write(CAMPAIGN_FILES.json, asJson(record));
  if (files === 'json') return record;
  folder.write(CAMPAIGN_FILES.html, renderCampaignHtml(record));
  folder.write(CAMPAIGN_FILES.junit, campaignJunit(record));
  folder.write(CAMPAIGN_FILES.summary, renderSummary(record));
  const lcov = record.functions && renderLcov(record.functions);
  if (lcov) folder.write(LCOV_FILE, lcov);
  return record;
}

/** Compares the failures with the valid runs, and writes the campaign for the last time. A certification also gets its certificate. */
export async function finishCampaign(
  folder: RunFolder,
  draft: CampaignRecord,
  rules: CampaignRules,
  {
    store,
    signKey,
    signal,
  }: { readonly store: ResultsStore; readonly signKey?: KeyObject | undefined; readonly signal?: AbortSignal },
): Promise<StoredCampaign> {
  let error: unknown;
  const recordBugs = draft.search?.change ? recordBesideFolder : recordNight;
  if (draft.bugs && !draft.shard && draft.profile !== BUG_REPLAY_PROFILE)
    error = await recordBugs(folder, draft.bugs, () => judgeCampaign(draft, rules, store)).catch(
      (thrown: unknown) => thrown,
    );
  await explainFailures(draft, store, signal);
  const record = writeCampaign(folder, draft, rules, store);
  const [ofFirstBug] = record.bugs ? Object.values(runsOfUnaccepted(record.bugs)).flat() : [];
  const own = ofFirstBug ? [ofFirstBug] : storedRunsOf({ ...record, caveats: NO_CAVEATS, varied: undefined });
  for (const id of storedRunsOf(record)) if (!own.includes(id)) store.markAsExample(id);
  const offered = record.proof || record.bugs ? [] : suggestedKnownEntries(record);
  if (offered.length > 0) folder.write(KNOWN_FAILURES_FILE, knownFailuresText(offered));
  if (record.plan) await issueCertificate(folder, record, store.path, signKey);
  store.linkLatest(folder.path);
  return { record, folder: folder.path, ...(error !== undefined && { error }) };
}

/** Sorts the runs by the plan, so that the record depends neither on their order of execution nor on their shards. */
function inPlannedOrder(record: CampaignRecord): CampaignRecord {
  const order = new Map(record.plan?.runs.map(({ title }, index) => [title, index]));
  const indexOf = ({ title }: { title: string }): number => order.get(title) ?? order.size;
  const sorted = <Run extends { title: string }>(runs: Run[]) =>
    runs.toSorted((left, right) => indexOf(left) - indexOf(right));
  return { ...record, runs: sorted(record.runs), ...(record.varied && { varied: sorted(record.varied) }) };
}
