import { existsSync } from 'node:fs';
import { ownNamesOf } from '../../core/contracts/system.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import { recordedFile } from '../../core/reading/recorded-file.js';
import type { FoundFailure } from '../../results/store/campaign-record.js';
import { deleteResult } from '../../results/store/clean-results.js';
import { readEvents } from '../../results/store/event-reader.js';
import { readLivenessEvents } from '../../results/store/liveness-file.js';
import { HISTORY_FILE, type ResultsStore, TRACE_FILE } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { Storyteller } from '../../results/story/storyteller.js';
import { type FailureId, findingOf, firstFailureOf, sameFailure } from '../../results/verdict/failure.js';
import { verdictSentences } from '../../results/verdict/findings.js';
import { findSystem, traitsOf } from '../../run/catalogue/catalogue.js';
import { userSpecificationOf } from '../../run/catalogue/own-steps.js';
import { parseOptions } from '../../run/catalogue/parse-options.js';
import { type FailingRun, readFailingRun } from './attempt.js';
import {
  rerunAndStore,
  saveForReplay,
  shrinkOptions,
  shrinkSchedule,
  whyGivenUp,
  whyNotShrinkable,
} from './shrink-run.js';
import { ShrinkTimeBudget } from './shrink-time.js';
import type { ShrinkEnvironment, UnfinishedReason } from './shrinker.js';
import { isSmallerRun } from './size.js';

export interface ShrinkSettings
  extends Pick<
    ShrinkEnvironment,
    'catalogue' | 'signal' | 'keptOptions' | 'leastNodes' | 'limits' | 'headroom' | 'threads' | 'onProgress' | 'origin'
  > {
  readonly store: ResultsStore;
  /** Whether the failure also gets a schedule and its story. */
  readonly tellsStory: boolean;
  /** The time for the tries and for storing the best. Only `limits` cut the storing off. Default: no limit. */
  readonly leftMs?: () => number;
  /** If the run has the failure several times: when the wanted one began. */
  readonly fromUs?: number | undefined;
  /** The file for the smallest schedule, if no stored run has it. */
  readonly unstoredFile?: string;
  /** Called if shrinking ends because its time or its runs are used up, so that a larger budget may help. */
  readonly onOutOfBudget?: () => void;
}

/**
 * The stored runs that show a failure best. `headline` describes `smallest`, and is absent if that is the original run.
 */
export type ShrunkFailure = Required<Pick<FoundFailure, 'smallest'>> &
  Pick<
    FoundFailure,
    'story' | 'cameBack' | 'divergence' | 'gaveUp' | 'unstored' | 'awaitsShrinking' | 'keptOptions' | 'keptTriggers'
  > & {
    headline?: string;
  };

/** The maximum number of runs to spend on one story. */
const STORY_RUNS = 1000;

/**
 * The time limit for shrinking a real-time run: after it, no new attempt starts. `assay shrink` can continue from the
 * result.
 */
const STORY_MS = 3 * 60_000;

/**
 * Shrinks a failure that a campaign found: first its options, then its schedule. It deletes the intermediate runs,
 * except the returned ones and any with a different violation, which may never recur. It never deletes `found`.
 *
 * @param found a stored run that showed `failure`, perhaps after another
 */
export async function shrinkFailure(
  found: RunRecord,
  failure: FailureId,
  settings: ShrinkSettings,
): Promise<ShrunkFailure> {
  const { store, signal, unstoredFile, limits, leftMs = () => Number.POSITIVE_INFINITY } = settings;
  const untilMs = performance.now() + STORY_MS;
  const { virtualTime, replayable } = traitsOf(found.options.backend, settings.catalogue);
  const given = await readFailingRun(store.open(found.id), failure, settings.fromUs);
  const time = new ShrinkTimeBudget(given, leftMs);
  const { triesLeftMs } = time;
  const hasTime = () => triesLeftMs() > 0 && (virtualTime || performance.now() < untilMs);
  const trials: RunRecord[] = [];
  const repeated = { failed: 0, runs: 0 };
  const resisted = new Set<string>();
  const unfinished: { why?: UnfinishedReason } = {};
  const environment: ShrinkEnvironment = {
    ...settings,
    mostRuns: STORY_RUNS,
    hasTime,
    // A try in real time that is cut off would count as one in which the failure did not come back.
    ...(virtualTime && { limits: { ...limits, leftMs: triesLeftMs } }),
    onStep: time.onStep,
    onResisted(simpler, from) {
      for (const name of Object.keys(from.systemOptions)) if (!(name in simpler.systemOptions)) resisted.add(name);
    },
    onStored: (record) => trials.push(record),
    onRepeated({ failed, runs }) {
      repeated.failed += failed;
      repeated.runs += runs;
    },
  };
  const storing = { ...environment, limits };
  // Comparing takes two runs. So a run that was never repeated is compared only if its failure does not come back.
  const wasRepeated = found.reproduced !== undefined;
  let divergence = wasRepeated && hasTime() ? await whyNotShrinkable(given, environment, true) : undefined;
  const simpler = divergence ? undefined : await shrinkOptions(given, environment);
  const smallest = (await rerunAndStore(simpler, storing, time)) ?? given;
  // Skip the story if the checker named no anomaly, which can happen with a user's checker. A story must end with an
  // anomaly.
  const tellsStory = settings.tellsStory && findingOf(smallest.record.checks, failure) !== undefined;
  const onUnfinished = (why: UnfinishedReason) => {
    unfinished.why = why;
  };
  const scheduled =
    tellsStory && !divergence ? await shrinkSchedule(smallest, { ...environment, onUnfinished }, true) : undefined;
  const told = (await rerunAndStore(scheduled, storing, time)) ?? smallest;
  if (!divergence && tellsStory && told === given && hasTime()) divergence = await whyNotShrinkable(given, environment);
  const isCutShort = signal.aborted || !hasTime();
  const smaller = isCutShort && (scheduled ? told === smallest && scheduled : smallest === given && simpler);
  const lacksSchedule = !told.options.schedule && (tellsStory || given.scheduled.lean);
  const unstored = smaller || (lacksSchedule && { ...told, options: told.scheduled });
  const hasTried = tellsStory && !divergence && !signal.aborted;
  const why = isCutShort ? 'budget' : unfinished.why;
  const gaveUp = hasTried && whyGivenUp(failure, told === smallest ? (scheduled ?? simpler) : told, why);
  if (why === 'budget') settings.onOutOfBudget?.();
  for (const trial of trials) {
    const isNeedless = sameFailure(failure, firstFailureOf(trial) ?? failure);
    if (isNeedless && trial.id !== smallest.record.id && trial.id !== told.record.id) deleteResult(store, trial.id);
  }
  const events = tellsStory ? await storyOf(told, settings) : undefined;
  const { options, id: runId, replay } = smallest.record;
  const keptOptions = [...resisted].filter((name) => name in told.options.systemOptions);
  const further = unfinished.why && { isUnfinished: true };
  const whole = told !== smallest && !isSmallerRun(told, smallest) && { isWhole: true };
  return {
    smallest: { options, runId, replay, ...(!smallest.isFirst && { isLater: true }) },
    ...(told === given && isCutShort && { awaitsShrinking: true }),
    ...(smallest !== given && smallest.isFirst && { headline: verdictSentences(smallest.record).join(' ') }),
    ...(repeated.runs > 0 && !replayable && { cameBack: repeated }),
    ...(divergence && { divergence }),
    keptTriggers: findingOf(told.record.checks, told.failure)?.anomaly.circumstances?.triggers ?? [],
    ...(keptOptions.length > 0 && { keptOptions }),
    ...(gaveUp && { gaveUp }),
    ...(unstored && unstoredFile && { unstored: saveForReplay(unstored, unstoredFile) }),
    ...(events && { story: { runId: told.record.id, replay: told.record.replay, events, ...further, ...whole } }),
  };
}

/** Builds the story from the stored events, so that a failure has one even if no schedule reproduces it. */
async function storyOf(
  { record, failure }: FailingRun,
  { store, catalogue }: ShrinkSettings,
): Promise<string[] | undefined> {
  if (record.story && sameFailure(failure, record.options.schedule?.shows)) return record.story;
  const ofOwnSteps = userSpecificationOf(record.options, catalogue)?.teller(nodeIdsOfRun(record.options));
  const system = findSystem(record.options, catalogue);
  const guesses = system.guessesRoles?.(
    parseOptions(`system ${system.name}`, system.options, record.options.systemOptions),
  );
  const teller = new Storyteller(failure, system.words, ofOwnSteps, guesses, ownNamesOf(system), system.returnsEmpty);
  const folder = store.open(record.id);
  for (const file of [HISTORY_FILE, TRACE_FILE].map((name) => recordedFile(folder.file(name)))) {
    if (existsSync(file)) for await (const event of readEvents(file)) teller.observe(event);
  }
  return teller.tell(record.checks, undefined, await readLivenessEvents(folder.path));
}
