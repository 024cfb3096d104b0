import { attemptAll, MOST_AT_ONCE } from '../campaign/shrink/side-by-side.js';
import { mostlyWaits } from '../core/contracts/traits.js';
import { count } from '../core/kernel/count.js';
import { AssayError } from '../core/kernel/errors.js';
import { deleteResult } from '../results/store/clean-results.js';
import type { ResultsStore } from '../results/store/results.js';
import type { RunOptions, RunRecord } from '../results/store/run-record.js';
import { type Failure, firstFailureOf, nameOf } from '../results/verdict/failure.js';
import { describeComeback } from '../results/verdict/findings.js';
import { worstFirst } from '../results/verdict/run-verdict.js';
import { type Catalogue, traitsOf } from '../run/catalogue/catalogue.js';
import { Headroom, mostWaitingRuns } from '../run/machine/headroom.js';
import { planRun } from '../run/plan/plan-run.js';
import { exitCodeOfRun } from './exit-codes.js';
import { printRun } from './output/print-run.js';
import { withProgress } from './output/with-progress.js';
import type { Session } from './session.js';

/**
 * Repeats a failed, non-deterministic run several times, concurrently if the backend allows it. Prints one replay (a
 * failing one if there is any) and how often the failure recurred. The other replays are kept only if they are not
 * valid.
 */
export async function performReplays(
  options: RunOptions,
  { failure, times }: { readonly failure: Failure; readonly times: number },
  {
    catalogue,
    store,
    session,
  }: { readonly catalogue: Catalogue; readonly store: ResultsStore; readonly session: Session },
): Promise<void> {
  await planRun(options, catalogue);
  const pace = mostlyWaits(traitsOf(options.backend, catalogue)) ? 'side by side' : 'one after the other';
  session.note(
    `In real time, timing decides whether ${nameOf(failure)} recurs, so ${count(times, 'replay')} run ${pace}.`,
  );
  const records: RunRecord[] = [];
  const { failing, runs } = await withProgress(session, (signal, view) =>
    attemptAll(Array<RunOptions>(times).fill(options), failure, {
      catalogue,
      store,
      signal,
      headroom: new Headroom(Math.min(MOST_AT_ONCE, mostWaitingRuns())),
      onStored: (record) => view.show(`${records.push(record)} of ${count(times, 'replay')} ended`),
    }),
  );
  const shown = failing[0]?.record ?? worstFirst(records)[0];
  if (shown === undefined) throw new AssayError('harness', 'no replay could start');
  for (const { id, verdict } of records) if (verdict === 'valid' && id !== shown.id) deleteResult(store, id);
  printRun(shown, store.open(shown.id), session);
  const others = records.filter(
    (record) => record.verdict === 'invalid' && !failing.some((run) => run.record === record),
  );
  const names = new Set(others.flatMap((record) => firstFailureOf(record) ?? []).map(nameOf));
  const cameBack = { failed: failing.length, runs };
  session.print(describeComeback(cameBack));
  if (others.length > 0)
    session.print(`${count(others.length, 'other')} showed another violation: ${[...names].join(', ')}.`);
  session.printJson({ ...shown, cameBack });
  session.exitCode = exitCodeOfRun(shown);
}
