import { AssayError } from '../../core/kernel/errors.js';
import type { Micros } from '../../core/kernel/units.js';
import { recordedFile } from '../../core/reading/recorded-file.js';
import { deleteResult } from '../../results/store/clean-results.js';
import { readEvents } from '../../results/store/event-reader.js';
import { HISTORY_FILE, type RunFolder } from '../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import {
  type FailureId,
  failureOf,
  findingOf,
  firstFailureOf,
  sameFailure,
  showsFailure,
} from '../../results/verdict/failure.js';
import { provenAtUs } from '../../results/verdict/findings.js';
import { STUCK_RULE } from '../../results/verdict/slow-service.js';
import type { InvokedOperation } from '../../run/context/environment.js';
import { performTrial, type TrialEnvironment } from '../../run/execution/trial.js';
import { relocateOptions, withDefaultsOf } from '../../run/record/relocated.js';
import { FIRST_REVISION } from '../../run/record/revision.js';
import { SignsObserver } from '../unusual/observer.js';
import { type InvolvedInViolation, ScheduleRecorder } from './schedule-recorder.js';
import { type SimplifiableOperation, simplifiableOperations } from './simplifiable.js';
import { scheduleOfScripts } from './stored-scripts.js';

/** A run that showed a failure. */
export interface FailingRun<Options extends RunOptions = RunOptions> {
  readonly options: Options;
  readonly record: RunRecord;
  readonly failure: FailureId;
  /** Whether this failure was the run's first violation. */
  readonly isFirst: boolean;
  /** The same run with a schedule instead of its nemeses. */
  readonly scheduled: ScheduledRun;
  /**
   * The time at which the violation became provable, from the start of the load. Negative if that was before the load;
   * Infinity if the violation has no time.
   */
  readonly atUs: Micros;
  /** The number of operations that were due by `atUs`. */
  readonly operations: number;
  readonly involved: InvolvedInViolation;
  /** The last operations before the violation, if the workload has simpler ones. Absent for a run that was only read. */
  readonly simplifiable?: readonly SimplifiableOperation[];
}

export interface AttemptEnvironment extends TrialEnvironment {
  /** Another failure, for which the run is returned if it has only that. */
  readonly orElse?: FailureId | undefined;
  /** Called with each run that was stored, whether or not it shows the failure. */
  readonly onStored?: (record: RunRecord) => void;
}

/**
 * Performs a run. Returns undefined unless it finishes and shows the failure. An impossible run, such as one with too
 * few nodes, also gives undefined.
 */
export async function attemptToReproduce<Options extends RunOptions>(
  options: Options,
  failure: FailureId,
  environment: AttemptEnvironment,
): Promise<FailingRun<Options> | undefined> {
  const recorder = new ScheduleRecorder();
  const needsOnlyVerdict =
    (environment.needsOnlyVerdict ?? environment.store === undefined) && failure.rule !== STUCK_RULE;
  const signs = environment.store && new SignsObserver();
  const draws: InvokedOperation[] = [];
  const onDraw = (draw: InvokedOperation) => void draws.push(draw);
  const listeners = { onEvent: recorder.observe, onFunctions: signs?.onFunctions, onDraw };
  const record = await performTrial(options, { ...environment, needsOnlyVerdict, ...listeners }).catch((error) => {
    if (error instanceof AssayError && error.code !== 'no-space') return undefined;
    throw error;
  });
  if (record === undefined) return undefined;
  const { store, signal } = environment;
  // Half of a run that can be replayed is worth nothing.
  if (store && record.error && signal.aborted && record.virtualTime) deleteResult(store, record.id);
  else if (store) {
    signs?.save(record, store);
    environment.onStored?.(record);
  }
  const shown = [failure, environment.orElse].find((each) => each && showsFailure(record, each));
  // A run with an error does not count, with one exception: it found a violation before a guest began to loop forever
  // (`spun`). That violation is as reproducible as any other in a simulated run.
  const isJudged = !record.error || (record.error.code === 'spun' && record.verdict === 'invalid');
  if (!isJudged || !shown) return undefined;
  const run = failingRun(options, record, shown, recorder);
  const ownUs = run.involved.invokedUs.map((timeUs) => recorder.startUs + timeUs);
  return { ...run, simplifiable: simplifiableOperations(draws, recorder.startUs + run.atUs, ownUs) };
}

/**
 * A stored run that showed the failure.
 *
 * @param fromUs which of its occurrences is meant: the one that began then. Default: the first.
 * @throws AssayError if its files are unreadable
 */
export async function readFailingRun(folder: RunFolder, failure: FailureId, fromUs?: Micros): Promise<FailingRun> {
  const whole = await folder.readRecord();
  const checks = whole.checks.map((check) => {
    const anomalies = check.anomalies.filter((anomaly) => fromUs !== undefined && anomaly.fromUs === fromUs);
    return check.checker === failure.checker && anomalies.length > 0 ? { ...check, anomalies } : check;
  });
  const record = { ...whole, checks };
  const recorder = new ScheduleRecorder();
  for await (const event of readEvents(recordedFile(folder.file(HISTORY_FILE)))) recorder.observe(event);
  const run = failingRun(relocateOptions(record.options, record), record, failureOf(failure), recorder);
  if (!record.virtualTime) return run;
  const { revision = FIRST_REVISION } = record;
  return { ...run, scheduled: { ...run.scheduled, schedule: { ...run.scheduled.schedule, revision } } };
}

/** @param recorder what has observed all events of the run */
export function failingRun<Options extends RunOptions>(
  options: Options,
  record: RunRecord,
  failure: FailureId,
  recorder: ScheduleRecorder,
): FailingRun<Options> {
  const finding = findingOf(record.checks, failure);
  const atUs = finding ? provenAtUs(finding.anomaly) - recorder.startUs : Number.POSITIVE_INFINITY;
  const full = withDefaultsOf(options, record.options);
  return {
    options,
    record,
    failure,
    atUs,
    isFirst: sameFailure(failure, firstFailureOf(record)),
    scheduled: scheduleOfScripts(full, record, failure) ?? recorder.scheduled(full, failure, record.facts.programHash),
    operations: recorder.operationsUntil(atUs),
    involved: {
      ...recorder.involvedBy(finding?.anomaly.operations ?? [], options.schedule?.operations, atUs),
      episodesUs: record.episodeStartsUs?.map((timeUs) => timeUs - recorder.startUs),
    },
  };
}

/** Other threads, which try the next candidates before their turn. */
export interface AttemptThreads {
  /** How many candidates are tried before their turn. */
  readonly ahead: number;
  /** @param upcoming the runs to try next if this one does not show the failure */
  attempt<Options extends RunOptions>(
    options: Options,
    upcoming: readonly Options[],
    failure: FailureId,
    environment: AttemptEnvironment,
  ): Promise<FailingRun<Options> | undefined>;
}
