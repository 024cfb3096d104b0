import { isBuiltInStep } from '../../../core/history/trace-vocabulary.js';
import type { TraitorPeriod } from '../../../core/history/traitors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { RunRecord } from '../../store/run-record.js';
import { formatTime } from '../axis.js';
import { visitEvents } from '../run-view/event-lines.js';
import type { BatchSelector, NotableTime } from './batch-selector.js';
import { traceLineFilter } from './phase-steps.js';
import { PhaseTable } from './phase-table.js';
import type { PhasesView } from './view.js';

const MAX_ANOMALIES = 3;
const MAX_PERIODS = 6;

/** The times around which the report shows the progress of batches, the most important first. */
export function momentsOf(
  run: RunRecord,
  traitors: readonly TraitorPeriod[],
  aroundUs: number | undefined,
): NotableTime[] {
  const chosen =
    aroundUs === undefined
      ? []
      : [
          {
            timeUs: aroundUs,
            reason: `${formatTime(aroundUs, 10_000)}, as requested`,
            before: 25,
            after: 25,
            urgent: true,
          },
        ];
  const anomalies = run.checks
    .flatMap((check) => check.anomalies)
    .flatMap(({ fromUs }) => (fromUs === undefined ? [] : [fromUs]))
    .slice(0, MAX_ANOMALIES)
    .map((timeUs) => ({
      timeUs,
      reason: `the anomaly at ${formatTime(timeUs, 10_000)}`,
      before: 12,
      after: 12,
      urgent: true,
    }));
  const turns = traitors.slice(0, MAX_PERIODS).map(({ node, fromUs }) => ({
    timeUs: fromUs,
    reason: `${node} becomes a traitor`,
    before: 2,
    after: 8,
  }));
  return [...chosen, ...anomalies, ...turns];
}

/** Reads the trace a second time, for the batches that the survey chose. Undefined if the trace has no batches. */
export async function readPhases(
  traceFile: string,
  nodes: readonly NodeId[],
  survey: BatchSelector,
): Promise<PhasesView | undefined> {
  const { highest, turnedUs, viewChanges } = survey;
  const changes = viewChanges.list(highest);
  if (highest === 0 && changes.length === 0) return undefined;
  const chosen = survey.choose();
  const table = new PhaseTable(nodes, chosen, turnedUs);
  await visitEvents(traceFile, (event) => isBuiltInStep(event) && table.observe(event), traceLineFilter(chosen));
  return {
    nodes,
    highest,
    stretches: table.stretches(),
    viewChanges: changes,
    furtherViewChanges: viewChanges.further,
    turnedUs,
  };
}
