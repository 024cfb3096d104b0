import { showTime } from '../../../core/kernel/units.js';
import { type CheckpointVote, readNewView, readStateProof, readViewChange, type ViewChangeRef } from '../message.js';
import type { PbftReader } from '../reader.js';
import type { PbftSafetyState } from './cluster.js';
import { isFarAhead } from './received-votes.js';
import type { Replica } from './replica.js';
import {
  ACCEPTED,
  COMMIT_HEARD,
  COMMIT_SENT,
  DECISION_HEARD,
  PREPARE_HEARD,
  PREPARE_SENT,
  PREPARED,
  PROPOSAL_HEARD,
} from './sequence.js';

/** Checks a message that a replica sends. Messages of others that it forwards are not checked. */
export function checkSend(cluster: PbftSafetyState, replica: Replica, reader: PbftReader): void {
  if (reader.author !== replica.nodeIndex) return;
  switch (reader.type) {
    case 'PrePrepare':
      vote(cluster, replica, reader, PREPARE_SENT, ACCEPTED, 'pre-prepare');
      break;
    case 'Prepare':
      vote(cluster, replica, reader, PREPARE_SENT, ACCEPTED, 'PREPARE');
      break;
    case 'Commit':
      vote(cluster, replica, reader, COMMIT_SENT, PREPARED, 'COMMIT');
      break;
    case 'ViewChange': {
      const change = readViewChange(reader.message);
      if (change === undefined) break;
      replica.promisedView = Math.max(replica.promisedView, change.view);
      // Cap at the replica's own stable checkpoint: the VIEW-CHANGE may name a later one whose state the replica lacks.
      replica.promisedStable = Math.max(replica.promisedStable, Math.min(change.stable, replica.stable));
      complete(cluster, replica, change);
      break;
    }
    case 'NewView':
      replica.promisedView = Math.max(replica.promisedView, reader.view);
      break;
  }
}

/**
 * Checks a vote that the replica sends. It must not contradict an earlier vote (OneVotePerPhase). It must also be for
 * the current view, unless the replica decided on it while it was still in the vote's view.
 */
function vote(
  cluster: PbftSafetyState,
  replica: Replica,
  { view, sequence, digest, timeUs }: PbftReader,
  sent: typeof PREPARE_SENT | typeof COMMIT_SENT,
  decided: typeof ACCEPTED | typeof PREPARED,
  what: string,
): void {
  if (replica.promisedView < view) replica.promisedView = view;
  const facts = cluster.sequence(sequence);
  if (facts === undefined) return;
  if (!facts.has(replica, view, digest, sent)) {
    const other = facts.otherDigest(replica, view, digest, sent);
    if (other !== undefined) {
      cluster.report(
        'OneVotePerPhase',
        `${replica.id} sent a ${what} for a second digest at sequence number ${sequence} in view ${view}`,
        [replica],
        [
          `${replica.id} had voted for digest ${other} at sequence number ${sequence} in view ${view}${replica.restarted ? ', perhaps before it restarted' : ''}.`,
          `${showTime(timeUs)}: it sent a ${what} for digest ${digest}.`,
        ],
      );
    }
    facts.did(replica, view, digest, sent);
  }
  if (sent === COMMIT_SENT && sequence > replica.stable) {
    const earlier = replica.committing.get(sequence);
    if (earlier === undefined || earlier.view < view) replica.committing.set(sequence, { view, digest });
  }
  if ((replica.active && replica.view === view) || facts.has(replica, view, digest, decided)) return;
  const isOver = view < replica.view;
  cluster.report(
    isOver ? 'NoVoteAfterViewChange' : 'ViewMatch',
    `${replica.id} sent a ${what} for sequence number ${sequence} in view ${view}, which it had ${isOver ? 'left' : 'not entered'}`,
    [replica],
    [
      `${replica.id} was ${replica.describe()}, and had not cast that vote while in view ${view}.`,
      `${showTime(timeUs)}: it sent a ${what} for digest ${digest} at sequence number ${sequence} in view ${view}.`,
    ],
  );
}

/**
 * Checks the rule ViewChangeComplete: the VIEW-CHANGE must list every batch that the replica has prepared. That
 * includes batches for which it sent a COMMIT before a restart.
 */
function complete(cluster: PbftSafetyState, replica: Replica, change: ViewChangeRef): void {
  const told = new Map(change.prepared.map((claim) => [claim.sequence, claim]));
  for (const known of [replica.prepared, replica.committing]) {
    for (const [sequence, { view, digest }] of known) {
      if (sequence <= change.stable || view >= change.view) continue;
      const claim = told.get(sequence);
      if (claim !== undefined && (claim.view > view || (claim.view === view && claim.digest === digest))) continue;
      cluster.report(
        'ViewChangeComplete',
        `${replica.id} left sequence number ${sequence} out of its VIEW-CHANGE for view ${change.view}`,
        [replica],
        [
          `${replica.id} had prepared digest ${digest} for sequence number ${sequence} in view ${view}.`,
          `${showTime(cluster.nowUs)}: it sent a VIEW-CHANGE for view ${change.view} with checkpoint ${change.stable} and ${claim === undefined ? 'nothing' : `digest ${claim.digest} from view ${claim.view}`} for that sequence number.`,
        ],
      );
    }
  }
}

/**
 * Records a message that the replica receives. Messages are authenticated, so each one counts for its author, whichever
 * replica delivered it.
 */
export function recordReceive(cluster: PbftSafetyState, replica: Replica, reader: PbftReader): void {
  switch (reader.type) {
    case 'PrePrepare':
      hear(cluster, replica, reader, PROPOSAL_HEARD);
      break;
    case 'Prepare':
      hear(cluster, replica, reader, PREPARE_HEARD);
      break;
    case 'Commit':
      hear(cluster, replica, reader, COMMIT_HEARD);
      break;
    case 'Decided':
      hear(cluster, replica, reader, DECISION_HEARD);
      break;
    case 'Checkpoint':
      if (reader.author >= 0 && reader.sequence >= replica.stable) {
        replica.checkpointVotes.add(reader.sequence, reader.digest, reader.author, true);
      }
      break;
    case 'ViewChange':
      hearProof(replica, reader, readViewChange(reader.message)?.proof);
      break;
    case 'NewView':
      for (const { proof } of readNewView(reader.message)?.viewChanges ?? []) hearProof(replica, reader, proof);
      break;
    case 'StableProof':
      hearRelayedProof(cluster, replica, reader);
      break;
    case 'StateChunk':
      hearProof(replica, reader, readStateProof(reader.message));
      break;
  }
}

function hear(cluster: PbftSafetyState, replica: Replica, reader: PbftReader, what: number): void {
  const { author, view, sequence, digest } = reader;
  if (author < 0 || sequence <= replica.stable) return;
  if (isFarAhead(cluster, replica, sequence)) return;
  cluster.sequence(sequence)?.hears(replica, author, view, digest, what);
}

/**
 * Records a relayed proof, and checks the rule InstallStable. The proof moves the watermarks, so a quorum must really
 * have taken its checkpoint.
 */
function hearRelayedProof(cluster: PbftSafetyState, replica: Replica, reader: PbftReader): void {
  const { sequence, digest, timeUs } = reader;
  if (sequence <= replica.stable || !replica.checkpointVotes.addRelayed(reader)) return;
  cluster.checkpoint(sequence)?.relies(cluster, { replica, digest, timeUs, did: 'accepted a proof of checkpoint' });
}

function hearProof(replica: Replica, reader: PbftReader, proof: readonly CheckpointVote[] | undefined): void {
  for (const { sequence, digest, replica: id } of proof ?? []) {
    const author = reader.nodeIndexOf(id);
    if (author >= 0 && sequence >= replica.stable) replica.checkpointVotes.add(sequence, digest, author, false);
  }
}
