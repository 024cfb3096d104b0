import { AssayError } from '../../../core/kernel/errors.js';
import { differsAtAll } from '../../../core/kernel/program-hash.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { TriedFailure } from '../../../results/store/strategy-states.js';
import { nameOf } from '../../../results/verdict/failure.js';
import { alsoCountedAs } from '../../../results/verdict/related-failure.js';
import type { Catalogue } from '../../../run/catalogue/catalogue.js';
import { withSystemOptions } from '../../../run/plan/changed-options.js';
import { planRun } from '../../../run/plan/plan-run.js';
import { ShrinkThreads } from '../../runs/pool/shrink-threads.js';
import { tryLimitsFor } from '../../runs/try-request.js';
import { shrinkFailure } from '../../shrink/shrink-failure.js';
import type { NearbyEnvironment } from './nearby-strategy.js';
import { type FailureToTry, failureInRun } from './tried-failures.js';

/** The most time for shrinking a run with episodes first. */
const SHRINKING = { mostMs: 30_000, shareOfBudget: 1 / 3 } as const;

/** If so many tries have hardly failed, the failure is rarer than any rate that a proof would assume. */
const TELLING_TRIES = 20;

interface Change {
  /** The options that replace those of the failed run. */
  readonly systemOptions?: RunOptions['systemOptions'] | undefined;
  /** The share of tries that failed, if the user knows it. */
  readonly givenRate?: number | undefined;
}

/**
 * Decides from where a proof knows how often the failure occurred. A run with episodes is shrunk first, if the build
 * that had it is still there.
 *
 * @throws AssayError if the new build cannot be started
 */
export async function planTries(
  seen: FailureToTry,
  { systemOptions: given = {}, givenRate }: Change,
  environment: NearbyEnvironment,
): Promise<TriedFailure> {
  const { failure, before = [] } = seen;
  const options = withSystemOptions(seen.options, {}, environment.catalogue);
  const changed = withSystemOptions(options, given, environment.catalogue);
  const newHash = await hashOf(changed, environment.catalogue);
  const isSame = (hash: string | undefined) => hash !== 'missing' && !differsAtAll(seen.failedOn?.programHash, hash);
  const hasOptions = Object.entries(given).some(([name, value]) => value !== options.systemOptions[name]);
  const oldHash = hasOptions ? await hashOf(options, environment.catalogue).catch(orMissing) : newHash;
  const hasOld = hasOptions && isSame(oldHash);
  const shrunk = hasOld ? await shrunkFirst(seen, environment) : undefined;
  const tried = {
    failure,
    options: shrunk?.options ?? options,
    failedOn: (shrunk ?? seen).failedOn,
    before: [],
    after: [],
    isSettled: false,
  };
  if (givenRate !== undefined)
    return { ...tried, assumed: { rate: givenRate, why: '--failure-rate says so', isGiven: true } };
  const isMeasured = before.filter(({ outcome }) => outcome === 'failed').length > 1;
  if (isMeasured || (!hasOld && before.length >= TELLING_TRIES)) return { ...tried, before, isInherited: true };
  if (hasOld) return tried;
  const why = isSame(oldHash)
    ? 'you passed no option, such as --bin, that distinguishes the new build from the old build'
    : 'the old program is no longer at its path. To measure the real rate, put the old program back and pass the new one with --bin';
  return { ...tried, assumed: { rate: tryLimitsFor(options, environment).assumed, why } };
}

async function hashOf(options: RunOptions, catalogue: Catalogue): Promise<string | undefined> {
  const { backend, system, systemOptions } = await planRun(options, catalogue);
  return await backend.programHash?.({ system, systemOptions, onProgress: () => {} });
}

function orMissing(error: unknown): string {
  if (error instanceof AssayError) return 'missing';
  throw error;
}

/**
 * Undefined if there is nothing to shrink, or if the shrunk run shows a failure that the attempts would not count. Shards
 * do not shrink, because each could come to another schedule.
 */
async function shrunkFirst(
  { unshrunk, failure, options }: FailureToTry,
  { catalogue, store, signal, budget, shard, jobs = 1, onPlan, onProgress }: NearbyEnvironment,
): Promise<FailureToTry | undefined> {
  const found = await unshrunk?.readRecord();
  if (!found?.virtualTime || shard || store.named(found.id).length === 0) return undefined;
  onPlan?.(`${nameOf(failure)}: shrinking its run first, so that attempts are short.`);
  const endMs = budget.spentMs() + Math.min(SHRINKING.mostMs, SHRINKING.shareOfBudget * budget.limitMs);
  const threads = ShrinkThreads.of(options, jobs, catalogue);
  let isOutOfBudget = false;
  const { story, gaveUp } = await shrinkFailure(found, failure, {
    catalogue,
    store,
    signal,
    threads,
    tellsStory: true,
    keptOptions: Object.keys(options.systemOptions),
    leftMs: () => endMs - budget.spentMs(),
    limits: { leftMs: budget.leftMs },
    onOutOfBudget: () => {
      isOutOfBudget = true;
    },
    onProgress: (progress) => onProgress?.(progress, { number: 1, of: 0, title: `shrinking ${nameOf(failure)}` }),
  }).finally(() => threads?.close());
  const shrunk = story && (await failureInRun(store.open(story.runId), failure));
  const further = `npx --no assay shrink ${story?.runId ?? found.id} --budget 10m`;
  const advice = ` If the attempts take too long, run \`${further}\`, and pass the shrunk run to prove-fix.`;
  if (!shrunk || shrunk.failure.rule === failure.rule) {
    if (gaveUp) onPlan?.(isOutOfBudget ? gaveUp + advice : gaveUp);
    return shrunk;
  }
  const counts = shrunk.failure.rule === alsoCountedAs(failure)?.rule;
  const consequence = counts ? 'An attempt fails if it shows either.' : 'So the attempts repeat the longer run.';
  onPlan?.(`${nameOf(failure)}: its shrunk run shows ${nameOf(shrunk.failure)}. ${consequence}`);
  return counts ? shrunk : undefined;
}
