import { type BackendTraits, runsServers } from '../../../core/contracts/traits.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { countScenarios } from '../../../results/store/run-record.js';
import { waitingScenariosOf } from '../../../results/verdict/scenario-outcomes.js';
import { countRuns } from '../../../results/verdict/tally.js';
import type { Progress } from '../../../run/record/progress.js';
import { ALL_STANDARD_SCENARIOS, SWEEPING_SCENARIO, TWINNED_LEADER } from '../../../scenarios/standard.js';
import { EPISODES_IN_A_RUN } from '../../drawing/draw-episodes.js';
import type { GoalForecast } from '../../loop/strategy.js';
import { IN_FIRST_RUN } from '../../planner/sources/opening.js';
import type { RunRequest } from '../../runs/run-request.js';
import type { RunSummary } from '../../runs/run-summary.js';
import type { Goal } from '../../runs/time-range.js';
import { budgetForEpisodes, budgetForRuns, type EpisodeKind, type HuntPace } from './hunt-estimate.js';
import { lackingForVerdict } from './hunt-rules.js';
import { PaceMeter } from './pace-meter.js';

/** A longer wait for the first run, apart from measuring the nodes, was a build. The next hunt finds that in the cache. */
const LONGEST_SETUP_MS = 5000;

/** In real time, about one of this many runs measures the nodes, and plays no standard scenario. */
const MEASURING_EVERY = 8;

/** A hunt with twins plays them in this many runs before and between its two runs with other scenarios. */
const TWIN_RUNS = 2;

interface HuntedSystem {
  readonly hasEpisodes: boolean;
  readonly traits: BackendTraits;
  readonly jobs: number;
  /** The episodes of each run of the suite or the lot that comes before the standard scenarios. Default: none. */
  readonly steeredRuns?: readonly number[] | undefined;
  /** See `Strategy.measuredMs`. */
  readonly measuredMs?: number | undefined;
}

/** The budget for each goal. Undefined for `runs` if the pace of the runs so far tells it. */
interface Budgets {
  readonly verdictMs: number;
  readonly scenariosMs: number;
  readonly runsMs?: number | undefined;
}

/**
 * Estimates the budget that a hunt needs for a verdict, and for all standard scenarios. The line that a hunt prints
 * early and the advice at its end both come from here.
 */
export class HuntForecast implements GoalForecast {
  private readonly meter = new PaceMeter();
  /** The state at the start of this command, which may continue an earlier hunt. */
  private readonly before: Pick<CampaignRecord, 'wallMs'> & {
    readonly lacking: ReturnType<typeof lackingForVerdict>;
    readonly waiting: readonly string[];
    readonly runs: number;
  };
  /** The episodes and scripted scenarios that did not count, because their runs were unknown. */
  private lost = 0;

  constructor(
    private readonly record: CampaignRecord,
    private readonly system: HuntedSystem,
  ) {
    const { wallMs, tally = [] } = record;
    this.before = {
      wallMs,
      lacking: lackingForVerdict(record),
      waiting: waitingScenariosOf(record),
      runs: countRuns(tally),
    };
  }

  began(request: RunRequest, nowMs: number): void {
    this.meter.began(request, nowMs);
  }

  advanced(request: RunRequest, progress: Progress, nowMs: number): void {
    this.meter.advanced(request, progress, nowMs);
  }

  ended(request: RunRequest, run: RunSummary, nowMs: number): void {
    this.meter.ended(request, run, nowMs);
    if (run.verdict === 'unknown' && !run.stoppedBy) this.lost += Math.max(0, countScenarios(run.options) - 1);
  }

  goals(nowMs: number): Goal[] | undefined {
    const { record } = this;
    const pace = this.pace(nowMs);
    if (!pace) return undefined;
    const { verdictMs, scenariosMs, runsMs } = this.budgets(pace);
    // No budget helps a hunt with too few runs, and a shard leaves some scenarios to the others.
    const mayPlayAll = this.scenariosRuns() <= (record.search?.runLimit ?? Infinity) && (record.shard?.of ?? 1) === 1;
    const isPlaying = mayPlayAll && waitingScenariosOf(record).length > 0;
    return [
      { name: 'verdict', neededMs: verdictMs, isReached: lackingForVerdict(record).schedules === 0 },
      ...(isPlaying ? [{ name: 'scenarios', neededMs: scenariosMs } as const] : []),
      ...(runsMs === undefined ? [] : [{ name: 'runs', neededMs: runsMs } as const]),
    ];
  }

  /** Writes into the record what a new hunt would need. Call it after a run has been counted. */
  store(nowMs: number): void {
    const { record, before, system } = this;
    const isNeeded = lackingForVerdict(record).schedules > 0 || waitingScenariosOf(record).length > 0;
    const pace = isNeeded && this.pace(nowMs);
    if (!record.search || !pace) return;
    const setupMs = Math.min(pace.setupMs, LONGEST_SETUP_MS + (system.measuredMs ?? 0));
    const { verdictMs, scenariosMs } = this.budgets({ ...pace, setupMs });
    record.search.estimate = {
      verdictMs: Math.round(before.wallMs + verdictMs),
      ...(before.waiting.length > 0 && {
        scenariosMs: Math.round(before.wallMs + scenariosMs),
        scenariosRuns: this.scenariosRuns(),
      }),
    };
  }

  private pace(nowMs: number): HuntPace | undefined {
    return this.meter.pace(nowMs, runsServers(this.system.traits));
  }

  private budgets(pace: HuntPace): Budgets {
    const { record, before } = this;
    const shards = record.shard?.of ?? 1;
    const schedules = before.lacking.schedules + this.lost;
    if (pace.kind === 'runs') {
      const runs = Math.min(before.lacking.runs, runsForSchedules(schedules, shards > 1 ? [] : this.due()));
      return {
        verdictMs: budgetForRuns(pace, runs),
        scenariosMs: budgetForRuns(pace, Math.ceil((this.scenariosRuns() - before.runs) / shards)),
      };
    }
    const opening = this.opening();
    const runs = (length: number, first = opening): (readonly EpisodeKind[])[] =>
      Array.from({ length }, (_, index) => first[index] ?? Array<EpisodeKind>(EPISODES_IN_A_RUN).fill('usual'));
    // With several jobs, a run with usual episodes goes on beside the one with the sweep, and gives the verdict sooner.
    const isParallel = this.system.jobs > 1 && before.lacking.runs > opening.length;
    const quickest = isParallel ? opening.filter((run) => !run.includes('sweep')) : opening;
    const ofVerdict = firstEpisodesOf(runs(Math.min(before.lacking.runs, schedules), quickest), schedules);
    const { runLimit } = record.search ?? {};
    const asked = runLimit === undefined ? undefined : Math.ceil(runLimit / shards) - before.runs;
    return {
      verdictMs: budgetForEpisodes(pace, ofVerdict),
      scenariosMs: budgetForEpisodes(pace, opening),
      runsMs: asked !== undefined && asked <= opening.length ? budgetForEpisodes(pace, runs(asked)) : undefined,
    };
  }

  /** The episodes of the runs with standard scenarios, as a hunt with enough time would make them. */
  private opening(): (readonly EpisodeKind[])[] {
    const { firstRun } = this.meter;
    const due = this.due().filter((name) => firstRun.length === 0 || !IN_FIRST_RUN.includes(name));
    const twins = due.includes(TWINNED_LEADER.name) ? Array<EpisodeKind[]>(TWIN_RUNS).fill(['usual', 'usual']) : [];
    const later = due
      .filter((name) => name !== TWINNED_LEADER.name)
      .map((name): EpisodeKind => (name === SWEEPING_SCENARIO ? 'sweep' : 'usual'));
    const steered = (later.length > 0 ? (this.system.steeredRuns ?? []) : [])
      .slice(Math.max(0, this.before.runs - 1))
      .map((episodes) => Array<EpisodeKind>(episodes).fill('steered'));
    return [...twins, firstRun, ...steered, later].filter((run) => run.length > 0);
  }

  /** The number of the run by which each standard scenario has had its turn. */
  private scenariosRuns(): number {
    const { before, system, record } = this;
    const made = countRuns(record.tally ?? []);
    const due = this.due().length;
    const ofRuns = system.traits.virtualTime ? due : due + Math.ceil(due / MEASURING_EVERY);
    const planned = before.runs + (system.hasEpisodes ? this.opening().length : ofRuns);
    // Runs may have ended early, or have gone on from a warning.
    const waiting = waitingScenariosOf(record).length;
    return Math.max(planned, made + (system.hasEpisodes ? Math.min(1, waiting) : waiting));
  }

  /** The standard scenarios that this command has set out to play. */
  private due(): string[] {
    const { all = [], impossible = [] } = this.record.hunt?.classics ?? {};
    const due = this.before.waiting.filter((name) => !impossible.includes(name));
    return due.sort((one, other) => all.indexOf(one) - all.indexOf(other));
  }
}

/** How many runs play this many schedules, if the first runs play these standard scenarios. Some of those count several times. */
function runsForSchedules(schedules: number, scenarios: readonly string[]): number {
  let runs = 0;
  for (let played = 0; played < schedules; runs++) {
    const [steps = []] = ALL_STANDARD_SCENARIOS.find(({ name }) => name === scenarios[runs])?.variants ?? [];
    played += Math.max(1, steps.filter(({ options }) => options.after === 'calm').length);
  }
  return runs;
}

/** The runs, cut after this many episodes in all. */
function firstEpisodesOf(runs: readonly (readonly EpisodeKind[])[], episodes: number): EpisodeKind[][] {
  let left = episodes;
  return runs.map((run) => {
    const played = run.slice(0, left);
    left -= played.length;
    return played;
  });
}
