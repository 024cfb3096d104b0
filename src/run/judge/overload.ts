import { withoutSlowness } from '../../results/verdict/slow-service.js';
import type { RunEnvironment } from '../environment.js';
import { CoreMeter } from '../machine/core-meter.js';
import { LagMeter } from '../machine/lag-meter.js';

/** A machine was overloaded if its timers were so late for so long. */
const OVERLOAD = { lagMs: 20, forMs: 5000 } as const;

/** Or if servers that share it used so much of its cores for so long. */
const CROWD = { share: 0.9, forMs: 10_000 } as const;

/**
 * Performs a run that shares the machine with others. If the machine was overloaded meanwhile, the nodes are not blamed for being
 * slow: those checks are unknown. Every other violation stands.
 *
 * @param hasServers whether busy cores count too. A run that is alone has no such excuse: its own nodes keep them busy.
 */
export async function excusingOverload<Result>(
  environment: RunEnvironment,
  perform: (environment: RunEnvironment) => Promise<Result>,
  hasServers = false,
): Promise<Result> {
  const meter = new LagMeter(OVERLOAD.forMs);
  const cores = hasServers ? new CoreMeter(CROWD.forMs) : undefined;
  const stop = (): void => {
    meter.stop();
    cores?.stop();
  };
  const sign = (): string | undefined => {
    if (meter.worstMs >= OVERLOAD.lagMs) return `timers were ${Math.round(meter.worstMs)} ms late`;
    return cores && cores.worst >= CROWD.share ? `its cores were ${Math.round(100 * cores.worst)} % busy` : undefined;
  };
  try {
    return await perform({
      ...environment,
      onEvent(event) {
        // The checkers keep this thread busy by themselves.
        if (event.kind === 'phase' && event.phase === 'end') stop();
        environment.onEvent?.(event);
      },
      review(checks, error) {
        const seen = sign();
        return seen === undefined ? checks : withoutSlowness({ checks, error }, seen);
      },
    });
  } finally {
    stop();
  }
}
