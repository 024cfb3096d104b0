import { hash32 } from '../../../core/kernel/hash.js';
import type { CampaignPlan, CampaignRecord, CampaignRun } from '../../../results/store/campaign-record.js';
import { isUncountedSample } from '../../../results/verdict/tally.js';
import { mayRepeat } from '../../../results/verdict/unknowns.js';
import { traitsOf } from '../../../run/catalogue/catalogue.js';
import { Calibrator, calibrationTitle } from '../../calibration/calibrate.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { finishedRunTitles } from '../../loop/ledgers/listing-ledger.js';
import type { PreviewRun } from '../../loop/strategy.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import type { RunRequest } from '../../runs/run-request.js';
import { isRepeatedByResume } from '../../runs/run-summary.js';
import type { CaseRuns } from './case-runs.js';
import type { EpisodeRuns } from './episode-runs.js';
import type { Gap } from './gap.js';
import { hasNewViolation, shortfallOf } from './needs.js';
import { undertestedFaultKinds } from './operations-under-faults.js';
import { isVariedRun, type PlannedCampaign, type TitledRun } from './plan-campaign.js';
import type { Planners } from './planners.js';
import { asRandomized } from './randomized-runs.js';
import { addedRuns, mostRepetitionsOf, requestOf } from './required-runs.js';
import { BackgroundLane, inOrder } from './run-order.js';
import { userOverridesIn } from './server-steps.js';

/** The evidence that is still missing at the end gets runs of its own, until this many tries in a row have added nothing. */
const MOST_FUTILE_TRIES = 5;

/** Says what a certification still lacks, one run at a time. The certification ends when nothing is left. */
export class StoppingRule {
  private hasAskedForPace = false;

  /**
   * @param own the runs of the plan that belong to this shard
   * @param episodes only if the profile needs episodes
   */
  constructor(
    private readonly record: CampaignRecord,
    private readonly planned: PlannedCampaign,
    private readonly own: readonly TitledRun[],
    private readonly episodes: EpisodeRuns | undefined,
    private readonly environment: CampaignEnvironment,
    private readonly cases?: CaseRuns,
  ) {}

  /** Each gap is judged by the runs that have ended by then. After `wait`, all have. */
  async *gaps(planners: Planners, peek: PreviewRun): AsyncGenerator<Gap | 'wait'> {
    if (this.episodes) yield* this.missingEpisodes(this.episodes, planners, peek);
    else yield* this.cases?.round() ?? [];
    yield* this.missingRuns();
    yield 'wait';
    yield* this.cases?.laterRounds() ?? [];
    yield* this.thinEvidence(!this.record.budget?.leftOut.length);
  }

  /** Whether a stored campaign lacks nothing that more runs could give. */
  isMet(): boolean {
    const { record, episodes } = this;
    const made = finishedRunTitles(record);
    if (record.runs.some(isRepeatedByResume) || this.own.some(({ title }) => !made.has(title))) return false;
    if (this.cases?.open().length && !hasNewViolation(record)) return false;
    if (episodes && (!record.finished || (episodes.isAnyMissing() && !hasNewViolation(record)))) return false;
    return this.nextForEvidence(true) === undefined;
  }

  /**
   * Breadth comes first: the opening of a hunt, which plays each standard scenario once, the conformance suite, and
   * then an episode for each kind of fault and each workload that it has not had. The hunt's further runs give the rest.
   */
  private async *missingEpisodes(
    episodes: EpisodeRuns,
    planners: Planners,
    peek: PreviewRun,
  ): AsyncGenerator<Gap | 'wait'> {
    const { backend } = episodes.needs;
    const failed = episodes.takeUnfinished();
    const planner = await planners.of(backend);
    for (const run of failed) yield episodes.repetition(run, this.environment.store);
    if (failed.length > 0) yield 'wait';
    for (let left = await planner.prefixLength(); left > 0 && !episodes.hasEnded(); left--) yield episodes.drawnRun();
    yield 'wait';
    if (!episodes.hasEnded() && (await planner.cluster.measure?.(peek))) {
      yield* this.cases?.round() ?? [];
      yield* episodes.scriptedRuns();
    }
    while (!episodes.hasEnded()) {
      if (episodes.toBegin() <= 0) yield 'wait';
      if (episodes.toBegin() <= 0) break;
      yield episodes.drawnRun();
    }
    for (let futile = 0; futile < MOST_FUTILE_TRIES && !episodes.hasEnded() && !hasNewViolation(this.record); ) {
      const before = shortfallOf(episodes.needs, this.record);
      yield* episodes.scriptedRuns();
      yield 'wait';
      futile = shortfallOf(episodes.needs, this.record) < before ? 0 : futile + 1;
    }
    yield 'wait';
    await episodes.end();
  }

  /** The runs of the plan that have not been made. */
  private *missingRuns(): Generator<Gap | 'wait'> {
    const { record, planned } = this;
    const made = finishedRunTitles(record);
    const noTime = record.budget?.leftOut;
    const open = inOrder(this.own, record.seed, noTime !== undefined).filter(({ title }) => !made.has(title));
    const lane = new BackgroundLane(this.environment);
    for (const [run, isInBackground] of lane.among(open)) {
      const { backend } = run.options;
      const leaveOut = () => noTime?.push(run.title);
      if (isVariedRun(run)) {
        const drawer = planned.drawer as RunDrawer;
        yield {
          backend,
          wanted: run.wanted(record),
          track: (turn) => ({ ...asRandomized(turn, run, drawer), leaveOut }),
        };
      } else if (!run.paced || (yield* this.missingPace(backend))) {
        const track: Gap['track'] = (turn) => ({ ...(isInBackground ? lane.take(turn) : turn), leaveOut });
        yield { backend, wanted: { request: () => requestOf(run, record.calibration) }, track };
      } else {
        // If the server did not start for its calibration, every run would fail in the same way. Otherwise time was short.
        if (!this.hasFailedToMeasure(backend)) leaveOut();
        continue;
      }
      // With a budget, repeat an inconclusive run right away. After the last planned run, no time may be left.
      if (noTime) yield* this.thinEvidence(false);
    }
  }

  /** Real servers are measured before their first run, and a resumed campaign keeps its figures. Returns whether it has any. */
  private *missingPace(backend: string): Generator<Gap | 'wait', boolean> {
    const { record } = this;
    const { steps, options, catalogue } = this.planned;
    const like = steps.find((step) => step.options.backend === backend)?.options;
    if (like && !this.hasAskedForPace && (!record.calibration || this.hasFailedToMeasure(backend))) {
      this.hasAskedForPace = true;
      const calibrator = new Calibrator(record, userOverridesIn(options, catalogue), catalogue);
      const wanted: Gap['wanted'] = {
        request: () => calibrator.request({ ...like, seed: hash32(calibrationTitle(backend), like.seed) }),
        learn: (run, target) => calibrator.learn(run, target.paceIn(run)),
      };
      yield { backend, wanted, track: (turn) => ({ ...turn, leaveOut() {} }) };
      yield 'wait';
    }
    return record.calibration !== undefined;
  }

  private hasFailedToMeasure(backend: string): boolean {
    return this.record.runs.some((run) => run.title === calibrationTitle(backend) && isRepeatedByResume(run));
  }

  /** Adds runs for as long as those that were made have tested too little. */
  private *thinEvidence(isAllMade: boolean): Generator<Gap | 'wait'> {
    let hasTime = true;
    const leaveOut = () => {
      hasTime = false;
    };
    while (hasTime) {
      const run = this.nextForEvidence(isAllMade);
      if (run === undefined) return;
      yield { backend: run.options.backend, wanted: { request: () => run }, track: (turn) => ({ ...turn, leaveOut }) };
      yield 'wait';
    }
  }

  /**
   * Runs can test too little by chance: no fault lasts long enough to depose a leader, faults overlap so that no client
   * is served, or a busy machine spoils a probe. Undefined if nothing is missing, or if more runs would not change the
   * verdict.
   *
   * @param isAllMade whether all planned runs are done, so that none of them can still test a kind of fault
   */
  private nextForEvidence(isAllMade: boolean): RunRequest | undefined {
    const { runs, replaced = [], calibration, shard, plan } = this.record;
    const { catalogue } = this.planned;
    const repetitions = ({ title }: CampaignRun) => replaced.filter((run) => run.title === title).length;
    const wasUnlucky = (run: CampaignRun) => mayRepeat(run.doubt, traitsOf(run.backend, catalogue));
    const open = runs.filter((run) => run.verdict !== 'valid' && !isUncountedSample(run));
    if (!open.every((run) => wasUnlucky(run) && repetitions(run) < mostRepetitionsOf(run))) return undefined;
    const required = this.own.flatMap((run) => (isVariedRun(run) ? [] : run));
    const isUnmeasured = required.some(({ paced }) => paced) && calibration === undefined;
    // Another shard's runs may test a kind of fault too.
    const faults = isAllMade && !shard && !isUnmeasured ? (plan as CampaignPlan).faults : [];
    const addedFor = (fault: Parameters<typeof addedRuns>[0]) => addedRuns(fault, required, catalogue, calibration);
    const [after] = open;
    if (after) {
      const added = faults.flatMap(({ backend, kinds }) => kinds.flatMap((kind) => addedFor({ backend, kind })));
      const run = [...required, ...added].find(({ title }) => title === after.title);
      return run && requestOf(run, calibration, after, repetitions(after));
    }
    const unused = undertestedFaultKinds(faults, runs).map((fault) =>
      addedFor(fault).find(({ title }) => runs.every((run) => run.title !== title)),
    );
    const [run] = unused;
    return run && !unused.includes(undefined) ? requestOf(run, calibration) : undefined;
  }
}
