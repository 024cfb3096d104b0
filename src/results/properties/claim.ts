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
  readonly words?: RunRecord['words'];
}

export interface Claim extends JudgedProperty {
  /** What would enable the check, if it was skipped: "try --nemesis membership". */
  readonly wayOut?: string | undefined;
  /** Whether the check's warnings are about other rules, so that they cast no doubt on this property. Default: false. */
  readonly isBesideWarnings?: boolean;
}

export type Claims = (check: Check, run: JudgedRun) => Claim[];

/** The sum of a check's numeric facts with these names. */
export function factOf({ facts }: Check, ...names: readonly string[]): number {
  return names.reduce((sum, name) => sum + (Number(facts[name]) || 0), 0);
}
