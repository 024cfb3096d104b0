import { existsSync } from 'node:fs';
import { type Catalogue, find, traitsOf } from '../catalogue/catalogue.js';
import { Storyteller } from '../report/story/storyteller.js';
import type { Progress } from '../run/progress.js';
import { performTrial } from '../run/trial.js';
import type { FoundFailure } from '../store/campaign-record.js';
import { deleteResult } from '../store/clean-results.js';
import { readEvents } from '../store/event-reader.js';
import { recordedFile } from '../store/recorded-file.js';
import { HISTORY_FILE, type ResultsStore, TRACE_FILE } from '../store/results.js';
import type { RunRecord } from '../store/run-record.js';
import { type Failure, failureOf, firstFailureOf, sameFailure } from '../verdict/failure.js';
import { findingsOf, leadOf, shownAtUs } from '../verdict/findings.js';
import { type FailingRun, shrink } from './shrink-options.js';
import { scheduleOfStored, shrinkRun } from './shrink-run.js';
import { withSchedule } from './simplifications.js';

export interface ShrinkSettings {
  readonly catalogue: Catalogue;
  readonly store: ResultsStore;
  readonly signal: AbortSignal;
  /** Options of the system that the user chose. They stay; the others may get their defaults. */
  readonly keptOptions: readonly string[];
  /** Nodes that the user asked for. */
  readonly leastNodes?: number | undefined;
  /** Whether the failure also gets a schedule and its story. */
  readonly tellsStory: boolean;
  /** Asked before each run in real time. */
  readonly hasTime?: () => boolean;
  readonly onProgress?: (progress: Progress) => void;
}

/** The stored runs that show a failure best. The headline is that of `smallest`, unless that is the run that was found. */
export type ShrunkFailure = Required<Pick<FoundFailure, 'smallest'>> &
  Pick<FoundFailure, 'story'> & { headline?: string };

/**
 * Finds a smaller run with the same failure, and its story. It deletes the runs that it stored on the way, except those in real
 * time that show another violation. It never deletes `found`.
 *
 * @param found a stored run that showed `failure`
 */
export async function shrinkFailure(
  found: RunRecord,
  failure: Failure,
  settings: ShrinkSettings,
): Promise<ShrunkFailure> {
  const shows = failureOf(failure);
  const { replayable } = traitsOf(found.options.backend, settings.catalogue);
  const run = replayable && !found.options.schedule ? await withSimplerOptions(found, shows, settings) : found;
  return {
    smallest: { options: run.options, runId: run.id, replay: run.replay },
    ...(run !== found && { headline: leadOf(run).join(' ') }),
    ...(settings.tellsStory && { story: await storyOf(run, shows, settings) }),
  };
}

async function withSimplerOptions(found: RunRecord, shows: Failure, settings: ShrinkSettings): Promise<RunRecord> {
  const { catalogue, store, signal, keptOptions } = settings;
  const failing = ({ options, checks }: RunRecord): FailingRun => {
    const [cause] = findingsOf(checks);
    return { options, atUs: cause && shownAtUs(cause.anomaly) };
  };
  const untilMs = performance.now() + 30_000;
  let attempts = 0;
  const { options } = await shrink(failing(found), {
    async attempt(simpler) {
      attempts++;
      const run = await performTrial(simpler, { catalogue, signal }).catch(() => undefined);
      return run && !run.error && sameFailure(shows, firstFailureOf(run)) ? failing(run) : undefined;
    },
    keptOptions,
    leastNodes: settings.leastNodes ?? find('system', found.options.system, catalogue.systems).leastNodes ?? 1,
    mayContinue: () => !signal.aborted && attempts < 200 && performance.now() < untilMs,
  });
  if (options === found.options) return found;
  const stored = await performTrial(options, { catalogue, store, signal: new AbortController().signal });
  if (sameFailure(shows, firstFailureOf(stored))) return stored;
  deleteResult(store, stored.id);
  return found;
}

async function storyOf(run: RunRecord, shows: Failure, settings: ShrinkSettings): Promise<FoundFailure['story']> {
  const { catalogue, store, keptOptions } = settings;
  const folder = store.open(run.id);
  const untilMs = performance.now() + 3 * 60_000;
  const trials: string[] = [];
  const told = await shrinkRun(withSchedule(await scheduleOfStored(folder), { shows }), {
    ...settings,
    mostRuns: 1000,
    drawnOptions: Object.keys(run.options.systemOptions).filter((name) => !keptOptions.includes(name)),
    hasTime: () => settings.hasTime?.() !== false && performance.now() < untilMs,
    onStored(record) {
      const seen = firstFailureOf(record);
      if (seen === undefined || sameFailure(shows, seen)) trials.push(record.id);
    },
  });
  for (const id of trials) if (id !== told?.id) deleteResult(store, id);
  if (told?.story) return { runId: told.id, replay: told.replay, events: told.story };
  const teller = new Storyteller(shows, find('system', run.options.system, catalogue.systems).words);
  for (const file of [HISTORY_FILE, TRACE_FILE].map((name) => recordedFile(folder.file(name)))) {
    if (existsSync(file)) for await (const event of readEvents(file)) teller.observe(event);
  }
  const events = teller.tell(run.checks);
  return events && { runId: run.id, replay: run.replay, events };
}
