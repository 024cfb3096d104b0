import { join } from 'node:path';
import { hash32 } from '../../../core/kernel/hash.js';
import { renderBriefHtml } from '../../../results/report/brief-html.js';
import type { CampaignPlan, CampaignRecord } from '../../../results/store/campaign-record.js';
import { REPORT_FILE, RunFolder, TRACE_FILE } from '../../../results/store/results.js';
import { causesOf } from '../../../results/verdict/causes.js';
import { traitsOf } from '../../../run/catalogue/catalogue.js';
import { Calibrator, calibrationTitle } from '../../calibration/calibrate.js';
import { mergeTestedOptions, testedOptionsOf } from '../../certificate/tested-options.js';
import { isOfShard } from '../../loop/campaign.js';
import { finishedRunTitles } from '../../loop/ledgers/listing-ledger.js';
import { type PreviewRun, proposeOneRun, type Strategy, type WorkUnit } from '../../loop/strategy.js';
import { coverageOfRun, mergeCoverage } from '../../runs/campaign-coverage.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import { isRepeatedByResume, type RunSummary } from '../../runs/run-summary.js';
import type { TimeBudget } from '../../runs/time-budget.js';
import type { CampaignStep, Drawn } from './campaign-step.js';
import { CERTIFICATION_RULES } from './conclude-campaign.js';
import { searchWith } from './drawn-runs.js';
import { CertificationForecast } from './forecast.js';
import { EpisodeGathering } from './gather-episodes.js';
import { nextForEvidence } from './more-evidence.js';
import { hasNewViolation, isNothingMissing, missingEvidenceOf } from './needs.js';
import { isVariedRun, type PlannedCampaign } from './plan-campaign.js';
import { VARIED_RUN_COUNTS } from './profiles.js';
import { RandomizedRuns } from './randomized-runs.js';
import { FAULT_PAIRS_LABEL, restartsTooSlowly } from './server-runs.js';
import { userOverridesIn } from './server-steps.js';

/** Makes the planned runs of a certification, and further ones if these tested too little. */
export class CertifyStrategy implements Strategy {
  readonly rules = CERTIFICATION_RULES;
  private readonly plan: CampaignPlan;
  /** The steps of this shard. */
  private readonly steps: readonly CampaignStep[];
  private readonly calibrator: Calibrator;
  private hasMeasured = false;
  /** Whether a run on servers is in progress in the background. */
  private isOnServers = false;
  private readonly gathering: EpisodeGathering | undefined;
  private randomized: RandomizedRuns | undefined;
  readonly forecast: CertificationForecast;
  readonly ahead: number;

  constructor(
    private readonly record: CampaignRecord,
    private readonly planned: PlannedCampaign,
    private readonly environment: CampaignEnvironment & { readonly budget: TimeBudget },
  ) {
    const { budgetMs } = environment;
    // The plan in the record counts. An older version of Assay may have written it.
    this.plan = record.plan as CampaignPlan;
    const own = new Set(this.plan.runs.filter((_, index) => isOfShard(index, record.shard)).map(({ title }) => title));
    this.steps = planned.steps.filter(({ title }) => own.has(title));
    this.calibrator = new Calibrator(record, userOverridesIn(planned.options, planned.catalogue), planned.catalogue);
    for (const step of this.steps.filter(({ paced }) => paced?.label === FAULT_PAIRS_LABEL))
      this.notePairsLeftOut(step);
    record.budget = budgetMs === undefined ? undefined : { limitMs: budgetMs, leftOut: [] };
    const made = finishedRunTitles(record);
    const open = this.steps.filter(({ title }) => !made.has(title));
    let paced: { readonly by: unknown; readonly steps: CampaignStep[] } | undefined;
    const pacedSteps = () => {
      if (!paced || paced.by !== record.calibration)
        paced = { by: record.calibration, steps: open.map((step) => this.paced(step)) };
      return paced.steps;
    };
    this.forecast = new CertificationForecast(pacedSteps, record, environment.jobs ?? 1);
    const onRun = (run: RunSummary) => this.learn(run, false);
    this.gathering = this.plan.needs && new EpisodeGathering(record, this.plan.needs, planned, environment, onRun);
    this.ahead = this.gathering?.ahead ?? Number.POSITIVE_INFINITY;
  }

  episodesLeft(): number {
    return this.gathering?.episodesLeft() ?? 0;
  }

  isComplete(): boolean {
    const made = finishedRunTitles(this.record);
    const isOpen = this.record.runs.some(isRepeatedByResume) || this.steps.some(({ title }) => !made.has(title));
    const { needs } = this.plan;
    if (needs && !isNothingMissing(missingEvidenceOf(needs, this.record)) && !hasNewViolation(this.record))
      return false;
    return !isOpen && (!needs || this.record.finished) && this.forEvidence(true).next().done === true;
  }

  async *turns(peek: PreviewRun): AsyncGenerator<WorkUnit | 'wait'> {
    if (this.gathering) yield* this.gathering.turns(peek);
    const { record, steps } = this;
    const made = finishedRunTitles(record);
    const noTime = record.budget?.leftOut;
    const varied = steps.filter(isVariedRun);
    // Varied runs go first, because they find the most bugs soonest. With a budget, only some go first, so that time
    // remains to try each combination of workload and nemesis.
    const first = noTime ? varied.slice(0, VARIED_RUN_COUNTS.quick) : varied;
    const all = new Set([...first, ...(noTime ? broadFirst(steps, record.seed) : steps)]);
    for (const [step, isInBackground] of this.inLanes([...all].filter(({ title }) => !made.has(title)))) {
      if (step.paced) yield* this.calibration(step);
      if (step.paced && record.calibration === undefined) {
        // Skip runs on a server that was not calibrated. If it did not start for the calibration, every run would fail
        // in the same way; otherwise the run is listed as left out for lack of time.
        if (!this.hasFailedToMeasure(step)) noTime?.push(step.title);
        continue;
      }
      if (step.paced?.label === FAULT_PAIRS_LABEL) this.notePairsLeftOut(step);
      const unit = step.drawn ? yield* this.drawn(step, step.drawn, peek) : unitOf(this.paced(step));
      if (!unit) continue;
      const turn = this.turnOf(step, unit, () => noTime?.push(step.title));
      yield isInBackground ? this.inBackground(turn) : turn;
      // With a budget, repeat an inconclusive run right away. After the last planned run, no time may be left.
      if (noTime) yield* this.forEvidence(false);
    }
    yield 'wait';
    yield* this.forEvidence(!noTime?.length);
  }

  /**
   * Keeps one run on servers going in the background while the simulator works. Not with `--fail-fast` or a budget: a
   * run on servers that has begun takes its time, and the simulator finds more in it.
   */
  private *inLanes(steps: readonly CampaignStep[]): Generator<[step: CampaignStep, isInBackground: boolean]> {
    const { jobs = 1, failFast, budgetMs } = this.environment;
    const overlaps = jobs > 1 && !failFast && budgetMs === undefined;
    const waiting = overlaps ? steps.filter(({ paced, alone }) => paced && !alone) : [];
    const begun = new Set<CampaignStep>();
    for (const step of steps) {
      const isSimulated = traitsOf(step.options.backend, this.planned.catalogue).virtualTime;
      const next = isSimulated && !this.isOnServers ? waiting.find((each) => !begun.has(each)) : undefined;
      if (next) yield [next, true];
      if (!begun.has(step)) yield [step, false];
      begun.add(next ?? step).add(step);
    }
  }

  private inBackground(turn: WorkUnit): WorkUnit {
    this.isOnServers = true;
    const learn: WorkUnit['learn'] = (runs) => {
      this.isOnServers = false;
      turn.learn(runs);
    };
    return { ...turn, learn, isInBackground: true };
  }

  private async *drawn(
    step: CampaignStep,
    drawn: Drawn,
    peek: PreviewRun,
  ): AsyncGenerator<'wait', WorkUnit | undefined> {
    const { record, planned, environment } = this;
    if (!planned.drawers) return undefined;
    const { builtIn, ofUser } = planned.drawers;
    this.randomized ??= await RandomizedRuns.begin(
      searchWith(builtIn, { seed: record.seed }, environment),
      ofUser,
      record,
    );
    return yield* this.randomized.turnFor(step, drawn, peek);
  }

  /** Measures the server before its first run. A resumed campaign keeps its figures. */
  private *calibration(step: CampaignStep): Generator<WorkUnit | 'wait'> {
    const { calibrator, planned, record } = this;
    if (this.hasMeasured || (record.calibration && !this.hasFailedToMeasure(step))) return;
    this.hasMeasured = true;
    const { backend } = step.options;
    const { options } = planned.steps.find((each) => each.options.backend === backend) ?? step;
    const like = { ...options, seed: hash32(calibrationTitle(backend), options.seed) };
    yield {
      propose: (before) => (before ? undefined : calibrator.request(like)),
      leaveOut: () => {},
      learn: ([run]) => {
        if (!run) return;
        this.noteOptions(run);
        calibrator.learn(run);
      },
    };
    yield 'wait';
  }

  private notePairsLeftOut({ options }: CampaignStep): void {
    const { record, planned } = this;
    if (!restartsTooSlowly(planned.options.profile, record.calibration ?? {})) return;
    const text = `most pairs of faults that each take a node down, on ${options.backend} (restarts are slow; --profile standard tests them)`;
    record.leftOut = [...new Set([text, ...record.leftOut])];
  }

  private hasFailedToMeasure({ options }: CampaignStep): boolean {
    return this.record.runs.some((run) => run.title === calibrationTitle(options.backend) && isRepeatedByResume(run));
  }

  private paced(step: CampaignStep): CampaignStep {
    return step.paced ? { ...step, options: step.paced.optionsFor(this.record.calibration ?? {}) } : step;
  }

  /**
   * Adds runs for as long as the campaign has too little evidence.
   *
   * @param isAllMade whether all planned runs are done, so that none of them can still test a kind of fault
   */
  private *forEvidence(isAllMade: boolean): Generator<WorkUnit | 'wait'> {
    const { record, planned } = this;
    const steps = this.steps.filter(({ drawn }) => !drawn).map((step) => this.paced(step));
    const isUnmeasured = steps.some(({ paced }) => paced) && record.calibration === undefined;
    const faults: CampaignPlan['faults'] = isAllMade && !record.shard && !isUnmeasured ? this.plan.faults : [];
    for (let hasTime = true; hasTime; ) {
      const step = nextForEvidence(steps, faults, record, planned.catalogue);
      if (step === undefined) return;
      yield this.turnOf(step, unitOf(step), () => {
        hasTime = false;
      });
      yield 'wait';
    }
  }

  private turnOf(step: CampaignStep, { propose, learn }: WorkUnit, leaveOut: () => void): WorkUnit {
    return {
      propose,
      leaveOut,
      learn: (runs) => {
        learn(runs);
        if (runs[0]) this.learn(runs[0], isVariedRun(step));
      },
    };
  }

  private noteOptions({ verdict, options }: RunSummary): void {
    const { record, planned } = this;
    if (verdict !== 'unknown')
      record.tested = mergeTestedOptions([record.tested, testedOptionsOf(options, planned.catalogue)]);
  }

  private learn(run: RunSummary, wasVaried: boolean): void {
    const { record } = this;
    const { runId, doubt } = run;
    this.noteOptions(run);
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

function unitOf({ repetition: _, paced: __, ...request }: CampaignStep): WorkUnit {
  return { propose: proposeOneRun(() => request), learn() {} };
}

/**
 * An order for a campaign that may run out of time: every combination once, shuffled, and then further seeds. So even a
 * small budget tries many workloads, nemeses and backends.
 */
function broadFirst(steps: readonly CampaignStep[], seed: number): CampaignStep[] {
  const rank = ({ title }: CampaignStep) => hash32(title, seed % 0x1_0000_0000);
  return steps.toSorted((left, right) => left.repetition - right.repetition || rank(left) - rank(right));
}
