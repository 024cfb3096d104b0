import { RAFT_MESSAGES } from '../../core/contracts/program.js';
import type { CampaignCoverage } from '../../results/store/campaign-record.js';
import type { RunRecord } from '../../results/store/run-record.js';

/**
 * Which actions, outcomes of guards and cluster states a run reached. Undefined if it has no trace.
 *
 * @param runId undefined if the run has no folder
 * @param isVaried whether the run's options were random. Coverage points that only those options enable are not
 * required of the campaign.
 */
export function coverageOfRun(
  checks: RunRecord['checks'],
  runId: string | undefined,
  isVaried = false,
): CampaignCoverage | undefined {
  const classes = checks
    .flatMap(({ coverage }) => coverage ?? [])
    .map(({ rarity, firstUs: _, ...reached }) => ({
      ...reached,
      ...(rarity !== undefined && !isVaried && { rarity }),
      runs: reached.times > 0 ? 1 : 0,
      ...(reached.times > 0 && runId !== undefined && { example: runId }),
    }));
  const ofMessages = checks.some(({ checker, coverage }) => checker === RAFT_MESSAGES && coverage);
  return classes.length > 0 ? { runs: 1, ...(ofMessages && { ofMessages }), classes } : undefined;
}

/** Merges the coverage of several runs or shards. Undefined if none had a trace. */
export function mergeCoverage(all: readonly (CampaignCoverage | undefined)[]): CampaignCoverage | undefined {
  const reaches = all.filter((reach) => reach !== undefined);
  const classes = new Map<string, CampaignCoverage['classes'][number]>();
  for (const added of reaches.flatMap((reach) => reach.classes)) {
    const key = `${added.kind} ${added.name}`;
    const before = classes.get(key);
    classes.set(
      key,
      before ? { ...added, ...before, times: before.times + added.times, runs: before.runs + added.runs } : added,
    );
  }
  const runs = reaches.reduce((sum, reach) => sum + reach.runs, 0);
  const ofMessages = reaches.some((reach) => reach.ofMessages);
  return runs === 0 ? undefined : { runs, ...(ofMessages && { ofMessages }), classes: [...classes.values()] };
}
