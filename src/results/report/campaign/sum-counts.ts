import { LEADER_WORDS } from '../../../core/contracts/node-words.js';
import type { CampaignRecord, CampaignRun } from '../../store/campaign-record.js';
import { countRuns } from '../../verdict/tally.js';

/** The runs on which the verdict of a certification or a proof rests. */
export function judgedRuns({
  runs,
  varied = [],
}: CampaignRecord): (Pick<CampaignRun, 'counts'> & { judgedSteps: number })[] {
  return [...runs, ...varied].flatMap(({ verdict, counts, judgedSteps = 0 }) =>
    verdict !== 'unknown' && counts ? [{ counts, judgedSteps }] : [],
  );
}

/** For each backend: all its runs, and the operations and confirmed faults of those with a verdict. */
export function sumByBackend(campaign: CampaignRecord) {
  return campaign.backends.map((backend) => {
    const runs = [...campaign.runs, ...(campaign.replaced ?? [])].filter((run) => run.backend === backend);
    const varied = (campaign.varied ?? []).filter(({ options }) => options.backend === backend);
    const unknown = [...runs, ...varied].filter(({ verdict }) => verdict === 'unknown').length;
    const listed = runs.filter((run) => campaign.runs.includes(run));
    const { operations, confirmed } = sumCounts(judgedRuns({ ...campaign, runs: listed, varied }));
    return { backend, runs: runs.length + varied.length, unknown, operations, faults: confirmed };
  });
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

/**
 * The leader changes of a certification or a proof. The count of its coverage comes first: traces and messages also show
 * the changes that fall between two reports of the nodes' status.
 */
export function leaderChangesOf(campaign: CampaignRecord): number {
  const { words = LEADER_WORDS, reach } = campaign;
  const { leaderChanges } = sumCounts(judgedRuns(campaign));
  return reach?.classes.find(({ name }) => name === words.change)?.times || leaderChanges;
}

/** How much a campaign of any kind has tested. */
export function testedTotalsOf(campaign: CampaignRecord): Record<'runs' | 'operations' | 'episodes', number> {
  const { search, runs } = campaign;
  return {
    runs: countRuns(campaign.tally),
    operations: (search ?? sumCounts(judgedRuns(campaign))).operations,
    episodes: search?.episodes ?? runs.reduce((sum, { episodes = 0 }) => sum + episodes, 0),
  };
}
