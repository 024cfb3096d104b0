import { columnTextOf, outcomeOf, textOf } from '../run-view/operation-rows.js';
import type { OperationColumns } from '../run-view/run-view.js';
import type { ClientCall, MessageWindow } from './messages.js';

/**
 * The maximum number of operations in one figure: `MAX_PROVING` if operations prove the anomaly, otherwise
 * `MAX_OTHERS`.
 */
const MAX_PROVING = 6;
const MAX_OTHERS = 2;

/**
 * Picks the operations to draw with an exchange: those in its time span that prove the anomaly. If the anomaly is a
 * node's step, picks the last operations that began before it.
 */
export function clientCalls(
  operations: OperationColumns,
  proving: readonly number[],
  { momentUs, messages }: MessageWindow,
): ClientCall[] {
  const { invokeUs, endUs, process } = operations;
  const fromUs = Math.min(momentUs, messages[0]?.sentUs ?? momentUs);
  const overlaps = (row: number) => (invokeUs[row] ?? 0) <= momentUs && (endUs[row] ?? 0) >= fromUs;
  const proves = proving.length > 0;
  const rows = proves ? [...proving].sort((left, right) => left - right) : [...process.keys()];
  return rows
    .filter(overlaps)
    .slice(proves ? -MAX_PROVING : -MAX_OTHERS)
    .map((row) => ({
      client: `process ${process[row]}`,
      node: columnTextOf(operations, 'node', row),
      invokeUs: invokeUs[row] ?? 0,
      endUs: endUs[row] ?? 0,
      isAnswered: ['ok', 'fail'].includes(outcomeOf(operations, row)),
      text: textOf(operations, row),
      proves,
    }));
}
