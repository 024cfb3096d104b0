// Which of the findings that a reason excuses are only what a fault is meant to cause. All others are left for review.

import { CRASHES_CHECK, isEachPlaceDistinct, LEFT_CLEANLY } from '../../checkers/nodes/crashes/crashes.js';
import { WIPED } from '../../checkers/nodes/status/node-faults.js';
import type { MarkReason } from '../../core/contracts/marks.js';
import { namesDiskError, namesFailedCall, namesFailedChecksum } from '../../core/history/disk-words.js';
import type { ExpectedEffect } from '../store/caveats.js';

/** "I" or "member n1", but neither "the log of member n1" nor "server-1.log". */
const MEMBER =
  /(?<!\b(of|on|for) (the |this )?)\b(member|node|peer|server|replica|leader|I|we)\b([ -]([^\s/]*\d[^\s/]*(?<!:|[ -][^\s.]*\.[a-z]+|\.(log|wal|snap|db|tmp|pem))|N))?/;

/** "has been permanently removed", whatever follows. */
const WAS_REMOVED = /( has| have| \w+ly)* (am|is|are|was|were|been|got)( \w+ly)* removed\b/;

/** "removed, stopping", but not "removed a segment". */
const REMOVED_WITHOUT_OBJECT =
  /( \w+ly)* removed($|[.;!"]| by\b|[,:] (stop|shut|exit|quit|leav|terminat|abort|halt|clos|step)\w*ing\b)/;

const MEMBER_WAS_REMOVED = new RegExp(`${MEMBER.source}(${WAS_REMOVED.source}|${REMOVED_WITHOUT_OBJECT.source})`, 'i');

/** "removed from the raft group", or "removed ourself". */
const REMOVED_FROM_CLUSTER = /\bremoved (\w*self|from( \w+){0,2} (cluster|configuration|group|membership))\b/i;

interface Marked {
  readonly reason: MarkReason;
  /** Absent in a campaign's counts, whose `message` is the kind if the finding has none. */
  readonly kind?: string;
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
      if (isExit) return message === LEFT_CLEANLY || namesOwnRemoval(message) ? 'removed-exit' : undefined;
      return message === WIPED ? 'wiped-member' : undefined;
    // The checker excuses no more values than there are such dequeues.
    case 'unknown-dequeue':
      return 'unanswered-dequeue';
    // A node may learn that a quorum has stored an entry before it has stored the entry itself.
    case 'unsynced':
      return (finding.kind ?? message) === 'committed-entries-lost' ? 'unsynced-entries' : undefined;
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

function namesOwnRemoval(message: string): boolean {
  // A campaign stores each node's name as NODE, which must count as a name and not as the word "node".
  const named = message.replace(/\bNODE\b/g, 'n1');
  return MEMBER_WAS_REMOVED.test(named) || REMOVED_FROM_CLUSTER.test(named);
}

/** A wrong checksum after a failed write or a power failure shows that the server does not recover from a torn record. */
function namesInjectedError({ message = '', hadSpoiltBytes = false }: Marked): boolean {
  return namesFailedChecksum(message) ? hadSpoiltBytes || namesFailedCall(message) : namesDiskError(message);
}
