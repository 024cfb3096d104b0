import type { OperationColumns, RunView } from './run-view.js';

/** Up to this many processes get a lane each. */
const OWN_LANES = 20;
/** More lanes than this would not fit on a canvas. Operations then overlap. */
const MAX_LANES = 500;

/**
 * Assigns the processes of an imported history to lanes. Jepsen replaces a process after each unknown outcome, so if there
 * are many, a process takes over the lane of one that has ended.
 */
export function packLanes({ process, invokeUs, endUs }: OperationColumns): Pick<RunView, 'lanes' | 'laneOfOperation'> {
  const spans = new Map<number, { readonly fromUs: number; readonly toUs: number }>();
  for (const [row, each] of process.entries())
    spans.set(each, { fromUs: spans.get(each)?.fromUs ?? invokeUs[row] ?? 0, toUs: endUs[row] ?? 0 });
  const laneOf = new Map<number, number>();
  const busyUntilUs: number[] = [];
  const isFew = spans.size <= OWN_LANES;
  for (const [each, { fromUs, toUs }] of isFew ? [...spans].sort(([left], [right]) => left - right) : spans) {
    const free = isFew ? -1 : busyUntilUs.findIndex((untilUs) => untilUs < fromUs);
    const lane = free >= 0 ? free : busyUntilUs.length < MAX_LANES ? busyUntilUs.length : laneOf.size % MAX_LANES;
    busyUntilUs[lane] = Math.max(busyUntilUs[lane] ?? 0, toUs);
    laneOf.set(each, lane);
  }
  return { lanes: Math.max(1, busyUntilUs.length), laneOfOperation: process.map((each) => laneOf.get(each) ?? 0) };
}
