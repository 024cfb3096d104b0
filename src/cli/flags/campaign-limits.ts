import type { CampaignLimits, CampaignRecord } from '../../results/store/campaign-record.js';
import { countRuns } from '../../results/verdict/tally.js';
import type { CampaignFlags } from './campaign-flags.js';

/** The limits of one invocation of a campaign, and what its record keeps of them for `--resume`. */
export interface Limits extends Pick<CampaignLimits, 'failFast' | 'jobs'> {
  readonly runs: number | undefined;
  readonly budgetMs: number | undefined;
  readonly kept: CampaignLimits | undefined;
}

/**
 * The limits that the flags give, or else those of the campaign that is resumed. An interrupted campaign gets what was
 * left of them. A search that has reached them gets as much again. Any other campaign that has used up its budget is
 * resumed in order to finish it, and so has no budget.
 */
export function limitsOf(flags: CampaignFlags & { readonly runs?: number }, earlier?: CampaignRecord): Limits {
  const before = earlier?.limits ?? {};
  const { failFast = before.failFast, jobs = before.jobs } = flags;
  const runs = flags.runs ?? (earlier && runsLeft(earlier, flags.budget !== undefined));
  const budgetMs = flags.budget ?? (earlier && flags.runs === undefined ? budgetLeft(earlier) : undefined);
  const kept = {
    ...(runs !== undefined && { runs: flags.runs ?? before.runs }),
    ...(budgetMs !== undefined && {
      budgetMs: flags.budget ?? before.budgetMs,
      endMs: (earlier?.wallMs ?? 0) + budgetMs,
    }),
    ...(failFast && { failFast }),
    ...(jobs && { jobs }),
  };
  return { runs, budgetMs, failFast, jobs, kept: Object.keys(kept).length > 0 ? kept : undefined };
}

function runsLeft({ search, limits, finished, shard, hunt, tally }: CampaignRecord, hasBudget: boolean) {
  if (search?.runLimit === undefined) return undefined;
  const left = search.runLimit - ((shard && hunt?.lastRun) ?? countRuns(tally));
  if (left > 0) return left;
  if (hasBudget) return undefined;
  return finished ? limits?.runs : 0;
}

function budgetLeft({ search, limits = {}, finished, wallMs, budget }: CampaignRecord): number | undefined {
  const { budgetMs, endMs = 0 } = limits;
  if (!finished && !budget?.leftOut.length && endMs > wallMs) return endMs - wallMs;
  return search && budgetMs;
}
