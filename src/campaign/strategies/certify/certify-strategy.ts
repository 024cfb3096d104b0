import { join } from 'node:path';
import { renderBriefHtml } from '../../../results/report/brief-html.js';
import type { CampaignPlan, CampaignRecord } from '../../../results/store/campaign-record.js';
import { REPORT_FILE, RunFolder, TRACE_FILE } from '../../../results/store/results.js';
import { causesOf } from '../../../results/verdict/causes.js';
import { traitsOf } from '../../../run/catalogue/catalogue.js';
import { mergeTestedOptions, testedOptionsOf } from '../../certificate/tested-options.js';
import { isOfShard } from '../../loop/campaign.js';
import { finishedRunTitles } from '../../loop/ledgers/listing-ledger.js';
import type { Work } from '../../loop/pace.js';
import { type Goal, type PreviewRun, proposeOneRun, type Strategy, type WorkUnit } from '../../loop/strategy.js';
import { overlapForEpisodes } from '../../planner/run-overlap.js';
import { coverageOfRun, mergeCoverage } from '../../runs/campaign-coverage.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import type { RunRequest } from '../../runs/run-request.js';
import { isRepeatedByResume, type RunSummary } from '../../runs/run-summary.js';
import type { TimeBudget } from '../../runs/time-budget.js';
import type { CaseRuns } from './case-runs.js';
import { CERTIFICATION_RULES } from './conclude-campaign.js';
import { EpisodeRuns } from './episode-runs.js';
import { isVariedRun, type PlannedCampaign, type TitledRun } from './plan-campaign.js';
import { Planners } from './planners.js';
import { FAULT_PAIRS_LABEL, restartsTooSlowly } from './server-runs.js';
import { StoppingRule } from './stopping-rule.js';

/** A certification takes the planner's turns until its stopping rule finds nothing missing. */
export class CertifyStrategy implements Strategy {
  readonly rules = CERTIFICATION_RULES;
  readonly stoppingRule: StoppingRule;
  readonly ahead: number;
  /** The runs of this shard. */
  private readonly own: readonly TitledRun[];
  private readonly planners: Planners;
  private readonly episodes: EpisodeRuns | undefined;

  constructor(
    private readonly record: CampaignRecord,
    private readonly planned: PlannedCampaign,
    private readonly environment: CampaignEnvironment & { readonly budget: TimeBudget },
    cases?: CaseRuns,
  ) {
    const { budgetMs, budget } = environment;
    // The plan in the record counts. An older version of Assay may have written it.
    const { runs, needs } = record.plan as CampaignPlan;
    const titles = new Set(runs.filter((_, index) => isOfShard(index, record.shard)).map(({ title }) => title));
    this.own = planned.runs.filter(({ title }) => titles.has(title));
    this.notePairsLeftOut();
    record.budget = budgetMs === undefined ? undefined : { limitMs: budgetMs, leftOut: [] };
    this.planners = new Planners(record, planned, environment);
    this.episodes = needs && planned.drawer && new EpisodeRuns(record, needs, planned.drawer, budget);
    this.stoppingRule = new StoppingRule(record, planned, this.own, this.episodes, environment, cases);
    this.ahead = needs ? overlapForEpisodes(record.shard?.of ?? 1).ahead : Number.POSITIVE_INFINITY;
  }

  async *turns(peek: PreviewRun): AsyncGenerator<WorkUnit | 'wait'> {
    for await (const gap of this.stoppingRule.gaps(this.planners, peek)) {
      if (gap === 'wait') {
        yield gap;
        continue;
      }
      const planner = await this.planners.filling(gap);
      const turn = yield* planner.turn(gap.wanted, peek);
      if (turn) yield this.recorded(gap.track(turn));
      else gap.giveUp?.();
    }
  }

  goals(): Goal[] {
    const { record, episodes } = this;
    const settled = new Set([...finishedRunTitles(record), ...(record.budget?.leftOut ?? [])]);
    const amounts = new Map<string, number>(episodes && [[episodes.needs.backend, episodes.left()]]);
    for (const kind of this.own.filter(({ title }) => !settled.has(title)).map((run) => this.kindOf(run)))
      amounts.set(kind, (amounts.get(kind) ?? 0) + 1);
    const left = [...amounts].map(
      ([kind, amount]): Work => ({ kind, amount, unit: kind === episodes?.needs.backend ? 'schedules' : 'runs' }),
    );
    return [{ name: 'runs', left }];
  }

  /** A short randomized run says little about a long one, and one backend nothing about another. */
  kindOf(run: RunRequest | TitledRun): string {
    const { backend } = run.options;
    return isVariedRun(run) && backend !== this.episodes?.needs.backend ? `${backend}, randomized` : backend;
  }

  /** Makes only the turn's first run, without follow-ups, and adds to the record what it has tested. */
  private recorded(turn: WorkUnit): WorkUnit {
    let request: RunRequest | undefined;
    return {
      ...turn,
      propose: proposeOneRun(async () => {
        request = await turn.propose();
        return request;
      }),
      learn: (runs) => {
        const [run] = runs;
        turn.learn(runs);
        if (run) this.noteOptions(run);
        // A calibration takes no run if the user gave all its figures.
        if (!request || request.observes === 'calibration') this.notePairsLeftOut();
        else if (run) this.noteCoverage(run, isVariedRun(request));
      },
    };
  }

  private notePairsLeftOut(): void {
    const { record, planned } = this;
    if (!restartsTooSlowly(planned.options.profile, record.calibration ?? {})) return;
    for (const { options } of this.own.filter((run) => !isVariedRun(run) && run.paced?.label === FAULT_PAIRS_LABEL)) {
      const text = `most pairs of faults that each take a node down, on ${options.backend} (restarts are slow; --profile standard tests them)`;
      record.leftOut = [...new Set([text, ...record.leftOut])];
    }
  }

  private noteOptions({ verdict, options }: RunSummary): void {
    const { record, planned } = this;
    if (verdict !== 'unknown')
      record.tested = mergeTestedOptions([record.tested, testedOptionsOf(options, planned.catalogue)]);
  }

  private noteCoverage(run: RunSummary, wasVaried: boolean): void {
    const { record } = this;
    const { runId, doubt } = run;
    if (run.record === undefined) return;
    // Do not count the coverage of a run that will be repeated, or it would count twice. A varied run's coverage counts
    // only if all its checkers reached a verdict.
    const counts = runId === undefined ? doubt === undefined || doubt.checker === 'evidence' : !isRepeatedByResume(run);
    if (counts) record.reach = mergeCoverage([record.reach, coverageOfRun(run.record.checks, runId, wasVaried)]);
    const cause =
      runId === undefined
        ? undefined
        : causesOf(record.runs).find(({ runs }) => runs.some((each) => each.runId === runId));
    if (runId === undefined || cause === undefined || cause.runs.length === 1) return;
    if (!traitsOf(run.backend, this.planned.catalogue).replayable || run.reproduced === false) return;
    // An earlier run has the same cause and keeps its trace, so delete this one's. A replay can restore it.
    const folder = new RunFolder(join(this.environment.store.path, runId));
    folder.remove(TRACE_FILE);
    // Replace the report with a brief one, because a common bug fails most varied runs. The simplest of those runs
    // keeps its full report, and the campaign's page links to it.
    const isBrief = wasVaried && run.verdict === 'invalid' && cause.shortest.runId !== runId;
    if (isBrief) folder.write(REPORT_FILE, renderBriefHtml(run.record));
  }
}
