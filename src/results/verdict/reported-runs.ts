import type { Verdict } from '../../core/contracts/checker.js';
import { grouped } from '../../core/kernel/count.js';
import { type CampaignRecord, storedRunsOf } from '../store/campaign-record.js';

/** A run that has a folder, as its campaign counts it. */
export interface ReportedRun {
  readonly runId: string;
  readonly title: string;
  readonly verdict: Verdict;
  /** Absent if the campaign's record does not tell it. */
  readonly seed?: number | undefined;
}

/** Every stored run of a certification or a proof. Their pages list these, and so does the list of results. */
export function reportedRunsOf(campaign: CampaignRecord): ReportedRun[] {
  const { runs, replaced = [], varied = [], caveats } = campaign;
  const listed = new Map([...runs, ...replaced].map((run) => [run.runId, run]));
  return storedRunsOf(campaign).map((runId): ReportedRun => {
    const own = listed.get(runId);
    if (own) return { runId, title: own.title, verdict: own.verdict, seed: own.seed };
    const title = caveats.counts.find(({ example }) => example.runId === runId)?.example.title;
    const run = varied.find((each) => each.runId === runId || each.title === title);
    if (run) return { runId, title: run.title, verdict: run.verdict, seed: run.options.seed };
    // An example that was interrupted has no verdict. The other runs were stored by `--bugs`, because they fail.
    return title ? { runId, title, verdict: 'unknown' } : { runId, title: 'a run of a stored bug', verdict: 'invalid' };
  });
}

/** "35 with a report" */
export function describeReported(runs: number): string {
  return `${grouped(runs)} with a report`;
}
