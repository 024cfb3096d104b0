import { existsSync } from 'node:fs';
import { runNodes } from '../../core/kernel/ids.js';
import { recordedFile } from '../../core/reading/recorded-file.js';
import type { FoundFailure } from '../../results/store/campaign-record.js';
import { deleteResult } from '../../results/store/clean-results.js';
import { readEvents } from '../../results/store/event-reader.js';
import { HISTORY_FILE, type ResultsStore, TRACE_FILE } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { Storyteller } from '../../results/story/storyteller.js';
import { type Failure, findingOf, firstFailureOf, sameFailure } from '../../results/verdict/failure.js';
import { leadOf } from '../../results/verdict/findings.js';
import { find, traitsOf } from '../../run/catalogue/catalogue.js';
import { parseOptions } from '../../run/catalogue/parse-options.js';
import { ownStepsOf } from '../../run/judge/own-steps.js';
import { type FailingRun, readFailingRun } from './attempt.js';
import { keepUnstored, shrinkOptions, shrinkSchedule, stored, whyNotShrinkable } from './shrink-run.js';
import type { ShrinkEnvironment } from './shrinker.js';

export interface ShrinkSettings
  extends Pick<
    ShrinkEnvironment,
    'catalogue' | 'signal' | 'keptOptions' | 'leastNodes' | 'hasTime' | 'limits' | 'headroom' | 'threads' | 'onProgress'
  > {
  readonly store: ResultsStore;
  /** Whether the failure also gets a schedule and its story. */
  readonly tellsStory: boolean;
  /** The file for the smallest schedule, if Ctrl-C leaves no time to store its run. */
  readonly unstoredFile?: string;
}

/**
 * The stored runs that show a failure best. `headline` describes `smallest`, and is absent if that is the original run.
 */
export type ShrunkFailure = Required<Pick<FoundFailure, 'smallest'>> &
  Pick<FoundFailure, 'story' | 'cameBack' | 'divergence' | 'unstored'> & { headline?: string };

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
  failure: Failure,
  settings: ShrinkSettings,
): Promise<ShrunkFailure> {
  const { store, signal, unstoredFile } = settings;
  const untilMs = performance.now() + STORY_MS;
  const { virtualTime } = traitsOf(found.options.backend, settings.catalogue);
  const trials: RunRecord[] = [];
  const repeated = { failed: 0, runs: 0 };
  const unfinished: { isUnfinished?: true } = {};
  const environment: ShrinkEnvironment = {
    ...settings,
    mostRuns: STORY_RUNS,
    hasTime: () => settings.hasTime?.() !== false && (virtualTime || performance.now() < untilMs),
    onStored: (record) => trials.push(record),
    onRepeated({ failed, runs }) {
      repeated.failed += failed;
      repeated.runs += runs;
    },
  };
  const given = await readFailingRun(store.open(found.id), failure);
  const divergence = await whyNotShrinkable(given, environment);
  const simpler = divergence ? undefined : await shrinkOptions(given, environment);
  const smallest = (await stored(simpler, environment)) ?? given;
  // Skip the story if the checker named no anomaly, which can happen with a user's checker. A story must end with an
  // anomaly.
  const tellsStory = settings.tellsStory && findingOf(smallest.record.checks, failure) !== undefined;
  const onUnfinished = () => {
    unfinished.isUnfinished = true;
  };
  const scheduled =
    tellsStory && !divergence ? await shrinkSchedule(smallest, { ...environment, onUnfinished }, true) : undefined;
  const told = (await stored(scheduled, environment)) ?? smallest;
  const unstored = scheduled ? told === smallest && scheduled : smallest === given && simpler;
  for (const trial of trials) {
    const isNeedless = sameFailure(failure, firstFailureOf(trial) ?? failure);
    if (isNeedless && trial.id !== smallest.record.id && trial.id !== told.record.id) deleteResult(store, trial.id);
  }
  const events = tellsStory ? await storyOf(told, settings) : undefined;
  return {
    smallest: { options: smallest.record.options, runId: smallest.record.id, replay: smallest.record.replay },
    ...(smallest !== given && smallest.isFirst && { headline: leadOf(smallest.record).join(' ') }),
    ...(repeated.runs > 0 && !traitsOf(found.options.backend, settings.catalogue).replayable && { cameBack: repeated }),
    ...(divergence && { divergence }),
    ...(unstored && signal.aborted && unstoredFile && { unstored: keepUnstored(unstored, unstoredFile) }),
    ...(events && { story: { runId: told.record.id, replay: told.record.replay, events, ...unfinished } }),
  };
}

/** Builds the story from the stored events, so that a failure has one even if no schedule reproduces it. */
async function storyOf(
  { record, failure }: FailingRun,
  { store, catalogue }: ShrinkSettings,
): Promise<string[] | undefined> {
  if (record.story && sameFailure(failure, record.options.schedule?.shows)) return record.story;
  const ofOwnSteps = ownStepsOf(record.options, catalogue)?.teller(runNodes(record.options));
  const system = find('system', record.options.system, catalogue.systems);
  const guesses = system.guessesRoles?.(
    parseOptions(`system ${system.name}`, system.options, record.options.systemOptions),
  );
  const teller = new Storyteller(failure, system.words, ofOwnSteps, guesses);
  const folder = store.open(record.id);
  for (const file of [HISTORY_FILE, TRACE_FILE].map((name) => recordedFile(folder.file(name)))) {
    if (existsSync(file)) for await (const event of readEvents(file)) teller.observe(event);
  }
  return teller.tell(record.checks);
}
