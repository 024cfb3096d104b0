import type { Verdict } from '../contracts/checker.js';
import type { CampaignRun } from '../store/campaign-record.js';

/** Whether every checker of the system's behaviour says valid. The check `evidence` judges the run, not the system. */
export function passedItsChecks(checks: readonly { readonly checker: string; readonly verdict: Verdict }[]): boolean {
  return checks.every(({ checker, verdict }) => verdict === 'valid' || checker === 'evidence');
}

/**
 * Whether the run is unknown only because it tested too little, so that another run may take its place. That must not hide what
 * may be a bug: a checker that could not decide, or a node that did not come back.
 */
export function lacksOnlyEvidence({ verdict, stoppedBy, checks, nodesNotBack }: CampaignRun): boolean {
  return verdict === 'unknown' && stoppedBy === undefined && passedItsChecks(checks) && !nodesNotBack;
}
