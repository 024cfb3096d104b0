import { messageOf } from '../../../core/kernel/errors.js';
import { usFromMs } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import { FAULT_TIMEOUTS_MS, FaultAwareTimeout, type TimeoutContext } from '../../patience.js';
import type { NodeContainer } from '../containers/node-container.js';
import { isStateRaceError } from '../engine/engine.js';

const BETWEEN_ATTEMPTS_MS = 300;

/**
 * Retries a probe of a node until it confirms or times out. The timeout is extended while other faults keep the node
 * from answering.
 */
export async function retryProbe(
  node: Pick<NodeContainer, 'isHindered'>,
  ports: TimeoutContext,
  attempt: () => Promise<ProbeResult>,
): Promise<ProbeResult> {
  const patience = new FaultAwareTimeout(ports, FAULT_TIMEOUTS_MS.probe);
  for (;;) {
    const probe = await attempt().catch((error: unknown): ProbeResult => {
      if (!isStateRaceError(error)) throw error;
      return { confirmed: false, detail: messageOf(error) };
    });
    if (probe.confirmed) return probe;
    if (patience.isOver(node.isHindered)) return { confirmed: false, detail: patience.gaveUp(probe.detail) };
    await sleep(ports.clock, usFromMs(BETWEEN_ATTEMPTS_MS));
  }
}
