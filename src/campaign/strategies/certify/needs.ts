import { count, enumerated, grouped } from '../../../core/kernel/count.js';
import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import type { FaultKind } from '../../../core/ports/faults.js';
import type {
  CampaignEvidence,
  CampaignPlan,
  CampaignRecord,
  CampaignRun,
  Shard,
} from '../../../results/store/campaign-record.js';
import { testedWorkloadsOf } from '../../../results/verdict/grid-entries.js';
import { hasUnacceptedBug } from '../../../results/verdict/with-bugs.js';
import { ALL_STANDARD_SCENARIOS } from '../../../scenarios/standard.js';
import { isOfShard } from '../../loop/campaign.js';
import { type MissingEvidence, unfiredScenarioNote } from '../../planner/sources/missing-evidence.js';
import { MIN_ACKNOWLEDGED, undertestedFaultKinds } from './operations-under-faults.js';

/** The evidence that a certification of a server gathers in episodes. */
export type RequiredEvidence = NonNullable<CampaignPlan['needs']>;

type Gathered = Pick<CampaignRecord, 'plan' | 'runs' | 'classics' | 'shard'>;

const SCENARIO_NAMES = ALL_STANDARD_SCENARIOS.map(({ name }) => name);

/** What the campaign still lacks. A shard needs only its share. */
export function missingEvidenceOf(
  needs: RequiredEvidence,
  { plan, runs, classics: scenarios, shard }: Gathered,
): MissingEvidence {
  const valid = validRuns(needs, runs);
  const faults = (plan?.faults ?? []).filter(({ backend }) => backend === needs.backend);
  const hardly = undertestedFaultKinds(faults, valid).map(({ kind }) => kind);
  const kinds = faults.flatMap((each) => each.kinds);
  const isUnplayed = (name: string) => scenarios?.unplayed.includes(name) && !scenarios.impossible.includes(name);
  return {
    scenarios: shareOf(SCENARIO_NAMES, shard).filter(isUnplayed),
    kinds: shareOf(kinds, shard).filter(
      (kind) => hardly.includes(kind) || confirmedIn(valid, kind) < needs.faultsOfEachKind,
    ),
    nemeses: shareOf(needs.nemeses, shard).filter((name) => !valid.some((run) => nemesesOf(run).includes(name))),
    workloads: shareOf(needs.workloads, shard).filter((name) => episodesIn(valid, name) < needs.episodesOfEachWorkload),
    episodes: Math.max(0, episodesNeeded(needs, shard) - episodesPlayed(needs, runs)),
  };
}

/** A number that falls with each fault, operation and episode that the campaign gathers of what it lacks. */
export function shortfallOf(needs: RequiredEvidence, record: Gathered): number {
  const { scenarios, nemeses, kinds, workloads } = missingEvidenceOf(needs, record);
  const valid = validRuns(needs, record.runs);
  const hardly = undertestedFaultKinds([{ backend: needs.backend, kinds: [...kinds] }], valid);
  return (
    scenarios.length +
    nemeses.length +
    sum(hardly, ({ acknowledged }) => MIN_ACKNOWLEDGED - acknowledged) +
    sum(kinds, (kind) => Math.max(0, needs.faultsOfEachKind - confirmedIn(valid, kind))) +
    sum(workloads, (name) => needs.episodesOfEachWorkload - episodesIn(valid, name))
  );
}

function confirmedIn(runs: readonly CampaignRun[], kind: FaultKind): number {
  return sum(runs, ({ counts }) => counts.faults[kind]?.confirmed ?? 0);
}

function episodesIn(runs: readonly CampaignRun[], workload: string): number {
  return sum(runs, (run) => (testedWorkloadsOf(run).includes(workload) ? (run.episodes ?? 0) : 0));
}

export function isNothingMissing({ episodes, ...lists }: MissingEvidence): boolean {
  return episodes === 0 && Object.values(lists).every(({ length }) => length === 0);
}

export function hasNewViolation({ runs, bugs }: Pick<CampaignRecord, 'runs' | 'bugs'>): boolean {
  // An unexplained violation may still turn out to be an accepted bug.
  if (bugs) return hasUnacceptedBug(bugs.news.some(({ reason }) => reason) ? { ...bugs, unexplained: [] } : bugs);
  return runs.some(({ verdict, isKnown }) => verdict === 'invalid' && !isKnown);
}

/** The standard scenarios whose episodes injected none of their faults. */
export function unfiredScenarios({ leftOut }: Pick<CampaignRecord, 'leftOut'>): string[] {
  return SCENARIO_NAMES.filter((name) => leftOut.includes(unfiredScenarioNote(name)));
}

export function episodesNeeded({ episodes }: RequiredEvidence, shard: Shard | undefined): number {
  return Math.ceil(episodes / (shard?.of ?? 1));
}

function episodesPlayed(needs: RequiredEvidence, runs: readonly CampaignRun[]): number {
  return sum(validRuns(needs, runs), ({ episodes = 0 }) => episodes);
}

/** Says what the runs have shown, or what they lack. */
export function judgeEvidence(
  needs: RequiredEvidence,
  record: Gathered & Pick<CampaignRecord, 'leftOut' | 'budget'>,
): CampaignEvidence {
  const lack = missingEvidenceOf(needs, record);
  const played = episodesPlayed(needs, record.runs);
  if (isNothingMissing(lack)) {
    const idle = unfiredScenarios(record);
    const except = idle.length > 0 ? ` (except ${enumerated(idle.map(rewordForUsers))})` : '';
    const each = `each standard fault scenario that the system allows${except}, at least ${count(needs.faultsOfEachKind, 'fault')} of each kind, and ${count(needs.workloads.length, 'workload')}`;
    return { verdict: 'valid', summary: `The valid runs completed ${count(played, 'episode')}, with ${each}.` };
  }
  const list = (what: string, names: readonly string[]) => (names.length > 0 ? [`${what} (${enumerated(names)})`] : []);
  const missing = [
    ...list('standard fault scenarios', lack.scenarios.map(rewordForUsers)),
    ...list('enough injections or acknowledged operations for some kinds of fault', lack.kinds),
    ...list('nemeses', lack.nemeses),
    ...list('enough episodes of some workloads', lack.workloads),
    ...(lack.episodes > 0 ? [`${grouped(lack.episodes)} of ${count(needs.episodes, 'episode')}`] : []),
  ];
  return {
    verdict: 'unknown',
    summary: `Inconclusive. The valid runs still lack ${missing.join('; ')}.`,
    wayOut: record.budget?.isUsedUp
      ? 'The budget has run out. Continue the campaign with a longer --budget, or without --budget.'
      : 'The report shows why any run was not valid. To make more runs, continue the campaign with --resume.',
  };
}

function validRuns({ backend }: RequiredEvidence, runs: readonly CampaignRun[]): CampaignRun[] {
  // Known failures do not stop a campaign, so their runs count too.
  return runs.filter((run) => run.backend === backend && (run.verdict === 'valid' || run.isKnown));
}

function nemesesOf({ nemesis }: CampaignRun): string[] {
  return nemesis.split(',').map((each) => each.replace(/:.*/, ''));
}

function shareOf<Item>(items: readonly Item[], shard: Shard | undefined): Item[] {
  return items.filter((_, index) => isOfShard(index, shard));
}

export function sum<Item>(items: readonly Item[], of: (item: Item) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}
