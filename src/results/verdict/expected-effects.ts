// Which of the findings that a reason excuses are only what a fault is meant to cause. All others are left for review.

import { CRASHES_CHECK, isEachPlaceDistinct } from '../../checkers/crashes.js';
import { WIPED } from '../../checkers/replicas/node-faults.js';
import type { MarkReason } from '../../core/contracts/marks.js';
import { namesDiskError, namesFailedCall, namesFailedChecksum } from '../../core/history/disk-words.js';
import type { ExpectedEffect } from '../store/caveats.js';

interface Marked {
  readonly reason: MarkReason;
  readonly message?: string | undefined;
  readonly hadSpoiltBytes?: boolean | undefined;
}

/**
 * Undefined for a finding that somebody should review. An excuse alone is not enough, because it gives a system the
 * benefit of the doubt: an exit after a disk fault is expected only if the node names the error that Assay injected.
 */
export function expectedEffectOf(checker: string, finding: Marked): ExpectedEffect | undefined {
  const { reason, message = '' } = finding;
  const isExit = checker === CRASHES_CHECK;
  switch (reason) {
    case 'bad-disk':
      return isExit && namesInjectedError(finding) ? 'disk-exit' : undefined;
    case 'stalled-disk':
      return 'disk-exit';
    case 'no-member':
      if (isExit) return namesRemoval(message) ? 'removed-exit' : undefined;
      return message === WIPED ? 'wiped-member' : undefined;
    case 'timer-fault':
      return 'skewed-timer';
    case 'node-taken-away':
      return 'killed-command';
    // A traitor runs the code of the honest nodes, so its crash or failed assertion may be their bug too.
    case 'traitor':
      return isEachPlaceDistinct(checker) ? undefined : 'treason';
    default:
      return undefined;
  }
}

/** Whether a member or a cluster is named beside "removed", as in "this member was removed". A segment is neither. */
function namesRemoval(message: string): boolean {
  return (
    /\b(member|node|peer|server|replica|leader|I|we)\b( \w*\d\w*)?( (am|is|are|was|were|has|have|been|got|\w+ly))* removed\b/i.test(
      message,
    ) || /\bremoved (\w*self|from( \w+){0,2} (cluster|configuration|group))\b/i.test(message)
  );
}

/** A wrong checksum after a failed write or a power failure shows that the server does not recover from a torn record. */
function namesInjectedError({ message = '', hadSpoiltBytes = false }: Marked): boolean {
  return namesFailedChecksum(message) ? hadSpoiltBytes || namesFailedCall(message) : namesDiskError(message);
}
