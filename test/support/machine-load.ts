import { beforeEach, vi } from 'vitest';
import { LivenessLog } from '../../src/run/context/liveness-log.js';

/**
 * For a test file in which the simulator poses as a backend in real time. Its runs would measure how late real timers
 * fire, and on a busy machine blame that for what the test has arranged.
 */
export function ignoreMachineLoad(): void {
  beforeEach(() => {
    const measure = vi.spyOn(LivenessLog.prototype, 'measure').mockReturnValue();
    return () => measure.mockRestore();
  });
}
