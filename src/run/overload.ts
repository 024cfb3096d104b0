import { withoutSlowness } from '../verdict/slow-service.js';
import type { RunEnvironment } from './execute-run.js';
import { LagMeter } from './lag-meter.js';

/** A machine was overloaded if its timers were so late for so long. */
const OVERLOAD = { lagMs: 20, forMs: 5000 } as const;

/**
 * Performs a run that shares the machine with others. If the machine was overloaded meanwhile, the nodes are not blamed for being
 * slow: those checks are unknown. Every other violation stands.
 */
export async function excusingOverload<Result>(
  environment: RunEnvironment,
  perform: (environment: RunEnvironment) => Promise<Result>,
): Promise<Result> {
  const meter = new LagMeter(OVERLOAD.forMs);
  try {
    return await perform({
      ...environment,
      onEvent(event) {
        // The checkers keep this thread busy by themselves.
        if (event.kind === 'phase' && event.phase === 'end') meter.stop();
        environment.onEvent?.(event);
      },
      review: (checks, error) =>
        meter.worstMs < OVERLOAD.lagMs ? checks : withoutSlowness({ checks, error }, meter.worstMs),
    });
  } finally {
    meter.stop();
  }
}
