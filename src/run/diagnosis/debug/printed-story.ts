import { dirname } from 'node:path';
import { CAMPAIGN_FILES } from '../../../results/store/campaign-record.js';
import { campaignIn } from '../../../results/store/open-campaign.js';
import { ResultsStore, type RunFolder } from '../../../results/store/results.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import { checkerStoryOf } from '../../../results/story/checker-story.js';
import { type FailureId, findingOf, isFindingOf, mainFindingOf } from '../../../results/verdict/failure.js';
import { type Finding, worstFindingsFirst } from '../../../results/verdict/findings.js';

/** The numbered steps that lead to a finding. */
export interface Story {
  readonly steps: readonly string[];
  readonly finding: Finding;
}

/** A story that a search has told of a run. Only the search keeps it, unless the run was shrunk. */
export interface SearchStory {
  readonly failure: FailureId;
  readonly steps: readonly string[];
}

/** The stories of this run in the campaigns beside it, the newest first. */
export function storiesOfSearches(folder: RunFolder, runId: string): SearchStory[] {
  const store = new ResultsStore(dirname(folder.path));
  return store
    .named('', { noun: 'campaign', file: CAMPAIGN_FILES.json, command: 'hunt' })
    .reverse()
    .flatMap((id) => campaignIn(store, id)?.failures ?? [])
    .flatMap((failure) => (failure.story?.runId === runId ? [{ failure, steps: failure.story.events }] : []));
}

/**
 * The story that was printed for this run: by its shrinking, by a search, or else by its verdict. Undefined if it has no
 * violation.
 *
 * @param wanted whose story. Default: that of the `Debug:` line without `--at`, or else the only one that was printed.
 */
export function printedStory(record: RunRecord, told: readonly SearchStory[], wanted?: Finding): Story | undefined {
  const main = mainFindingOf(record);
  const finding = wanted ?? main;
  if (!finding) return undefined;
  if (record.story && finding.anomaly === main?.anomaly) return { steps: record.story, finding };
  const own = told.find(({ failure }) => isFindingOf(failure, finding));
  if (own) return { steps: own.steps, finding };
  const [other] = wanted ? [] : told;
  if (other) return { steps: other.steps, finding: findingOf(record.checks, other.failure) ?? finding };
  const lead = wanted ?? (worstFindingsFirst(record)[0] as Finding);
  // Earlier releases numbered the remarks too, so such a number still stops at the failure.
  const { steps, remarks } = checkerStoryOf(lead, 'brief');
  return { steps: [...steps, ...remarks], finding: lead };
}
