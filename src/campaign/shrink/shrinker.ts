import { keepsSize } from '../../core/contracts/system.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { FailureId } from '../../results/verdict/failure.js';
import { findSystem } from '../../run/catalogue/catalogue.js';
import type { RunForTry } from '../changed/nearby.js';
import type { FailingRun } from './attempt.js';
import { complexityOf } from './size.js';
import { CandidateRunner, type TriesEnvironment, type TryBudget } from './tries.js';

/** Constraints that every simplification must respect. */
interface Limits {
  /** System options that the user chose. They are kept; the others may be reset to their defaults. */
  readonly keptOptions: readonly string[];
  readonly leastNodes: number;
}

/** What a simplification knows of the failing run. */
export type Candidate<Options extends RunOptions> = Pick<FailingRun<Options>, 'options' | 'atUs'> &
  Partial<Pick<FailingRun<Options>, 'involved' | 'failure' | 'record' | 'simplifiable'>>;

/** One way to make a run simpler. */
export interface Simplification<Options extends RunOptions> {
  /** For example, "fewer faults". */
  readonly name: string;
  /** Returns simpler runs to try, the biggest simplification first. */
  candidates(failing: Candidate<Options>, limits: Limits): Options[];
  /** Whether the candidates after a success are all new, so that the first has its turn again. */
  readonly startsOver?: boolean;
  /** What it reduces, if that is not the size of the run. */
  sizeOf?(failing: FailingRun<Options>): number;
}

/** Which simplifications to try, and how often. */
export interface SimplificationPlan<Options extends RunOptions> {
  readonly ways: readonly Simplification<Options>[];
  /** How many tries each simpler candidate gets. */
  readonly tries: { readonly simpler: number };
  /** How a candidate is retried. Default: with timeouts of its own. */
  readonly timings?: RunForTry;
  /** They end after this many consecutive passes through `ways` without a success. */
  readonly idlePasses: number;
  /** Smallest cluster to try, unless the system needs more. */
  readonly leastNodes?: number;
  /** Ends them early. */
  isSmallEnough?(failing: FailingRun<Options>): boolean;
  /** Asked before a smaller run is kept. Default: each is. */
  accepts?(smaller: FailingRun<Options>): Promise<boolean>;
}

/** One stage of shrinking: it repeats a run, and simplifies it within an allowance. */
export interface ShrinkStage<Options extends RunOptions> extends SimplificationPlan<Options>, TryBudget {
  /** How many tries each run gets: the given run, and each simpler candidate. */
  readonly tries: { readonly given: number; readonly simpler: number };
}

/** `resisted`: the run is still long, and none of the smaller ones that were tried has failed. */
export type UnfinishedReason = 'budget' | 'small-enough' | 'resisted';

export interface ShrinkEnvironment extends TriesEnvironment, Pick<Limits, 'keptOptions'> {
  readonly leastNodes?: number | undefined;
  /** Called with how many tries of the given run reproduced the failure. */
  readonly onRepeated?: (tries: { failed: number; runs: number }) => void;
  /** Called if a stage ends while there are still simplifications to try. The last call counts. */
  readonly onUnfinished?: (why: UnfinishedReason) => void;
  /** Called with a simpler run that had all its tries and did not fail, and the run that it was made from. */
  readonly onResisted?: (simpler: RunOptions, from: RunOptions) => void;
}

/**
 * Repeats a run, and simplifies it as long as it still shows the failure.
 *
 * @param given runs to start from. The first that shows the failure is used; if none does, the result is undefined.
 * @param known the result of the first of them, if an earlier stage has just tried it
 */
export async function shrink<Options extends RunOptions>(
  given: readonly Options[],
  failure: FailureId,
  stage: ShrinkStage<Options>,
  environment: ShrinkEnvironment,
  known?: FailingRun<Options>,
): Promise<FailingRun<Options> | undefined> {
  const tries = new CandidateRunner((given[0] as Options).backend, failure, stage, environment);
  const first = known ?? (await firstThatReproduces(given, stage.tries.given, tries, environment));
  return first && (await smallestFailingRun(first, stage, tries, environment));
}

/** The first of these runs that shows the failure again, or else its related failure. */
export async function firstThatReproduces<Options extends RunOptions>(
  given: readonly Options[],
  each: number,
  tries: CandidateRunner,
  environment: ShrinkEnvironment,
): Promise<FailingRun<Options> | undefined> {
  const found = (await tries.firstFailing(given, { each })) ?? (await tries.firstRelated(given));
  environment.onRepeated?.({ failed: tries.failed, runs: tries.runs });
  if (!found && !tries.mayContinue()) environment.onUnfinished?.('budget');
  return found && tries.keep(`repeated in ${found.options.backend}`, found);
}

/**
 * The smallest run with the failure that these ways lead to.
 *
 * @param onKept called with each run on the way
 */
export async function smallestFailingRun<Options extends RunOptions>(
  first: FailingRun<Options>,
  stage: SimplificationPlan<Options>,
  tries: CandidateRunner,
  environment: ShrinkEnvironment,
  onKept?: (smaller: FailingRun<Options>) => void,
): Promise<FailingRun<Options>> {
  const { catalogue, keptOptions } = environment;
  const system = findSystem(first.options, catalogue);
  const needed = keepsSize(system) ? system.defaultNodes : (system.leastNodes ?? 1);
  const limits = {
    keptOptions: [...keptOptions, 'release'],
    leastNodes: Math.max(needed, environment.leastNodes ?? stage.leastNodes ?? 1),
  };
  /** Number of candidates that are tried concurrently. */
  const span = Math.max(1, Math.floor(tries.width / stage.tries.simpler));
  let best = first;
  const mayContinue = () => tries.mayContinue() && !stage.isSmallEnough?.(best);
  const isBetter = async (failing: FailingRun<Options>, way: Simplification<Options>) => {
    const size = way.sizeOf ?? ((run: FailingRun<Options>) => complexityOf(run, tries.isReplayable));
    return size(failing) < size(best) && tries.fits(failing) && (await stage.accepts?.(failing)) !== false;
  };

  for (let idle = 0; idle < stage.idlePasses && mayContinue(); ) {
    const before = best;
    for (const way of stage.ways) {
      let candidates = way.candidates(best, limits);
      // After a success, continue at the same index of the new list: the bigger simplifications before it have just
      // been tried without success.
      for (let index = 0; index < candidates.length && mayContinue(); ) {
        const next = candidates.slice(index, index + span);
        const failing = await tries.firstFailing(next, {
          // If there are fewer candidates than free slots, each gets more tries.
          each: Math.max(stage.tries.simpler, Math.floor(tries.width / next.length)),
          wereTried: idle > 0,
          timings: stage.timings,
          later: candidates.slice(index + span),
        });
        if (!failing && mayContinue()) for (const each of next) environment.onResisted?.(each, best.options);
        if (failing && (await isBetter(failing, way))) {
          best = tries.keep(way.name, failing);
          onKept?.(best);
          candidates = way.candidates(best, limits);
          if (way.startsOver) index = 0;
        } else index += span;
      }
    }
    idle = best === before ? idle + 1 : 0;
  }
  if (!mayContinue()) environment.onUnfinished?.(stage.isSmallEnough?.(best) ? 'small-enough' : 'budget');
  return best;
}
