import type { DoubtReason } from '../../core/contracts/checker.js';
import type { BackendTraits } from '../../core/contracts/traits.js';
import type { Doubt } from '../store/campaign-record.js';
import type { RunRecord } from '../store/run-record.js';
import { NOT_READY } from './slow-service.js';

export type { Doubt };

/** If a run is unknown for several reasons, the first in this list counts. Possible bugs come before bad luck. */
const GRAVEST_FIRST: readonly DoubtReason[] = [
  'harness',
  'not-deterministic',
  'spun',
  'cut-off',
  'node-not-back',
  'undecided',
  'overloaded',
  'probe-failed',
  'thin-evidence',
];

/** Why a run is unknown. Undefined if it is not. */
export function doubtOf({
  verdict,
  checks,
  error,
}: Pick<RunRecord, 'verdict' | 'checks' | 'error'>): Doubt | undefined {
  if (verdict !== 'unknown') return undefined;
  const [gravest] = checks
    .filter((check) => check.verdict === 'unknown')
    .map(({ checker, summary, reason = 'undecided' }) => ({ reason, checker, summary }))
    .sort((left, right) => GRAVEST_FIRST.indexOf(left.reason) - GRAVEST_FIRST.indexOf(right.reason));
  if (gravest && !error) return gravest;
  const late = error?.code === NOT_READY ? checks.find(({ reason }) => reason === 'overloaded') : undefined;
  if (late) return { reason: 'overloaded', checker: late.checker, summary: late.summary };
  return { reason: error?.code === 'spun' ? 'spun' : 'harness', summary: error?.message ?? 'the run did not finish' };
}

/**
 * Whether a run with this doubt may be replaced by another. That is allowed only if the replacement cannot hide a bug.
 * For example, a failed probe qualifies in real time, where a busy machine can cause it. In virtual time it means that
 * the system or the fault is wrong.
 */
export function mayRepeat(
  doubt: Pick<Doubt, 'reason'> | undefined,
  traits: Pick<BackendTraits, 'virtualTime'>,
): boolean {
  const reason = doubt?.reason;
  return reason === 'thin-evidence' || reason === 'overloaded' || (reason === 'probe-failed' && !traits.virtualTime);
}

/** The wording of each reason after a number of runs: "3 with too little evidence". */
export const REASON_WORDS: Readonly<Record<Doubt['reason'], string>> = {
  'thin-evidence': 'with too little evidence',
  undecided: 'undecided',
  'node-not-back': 'with a node that did not come back',
  'probe-failed': 'with a fault or heal that could not be confirmed',
  harness: 'that Assay could not finish',
  overloaded: 'with slow service on an overloaded machine',
  'not-deterministic': 'not deterministic',
  spun: 'with a node in a busy loop',
  'cut-off': 'cut off',
  excused: 'with slow service under a heavy load',
};
