import type { NodeId } from '../core/kernel/ids.js';
import { usFromMs } from '../core/kernel/units.js';
import { type Clock, sleep } from '../core/ports/clock.js';
import type { ProbeResult } from '../core/ports/probe.js';

const POLL_US = usFromMs(20);

/** Waits for a process that has got SIGTERM. False if it still runs at the end of its grace period. */
export async function exitsWithin(
  clock: Clock,
  graceMs: number,
  isRunning: () => boolean | Promise<boolean>,
): Promise<boolean> {
  const untilUs = clock.nowUs() + usFromMs(graceMs);
  while (await isRunning()) {
    const leftUs = untilUs - clock.nowUs();
    if (leftUs <= 0) return false;
    await sleep(clock, Math.min(POLL_US, leftUs));
  }
  return true;
}

/** Adds the nodes that have outlasted their grace period to the probe of a kill. */
export function withForcedKills(probe: ProbeResult, forced: readonly NodeId[]): ProbeResult {
  if (forced.length === 0) return probe;
  return { ...probe, forced, detail: `${probe.detail}; ${forced.join(', ')} needed SIGKILL` };
}
