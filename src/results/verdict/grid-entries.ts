import type { CampaignRun, TallyRow } from '../store/campaign-record.js';
import { type GridEntry, NO_FAULT } from '../store/fault-grid.js';
import { failureOf } from './failure.js';
import { preventsValidVerdict } from './judge.js';

type GriddedRun = Pick<CampaignRun, 'workload' | 'workloads' | 'failedWorkloads' | 'counts' | 'failure' | 'isKnown'> & {
  readonly runId?: string | undefined;
};

/**
 * One entry for each of the run's workloads and each kind of fault that took effect.
 *
 * @param row the run in its campaign's tally
 */
export function gridEntriesOf(run: GriddedRun, row: TallyRow): GridEntry[] {
  const { counts, failure, isKnown, runId, failedWorkloads: failed = [] } = run;
  const confirmed = Object.entries(counts.faults).filter(([, { confirmed }]) => confirmed > 0);
  const isTolerated = row.verdict === 'unknown' && !preventsValidVerdict(row);
  const outcome = isKnown ? 'known' : isTolerated ? 'inconclusive' : row.verdict;
  return testedWorkloadsOf(run).flatMap((workload, index): GridEntry[] => {
    // The violation of another workload says nothing about this one, and may have ended the run early.
    const isBystander = run.workloads !== undefined && failed.length > 0 && !failed.includes(workload);
    const entry: Omit<GridEntry, 'fault' | 'faults'> = {
      workload,
      outcome: isBystander ? 'inconclusive' : outcome,
      runs: 1,
      ...(failure && !isBystander && { failure: failureOf(failure) }),
      ...(runId !== undefined && !isBystander && { runIds: [runId] }),
    };
    if (confirmed.length === 0) return [{ ...entry, fault: NO_FAULT, faults: 0 }];
    return confirmed.map(([fault, { confirmed: faults }]) => ({
      ...entry,
      fault,
      faults,
      ...(index > 0 && { shared: faults }),
    }));
  });
}

/** The names of the workloads of a campaign's run. Many campaigns draw their options for each run. */
export function testedWorkloadsOf({ workload, workloads }: Pick<CampaignRun, 'workload' | 'workloads'>): string[] {
  return workloads ?? [workloadNameOf(workload)];
}

/** "register" for "register:keys=2". */
export function workloadNameOf(argument: string): string {
  return argument.replace(/:.*/s, '');
}
