import { measureFailureRate, type TryResult } from '../campaign/changed/measure.js';
import { sameTiming } from '../campaign/changed/nearby.js';
import { type PlayedTry, playTry } from '../campaign/changed/one-try.js';
import { MAX_CONCURRENT_TRIES } from '../campaign/shrink/side-by-side.js';
import { isConcurrentRealTime } from '../core/contracts/traits.js';
import { count } from '../core/kernel/count.js';
import { AssayError } from '../core/kernel/errors.js';
import { deleteResult } from '../results/store/clean-results.js';
import type { ResultsStore } from '../results/store/results.js';
import type { RunOptions } from '../results/store/run-record.js';
import { type FailureId, nameOf } from '../results/verdict/failure.js';
import { describeRecurrence } from '../results/verdict/findings.js';
import { decidingRun } from '../results/verdict/judge.js';
import { type Catalogue, traitsOf } from '../run/catalogue/catalogue.js';
import { AdmissionControl, maxRealTimeRuns } from '../run/context/machine/admission-control.js';
import { planRun } from '../run/plan/plan-run.js';
import { exitCodeOfRun } from './exit-codes.js';
import { printRun } from './output/print-run.js';
import { withProgress } from './output/with-progress.js';
import type { Session } from './session.js';

/** It has no record if it could not start. */
type Replay = TryResult & Partial<PlayedTry>;

/**
 * Repeats a failed, non-deterministic run several times, concurrently if the backend allows it. Prints one replay (a
 * failing one if there is any) and how often the failure recurred. The other replays are kept only if they are not
 * valid.
 */
export async function performReplays(
  options: RunOptions,
  { failure, times }: { readonly failure: FailureId; readonly times: number },
  {
    catalogue,
    store,
    session,
  }: { readonly catalogue: Catalogue; readonly store: ResultsStore; readonly session: Session },
): Promise<readonly Replay[]> {
  await planRun(options, catalogue);
  const isSideBySide = isConcurrentRealTime(traitsOf(options.backend, catalogue));
  const pace = isSideBySide ? 'side by side' : 'one after the other';
  session.note(
    `Outside the simulator, ${nameOf(failure)} may not recur every time, so Assay runs ${count(times, 'replay')} ${pace}.`,
  );
  const { played, failed, others } = await withProgress(session, (signal, view) => {
    const headroom = new AdmissionControl(Math.min(MAX_CONCURRENT_TRIES, maxRealTimeRuns()));
    let ended = 0;
    const play = async (): Promise<Replay | undefined> => {
      if (signal.aborted) return undefined;
      const tried = await playTry(options, failure, { catalogue, store, signal }).catch(notStarted);
      view.show(`${++ended} of ${count(times, 'replay')} ended`);
      return tried;
    };
    return measureFailureRate(options, {
      play: isSideBySide ? () => headroom.perform(play) : play,
      mostTries: times,
      width: isSideBySide ? times : 1,
      timings: sameTiming,
      isEnough: () => false,
    });
  });
  const records = played.flatMap(({ record }) => record ?? []);
  const shown = played.find(({ outcome }) => outcome === 'failed')?.record ?? decidingRun(records);
  if (shown === undefined) throw new AssayError('harness', 'no replay could start');
  for (const { id, verdict } of records) if (verdict === 'valid' && id !== shown.id) deleteResult(store, id);
  printRun(shown, store.open(shown.id), session);
  // A replay that an error or the user ended could not have shown the failure.
  const cameBack = {
    failed,
    runs: played.filter(({ outcome, record }) => outcome === 'failed' || (record && !record.error)).length,
  };
  session.print(describeRecurrence(cameBack));
  const otherRuns = others.reduce((sum, each) => sum + each.tries, 0);
  const names = others.map((each) => nameOf(each.failure)).join(', ');
  if (otherRuns > 0) session.print(`${count(otherRuns, 'other replay')} showed another violation: ${names}.`);
  session.printJson({ ...shown, cameBack });
  session.exitCode = exitCodeOfRun(shown);
  return played;
}

/** One replay that cannot start must not hide what the others show. */
function notStarted(error: unknown): Replay {
  if (error instanceof AssayError && error.code !== 'no-space') return { outcome: 'missed', why: error.message };
  throw error;
}
