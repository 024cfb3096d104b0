import { isConcurrentRealTime } from '../../../core/contracts/traits.js';
import { hash32 } from '../../../core/kernel/hash.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { NumberedTryResult, ProofState, TriedFailure, TryResult } from '../../../results/store/strategy-states.js';
import { nameOf } from '../../../results/verdict/failure.js';
import { pluginFilesOf, traitsOf } from '../../../run/catalogue/catalogue.js';
import { withSystemOptions } from '../../../run/plan/changed-options.js';
import {
  isTooRare,
  measureNewBuild,
  measureOldBuild,
  playTries,
  ruleOutTenthOfRate,
  type TryId,
  type TryPlayer,
} from '../../changed/builds.js';
import { measuredRateOf } from '../../changed/measurement.js';
import { MovedLocations } from '../../changed/moved-locations.js';
import { independentTimings, wideTimings } from '../../changed/nearby.js';
import type { WatchedTry } from '../../changed/one-try.js';
import { type PreviewRun, proposeOneRun, type Strategy, type WorkUnit } from '../../loop/strategy.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import type { RunRequest } from '../../runs/run-request.js';
import { isInterrupted, type RunSummary } from '../../runs/run-summary.js';
import type { TimeBudget } from '../../runs/time-budget.js';
import { requestOfTry, tryLimitsFor } from '../../runs/try-request.js';
import { MAX_CONCURRENT_TRIES } from '../../shrink/side-by-side.js';
import { drawSeedOf } from '../draw-seed.js';
import { PROOF_RULES } from './conclude-proof.js';
import {
  conclusionOf,
  describePlan,
  knowsFailureRate,
  progressOfTries,
  rateAfterFix,
  rateBeforeFix,
} from './conclude-tries.js';
import { commonSetup } from './one-build.js';

export type NearbyEnvironment = CampaignEnvironment & { readonly budget: TimeBudget };

/** The failed run itself, and two that are almost the same. Most changes that fix nothing fail in one of them. */
const CLOSE_TRIES = 3;

/** Each seed of a proof has a range of timings, so that another proof tries others. */
const TIMINGS_OF_SEED = 1_000_000;

/**
 * Measures each failure on the old build and on the new one. Only the tries of the new build are runs of the campaign.
 * Its state is the list of the tries that were made.
 */
export class NearbyStrategy implements Strategy {
  readonly rules = PROOF_RULES;
  private readonly waiting: WorkUnit[] = [];
  private wake = (): void => {};
  /** Whether a try was not made or not finished. */
  private isStopped = false;
  private readonly took = { ms: 0, tries: 0 };

  constructor(
    private readonly record: CampaignRecord,
    private readonly proof: ProofState,
    private readonly environment: NearbyEnvironment,
  ) {}

  /** Yields a turn for each try that the measurements ask for. */
  async *turns(peek: PreviewRun): AsyncGenerator<WorkUnit> {
    let isOver = false;
    const proving = this.proveAll(peek).finally(() => {
      isOver = true;
      this.wake();
    });
    // It is awaited below, unless the campaign ends first.
    proving.catch(() => {});
    while (!isOver) {
      const turn = this.waiting.shift();
      if (turn) yield turn;
      else await new Promise<void>((resolve) => (this.wake = resolve));
    }
    await proving;
  }

  /** Each failure gets its result first. The rest of the budget then goes into ruling out lower rates. */
  private async proveAll(peek: PreviewRun): Promise<void> {
    const { tried: all = [], measures, isConfirmed } = this.proof;
    const parts = this.record.shard?.of;
    const open = all.filter(({ isSettled }) => !isSettled).map((tried) => ({ tried, build: this.newBuild(tried) }));
    for (const { tried, build } of open) {
      await this.prove(tried, build, peek);
      if (this.isStopped) return;
      tried.isSettled =
        measures || !knowsFailureRate(tried) || conclusionOf(tried, isConfirmed, parts).conclusion !== 'gone';
    }
    for (const { tried, build } of open.filter((each) => !each.tried.isSettled)) {
      const mostTries = tryLimitsFor(tried.options, this.environment).toTenth;
      await ruleOutTenthOfRate(
        this.changed(tried),
        { ...build, mostTries },
        rateBeforeFix(tried),
        rateAfterFix(tried).wide,
        parts,
      );
      if (this.isStopped) return;
      tried.isSettled = true;
    }
  }

  private changed({ options }: TriedFailure): RunOptions {
    return withSystemOptions(options, this.proof.systemOptions, this.environment.catalogue);
  }

  private async prove(tried: TriedFailure, build: TryPlayer, peek: PreviewRun): Promise<void> {
    const { proof, record, environment } = this;
    const { index = 1, of: parts = 1 } = record.shard ?? {};
    const [{ options }, changed] = [tried, this.changed(tried)];
    if (proof.measures) {
      const mostTries = Math.ceil((proof.runs - index + 1) / parts);
      await playTries(changed, build, { mostTries, isEnough: () => false });
    }
    // A failure may need its own timing, so no number of other tries stands in for these.
    const hasFailed = () => measuredRateOf(tried.after).failed > 0;
    if (traitsOf(options.backend, environment.catalogue).replayable && index === 1 && !hasFailed()) {
      await playTries(changed, { ...build, width: 1 }, { kind: 'close', mostTries: CLOSE_TRIES });
    }
    if (this.isStopped || hasFailed()) return;
    if (!tried.assumed && !tried.isInherited) await this.measureOld(tried, peek);
    if (this.isStopped || proof.measures || isTooRare(rateBeforeFix(tried), build.mostTries)) return;
    const tryMs = this.took.tries > 0 ? this.took.ms / this.took.tries : undefined;
    environment.onPlan?.(describePlan(tried, tryMs && tryMs / (build.width * parts)));
    await measureNewBuild(changed, build, rateBeforeFix(tried), parts);
  }

  private async measureOld(tried: TriedFailure, peek: PreviewRun): Promise<void> {
    const { budget, catalogue, onPlan, onProgress, signal } = this.environment;
    const { options, failure } = tried;
    const limits = tryLimitsFor(options, this.environment);
    const build: TryPlayer = {
      ...this.pace(options),
      mostTries: limits.old,
      play: (timed, id) =>
        this.once(tried.before, id, async () => {
          if (signal.aborted || !budget.hasTime()) return undefined;
          const request = this.requestOf(tried, timed, id);
          const position = { number: 0, of: 0, title: `before the change: ${request.title}` };
          return this.outcomeOf(
            await peek({ ...request, keeps: 'never' }, (progress) => onProgress?.(progress, position)),
          );
        }),
    };
    onPlan?.(`${nameOf(failure)}: measuring how often it occurs without the change, in up to ${limits.old} attempts.`);
    if (traitsOf(options.backend, catalogue).replayable) {
      const [same] = await playTries(options, build, { kind: 'close', mostTries: 1 });
      // Only code without a hash can have been fixed unnoticed. The old program itself is measured, however seldom it fails.
      const mayBeFixed = tried.failedOn?.programHash === undefined;
      if (mayBeFixed && same && same.outcome !== 'failed' && !same.other) {
        tried.assumed = { rate: limits.assumed, why: 'the failed run no longer fails with its own options' };
        return;
      }
    }
    await measureOldBuild(options, build);
  }

  private newBuild(tried: TriedFailure): TryPlayer {
    const [changed, locations] = [this.changed(tried), new MovedLocations()];
    const { index = 1, of: parts = 1 } = this.record.shard ?? {};
    const pace = this.pace(changed);
    return {
      ...pace,
      mostTries: tryLimitsFor(changed, this.environment).new,
      play: (timed, { kind, number: own }) => {
        // Of every `parts` timings, this shard has one.
        const number = kind === 'close' ? own : pace.from + (own - pace.from) * parts + index - 1;
        const options = number === own ? timed : (kind === 'wide' ? wideTimings : independentTimings)(changed, number);
        const id = { number, ...(kind && { kind }) };
        return this.once(tried.after, id, () =>
          locations.attempt(options, async (run, where) => {
            const played = this.outcomeOf(await this.inTurn(this.requestOf(tried, run, id, where)));
            // A run that could not start does not know its program.
            if (played?.setup && (played.outcome !== 'missed' || played.isUnchecked))
              tried.triedOn = commonSetup([tried.triedOn, played.setup]);
            return played;
          }),
        );
      },
    };
  }

  /** Both builds get the same timings, so a change that keeps the events fails where the old build did. */
  private pace(options: RunOptions): Pick<TryPlayer, 'from' | 'width'> {
    const { catalogue, jobs = 1, waitingJobs = jobs } = this.environment;
    const traits = traitsOf(options.backend, catalogue);
    const most = isConcurrentRealTime(traits)
      ? Math.min(MAX_CONCURRENT_TRIES, waitingJobs)
      : traits.virtualTime
        ? jobs
        : 1;
    return {
      from: 1 + (hash32('prove-fix', drawSeedOf(this.record)) % 1000) * TIMINGS_OF_SEED,
      width: pluginFilesOf(options, catalogue) ? most : 1,
    };
  }

  /** Makes the try and adds it to the list, unless an earlier part of a resumed proof has done so. */
  private async once(
    made: NumberedTryResult[],
    id: TryId,
    perform: () => Promise<WatchedTry | undefined>,
  ): Promise<TryResult | undefined> {
    const earlier = made.find(({ kind, number }) => kind === id.kind && number === id.number);
    if (earlier || this.isStopped) return earlier;
    const played = await perform();
    if (!played) {
      this.isStopped = true;
      return undefined;
    }
    const { setup: _, awaited: __, told: ___, renamed: ____, ...tried } = played;
    made.push({ ...tried, ...id });
    this.record.progress = progressOfTries(this.proof, this.record.shard?.of);
    return made.at(-1);
  }

  /** Undefined if the run was not made, or not finished. */
  private outcomeOf(run: RunSummary | undefined): WatchedTry | undefined {
    if (!run || isInterrupted(run)) return undefined;
    this.took.ms += run.wallMs;
    this.took.tries++;
    const { other, showsRelated, ...tried } = run.tried ?? { outcome: 'missed', why: run.headline };
    // A run that ended at its violation calls a read stale, but the final reads of its tries may prove the write lost.
    if (showsRelated) return { outcome: 'failed', ...(tried.setup && { setup: tried.setup }) };
    // The campaign may have excused it, or know it.
    return { ...tried, ...(run.verdict === 'invalid' && !run.isKnown && other && { other: run.failure ?? other }) };
  }

  private inTurn(request: RunRequest): Promise<RunSummary | undefined> {
    return new Promise((done) => {
      const propose = proposeOneRun(() => request);
      this.waiting.push({ propose, learn: ([run]) => done(run), leaveOut: () => done(undefined) });
      this.wake();
    });
  }

  private requestOf({ failure }: TriedFailure, options: RunOptions, { kind, number }: TryId, where = ''): RunRequest {
    const timing = number === 0 ? 'its own timing' : `${kind ? `${kind} ` : ''}timing ${number % TIMINGS_OF_SEED}`;
    return requestOfTry(
      failure,
      options,
      `the schedule of ${nameOf(failure)} with ${timing}${where} (${options.backend})`,
    );
  }
}
