import type { Link } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { LinkState } from './link-rules.js';

/** Tolerances for a busy machine: it drops a few datagrams, and wakes processes late. */
const STRAY_SHARE = 0.05;
const WAKE_UP_MS = 40;

/**
 * How much longer than expected a round trip may take after `fault` is undone. The threshold is half of the smallest
 * delay that the fault added, which separates a healed link from a delayed one even on a busy machine.
 */
export function healToleranceMs(fault: { meanMs: number; jitterMs: number }): number {
  return Math.max(WAKE_UP_MS, (fault.meanMs - fault.jitterMs) / 2 + WAKE_UP_MS / 2);
}

/** Checks the number of datagrams that arrived against the link's state, within four standard deviations. */
export function judgeDatagrams(state: LinkState, sent: number, arrived: number): ProbeResult {
  const detail = `${arrived} of ${sent} datagrams arrived`;
  if (state.cut) return { confirmed: arrived === 0, detail };
  const expected = sent * (1 - state.loss);
  const tolerance = 4 * Math.sqrt(sent * state.loss * (1 - state.loss)) + STRAY_SHARE * sent;
  return {
    confirmed: Math.abs(arrived - expected) <= tolerance,
    detail: `${detail}, expected ${Math.round(expected)}`,
  };
}

/**
 * Checks a round trip against the delays of its two directions. `measuredMs` is null if the probe's byte did not come
 * back. The trip may be up to `toleranceMs` slower than expected, but it may not be faster.
 */
export function judgeRoundTrip(
  out: LinkState,
  back: LinkState,
  measuredMs: number | null,
  toleranceMs: number,
): ProbeResult {
  const meanMs = out.delay.meanMs + back.delay.meanMs;
  const jitterMs = out.delay.jitterMs + back.delay.jitterMs;
  if (measuredMs === null) {
    const hindered = out.cut || back.cut || out.loss + back.loss > 0;
    return {
      confirmed: hindered,
      detail: hindered ? 'not measurable: another fault cuts the link' : 'the byte did not come back',
    };
  }
  const earliest = Math.max(0, meanMs - jitterMs) - 2;
  // Allow two more seconds on a lossy link: TCP waits at least 200 ms before it resends a lost segment.
  const latest = meanMs + jitterMs + toleranceMs + (out.loss + back.loss > 0 ? 2000 : 0);
  return {
    confirmed: measuredMs >= earliest && measuredMs <= latest,
    detail: `round trip ${measuredMs.toFixed(1)} ms, expected ${Math.round(meanMs)} ± ${Math.round(jitterMs)} ms`,
  };
}

export function describeLink({ from, to }: Link): string {
  return `${from}→${to}`;
}
