import type { PbftStep } from '../../../core/history/pbft/steps.js';
import { showTime } from '../../../core/kernel/units.js';
import type { PbftSafetyState } from './cluster.js';
import { checkStateHash } from './execution.js';
import type { Replica } from './replica.js';
import { ACCEPTED, PREPARED, STILL_ACCEPTED, STILL_PREPARED } from './sequence.js';
import { checkAcceptsOneDigest, checkCarriedIntoView, checkPreparedUnique } from './slots.js';

type Step<Name extends PbftStep['name']> = PbftStep & { readonly name: Name };

/**
 * Checks a replica's start. After a restart, its view and stable checkpoint must not be older than those in the
 * messages that it has sent.
 */
export function initReplica(cluster: PbftSafetyState, replica: Replica, step: Step<'InitReplica'>): void {
  const { view, active, stable, digest, slots, stateHash } = step;
  if (replica.started) {
    replica.restarted = true;
    cluster.restarts++;
    for (const facts of cluster.knownSequences()) facts.restart(replica);
  }
  replica.started = true;
  if (view < replica.promisedView) falls(cluster, replica, view, 'restarted in', replica.promisedView);
  if (stable < replica.promisedStable)
    reportCheckpointRollback(cluster, replica, stable, 'restarted with', replica.promisedStable);
  replica.view = view;
  replica.active = active;
  replica.stable = stable;
  replica.executed = stable;
  replica.prepared.clear();
  for (const slot of slots) {
    const facts = cluster.sequence(slot.sequence);
    if (facts !== undefined) {
      checkAcceptsOneDigest(cluster, replica, facts, slot);
      facts.did(replica, slot.view, slot.digest, ACCEPTED | STILL_ACCEPTED);
    }
    if (slot.prepared === null || slot.sequence <= stable) continue;
    replica.prepared.set(slot.sequence, slot.prepared);
    if (facts === undefined) continue;
    checkPreparedUnique(cluster, replica, facts, slot.prepared);
    facts.did(replica, slot.prepared.view, slot.prepared.digest, PREPARED | STILL_PREPARED);
  }
  if (stable > 0) cluster.checkpoint(stable)?.holds(cluster, replica, digest);
  checkStateHash(cluster, replica, stable, stateHash, 'started with checkpoint');
  cluster.forget();
}

/** Checks ViewMonotonic. */
export function startViewChange(cluster: PbftSafetyState, replica: Replica, view: number): void {
  if (view <= replica.view) falls(cluster, replica, view, 'started a view change to', replica.view);
  replica.view = view;
  replica.active = false;
  cluster.forgetViews();
}

/** Checks ViewMonotonic, NewViewJustified and, for the checkpoint with which the view begins, InstallStable. */
export function enterView(cluster: PbftSafetyState, replica: Replica, step: Step<'EnterView'>): void {
  const { view, stable } = step;
  if (view < replica.view || (view === replica.view && replica.active)) {
    falls(cluster, replica, view, 'entered', replica.view);
  }
  const proposals = new Map(step.proposals.map(({ sequence, digest }) => [sequence, digest]));
  replica.view = view;
  replica.active = true;
  replica.entered = { view, stable, proposals };
  if (cluster.primaryOf(view) === replica) {
    // Record the primary as having accepted all proposals, even those below its own stable checkpoint, because the
    // backups count its pre-prepare for each.
    for (const [sequence, digest] of proposals) cluster.sequence(sequence)?.did(replica, view, digest, ACCEPTED);
  }
  const did = `entered view ${view} with checkpoint`;
  cluster.checkpoint(stable)?.relies(cluster, { replica, digest: undefined, timeUs: cluster.nowUs, did });
  const begun = { view, stable, proposals, by: replica, timeUs: cluster.nowUs };
  if (cluster.views.some((other) => isSameView(other, begun))) return;
  cluster.views.push(begun);
  for (const facts of cluster.knownSequences()) {
    for (const commitment of facts.committed)
      if (commitment.view < view) checkCarriedIntoView(cluster, facts, begun, commitment);
  }
  cluster.forgetViews();
}

function isSameView(left: Replica['entered'], right: Replica['entered']): boolean {
  if (left.view !== right.view || left.stable !== right.stable || left.proposals.size !== right.proposals.size) {
    return false;
  }
  for (const [sequence, digest] of left.proposals) if (right.proposals.get(sequence) !== digest) return false;
  return true;
}

/** Reports that a replica went back to an earlier stable checkpoint. */
export function reportCheckpointRollback(
  cluster: PbftSafetyState,
  replica: Replica,
  stable: number,
  did: string,
  before: number,
): void {
  cluster.report(
    'WatermarksHold',
    `${replica.id} ${did} checkpoint ${stable} after checkpoint ${before}`,
    [replica],
    [
      `The stable checkpoint of ${replica.id} was ${before}.`,
      `${showTime(cluster.nowUs)}: it ${did} checkpoint ${stable}.`,
    ],
  );
}

/** Reports that a replica went back to an earlier view. */
function falls(cluster: PbftSafetyState, replica: Replica, view: number, did: string, before: number): void {
  cluster.report(
    'ViewMonotonic',
    `${replica.id} ${did} view ${view} after view ${before}`,
    [replica],
    [`${replica.id} had reached view ${before}.`, `${showTime(cluster.nowUs)}: it ${did} view ${view}.`],
  );
}
