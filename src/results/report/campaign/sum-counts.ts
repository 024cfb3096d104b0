import type { CampaignRecord, CampaignRun } from '../../store/campaign-record.js';

/** The runs on which the verdict of a certification or a proof rests. */
export function judgedRuns({
  runs,
  varied = [],
}: CampaignRecord): (Pick<CampaignRun, 'counts'> & { judgedSteps: number })[] {
  return [...runs, ...varied].flatMap(({ verdict, counts, judgedSteps = 0 }) =>
    verdict !== 'unknown' && counts ? [{ counts, judgedSteps }] : [],
  );
}

/** The operations, faults and leader changes of these runs together. */
export function sumCounts(runs: readonly Pick<CampaignRun, 'counts'>[]) {
  const total = (figure: (counts: CampaignRun['counts']) => number) =>
    runs.reduce((sum, { counts }) => sum + figure(counts), 0);
  const kinds = [...new Set(runs.flatMap(({ counts }) => Object.keys(counts.faults)))].sort();
  const faults = kinds.map((kind) => ({
    kind,
    injected: total(({ faults }) => faults[kind]?.injected ?? 0),
    confirmed: total(({ faults }) => faults[kind]?.confirmed ?? 0),
    acknowledged: total(({ faults }) => faults[kind]?.ok ?? 0),
  }));
  return {
    operations: total(({ ok, fail, info }) => ok + fail + info),
    acknowledged: total(({ ok }) => ok),
    acknowledgedUnderFaults: total(({ okDuringFaults }) => okDuringFaults),
    leaderChanges: total(({ leaderChanges }) => leaderChanges),
    faults,
    injected: faults.reduce((sum, { injected }) => sum + injected, 0),
    confirmed: faults.reduce((sum, { confirmed }) => sum + confirmed, 0),
  };
}
