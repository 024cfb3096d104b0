import { type Verdict, worstVerdict } from '../../core/contracts/checker.js';
import { BUG_REPLAY_PROFILE, type BugsState, type BugUpdate } from '../store/bugs.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { wasReplayed } from '../words/describe-bugs.js';
import { nameOf } from './failure.js';
import type { CampaignRequirements } from './judge.js';
import { verdictWithoutKnown } from './known.js';
import type { RunTally } from './tally.js';

/**
 * Completes the verdicts of a campaign with a folder of bugs. Each violation of a run is there an occurrence of a bug,
 * or unexplained, or listed by `--known`. So the bugs speak for the invalid runs.
 */
export function withBugs(record: CampaignRecord, tally: RunTally, standard: CampaignRequirements): CampaignRecord {
  const { bugs, profile } = record;
  if (!bugs) return record;
  const ofRuns = verdictWithoutKnown({ runs: Number.POSITIVE_INFINITY }, tally, {
    ...standard,
    mayBeEmpty: profile === BUG_REPLAY_PROFILE,
  });
  const verdict = worstVerdict([
    hasUnacceptedBug(bugs) ? 'invalid' : ofRuns,
    ...bugs.news.map((news) => verdictOfBug(news, record)),
  ]);
  const hasFailed = record.verdict === 'invalid' || bugs.replays.some(({ conclusion }) => conclusion === 'occurs');
  return { ...record, verdict: hasFailed ? 'invalid' : verdict, bugs: { ...bugs, verdict } };
}

/**
 * A fixed bug whose schedules no longer play fails no night. But a replay has tested nothing else. A change need not show that
 * a bug of the main branch is fixed.
 */
export function verdictOfBug(
  news: BugUpdate,
  { profile, bugs, search }: Pick<CampaignRecord, 'profile' | 'bugs' | 'search'>,
): Verdict {
  if (search?.change && news.verdict === 'unknown') return 'valid';
  const isUntested = news.state === 'undecided' || (bugs !== undefined && !wasReplayed(news, bugs));
  return profile === BUG_REPLAY_PROFILE && isUntested && !news.reason ? 'unknown' : news.verdict;
}

/** Whether something has occurred that fails the campaign. */
export function hasUnacceptedBug({ wasInvalid = false, unexplained, news }: BugsState): boolean {
  return wasInvalid || unexplained.length > 0 || news.some(({ verdict }) => verdict === 'invalid');
}

/** The stored runs of those bugs and violations, the most urgent first. */
export function runsOfUnaccepted({ news, unexplained, occurrences }: BugsState): {
  ofBugs: string[];
  others: string[];
} {
  const others = unexplained.flatMap(
    (name) =>
      occurrences.find(({ failure, runId, isKnown }) => runId && !isKnown && name.startsWith(`${nameOf(failure)} (`))
        ?.runId ?? [],
  );
  return {
    ofBugs: news.flatMap(({ verdict, runId }) => (verdict === 'invalid' && runId) || []),
    others: [...new Set(others)],
  };
}
