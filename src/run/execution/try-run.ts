import { isDeepStrictEqual } from 'node:util';
import type { LivenessEvent } from '../../core/history/liveness-events.js';
import { RunWriter } from '../../results/run-writer.js';
import { deleteResult } from '../../results/store/clean-results.js';
import { asWriteError, type ResultsStore } from '../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { STORY_FILE } from '../../results/store/schedule-file.js';
import { findingOf, firstFailureOf } from '../../results/verdict/failure.js';
import { describeError } from '../../results/verdict/findings.js';
import { leadOf } from '../../results/words/describe-reproduced.js';
import { userSpecificationOf } from '../catalogue/own-steps.js';
import { dropsTrace } from '../context/environment.js';
import { EventBuffer } from '../record/event-buffer.js';
import { unsavedRecord } from '../record/recorded-error.js';
import { createFolder, folderFields } from '../record/run-folder.js';
import { isCutShort, performTrial, type TrialEnvironment } from './trial.js';

export interface TriedRun {
  readonly record: RunRecord;
  readonly isStored: boolean;
}

type KeepingEnvironment = TrialEnvironment & {
  store: ResultsStore;
  keeps(record: RunRecord): boolean;
  /** Whether a kept run is worth a second execution. Default: true. */
  repeats?(record: RunRecord): boolean;
};

/**
 * Performs a run into a folder, and deletes that unless `keeps` wants it. Nothing confirms the run's failure.
 *
 * @throws AssayError as `executeRun` does
 */
export async function tryRunOnce(
  options: RunOptions,
  { keeps, ...environment }: KeepingEnvironment,
): Promise<TriedRun> {
  let isStored = true;
  const needsReport = (record: RunRecord): boolean => {
    isStored = keeps(record);
    return isStored;
  };
  const record = await performTrial(options, { ...environment, needsReport });
  if (!isStored) deleteResult(environment.store, record.id);
  return { record, isStored };
}

/**
 * Performs a replayable run in memory, and gives it a folder only if `keeps` says so, because a report costs more than
 * a short run.
 *
 * A kept run is executed a second time up to the same point, unless it was cut short or the signal is aborted. For a violation or a harness
 * failure, `reproduced` says whether it occurred again. If the two executions differ, the folder normally shows the
 * first. The folder is written even after the signal was aborted. The listeners see only the first execution. If
 * the folder cannot be written, the record has that error.
 *
 * @throws AssayError as `executeRun` does
 */
export async function tryRun(
  options: RunOptions,
  { store, keeps, repeats, ...environment }: KeepingEnvironment,
): Promise<TriedRun> {
  const {
    catalogue,
    signal,
    onEvent,
    review,
    limits,
    needsOnlyVerdict = false,
    repeating = (work) => work(),
  } = environment;
  const held = new EventBuffer(undefined, userSpecificationOf(options, catalogue) !== undefined);
  const livenessEvents: LivenessEvent[] = [];
  try {
    const first = await performTrial(options, {
      ...environment,
      onLivenessEvent: (event) => livenessEvents.push(event),
      onEvent: (event) => {
        held.add(event);
        onEvent?.(event);
      },
    });
    if (!keeps(first)) return { record: first, isStored: false };
    // Keep the second execution if it equals the first, or if only the second shows a violation: that one really
    // happened too.
    const stands = (second: RunRecord) =>
      isSameRun(first, second) || (first.verdict !== 'invalid' && second.verdict === 'invalid' && keeps(second));
    // Ignore errors of the second execution: if it cannot even start, the first is still stored.
    const again =
      signal.aborted || isCutShort(first, signal) || repeats?.(first) === false
        ? undefined
        : await repeating(() =>
            performTrial(first.options, {
              catalogue,
              store,
              origin: environment.origin,
              needsOnlyVerdict,
              signal,
              review,
              limits: {
                ...limits,
                endsAtViolation: false,
                patienceMs: undefined,
                episodes: undefined,
                repeats: first.cutOff,
              },
              amend: (second) => (stands(second) ? comparedWith(second, first) : second),
              dropReplayableTrace: (second) => isSameRun(first, second) && dropsTrace(environment, second),
            }),
          ).catch(() => undefined);
    if (again && stands(again)) return { record: again, isStored: true };

    const isCompared = again && !isCutShort(again, signal) && again.error?.code !== 'no-space';
    const startedAt = new Date(first.startedAt);
    let record = isCompared ? comparedWith(first, again) : first;
    let writer: RunWriter | undefined;
    try {
      const folder = again ? store.open(again.id) : createFolder(store, first.options, startedAt);
      const system = environment.catalogue.systems.get(first.options.system);
      record = { ...record, ...folderFields(first.options, system, startedAt, folder) };
      writer = new RunWriter(folder);
      folder.remove(STORY_FILE);
      held.moveTo(folder);
      await writer.complete(record, { livenessEvents });
    } catch (error) {
      record = unsavedRecord(record, asWriteError(store.path, error));
      writer?.salvage(record, true);
    }
    return { record, isStored: true };
  } finally {
    held[Symbol.dispose]();
  }
}

function isSameRun(left: RunRecord, right: RunRecord): boolean {
  const outcomeOf = ({ counts, durationUs, checks, error, facts }: RunRecord) => [
    ...[counts, durationUs, facts.systemCalls, error && describeError(error)],
    ...checks.map(({ verdict, anomalies }) => [verdict, anomalies]),
  ];
  return isDeepStrictEqual(outcomeOf(left), outcomeOf(right));
}

/** Adds to the record whether another execution with the same seed had the same failure. */
function comparedWith(record: RunRecord, other: RunRecord): RunRecord {
  const { streamHash: _, ...unhashed } = record;
  // Drop the hash if the runs differ, because it would promise that a replay gives these events.
  const told = isSameRun(record, other) ? record : unhashed;
  const reproduced = hasFailureOf(record, other);
  if (reproduced === undefined) return told;
  const rest = record.narrative.slice(leadOf(record).length);
  return { ...told, reproduced, narrative: [...leadOf({ ...record, reproduced }), ...rest] };
}

/** Whether the other run has the same failure as `record`. Undefined if `record` has no failure. */
function hasFailureOf(record: RunRecord, { checks, error }: RunRecord): boolean | undefined {
  const failure = firstFailureOf(record);
  if (!failure) return record.error && error !== undefined && describeError(error) === describeError(record.error);
  // Also compare the failures directly, because a checker may report a violation without an anomaly.
  return findingOf(checks, failure) !== undefined || isDeepStrictEqual(failure, firstFailureOf({ checks }));
}
