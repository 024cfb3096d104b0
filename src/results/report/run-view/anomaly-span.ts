import { LIVENESS_CHECKS } from '../../../checkers/liveness/checks.js';
import { type Finding, isWrongAnswer, shownAtUs } from '../../verdict/findings.js';
import { OUTCOMES } from '../../words/describe-operation.js';
import type { RunView } from './run-view.js';

/** A part of the run's time axis. */
export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The times that an anomaly itself gives. */
export interface AnomalyTimes {
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
}

/** The times to mark for an anomaly that has no operations, such as an illegal step in a trace. */
export function anomalyMoments({ fromUs, toUs }: AnomalyTimes, rows: readonly number[]): number[] {
  if (rows.length > 0) return [];
  return [...new Set([fromUs, toUs])].filter((timeUs) => timeUs !== undefined);
}

/**
 * The moment that the page selects for an anomaly, which is the time in its headline. For a contradiction, such as two
 * leaders in one term, that is the second half: until then, the nodes' status shows nothing wrong.
 */
export function selectedAtUs(checker: string, anomaly: Finding['anomaly']): number | undefined {
  return LIVENESS_CHECKS.includes(checker) ? shownAtUs(anomaly) : (anomaly.toUs ?? anomaly.fromUs);
}

/** The time span that explains an anomaly, with a small margin. Undefined if the anomaly gives no time. */
export function anomalySpan(view: RunView, anomaly: AnomalyTimes, rows: readonly number[]): Span | undefined {
  const { invokeUs, endUs, outcome } = view.operations;
  const starts = rows.map((row) => invokeUs[row] ?? 0);
  // Use the end time only of acknowledged operations. One with an unknown outcome ends at the client's timeout, which
  // explains nothing.
  const ends = rows.map((row) => (OUTCOMES[outcome[row] ?? 0] === 'ok' ? (endUs[row] ?? 0) : (invokeUs[row] ?? 0)));
  if (rows.length === 0) {
    if (anomaly.fromUs !== undefined) starts.push(anomaly.fromUs);
    if (anomaly.toUs !== undefined) ends.push(anomaly.toUs);
    if (starts.length + ends.length === 0) return undefined;
  }
  // The run's last phase comes after the end of the timeline.
  const fromUs = Math.min(...starts, ...ends, view.endUs);
  const toUs = Math.min(Math.max(...starts, ...ends), view.endUs);
  const margin = Math.max((toUs - fromUs) * 0.06, rows.length === 0 ? 500_000 : 500);
  return { fromUs: Math.max(0, fromUs - margin), toUs: Math.min(view.endUs, toUs + margin) };
}

/** The rows of the operations that prove an anomaly. */
export function provingRows({ run, anomalyOperations }: RunView, anomaly: Finding['anomaly']): readonly number[] {
  return run.checks.flatMap(({ anomalies }, check) => anomalyOperations[check]?.[anomalies.indexOf(anomaly)] ?? []);
}

/**
 * The row of the operation whose answer is wrong. Undefined if no single one is: in an outage, or in a cycle of
 * transactions.
 */
export function wrongRow(view: RunView, finding: Pick<Finding, 'checker' | 'anomaly'>): number | undefined {
  const { checker, anomaly } = finding;
  const index = anomaly.violating ?? (checker === 'transactions' ? -1 : anomaly.operations.length - 1);
  const wrong = isWrongAnswer(finding) ? anomaly.operations[index] : undefined;
  const { process, invokeUs } = view.operations;
  return provingRows(view, anomaly).find(
    (row) => process[row] === wrong?.process && Math.abs((invokeUs[row] ?? 0) - (wrong?.invokeUs ?? 0)) < 0.001,
  );
}
