import { renderHtml } from '../report/run-html.js';
import { executeRun, type RunEnvironment } from '../run/execute-run.js';
import { performTrial } from '../run/trial.js';
import { REPORT_FILE, type ResultsStore } from '../store/results.js';
import type { RunOptions, RunRecord } from '../store/run-record.js';
import { leadOf } from '../verdict/findings.js';

/** Marks a run that is tried in memory, and gets a folder only if it fails. A report costs more than a short run. */
export interface Trial {
  /** Whether slow service is a failure. If not, the run's load and limits may be too hard for a correct system with its options. */
  readonly judgesService: boolean;
}

export interface EndedRun {
  readonly record: RunRecord;
  /** False for a trial that found nothing or was interrupted. */
  readonly isStored: boolean;
}

const SERVICE_CHECKERS: readonly string[] = ['availability', 'steady-service', 'catch-up'];

export function hasViolation({ checks }: RunRecord, { judgesService }: Trial): boolean {
  return checks.some(
    ({ checker, verdict }) => verdict === 'invalid' && (judgesService || !SERVICE_CHECKERS.includes(checker)),
  );
}

/**
 * Performs a run of a campaign, on whichever thread. A valid simulated run loses its trace.
 *
 * @throws AssayError as {@link executeRun} does
 */
export async function performCampaignRun(
  { options, trial }: { readonly options: RunOptions; readonly trial?: Trial | undefined },
  { store, ...environment }: RunEnvironment & { readonly store: ResultsStore },
): Promise<EndedRun> {
  const storing = { ...environment, store, dropReplayableTrace: true };
  if (trial === undefined) return { record: await executeRun(options, storing), isStored: true };
  const tried = await performTrial(options, environment);
  const isViolated = hasViolation(tried, trial);
  if (!isViolated && (tried.error === undefined || environment.signal.aborted))
    return { record: tried, isStored: false };
  // Has a signal of its own: what was found is also stored when the user stops the campaign.
  const again = await performTrial(options, { ...storing, signal: new AbortController().signal });
  if (!isViolated || again.verdict === 'invalid') return { record: again, isStored: true };
  const message = `A violation did not occur again with the same seed: ${leadOf(tried).join(' ')}`;
  const wayOut = 'Nodes and clients must take time and chance from their context alone.';
  const record: RunRecord = {
    ...again,
    verdict: 'unknown',
    narrative: [message],
    // A check and not an error, because `--resume` repeats runs with errors and would forget the violation.
    checks: [
      { checker: 'determinism', verdict: 'unknown', summary: `${message} ${wayOut}`, anomalies: [], facts: {} },
      ...again.checks,
    ],
  };
  const folder = store.open(record.id);
  folder.writeRecord(record);
  folder.write(REPORT_FILE, await renderHtml(folder.path));
  return { record, isStored: true };
}
