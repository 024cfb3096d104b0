import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { OUTCOME_MEANINGS } from '../../words/describe-operation.js';
import { formatTime } from '../axis.js';
import { columnTextOf, outcomeOf, textOf } from '../run-view/operation-rows.js';
import type { OperationColumns } from '../run-view/run-view.js';
import type { TimelineItem } from './track.js';

/** The first operation that was invoked at this time or later. Operations are in the order of their invocations. */
export function firstInvokedFrom({ invokeUs }: OperationColumns, timeUs: number): number {
  return firstIndexWhere(invokeUs, (each) => each >= timeUs);
}

/** The details of one operation, for the tooltip. */
export function operationItem(operations: OperationColumns, row: number, forcing: boolean): TimelineItem {
  const outcome = outcomeOf(operations, row);
  const invokeUs = operations.invokeUs[row] ?? 0;
  const endUs = operations.endUs[row] ?? invokeUs;
  const dueUs = operations.dueUs[row] ?? invokeUs;
  const node = columnTextOf(operations, 'node', row);
  return {
    key: `operation ${row}`,
    title: textOf(operations, row),
    rows: [
      ['process', String(operations.process[row])],
      ['outcome', `${outcome}: ${OUTCOME_MEANINGS[outcome]}`],
      ['invoked', formatTime(invokeUs, 1)],
      [
        'completed',
        outcome === 'pending' ? 'never' : `${formatTime(endUs, 1)}, after ${formatDuration(endUs - invokeUs)}`,
      ],
      ...(dueUs < invokeUs
        ? ([['scheduled', `${formatDuration(invokeUs - dueUs)} earlier, but all client processes were busy`]] as const)
        : []),
      ...(node === '' ? [] : ([['answered by', node]] as const)),
      ...(forcing ? ([['note', 'one of the operations that prove the anomaly']] as const) : []),
    ],
    fromUs: invokeUs,
    toUs: endUs,
    // Without an answer, the end is only the client's timeout.
    momentUs: outcome === 'ok' || outcome === 'fail' ? endUs : invokeUs,
    operation: row,
  };
}
