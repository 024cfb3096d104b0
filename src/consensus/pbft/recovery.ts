import { unreachable } from '../../core/kernel/errors.js';
import type { NewView } from './messages.js';
import type { Pbft } from './pbft.js';
import type { PbftRecord } from './records.js';
import type { Slot } from './slot.js';

/** What a replica stores on disk, and how it resumes after a restart. The paper does not cover restarts. */
export class Recovery {
  constructor(private readonly node: Pbft) {}

  recover(record: PbftRecord): void {
    const { node } = this;
    switch (record.kind) {
      case 'stable':
        node.stable = record.checkpoint;
        break;
      case 'checkpoint':
        node.checkpoints.set(record.checkpoint.sequence, record.checkpoint);
        break;
      case 'target':
        node.target = record.target;
        break;
      case 'view':
        node.view = record.view;
        node.active = false;
        break;
      case 'new-view':
        node.view = record.newView.view;
        node.active = true;
        node.newView = record.newView;
        break;
      case 'accepted':
        node.slot(record.prePrepare.sequence).accept(record.prePrepare);
        break;
      case 'pre-prepared':
        node.slot(record.claim.sequence).prePrepared.set(record.claim.digest, record.claim.view);
        break;
      case 'batch':
        node.batches.add(record.digest, record.requests, record.sequence);
        break;
      case 'prepared':
        node.slot(record.claim.sequence).prepared = record.claim;
        break;
      case 'executed':
        node.executedBeforeRestart = Math.max(node.executedBeforeRestart, record.sequence);
        break;
      default:
        unreachable(record);
    }
  }

  /**
   * After a restart, accepts again those pre-prepares of the current NEW-VIEW whose records are missing. A power
   * failure may keep the NEW-VIEW's record and lose theirs. Their sequence numbers would then seem free, and the
   * replica could propose or accept other batches for them.
   */
  resumeView({ view, viewChanges, prePrepares }: NewView): void {
    const { node } = this;
    const minS = Math.max(...viewChanges.map(({ stable }) => stable));
    node.lastSequence = Math.max(node.lastSequence, minS, prePrepares.at(-1)?.sequence ?? 0);
    for (const header of prePrepares) {
      const isLost = node.slots.get(header.sequence)?.accepted?.view !== view;
      // Do not restore slots far below the proven checkpoint: they were dropped on purpose.
      const isKept = header.sequence > node.checkpointing.provenCheckpoint.sequence - node.options.logWindow;
      if (isLost && isKept) node.viewChanging.acceptFromNewView(header);
    }
  }

  /** Recreates this replica's votes after a restart. They equal the earlier ones, because signing is deterministic. */
  restoreVotes(slot: Slot): void {
    const { node } = this;
    const { accepted } = slot;
    if (accepted === undefined || accepted.view !== node.view) return;
    const { view, sequence, digest } = accepted;
    if (accepted.replica !== node.id) slot.prepares.add(node.statement({ type: 'Prepare', view, sequence, digest }));
    if (slot.isPrepared) slot.commits.add(node.statement({ type: 'Commit', view, sequence, digest }));
  }

  /** Everything that must survive a restart. */
  records(): PbftRecord[] {
    const { node } = this;
    const records: PbftRecord[] = [{ kind: 'stable', checkpoint: node.stable }];
    for (const checkpoint of node.checkpoints.values()) records.push({ kind: 'checkpoint', checkpoint });
    if (node.target !== undefined) records.push({ kind: 'target', target: node.target });
    if (node.newView !== undefined) records.push({ kind: 'new-view', newView: node.newView });
    if (!node.active) records.push({ kind: 'view', view: node.view });
    if (node.executedBeforeRestart > node.stable.sequence)
      records.push({ kind: 'executed', sequence: node.executedBeforeRestart });
    for (const { digest, requests, sequence } of node.batches.all()) {
      records.push({ kind: 'batch', sequence, digest, requests });
    }
    for (const { sequence, accepted, prepared, prePrepared } of node.slots.values()) {
      for (const [digest, view] of prePrepared) {
        if (view !== accepted?.view) records.push({ kind: 'pre-prepared', claim: { sequence, digest, view } });
      }
      if (accepted !== undefined) records.push({ kind: 'accepted', prePrepare: accepted });
      if (prepared !== undefined) records.push({ kind: 'prepared', claim: prepared });
    }
    return records;
  }
}
