import type { Finding } from '../../raft/partial/findings.js';
import { PARTIAL_RULES } from '../../raft/partial/rules.js';
import { reportFinding, type SeenMessage } from './context.js';
import type { LeaderLog } from './leader-logs.js';

/**
 * Reports an echo: a deposed leader sends, under its old term, data that it received from a later leader. This counts
 * as one defect, whichever rule it breaks first, and makes the leader's log void. Returns whether the step is an echo.
 *
 * @param explains whether the leader of this later term may be the source of the data
 */
export function reportsEcho(
  seen: SeenMessage,
  leader: LeaderLog,
  finding: Finding,
  explains: (term: number) => boolean,
): boolean {
  const { node } = seen;
  const later = [...node.offered.keys()].find((term) => term > leader.term && explains(term));
  if (later === undefined) return false;
  leader.isVoid = true;
  reportFinding(seen, {
    rule: PARTIAL_RULES.appendEntries,
    place: "a deposed leader's request",
    evidence: [
      `Before that, a message from the leader of term ${later} had reached ${node.id}.`,
      ...(finding.evidence ?? []),
    ],
    allowed: `to use term ${leader.term} only to send the entries and commit index that it had while leading that term`,
    did: `${finding.did}, after hearing from the leader of term ${later}`,
  });
  return true;
}
