import type { UnknownReason } from '../store/campaign-record.js';
import type { RunRecord } from '../store/run-record.js';
import { NOT_READY_CODE } from './slow-service.js';
import { UNKNOWN_POLICIES } from './unknowns.js';

export type { UnknownReason };

const GRAVEST_FIRST = Object.keys(UNKNOWN_POLICIES);

/** Why a run is unknown. Undefined if it is not. */
export function unknownReasonOf({
  verdict,
  checks,
  error,
  counts,
}: Pick<RunRecord, 'verdict' | 'checks' | 'error'> & Partial<Pick<RunRecord, 'counts'>>): UnknownReason | undefined {
  if (verdict !== 'unknown') return undefined;
  const [gravest] = checks
    .filter((check) => check.verdict === 'unknown')
    .map(({ checker, summary, reason = 'undecided', isSafety }) => ({
      reason,
      checker,
      summary,
      // If no operation succeeded, the check had nothing to decide.
      ...(isSafety && counts?.ok !== 0 && { isSafety }),
    }))
    .sort((left, right) => rankOf(left) - rankOf(right));
  if (gravest && !error) return gravest;
  const late = error?.code === NOT_READY_CODE ? checks.find(({ reason }) => reason === 'overloaded') : undefined;
  if (late) return { reason: 'overloaded', checker: late.checker, summary: late.summary };
  return { reason: error?.code === 'spun' ? 'spun' : 'harness', summary: error?.message ?? 'the run did not finish' };
}

function rankOf({ reason, isSafety }: UnknownReason): number {
  return GRAVEST_FIRST.indexOf(reason) - (isSafety ? 0.5 : 0);
}
