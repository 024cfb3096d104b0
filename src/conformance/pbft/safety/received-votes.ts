import { enumerated } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import { mismatchOf, type VoteContent } from '../mismatch.js';
import { inViewPhrase } from './claims.js';
import type { PbftSafetyState } from './cluster.js';
import type { Replica } from './replica.js';
import { COMMIT_HEARD, DECISION_HEARD, PREPARE_HEARD, PROPOSAL_HEARD, type SequenceFacts } from './sequence.js';

/** How far above a replica's stable checkpoint votes are kept if the log window L is unknown. */
const HEARD_ABOVE = 4096;

const VOTES = {
  [PROPOSAL_HEARD]: { name: 'pre-prepare', rule: 'QuorumAuth' },
  [PREPARE_HEARD]: { name: 'PREPARE', rule: 'QuorumAuth' },
  [COMMIT_HEARD]: { name: 'COMMIT', rule: 'CommitAuthentic' },
  [DECISION_HEARD]: { name: 'DECIDED', rule: 'DecisionAuthentic' },
} as const;

/** Whether votes for this sequence number are too far above the replica's watermarks to be kept. */
export function isFarAhead(cluster: PbftSafetyState, replica: Replica, sequence: number): boolean {
  return sequence > replica.proved + 2 * (cluster.window ?? HEARD_ABOVE);
}

/** Checks that `replica` received the vote from `voter` that it counts. If not, reports what it received instead. */
export function checkReceived(
  cluster: PbftSafetyState,
  facts: SequenceFacts,
  replica: Replica,
  voter: Replica,
  what: keyof typeof VOTES,
  counted: VoteContent,
): void {
  const { view, digest } = counted;
  if (facts.mayHaveHeard(replica, voter.nodeIndex, view, digest, what)) return;
  const { sequence } = facts;
  const { entered } = replica;
  const carried = what === PROPOSAL_HEARD && entered.view === view ? entered.proposals.get(sequence) : undefined;
  if (carried === digest) return;
  // Report nothing for a vote this far ahead: the check does not keep such votes, so this one may have arrived.
  // WatermarksHold already reports that the replica accepted the pre-prepare.
  if (what !== DECISION_HEARD && cluster.window !== undefined && isFarAhead(cluster, replica, sequence)) return;
  const heard: VoteContent[] = facts.allHeard(replica, voter.nodeIndex, what);
  const came = mismatchOf(counted, carried === undefined ? heard : [{ view, digest: carried }]);
  const senders = cluster.all.filter(({ nodeIndex }) =>
    facts.allHeard(replica, nodeIndex, what).some((vote) => vote.view === view && vote.digest === digest),
  );
  const { name, rule } = VOTES[what];
  const vote = `${name} from ${voter.id} for sequence number ${sequence}`;
  cluster.report(
    rule,
    `${replica.id} counts a ${vote}${inViewPhrase(view)}${came ? `, but received it ${came.brief}` : ' that it never received'}`,
    [replica, voter],
    [
      `${replica.id} had received ${came ? `a ${vote} ${came.exact}` : `no ${vote}`}.`,
      ...(senders.length > 0
        ? [`A matching ${name} had come only from ${enumerated(senders.map(({ id }) => id))}.`]
        : []),
      `${showTime(cluster.nowUs)}: ${replica.id} counted a ${name} from ${voter.id}${inViewPhrase(view)} with digest ${digest}.`,
    ],
  );
}
