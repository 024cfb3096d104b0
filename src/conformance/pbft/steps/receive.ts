import type { Micros } from '../../../kernel/units.js';
import { type CheckpointVote, readNewView, readStateProof, readViewChange } from '../message.js';
import type { PbftReader } from '../reader.js';
import { countCheckpoint, hearRelayedProof } from './checkpoints.js';
import type { StepContext } from './context.js';
import { NO_VIEW } from './decisions.js';
import { demand } from './demands.js';
import { statementDigest, voteDigest } from './digest-set.js';
import { contentOf } from './heard-view-changes.js';
import { beginningProblem, changeProblem } from './new-views.js';
import type { StepReplica } from './replica.js';
import { hearStatus } from './resends.js';
import { RULES } from './rules.js';
import { CHECKPOINT, COMMIT, DECISION, PREPARE, PROPOSAL } from './sends.js';
import type { StepSlot } from './slot.js';
import { demandBeginning, demandEntering, demandJoin } from './views.js';

/** Checks that received messages were sent. */
interface Hearsay {
  /** `replica` received a message of `author` with this digest. */
  said(replica: StepReplica, author: number, digest: number, what: string): void;
}

/** Records a message that a replica receives. Replicas record a message only after they have authenticated it. */
export function receive(context: StepContext, replica: StepReplica, reader: PbftReader, receipts: Hearsay): void {
  const { type, author, view, sequence, digest, timeUs } = reader;
  replica.received = undefined;
  switch (type) {
    case 'Prepare':
    case 'Commit': {
      if (author < 0) return;
      const kind = type === 'Prepare' ? PREPARE : COMMIT;
      receipts.said(replica, author, voteDigest(author, kind, view, sequence, digest), type);
      if (!isNear(context, replica, sequence)) return;
      const slot = replica.slot(sequence);
      const counts = view >= replica.view && isWithin(context, replica, sequence);
      (type === 'Prepare' ? slot.prepares : slot.commits).add(author, view, digest, counts);
      if (counts) replica.touch(slot);
      if (counts && type === 'Prepare') demandVouched(context, replica, slot, timeUs);
      if (counts && context.at(author)?.turned && slot.otherAccepted(view, digest)) context.coverage.times.otherVote++;
      break;
    }
    case 'PrePrepare':
      if (author < 0) return;
      receipts.said(replica, author, voteDigest(author, PROPOSAL, view, sequence, digest), type);
      replica.received = reader.message;
      if (isNear(context, replica, sequence)) {
        const { proposals, earlyProposals } = replica.slot(sequence);
        proposals.add(author, view, digest, true);
        if (view > replica.view || !replica.active) earlyProposals.add(author, view, digest, true);
        demandAccept(context, replica, reader);
      }
      break;
    case 'Batch':
      replica.received = reader.message;
      break;
    case 'Checkpoint':
      if (author < 0) return;
      receipts.said(replica, author, voteDigest(author, CHECKPOINT, 0, sequence, digest), type);
      if (sequence > replica.stable + context.options.window) context.coverage.times.behind++;
      if (sequence > replica.stable) {
        const own = replica.checkpoints.get(sequence) ?? digest;
        if (own !== digest && context.at(author)?.turned) context.coverage.times.otherCheckpoint++;
        replica.checkpointVotes.add(sequence, digest, author, true);
        countCheckpoint(context, replica, author, sequence, digest, timeUs);
      }
      break;
    case 'StableProof':
      hearRelayedProof(context, replica, reader);
      break;
    case 'ViewChange':
      hearViewChange(context, replica, reader, receipts);
      break;
    case 'NewView':
      hearNewView(context, replica, reader, receipts);
      break;
    case 'StateChunk':
      hearProof(context, replica, readStateProof(reader.message));
      break;
    case 'Decided':
      if (author < 0) return;
      receipts.said(replica, author, voteDigest(author, DECISION, NO_VIEW, sequence, digest), type);
      hearDecision(context, replica, reader);
      break;
    case 'Status':
      replica.statuses++;
      hearStatus(context, replica, reader);
      break;
  }
}

/** Whether a sequence number is certainly between the replica's watermarks. */
function isWithin({ options }: StepContext, { stable, proved }: StepReplica, sequence: number): boolean {
  return sequence > Math.max(stable, proved - options.window) && sequence <= stable + options.window;
}

/** Whether a sequence number may soon be between the watermarks. Votes for others are not kept, to limit the memory. */
function isNear({ options }: StepContext, { stable, proved }: StepReplica, sequence: number): boolean {
  return sequence > stable && sequence <= proved + 2 * options.window;
}

/** Records a DECIDED message, unless the replica has executed that sequence number. */
function hearDecision(context: StepContext, replica: StepReplica, { author, sequence, digest }: PbftReader): void {
  if (sequence <= replica.executed || !isNear(context, replica, sequence)) return;
  const slot = replica.slot(sequence);
  slot.decisions.add(author, NO_VIEW, digest, isWithin(context, replica, sequence));
  replica.touch(slot);
}

/**
 * §4.2: a backup must accept a valid pre-prepare of an honest primary. With MACs it may be unable to authenticate the
 * requests, so it may wait until others vouch for them.
 */
function demandAccept(context: StepContext, replica: StepReplica, reader: PbftReader): void {
  const { view, sequence, digest, author, timeUs } = reader;
  const primary = context.primaryOf(view);
  if (author !== primary.place) {
    context.coverage.times.backupProposed++;
    return;
  }
  const slot = replica.slot(sequence);
  const other = slot.otherAccepted(view, digest);
  if (other !== undefined) context.coverage.times.equivocationSeen++;
  if (!replica.active || view !== replica.view || other !== undefined) return;
  if (replica.proposals.has(sequence) || !isWithin(context, replica, sequence)) return;
  if (context.options.authentication === 'macs') {
    if (reader.peer !== author || !context.options.isReference) return;
    slot.offered = { view, digest };
    demandVouched(context, replica, slot, timeUs);
    return;
  }
  demand(context, replica, {
    rule: RULES.acceptPrePrepare,
    timeUs,
    verb: `accept digest ${digest} at sequence number ${sequence}`,
    after: `the pre-prepare of ${primary.id}`,
    // Only the digest is signed, so a traitor that forwards the pre-prepare can attach another batch.
    of: [primary, ...context.replicas.filter(({ place }) => place === reader.peer)],
    isMet: () => replica.view > view || replica.stable >= sequence || (slot.accepted?.view ?? -1) >= view,
  });
}

/** Thesis §3.2.2: requests that f+1 others have prepared are authentic, whatever their MACs for this replica are. */
function demandVouched(context: StepContext, replica: StepReplica, slot: StepSlot, timeUs: Micros): void {
  if (slot.offered === undefined) return;
  const { sequence } = slot;
  const { view, digest } = slot.offered;
  const isMet = () => replica.view > view || replica.stable >= sequence || (slot.accepted?.view ?? -1) >= view;
  const primary = context.primaryOf(view);
  const { weak } = context.quorums;
  if (isMet() || slot.prepares.counted(view, digest, primary.place) < weak) return;
  slot.offered = undefined;
  demand(context, replica, {
    rule: RULES.acceptPrePrepare,
    timeUs,
    verb: `accept digest ${digest} at sequence number ${sequence}`,
    after: `the pre-prepare of ${primary.id} and ${weak} PREPAREs that vouch for its requests`,
    of: [primary],
    isMet,
  });
}

function hearViewChange(context: StepContext, replica: StepReplica, reader: PbftReader, receipts: Hearsay): void {
  const change = readViewChange(reader.message);
  const { author, timeUs } = reader;
  if (change === undefined || author < 0) return;
  receipts.said(replica, author, statementDigest(author, 'ViewChange', contentOf(change)), 'ViewChange');
  hearProof(context, replica, change.proof);
  if (changeProblem(context, change) !== undefined) {
    context.coverage.times.viewChangeInvalid++;
    return;
  }
  if (change.view < replica.view || (change.view === replica.view && replica.active)) return;
  replica.hearsViewChange(author, change);
  demandJoin(context, replica, timeUs);
  demandBeginning(context, replica, timeUs);
}

function hearNewView(context: StepContext, replica: StepReplica, reader: PbftReader, receipts: Hearsay): void {
  const { author, timeUs } = reader;
  const newView = readNewView(reader.message);
  if (newView === undefined || author < 0) return;
  const { view, proposals, viewChanges } = newView;
  receipts.said(replica, author, statementDigest(author, 'NewView', [view, proposals]), 'NewView');
  for (const { proof } of viewChanges) hearProof(context, replica, proof);
  const primary = context.primaryOf(view);
  if (author !== primary.place) {
    context.coverage.times.backupBeganView++;
    return;
  }
  const isAhead = view > replica.view || (view === replica.view && !replica.active);
  if (primary.turned && isAhead && beginningProblem(context, newView)) context.coverage.times.newViewInvalid++;
  replica.hearsNewView(newView);
  demandEntering(context, replica, view, timeUs);
}

/** Records the CHECKPOINTs in a proof. They may be forged, so the replica may count them but need not. */
function hearProof(context: StepContext, replica: StepReplica, proof: readonly CheckpointVote[] | undefined): void {
  for (const { sequence, digest, replica: id } of proof ?? []) {
    const author = context.reader.placeOf(id);
    if (author >= 0 && sequence >= replica.stable) replica.checkpointVotes.add(sequence, digest, author, false);
  }
}
