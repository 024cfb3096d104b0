import type { FaultWindow } from '../run-view/run-view.js';

/**
 * The time spans with at least one fault in force. Overlapping faults are merged, so that their shade is not darker.
 */
export function faultSpans(faults: readonly FaultWindow[]): { fromUs: number; toUs: number }[] {
  const stretches: { fromUs: number; toUs: number }[] = [];
  for (const { fromUs, toUs } of [...faults].sort((a, b) => a.fromUs - b.fromUs)) {
    const last = stretches.at(-1);
    if (last && fromUs <= last.toUs) last.toUs = Math.max(last.toUs, toUs);
    else stretches.push({ fromUs, toUs });
  }
  return stretches;
}
