import { dirname } from 'node:path';
import { wordsOf } from '../../../core/contracts/node-words.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { hash32 } from '../../../core/kernel/hash.js';
import { shellQuote } from '../../../core/kernel/quote.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { ResultsStore, type RunFolder } from '../../../results/store/results.js';
import type { ProofState, TriedFailure } from '../../../results/store/strategy-states.js';
import { mayRepeat } from '../../../results/verdict/unknowns.js';
import type { Catalogue } from '../../../run/catalogue/catalogue.js';
import { traitsOf } from '../../../run/catalogue/catalogue.js';
import { withSystemOptions } from '../../../run/plan/changed-options.js';
import { planRun } from '../../../run/plan/plan-run.js';
import { pluginArgument, workloadArgument } from '../../../run/record/replay-command.js';
import { setupOfRun } from '../../../run/record/setup.js';
import { optionsMayBeFix } from '../../changed/changes.js';
import { cleanRunsNeeded } from '../../changed/clean-runs.js';
import { whyUnchecked } from '../../changed/unchecked.js';
import { isOfShard, requireJobs, runCampaign } from '../../loop/campaign.js';
import { createCampaign } from '../../loop/campaign-files.js';
import { finishedRunTitles } from '../../loop/ledgers/listing-ledger.js';
import { proposeOneRun, type Strategy, type WorkUnit } from '../../loop/strategy.js';
import type { CampaignEnvironment, StoredCampaign } from '../../runs/environment.js';
import type { RunRequest } from '../../runs/run-request.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { withBudget } from '../../runs/time-budget.js';
import { drawSeedOf } from '../draw-seed.js';
import {
  hasRunsLeft,
  MAX_REPLACED_RUNS,
  PROOF_RULES,
  runsForTenthOfRate,
  whyUncheckedAgain,
} from './conclude-proof.js';
import { NearbyStrategy } from './nearby-strategy.js';
import { commonSetup } from './one-build.js';
import { planTries } from './plan-tries.js';
import { REPEAT_TITLE_PREFIX, type SeenFailure, type SeenRun } from './seen-failure.js';

export interface ProofPlan
  extends Pick<ProofState, 'rate' | 'needed' | 'runs' | 'measures' | 'systemOptions' | 'isConfirmed'> {
  readonly failure: SeenFailure;
  readonly seed: number;
  /** The flags that gave `systemOptions`. */
  readonly systemFlags?: readonly string[];
  /** The share of runs that fail, if the user gave it. */
  readonly givenRate?: number | undefined;
}

/** Assumed share of runs that fail, if only one run is known. */
export const ASSUMED_FAILURE_RATE = 0.1;

/** Each run of a proof by seeds is stored, so it makes no more than these only to rule out a tenth of the rate. */
const MOST_FOR_TENTH = 500;

/**
 * Plans the runs that show whether a failure is gone.
 *
 * @param given.rate share of runs that fail, if it is known better than from the failure
 * @param given.runs number of runs with new seeds, instead of as many as are needed
 */
export function planProof(
  failure: SeenFailure,
  given: { readonly rate?: number | undefined; readonly runs?: number | undefined; readonly seed: number },
): ProofPlan {
  const rate =
    given.rate === undefined && failure.seen ? failure.seen : { assumed: given.rate ?? ASSUMED_FAILURE_RATE };
  const needed = cleanRunsNeeded(rate);
  // A rate that Assay only assumes is low already.
  const isKnown = given.rate !== undefined || failure.seen !== undefined;
  const forTenth = isKnown ? Math.min(MOST_FOR_TENTH, runsForTenthOfRate(rate)) : 0;
  return {
    failure,
    rate,
    needed,
    runs: given.runs ?? Math.max(needed, forTenth),
    measures: given.runs !== undefined,
    seed: given.seed,
    givenRate: given.rate,
  };
}

/**
 * Repeats the failed runs with their own seeds, and then performs runs with new seeds. It ends at the first violation,
 * unless the user gave a number of runs (`plan.measures`). Failures with schedules get nearby timings instead, and each
 * its own result.
 *
 * @throws AssayError if the failed run is not possible here, before the first run
 */
export async function proveFix(plan: ProofPlan, given: CampaignEnvironment): Promise<StoredCampaign> {
  const { failure, seed, systemFlags: __, givenRate: ___, ...state } = plan;
  const environment = withBudget(given);
  const { catalogue, store, shard } = environment;
  requireJobs(environment);
  const [first] = failure.failed as [SeenRun];
  const { options } = requestOf(changed(first, plan, environment.catalogue));
  const planned = await planRun(options, catalogue);
  const [system, words] = [planned.system.name, wordsOf(planned.system, planned.systemOptions)];
  const again = failure.nearby ? [] : failure.failed.map((run) => requestOf(run, REPEAT_TITLE_PREFIX).title);
  const tried: TriedFailure[] = [];
  for (const each of failure.nearby ?? []) tried.push(await planTries(each, plan, environment));
  const isNamed = failure.failed.every((run) =>
    optionsMayBeFix(run.systemOptions, changed(run, plan, environment.catalogue).systemOptions),
  );
  const { folder, record } = createCampaign(store, {
    system,
    profile: 'prove-fix',
    seed,
    command: commandOf(plan),
    backends: [...new Set([...failure.failed, ...failure.population].map(({ backend }) => backend))],
    proof: {
      ...state,
      failed: failure.id,
      causes: [...failure.causes],
      again,
      ...(isNamed && { isConfirmed: true }),
      ...(failure.nearby ? { tried } : { failedOn: first.failed?.on }),
    },
    ...(words && { words }),
    ...(shard && { shard }),
  });
  return prove(folder, record, plan, environment);
}

/**
 * Continues a proof that was interrupted or that had too little time.
 *
 * @throws AssayError `bad-argument` if nothing is left to do
 */
export function resumeProof(
  { folder, record }: { readonly folder: RunFolder; readonly record: CampaignRecord },
  plan: ProofPlan,
  environment: CampaignEnvironment,
): Promise<StoredCampaign> {
  if (!hasRunsLeft(record))
    throw new AssayError('bad-argument', `${record.id} is complete`, `Repeat it: ${record.command}`);
  // The new runs must be stored next to the proof's folder.
  return prove(folder, record, plan, { ...environment, store: new ResultsStore(dirname(folder.path)) });
}

function prove(
  folder: RunFolder,
  record: CampaignRecord,
  plan: ProofPlan,
  given: CampaignEnvironment,
): Promise<StoredCampaign> {
  const environment = withBudget(given);
  if (record.proof?.tried)
    return runCampaign(folder, record, new NearbyStrategy(record, record.proof, environment), environment);
  const strategy = new RepeatStrategy(record, plan, environment.catalogue);
  return runCampaign(folder, record, strategy, { ...environment, failFast: environment.failFast || !plan.measures });
}

/** Makes the runs of a proof. Its state is the list of the runs that were made. */
class RepeatStrategy implements Strategy {
  readonly rules = PROOF_RULES;
  /** Shuffled, so that a proof with fewer runs than the campaign still samples it fairly. */
  private readonly population: readonly SeenRun[];

  constructor(
    private readonly record: CampaignRecord,
    private readonly plan: ProofPlan,
    private readonly catalogue: CampaignEnvironment['catalogue'],
  ) {
    this.population = plan.failure.population
      .map((run, index) => ({ run, rank: hash32(`${index} ${run.seed}`, drawSeedOf(plan)) }))
      .sort((left, right) => left.rank - right.rank)
      .map(({ run }) => run);
  }

  *turns(): Generator<WorkUnit | 'wait'> {
    const { failure, runs, measures } = this.plan;
    const { shard } = this.record;
    const own = failure.failed.filter((_, index) => isOfShard(index, shard));
    yield* this.turnsOf(
      own.map((run) => changed(run, this.plan, this.catalogue)),
      REPEAT_TITLE_PREFIX,
    );
    if (whyUncheckedAgain(this.record.proof)) return;
    let numbers = Array.from({ length: runs }, (_, number) => number).filter((number) => isOfShard(number, shard));
    for (
      let spare = measures ? 0 : (MAX_REPLACED_RUNS - 1) * numbers.length;
      numbers.length > 0;
      spare -= numbers.length
    ) {
      yield* this.turnsOf(numbers.map((number) => this.drawn(number)));
      // A replacement run stays in the shard of the run that it replaces.
      numbers = numbers
        .filter((number) => this.isReplaced(number))
        .map((number) => number + runs)
        .slice(0, spare);
    }
  }

  private *turnsOf(runs: readonly SeenRun[], prefix?: string): Generator<WorkUnit | 'wait'> {
    const made = finishedRunTitles(this.record);
    for (const seen of runs) {
      const request = requestOf(seen, prefix);
      if (!made.has(request.title))
        yield { propose: proposeOneRun(() => request), learn: ([run]) => this.learn(seen, run) };
    }
    // Wait for the results of these runs, which decide whether more are needed.
    yield 'wait';
  }

  private learn({ failed }: SeenRun, run: RunSummary | undefined): void {
    const { proof } = this.record;
    if (!proof || !failed || !run?.record || run.stoppedBy) return;
    // The runs of a campaign have different options, so only those like its first failed run are compared.
    if (failed === this.plan.failure.failed[0]?.failed)
      proof.triedOn = commonSetup([proof.triedOn, setupOfRun(run.record)]);
    const why = run.verdict === 'valid' && whyUnchecked(run.record, failed.failure, failed.on);
    if (why) proof.unchecked = { ...proof.unchecked, [run.title]: why };
  }

  private drawn(number: number): SeenRun {
    const seen = this.population[number % this.population.length] as SeenRun;
    return { ...changed(seen, this.plan, this.catalogue), seed: hash32(`prove-fix #${number}`, drawSeedOf(this.plan)) };
  }

  private isReplaced(number: number): boolean {
    const { title, options } = requestOf(this.drawn(number));
    const { runs, varied = [], proof } = this.record;
    if (proof?.unchecked?.[title]) return true;
    const isExcused = varied.some((run) => run.title === title);
    return (
      isExcused || mayRepeat(runs.find((run) => run.title === title)?.doubt, traitsOf(options.backend, this.catalogue))
    );
  }
}

function changed(run: SeenRun, { systemOptions }: ProofPlan, catalogue: Catalogue): SeenRun {
  return withSystemOptions(run, systemOptions, catalogue);
}

function requestOf({ judgesService, failed: _, ...options }: SeenRun, prefix = ''): RunRequest {
  const workload = workloadArgument(options);
  const nemeses = options.nemeses.map(({ name, options: own }) => pluginArgument(name, own)).join(' + ') || 'none';
  const title = `${prefix}${workload} × ${nemeses} (${options.backend}, seed ${options.seed})`;
  return { title, options, judgesService, keeps: 'always' };
}

/** The command that makes the same runs again. */
function commandOf({ failure, runs, measures, seed, givenRate, isConfirmed, systemFlags = [] }: ProofPlan): string {
  const flags = [
    ...(givenRate === undefined ? [] : [`--failure-rate ${givenRate}`]),
    ...(measures ? [`--runs ${runs}`] : []),
    ...(isConfirmed ? ['--confirm-fix'] : []),
    `--seed ${seed}`,
    ...systemFlags,
  ];
  return `npx --no assay prove-fix ${shellQuote(failure.id)} ${flags.join(' ')}`;
}
