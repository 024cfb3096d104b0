import type { JudgedProperty } from '../../core/contracts/property.js';
import type { RunRecord } from '../store/run-record.js';

type StoredCheck = RunRecord['checks'][number];

/** What the table of properties reads of a check's result. */
export interface Check extends Omit<StoredCheck, 'anomalies'> {
  readonly anomalies: readonly { readonly kind: string }[];
}

/** What it reads of a run. */
export interface JudgedRun {
  readonly checks: readonly Check[];
  readonly counts?: Pick<RunRecord['counts'], 'faults'>;
}

export interface Claim extends JudgedProperty {
  /** What would enable the check, if it was skipped: "try --nemesis membership". */
  readonly wayOut?: string | undefined;
}
