import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import type { HuntEstimate } from '../../../results/store/strategy-states.js';
import { scenarioOutcomesOf } from '../../../results/verdict/scenario-outcomes.js';
import { countRuns } from '../../../results/verdict/tally.js';
import type { Work } from '../../loop/pace.js';
import type { Goal, Strategy } from '../../loop/strategy.js';
import { lackingForVerdict, playedIn } from './hunt-rules.js';

/** A longer wait for the first run, apart from measuring the nodes, was a build. The next hunt finds that in the cache. */
const LONGEST_SETUP_MS = 5000;

interface HuntSetup {
  /** The time that the command has spent so far, apart from measuring the nodes. */
  readonly setupMs: number;
  /** Whether a standard scenario takes an episode. Otherwise it takes a run. */
  readonly hasEpisodes: boolean;
  /** How many cases of the conformance suite are still to come before the standard scenarios. Default: none. */
  readonly casesAhead?: () => number;
}

/** Says what a hunt lacks for a verdict and for all standard scenarios, and stores the budgets that a new hunt would need. */
export function huntGoals(
  record: CampaignRecord,
  { setupMs, hasEpisodes, casesAhead = () => 0 }: HuntSetup,
): Pick<Strategy, 'goals' | 'keepEstimate'> {
  // The record's time is that of the hunt that this one continues.
  const offsetMs = record.wallMs - Math.max(0, setupMs - LONGEST_SETUP_MS);
  const shards = record.shard?.of ?? 1;
  return {
    goals() {
      const { runs, schedules } = lackingForVerdict(record);
      const verdict: Goal = {
        name: 'verdict',
        left: [runs < schedules ? inRuns(runs) : inSchedules(schedules, record)],
      };
      const { waiting, played } = countTurns(record);
      const own = Math.ceil((waiting + played) / shards) - played;
      if (own <= 0) return [verdict];
      // No budget helps a hunt with too few runs, and a shard leaves some scenarios to the others.
      const isOutOfReach = scenariosRuns(record) > (record.search?.runLimit ?? Infinity) || shards > 1;
      const left = hasEpisodes ? inSchedules(own + Math.ceil(casesAhead() / shards), record) : inRuns(own);
      return [verdict, { name: 'scenarios', left: [left], isOutOfReach }];
    },
    keepEstimate(goals) {
      const { search } = record;
      const [verdict, scenarios] = ['verdict', 'scenarios'].map((name) => goals.find((goal) => goal.name === name));
      if (!search || !verdict || verdict.isPartial || (verdict.isReached && !scenarios)) return;
      const budgetFor = (neededMs: number): number => Math.round(offsetMs + neededMs);
      search.estimate = {
        verdictMs: (verdict.isReached && search.estimate?.verdictMs) || budgetFor(verdict.neededMs),
        ...(scenarios && { scenariosMs: budgetFor(scenarios.neededMs), scenariosRuns: scenariosRuns(record) }),
      };
    },
  };
}

function inRuns(amount: number): Work {
  return { amount, unit: 'runs' };
}

/** Schedules count only when their run has ended, and a run begins only if a usual one fits. So even one takes a run. */
function inSchedules(amount: number, record: CampaignRecord): Work {
  const { finished, played } = playedIn(record);
  return amount > 0 && amount * finished < played ? inRuns(1) : { amount, unit: 'schedules' };
}

/** The `--runs` with which each standard scenario has its turn. */
function scenariosRuns(record: CampaignRecord): number {
  const made = countRuns(record.tally);
  const { waiting, played } = countTurns(record);
  return made + (played > 0 ? Math.ceil((waiting * made) / played) : waiting);
}

/** How many standard scenarios wait for their turn, and how many have had it. */
function countTurns(record: CampaignRecord): Record<'waiting' | 'played', number> {
  const outcomes = scenarioOutcomesOf(record).map(({ outcome }) => outcome);
  return {
    waiting: outcomes.filter((outcome) => outcome === 'waiting').length,
    played: outcomes.filter((outcome) => outcome === 'ran' || outcome === 'ineffective').length,
  };
}

/** The estimate for merged shards. A budget applies to each shard, so the slowest one decides. */
export function largestEstimate(estimates: readonly (HuntEstimate | undefined)[]): HuntEstimate | undefined {
  const largest = (field: keyof HuntEstimate): number | undefined => {
    const known = estimates.flatMap((estimate) => estimate?.[field] ?? []);
    return known.length > 0 ? Math.max(...known) : undefined;
  };
  const verdictMs = largest('verdictMs');
  if (verdictMs === undefined) return undefined;
  return { verdictMs, scenariosMs: largest('scenariosMs'), scenariosRuns: largest('scenariosRuns') };
}
