import type { Quorums } from './quorums.js';
import type { Digest, SignedViewChange } from './replica.js';
import { type Assignment, type NewViewPlan, newViewOf, prePreparesProblem } from './view-change.js';
import { requestName } from './words.js';

// Thesis §3.2.4: with MACs, a replica cannot prove which requests prepared. A VIEW-CHANGE only claims that they did.

/** The digests that a new view may propose at a sequence number. Empty if the VIEW-CHANGEs are not enough to decide. */
function justified(
  { quorum, weak }: Quorums,
  viewChanges: readonly SignedViewChange[],
  sequence: number,
): (Digest | null)[] {
  const claimOf = ({ prepared }: SignedViewChange) => prepared.find((claim) => claim.sequence === sequence);
  const claims = viewChanges.filter(({ stable }) => stable < sequence).map(claimOf);
  const digests = claims.flatMap((claim) => {
    if (claim === undefined) return [];
    const { view, digest } = claim;
    // Conditions A1 and A2: a quorum does not contradict the claim, and f+1 replicas pre-prepared its digest.
    const agreeing = claims.filter((own) => !own || own.view < view || (own.view === view && own.digest === digest));
    const proposed = viewChanges.filter(({ prePrepared = [] }) =>
      prePrepared.some((each) => each.sequence === sequence && each.digest === digest && each.view >= view),
    );
    return agreeing.length >= quorum && proposed.length >= weak ? [digest] : [];
  });
  // Condition B: if a quorum prepared nothing, the null request may be proposed.
  return claims.filter((claim) => claim === undefined).length >= quorum ? [...digests, null] : digests;
}

/**
 * A plan for the new view that these VIEW-CHANGEs justify. Undefined if they cannot decide some sequence number. Adding
 * VIEW-CHANGEs never makes a decided sequence number undecided.
 */
export function claimedPlan(
  quorums: Quorums,
  viewChanges: readonly SignedViewChange[],
): NewViewPlan<Digest> | undefined {
  const plan = newViewOf(viewChanges);
  const prePrepares = plan.prePrepares.flatMap(({ sequence }) =>
    justified(quorums, viewChanges, sequence)
      .slice(0, 1)
      .map((digest) => ({ sequence, digest })),
  );
  return prePrepares.length === plan.prePrepares.length ? { ...plan, prePrepares } : undefined;
}

/**
 * Describes what is wrong with the pre-prepares in a NEW-VIEW (O in the paper), with MACs. They must cover the same
 * sequence numbers as they would with signatures, and each digest must be justified.
 */
export function claimsProblem(
  quorums: Quorums,
  viewChanges: readonly SignedViewChange[],
  prePrepares: readonly Assignment<Digest>[],
): string | undefined {
  const numbers = (list: readonly Assignment<Digest>[]) => list.map(({ sequence }) => ({ sequence, digest: null }));
  const wrong = prePrepares.find(({ sequence, digest }) => !justified(quorums, viewChanges, sequence).includes(digest));
  return (
    prePreparesProblem(numbers(prePrepares), numbers(newViewOf(viewChanges).prePrepares)) ??
    (wrong &&
      `its VIEW-CHANGEs do not justify digest ${requestName(wrong.digest)} at sequence number ${wrong.sequence}`)
  );
}
