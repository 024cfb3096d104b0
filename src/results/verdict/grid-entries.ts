import type { CampaignRun, TallyRow } from '../store/campaign-record.js';
import { type GridEntry, NO_FAULT } from '../store/fault-grid.js';
import { failureOf } from './failure.js';
import { preventsValidVerdict } from './judge.js';

type GriddedRun = Pick<CampaignRun, 'workload' | 'counts' | 'failure' | 'isKnown'> & {
  readonly runId?: string | undefined;
};

/**
 * One entry for each kind of fault that took effect in the run.
 *
 * @param row the run in its campaign's tally
 */
export function gridEntriesOf({ workload, counts, failure, isKnown, runId }: GriddedRun, row: TallyRow): GridEntry[] {
  const confirmed = Object.entries(counts.faults).filter(([, { confirmed }]) => confirmed > 0);
  const isTolerated = row.verdict === 'unknown' && !preventsValidVerdict(row);
  const entry: Omit<GridEntry, 'fault' | 'faults'> = {
    // Many campaigns draw the workload's options for each run.
    workload: workloadNameOf(workload),
    outcome: isKnown ? 'known' : isTolerated ? 'inconclusive' : row.verdict,
    runs: 1,
    ...(failure && { failure: failureOf(failure) }),
    ...(runId !== undefined && { runIds: [runId] }),
  };
  if (confirmed.length === 0) return [{ ...entry, fault: NO_FAULT, faults: 0 }];
  return confirmed.map(([fault, counted]) => ({ ...entry, fault, faults: counted.confirmed }));
}

/** "register" for "register:keys=2". */
export function workloadNameOf(argument: string): string {
  return argument.replace(/:.*/s, '');
}
