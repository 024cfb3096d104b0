import type { Catalogue } from '../../../catalogue/catalogue.js';
import type { Verdict } from '../../../contracts/checker.js';
import { messageOf } from '../../../kernel/errors.js';
import { nodeIds } from '../../../kernel/ids.js';
import { usFromMs } from '../../../kernel/units.js';
import { performTrial } from '../../../run/trial.js';
import type { RunRecord } from '../../../store/run-record.js';
import type { ScheduledRun } from '../../../store/schedule-file.js';
import type { Failure } from '../../../verdict/failure.js';
import { findingsOf, provenAtUs } from '../../../verdict/findings.js';
import { type Moment, Moments } from './moments.js';

/** What an exploration needs to know of a run. It passes between threads. */
export interface ExploredRun {
  readonly verdict: Verdict;
  readonly broken: readonly Failure[];
  /** The moments after the last fault. */
  readonly moments: readonly Moment[];
  /** Failure of the harness, such as a plugin that threw. */
  readonly error?: string;
}

/**
 * Performs a run on some thread. Never rejects. Undefined if the exploration ended first.
 *
 * @param urgent whether further runs wait for its moments
 */
export type Perform = (run: ScheduledRun, urgent: boolean) => Promise<ExploredRun | undefined>;

/** Performs a run on this thread, without files. Never rejects: a run that cannot be performed has an `error`. */
export async function performExplored(
  run: ScheduledRun,
  catalogue: Catalogue,
  signal: AbortSignal,
): Promise<ExploredRun> {
  const afterUs = (run.schedule.faults.at(-1)?.fromUs ?? 0) + 1;
  const moments = new Moments(nodeIds(run.nodes), afterUs, usFromMs(run.timeLimitMs));
  const { onEvent, onSend } = moments;
  try {
    const record = await performTrial(run, { catalogue, signal, onEvent, onSend });
    const { verdict, checks, error } = record;
    const cause = findingsOf(checks)[0]?.anomaly;
    if (cause?.nodes?.[0] !== undefined) moments.addViolation(provenAtUs(cause), cause.nodes[0]);
    return { verdict, broken: causeAndHarm(record), moments: moments.all, ...(error && { error: error.message }) };
  } catch (error) {
    return notExplored(messageOf(error));
  }
}

export function notExplored(error: string): ExploredRun {
  return { verdict: 'unknown', broken: [], moments: [], error };
}

/** The rule that was broken first, the worst that its checker saw later, and what clients saw. */
function causeAndHarm({ checks }: RunRecord): Failure[] {
  const findings = findingsOf(checks);
  const [cause] = findings;
  if (cause === undefined) {
    return checks.filter(({ verdict }) => verdict === 'invalid').map(({ checker }) => ({ rule: checker, checker }));
  }
  const worst = checks.find(({ checker }) => checker === cause.checker)?.anomalies[0];
  const seen = findings.find(({ anomaly }) => anomaly.operations.length > 0);
  return findings
    .filter(
      (each) =>
        each === cause || each === seen || (each.checker === cause.checker && each.anomaly.kind === worst?.kind),
    )
    .map(({ checker, anomaly }) => ({ rule: anomaly.kind, checker }));
}
