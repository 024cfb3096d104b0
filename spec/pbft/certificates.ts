import { nodeName } from '../specification.js';
import { claimedPlan, claimsProblem } from './claims.js';
import type { Certificate, Digest, SignedViewChange } from './replica.js';
import { primaryIn, type Setting } from './setting.js';
import {
  type NewView,
  type NewViewPlan,
  newViewOf,
  prePreparesProblem,
  viewChangeProblem,
  viewChangesProblem,
} from './view-change.js';

// The functions in this file verify VIEW-CHANGEs, and compute from them the checkpoint and pre-prepares with which a
// view begins. They apply the model's defect, if it has one.

export interface SignedNewView extends NewView<Digest> {
  readonly viewChanges: readonly SignedViewChange[];
}

export function quorumForNewView({ defect, quorums }: Setting): number {
  return defect === 'new-view-of-few' ? quorums.weak : quorums.quorum;
}

/** Describes what is wrong with a VIEW-CHANGE or with the signatures in it. Undefined if it is valid. */
export function certificateProblem(setting: Setting, viewChange: SignedViewChange): string | undefined {
  const { bounds, defect, quorums } = setting;
  const { stable, prepared, signers, forged } = viewChange;
  const problem = viewChangeProblem(viewChange, bounds.window);
  if (problem !== undefined || signers === undefined || defect === 'unproved-certificates') return problem;
  const isQuorum = (replicas: readonly number[]): boolean =>
    replicas.length >= quorums.quorum &&
    replicas.every((replica, position) => replica >= 0 && replicas.indexOf(replica) === position);
  if (stable > 0 && !isQuorum(signers.checkpoint)) return `the certificate of checkpoint ${stable} is not valid`;
  const unproved = prepared.find(({ view }, position) => {
    const replicas = signers.prepared[position] ?? [];
    return !bounds.macs && (replicas[0] !== primaryIn(setting, view) || !isQuorum(replicas));
  });
  if (unproved === undefined) return forged;
  return `the certificate of sequence number ${unproved.sequence}, prepared in view ${unproved.view}, is not valid`;
}

/** Describes what is wrong with the set of VIEW-CHANGEs in a NEW-VIEW (V in the paper). Undefined if it is valid. */
export function setProblem(setting: Setting, newView: SignedNewView): string | undefined {
  for (const viewChange of newView.viewChanges) {
    const problem = certificateProblem(setting, viewChange);
    if (problem !== undefined)
      return `in the VIEW-CHANGE of ${nodeName(viewChange.replica)} that it contains, ${problem}`;
  }
  return viewChangesProblem(newView, quorumForNewView(setting));
}

/**
 * Describes what is wrong with the pre-prepares in a NEW-VIEW (O in the paper); undefined if they are valid. Assumes
 * that its VIEW-CHANGEs are valid.
 */
export function planProblem(setting: Setting, { viewChanges, prePrepares }: SignedNewView): string | undefined {
  if (setting.bounds.macs) return claimsProblem(setting.quorums, viewChanges, prePrepares);
  return prePreparesProblem(prePrepares, provedPlan(setting, viewChanges).prePrepares);
}

/**
 * Computes the checkpoint and pre-prepares with which a view begins. With MACs, undefined if these VIEW-CHANGEs are not
 * enough to decide.
 */
export function planOf(setting: Setting, viewChanges: readonly SignedViewChange[]): NewViewPlan<Digest> | undefined {
  return setting.bounds.macs ? claimedPlan(setting.quorums, viewChanges) : provedPlan(setting, viewChanges);
}

function provedPlan({ defect }: Setting, viewChanges: readonly SignedViewChange[]): NewViewPlan<Digest> {
  const plan = newViewOf(defect === 'lowest-certificate' ? viewChanges.map(withViewsReversed) : viewChanges);
  if (defect !== 'no-null-requests') return plan;
  return { ...plan, prePrepares: plan.prePrepares.filter(({ digest }) => digest !== null) };
}

function withViewsReversed(viewChange: SignedViewChange): SignedViewChange {
  const reversed = (certificate: Certificate): Certificate => ({ ...certificate, view: -certificate.view });
  return { ...viewChange, prepared: viewChange.prepared.map(reversed) };
}
