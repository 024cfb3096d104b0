import { existsSync } from 'node:fs';
import { compareCourse, type Step, stepsIn, stepsOf, withSteps } from '../campaign/changed/decisive-moment.js';
import { measure } from '../campaign/changed/measure.js';
import { closest } from '../campaign/changed/nearby.js';
import { playTry } from '../campaign/changed/one-try.js';
import { ScheduleRecorder } from '../campaign/shrink/schedule-recorder.js';
import { count } from '../core/kernel/count.js';
import { quote } from '../core/kernel/quote.js';
import { HISTORY_FILE, recordedFile } from '../core/reading/recorded-file.js';
import { pc } from '../results/report/terminal-colours.js';
import { deleteResult } from '../results/store/clean-results.js';
import { readEvents } from '../results/store/event-reader.js';
import type { ResultsStore } from '../results/store/results.js';
import type { RunRecord } from '../results/store/run-record.js';
import type { ScheduledRun } from '../results/store/schedule-file.js';
import { type Failure, nameOf } from '../results/verdict/failure.js';
import type { Course } from '../run/record/course.js';
import { isChanged, NOT_THE_PACKED } from './compare-replay.js';
import { exitCodeOfRun } from './exit-codes.js';
import type { LoadedReplay } from './load-replay.js';
import { printRun } from './output/print-run.js';
import { withProgress } from './output/with-progress.js';
import type { Session } from './session.js';

/** A replay in the simulator that did not show the failure that it was to show. */
export interface LostFailure {
  readonly loaded: LoadedReplay;
  readonly failure: Failure;
  readonly again: RunRecord;
  readonly course: Course;
  /** How many nearby runs to try. */
  readonly tries: number;
}

/**
 * Says whether the replay came as far as the failure, and tries nearby runs.
 *
 * @returns the nearby run that shows the failure. It then decides the exit code, which another violation does not.
 */
export async function examineLostFailure(
  lost: LostFailure,
  store: ResultsStore,
  session: Session,
): Promise<RunRecord | undefined> {
  const { loaded, failure, again, course, tries } = lost;
  const { options } = loaded;
  const comparison = compareCourse(await stepsTo(lost), course, options.schedule?.firstLeader !== undefined);
  session.print(`This ${options.schedule ? 'schedule' : 'replay'} did not lead to ${failure.rule}.`);
  if (!comparison) session.print('Assay cannot tell whether the run reached the situation that triggered the bug.');
  else if (!comparison.isReached)
    session.print(pc.yellow(`The run did not reach the situation that triggered the bug: ${comparison.how}.`));
  else
    session.print(
      [
        `The run reached the situation that triggered the bug: ${comparison.how}, as before.`,
        ...comparison.losses,
      ].join(' '),
    );

  const { schedule } = options;
  const scheduled = tries > 0 ? await scheduleOf(lost) : undefined;
  const tried = scheduled && (await tryNearby(scheduled, lost, store, session));
  if (tried?.found || again.verdict === 'invalid') return tried?.found;
  if (again.archive !== undefined) {
    session.print(
      'The archive contains the program that failed, so the bug is not fixed. `--times 50` tries more timings.',
    );
    return undefined;
  }
  const next = [
    'npx --no assay prove-fix',
    quote(loaded.kind === 'run' ? loaded.folder.path : loaded.file),
    ...loaded.flags,
  ];
  const isCleared = again.checks.some(({ checker, verdict }) => checker === failure.checker && verdict === 'valid');
  const speaksForFix = comparison?.isReached && !comparison.isCutElsewhere && isCleared && !tried?.leavesDoubt;
  // The user may have edited the schedule instead.
  const subject = isChanged(loaded, again) ? 'That' : 'If the program has changed, that';
  const worth = speaksForFix
    ? `${subject} suggests that the bug is fixed. To confirm the fix`
    : 'That does not prove a fix. To prove a fix';
  session.print(`${worth}: ${next.join(' ')}`);
  if (schedule && !tried && isChanged(loaded, again))
    session.print('`--times 6` also tries the schedule with slightly different timing.');
  return undefined;
}

/** The run's schedule, or else the faults and operations of its history. */
async function scheduleOf({ loaded: { options, folder }, failure }: LostFailure): Promise<ScheduledRun | undefined> {
  const { schedule } = options;
  if (schedule) return { ...options, schedule };
  const history = folder && recordedFile(folder.file(HISTORY_FILE));
  if (!history || !existsSync(history)) return undefined;
  const recorder = new ScheduleRecorder();
  for await (const event of readEvents(history)) recorder.observe(event);
  const run = recorder.scheduled(options, failure);
  return { ...run, schedule: await withSteps(run.schedule, folder, failure) };
}

async function stepsTo({ loaded: { options, folder }, failure }: LostFailure): Promise<Step[]> {
  const stored = stepsOf(options.schedule?.faults ?? []);
  return stored.length > 0 || !folder ? stored : await stepsIn(folder, failure);
}

interface Tried {
  /** The run that shows the failure. */
  readonly found?: RunRecord;
  /** Whether a try had another violation, or the user ended them. */
  readonly leavesDoubt: boolean;
}

async function tryNearby(
  run: ScheduledRun,
  { loaded: { catalogue }, failure, tries }: LostFailure,
  store: ResultsStore,
  session: Session,
): Promise<Tried> {
  /** The first run of each other violation, by its name. */
  const others = new Map<string, RunRecord>();
  const { played: made } = await withProgress(session, (signal, view) =>
    measure(run, {
      mostTries: tries,
      from: 1,
      timings: closest,
      async play(options, _, number) {
        if (signal.aborted) return undefined;
        view.show(`attempt ${number} of ${tries} with different timing`);
        const tried = await playTry(options, failure, { catalogue, store, signal });
        const { outcome, other, record } = tried;
        if (other && !others.has(nameOf(other))) others.set(nameOf(other), record);
        else if (outcome !== 'failed') deleteResult(store, record.id);
        return signal.aborted && record.error && outcome !== 'failed' ? undefined : tried;
      },
    }),
  );
  for (const [name, { replay, archive }] of others)
    session.print(
      pc.yellow(
        `With slightly different timing, there is another violation, ${name}: ${replay}${archive ? ` --trust\n${NOT_THE_PACKED}` : ''}`,
      ),
    );
  const found = made.find(({ outcome }) => outcome === 'failed')?.record;
  if (found) {
    session.print(
      pc.red(`\nWith slightly different timing (attempt ${made.length} of ${tries}), the failure is still there:`),
    );
    printRun(found, store.open(found.id), session);
    session.exitCode = exitCodeOfRun(found);
    return { found, leavesDoubt: false };
  }
  const unknown = made.filter(({ record }) => record.verdict === 'unknown').length;
  const unjudged = unknown > 0 ? `, of which ${unknown} ended without a verdict` : '';
  const reached = made.filter(({ outcome }) => outcome === 'passed').length;
  const reach = reached < made.length ? ` ${count(reached, 'run')} reached the situation that triggered the bug.` : '';
  const what = others.size > 0 ? failure.rule : 'violation';
  session.print(`No ${what} in ${count(made.length, 'run')} with slightly different timing${unjudged}.${reach}`);
  return { leavesDoubt: others.size > 0 || made.length < tries };
}
