import { isLogLineSign, signOfFunction } from '../../../src/campaign/unusual/signs.js';
import { count } from '../../../src/core/kernel/count.js';
import { groupBy } from '../../../src/core/kernel/maps.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import type { SourceTally } from '../../../src/results/store/sources.js';
import { countRuns } from '../../../src/results/verdict/tally.js';
import type { Bug } from './bug.js';
import type { MeasuredCampaign } from './campaign.js';
import { violationsIn } from './violations.js';

/** What one campaign did about one bug. */
export interface Score {
  /** The CPU time until the first stored run with the bug's evidence. Undefined for a miss. */
  readonly reportedS: number | undefined;
  /** The number of runs with the trigger. Undefined if it cannot be seen. */
  readonly triggers: number | undefined;
}

export async function scoreOf(bug: Bug, { record, reports }: Omit<MeasuredCampaign, 'folder'>): Promise<Score> {
  const triggers = triggersIn(record, bug);
  for (const { run, cpuS } of reports)
    if ((await violationsIn(run)).some(bug.isShownBy)) return { reportedS: cpuS, triggers };
  return { reportedS: undefined, triggers };
}

/** A lower bound: a campaign counts nothing of unknown runs, and nothing after a run's first violation. */
export function triggersIn(
  { signs, functions }: Pick<CampaignRecord, 'signs' | 'functions'>,
  { trigger }: Pick<Bug, 'trigger'>,
): number | undefined {
  if (!trigger || !signs) return undefined;
  const tallies = [signs.valid, ...signs.failing.map(({ tally }) => tally)];
  const matching =
    'line' in trigger
      ? tallies.flatMap(({ had }) => Object.keys(had).filter((sign) => isLogLineSign(sign) && trigger.line.test(sign)))
      : functions?.functions.flatMap(({ name }) => (trigger.function.test(name) ? signOfFunction(name) : []));
  // One run may have several of the matching signs.
  return matching && tallies.reduce((sum, { had }) => sum + Math.max(0, ...matching.map((sign) => had[sign] ?? 0)), 0);
}

/** The episodes of valid and invalid runs. In a campaign without episodes, each schedule counts as one. */
export function episodesOf({ search, runs, tally = [] }: CampaignRecord): number {
  const isJudged = ({ verdict }: { readonly verdict: string }): boolean => verdict !== 'unknown';
  const played = search?.episodes ?? runs.filter(isJudged).reduce((sum, { episodes = 0 }) => sum + episodes, 0);
  return played || countRuns(tally, isJudged) + (search?.laterSchedules ?? 0);
}

/** A row of titles, and a row for each source of episodes with its sums over all campaigns. */
export function tableOfSources(records: readonly Pick<CampaignRecord, 'sources'>[]): string[][] {
  const tallies = records.flatMap(({ sources }) => Object.entries(sources?.bySource ?? {}));
  const rows = [...groupBy(tallies, ([name]) => name)].map(([name, own]) => {
    const sum = (amountOf: (tally: SourceTally) => number): string =>
      own.reduce((total, [, tally]) => total + amountOf(tally), 0).toFixed(0);
    return [name, sum((each) => each.episodes), sum((each) => each.newCoverage), sum((each) => each.finds.length)];
  });
  return rows.length > 0 ? [['source', 'episodes', 'new coverage', 'new failures'], ...rows] : [];
}

/** "37 s (2)" for a report after 37 s and two runs with the trigger. */
export function describeScore({ reportedS, triggers }: Score): string {
  return `${reportedS === undefined ? 'missed' : `${reportedS.toFixed(0)} s`}${triggers === undefined ? '' : ` (${triggers})`}`;
}

/** @param rows the scores of each bug, one for each seed */
export function describeTotal(rows: readonly (readonly Score[])[]): string {
  const isReported = ({ reportedS }: Score): boolean => reportedS !== undefined;
  const bugs = rows.filter((scores) => scores.some(isReported)).length;
  const all = rows.flat();
  return `${bugs} of ${rows.length} reported with some seed, and ${all.filter(isReported).length} of ${all.length} pairs of a bug and a seed`;
}

/** "Mean over 3 seeds: 12.3 of 28 bugs reported (11, 14, 12)." See {@link describeTotal} for `rows`. */
export function describeMean(rows: readonly (readonly Score[])[]): string {
  const counts = (rows[0] ?? []).map(
    (_, seed) => rows.filter((scores) => scores[seed]?.reportedS !== undefined).length,
  );
  const mean = counts.reduce((sum, each) => sum + each, 0) / counts.length;
  return `Mean over ${count(counts.length, 'seed')}: ${mean.toFixed(1)} of ${count(rows.length, 'bug')} reported (${counts.join(', ')}).`;
}
