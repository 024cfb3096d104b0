import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { showTime } from '../../../core/kernel/units.js';
import type { VoteContent } from '../mismatch.js';
import { checkClaim } from './claims.js';
import type { PbftSafetyState } from './cluster.js';
import { checkReceived } from './received-votes.js';
import type { Replica } from './replica.js';
import type { SafetyRule } from './rules.js';
import {
  ACCEPTED,
  COMMIT_HEARD,
  COMMIT_SENT,
  PREPARE_HEARD,
  PREPARE_SENT,
  PREPARED,
  PROPOSAL_HEARD,
  type SequenceFacts,
  STILL_ACCEPTED,
  STILL_PREPARED,
} from './sequence.js';

type Step<Name extends PbftStep['name']> = PbftStep & { readonly name: Name };

/** The view, sequence number and digest of a vote. */
interface Slot {
  readonly view: number;
  readonly sequence: number;
  readonly digest: string;
}

export function acceptPrePrepare(cluster: PbftSafetyState, replica: Replica, step: Step<'AcceptPrePrepare'>): void {
  const { view, sequence, digest, requests } = step;
  checkMayVoteInView(cluster, replica, step, 'accepted a pre-prepare');
  withinWatermarks(cluster, replica, sequence);
  const facts = cluster.sequence(sequence);
  if (facts === undefined) return;
  checkAcceptsOneDigest(cluster, replica, facts, step);
  facts.did(replica, view, digest, ACCEPTED | STILL_ACCEPTED);
  cluster.requests.accepts(cluster, replica, digest, requests, sequence);
}

/** Checks the rule PreparedUnique for one replica: in one view, it may accept only one digest per sequence number. */
export function checkAcceptsOneDigest(
  cluster: PbftSafetyState,
  replica: Replica,
  facts: SequenceFacts,
  { view, digest }: VoteContent,
): void {
  const other = facts.otherDigest(replica, view, digest, STILL_ACCEPTED);
  if (other === undefined) return;
  cluster.report(
    'PreparedUnique',
    `${replica.id} accepted two digests for sequence number ${facts.sequence} in view ${view}`,
    [replica],
    [
      `${replica.id} had accepted digest ${other} for sequence number ${facts.sequence} in view ${view}.`,
      `${showTime(cluster.nowUs)}: it accepted digest ${digest} as well.`,
    ],
  );
}

export function checkPrepared(cluster: PbftSafetyState, replica: Replica, step: Step<'Prepared'>): void {
  const { view, sequence, digest, by } = step;
  checkMayVoteInView(cluster, replica, step, 'prepared a digest');
  checkDistinctVoters(cluster, replica, by, `prepared sequence number ${sequence} in view ${view}`, 'QuorumDistinct');
  replica.prepared.set(sequence, { view, digest });
  const facts = cluster.sequence(sequence);
  if (facts === undefined) return;
  checkPreparedUnique(cluster, replica, facts, step);
  facts.did(replica, view, digest, PREPARED | STILL_PREPARED);
  const primary = cluster.primaryOf(view);
  for (const id of by) {
    const voter = cluster.named(id);
    if (voter === undefined || voter === replica) continue;
    const isPrimary = voter === primary;
    checkReceived(cluster, facts, replica, voter, isPrimary ? PROPOSAL_HEARD : PREPARE_HEARD, step);
    checkClaim(cluster, facts, 'QuorumAuth', voter, isPrimary ? ACCEPTED : PREPARE_SENT, step, replica);
  }
}

/**
 * Checks the rule PreparedUnique across replicas: in one view, all honest replicas must prepare the same digest for a
 * sequence number.
 */
export function checkPreparedUnique(
  cluster: PbftSafetyState,
  replica: Replica,
  facts: SequenceFacts,
  { view, digest }: VoteContent,
): void {
  for (const other of cluster.all) {
    const conflict = facts.otherDigest(other, view, digest, STILL_PREPARED);
    if (conflict === undefined) continue;
    cluster.report(
      'PreparedUnique',
      `${replica.id} prepared a different digest for sequence number ${facts.sequence} in view ${view} than ${other.id}`,
      [other, replica],
      [
        `${other.id} had prepared digest ${conflict} for sequence number ${facts.sequence} in view ${view}.`,
        `${showTime(cluster.nowUs)}: ${replica.id} prepared digest ${digest}.`,
      ],
    );
    return;
  }
}

export function checkCommittedLocal(cluster: PbftSafetyState, replica: Replica, step: Step<'CommittedLocal'>): void {
  const { view, sequence, digest, by } = step;
  checkMayVoteInView(cluster, replica, step, 'committed a digest');
  checkDistinctVoters(cluster, replica, by, `committed sequence number ${sequence} in view ${view}`, 'QuorumDistinct');
  const facts = cluster.sequence(sequence);
  if (facts === undefined) return;
  for (const id of by) {
    const voter = cluster.named(id);
    if (voter === undefined) continue;
    if (voter !== replica) {
      checkReceived(cluster, facts, replica, voter, COMMIT_HEARD, step);
      checkClaim(cluster, facts, 'CommitAuthentic', voter, COMMIT_SENT, step, replica);
    }
    checkClaim(cluster, facts, 'CommittedImpliesPrepared', voter, PREPARED, step, replica);
  }
  recordDecision(cluster, facts, { digest, by: replica, timeUs: cluster.nowUs, how: 'committed' });
  if (!facts.committed.some((other) => other.view === view && other.digest === digest)) {
    facts.committed.push({ view, digest, by: replica, timeUs: cluster.nowUs });
    for (const begun of cluster.views)
      if (begun.view > view)
        checkCarriedIntoView(cluster, facts, begun, { view, digest, by: replica, timeUs: cluster.nowUs });
  }
}

/**
 * Records a decision and checks the rule Agreement: only one digest may be decided per sequence number, in any view.
 */
export function recordDecision(
  cluster: PbftSafetyState,
  facts: SequenceFacts,
  decision: NonNullable<SequenceFacts['decision']>,
): void {
  const known = facts.decision;
  if (known === undefined) {
    facts.decision = decision;
    return;
  }
  if (known.digest === decision.digest) return;
  const { by, digest, timeUs, how } = decision;
  cluster.report(
    'Agreement',
    `${by.id} ${how} a different batch at sequence number ${facts.sequence} than ${known.by.id}`,
    [known.by, by],
    [
      `${showTime(known.timeUs)}: ${known.by.id} ${known.how} digest ${known.digest} at sequence number ${facts.sequence}.`,
      `${showTime(timeUs)}: ${by.id} ${how} digest ${digest} there.`,
    ],
    timeUs,
  );
}

/**
 * Checks the rule NewViewJustified: the view `begun` must begin with the batch that committed at this sequence number
 * in an earlier view.
 */
export function checkCarriedIntoView(
  cluster: PbftSafetyState,
  { sequence }: SequenceFacts,
  begun: PbftSafetyState['views'][number],
  commitment: SequenceFacts['committed'][number],
): void {
  if (sequence <= begun.stable) return;
  const proposed = begun.proposals.get(sequence);
  if (proposed === commitment.digest) return;
  const latest = begun.timeUs > commitment.timeUs ? begun : commitment;
  cluster.report(
    'NewViewJustified',
    `${begun.by.id} entered view ${begun.view} without sequence number ${sequence}, which ${commitment.by.id} committed in view ${commitment.view}`,
    [commitment.by, begun.by],
    [
      `${showTime(commitment.timeUs)}: ${commitment.by.id} committed digest ${commitment.digest} at sequence number ${sequence} in view ${commitment.view}.`,
      `${showTime(begun.timeUs)}: ${begun.by.id} entered view ${begun.view}, which begins with checkpoint ${begun.stable} and ${proposed === undefined ? 'no digest' : `digest ${proposed}`} for that sequence number.`,
    ],
    latest.timeUs,
  );
}

/** Checks the rules NoVoteAfterViewChange and ViewMatch: a replica may act only in its current view. */
export function checkMayVoteInView(
  cluster: PbftSafetyState,
  replica: Replica,
  { view, sequence }: Slot,
  did: string,
): void {
  if (replica.active && replica.view === view) return;
  const isOver = view < replica.view;
  cluster.report(
    isOver ? 'NoVoteAfterViewChange' : 'ViewMatch',
    `${replica.id} ${did} for sequence number ${sequence} in view ${view}, which it had ${isOver ? 'left' : 'not entered'}`,
    [replica],
    [
      `${replica.id} was ${replica.describe()}.`,
      `${showTime(cluster.nowUs)}: it ${did} for sequence number ${sequence} in view ${view}.`,
    ],
  );
}

/**
 * Checks the rule WatermarksHold. The high watermark is counted from the latest checkpoint that the replica can prove,
 * which may be later than its own stable one.
 */
function withinWatermarks(cluster: PbftSafetyState, replica: Replica, sequence: number): void {
  const { stable, proved } = replica;
  const high = cluster.window === undefined ? Number.POSITIVE_INFINITY : proved + cluster.window;
  if (sequence > stable && sequence <= high) return;
  cluster.report(
    'WatermarksHold',
    `${replica.id} accepted a pre-prepare for sequence number ${sequence}, which is not between its watermarks`,
    [replica],
    [
      `The low watermark of ${replica.id}, its stable checkpoint, was ${stable}.`,
      `${showTime(cluster.nowUs)}: it accepted a pre-prepare for sequence number ${sequence}${sequence > high ? `. The high watermark was ${high}` : ''}.`,
    ],
  );
}

/** Checks that a certificate has enough different replicas of the cluster. */
export function checkDistinctVoters(
  cluster: PbftSafetyState,
  replica: Replica,
  by: readonly NodeId[],
  did: string,
  tooFew: SafetyRule,
  enough = cluster.quorums.quorum,
): void {
  let known = 0;
  for (let index = 0; index < by.length; index++) {
    const id = by[index] as NodeId;
    if (by.indexOf(id) === index && cluster.named(id) !== undefined) known++;
  }
  if (known < by.length) {
    cluster.report(
      'QuorumDistinct',
      `${replica.id} ${did} with votes from ${by.join(', ')}, which are only ${known} different replicas`,
      [replica],
      [`${showTime(cluster.nowUs)}: ${replica.id} ${did} with ${by.length} votes, from ${by.join(', ')}.`],
    );
  } else if (known < enough) {
    cluster.report(
      tooFew,
      `${replica.id} ${did} with only ${count(known, 'replica')}`,
      [replica],
      [
        `${showTime(cluster.nowUs)}: ${replica.id} ${did} with ${by.join(', ') || 'no replica'}. It needs ${enough}${enough === cluster.quorums.quorum ? ', a quorum' : ''}.`,
      ],
    );
  }
}
