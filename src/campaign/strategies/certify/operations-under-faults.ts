import { count } from '../../../core/kernel/count.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type { CampaignEvidence, CampaignPlan, CampaignRun } from '../../../results/store/campaign-record.js';

/** Acknowledged operations that a certification needs under each kind of fault. */
export const MIN_ACKNOWLEDGED = 20;

type Runs = readonly Pick<CampaignRun, 'backend' | 'counts'>[];

/**
 * Checks that the cluster served clients under every kind of fault, on each backend. The operations of all runs on a
 * backend count together, and so do those after a fault that left too few nodes to serve.
 *
 * @returns undefined if it did
 */
export function tooFewOperationsUnderFaults(faults: CampaignPlan['faults'], runs: Runs): CampaignEvidence | undefined {
  const hardly = undertestedFaultKinds(faults, runs);
  const tooFew = hardly.map(
    ({ backend, kind, acknowledged }) => `${count(acknowledged, 'operation')} under ${kind} in ${backend}`,
  );
  if (tooFew.length === 0) return undefined;
  return {
    verdict: 'unknown',
    summary: `Inconclusive. At least ${MIN_ACKNOWLEDGED} operations must be acknowledged under each kind of fault, but there were only ${tooFew.join(', ')}.`,
    wayOut: hardly.some(({ kind, acknowledged }) => kind === 'byzantine' && acknowledged === 0)
      ? 'Your program can run as a traitor only with --backend sim. A twin counts only after it and its original have sent conflicting messages.'
      : 'Certify again with a longer profile, or on a machine that is less busy.',
  };
}

/** The kinds of fault under which too few operations were acknowledged. */
export function undertestedFaultKinds(
  faults: CampaignPlan['faults'],
  runs: Runs,
): { backend: string; kind: FaultKind; acknowledged: number }[] {
  return faults.flatMap(({ backend, kinds }) =>
    kinds.flatMap((kind) => {
      const counts = runs
        .flatMap((run) => (run.backend === backend ? (run.counts.faults[kind] ?? []) : []))
        // Twins that never differed were no traitors.
        .filter(({ confirmed }) => kind !== 'byzantine' || confirmed > 0);
      const acknowledged = counts.reduce((sum, { ok = 0, okAfter = 0 }) => sum + ok + okAfter, 0);
      return acknowledged < MIN_ACKNOWLEDGED ? [{ backend, kind, acknowledged }] : [];
    }),
  );
}
