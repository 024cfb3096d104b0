import type { Workload } from '../../core/contracts/workload.js';
import type { Random } from '../../core/kernel/random.js';
import { lifeOf } from '../../run/catalogue/combined/lasting.js';
import { drawLogUniform, formatMs } from './option-space.js';

/** The life of a lease, in elections. An episode takes two to four. A watch need not expire, and so gets the longest life. */
const LIFETIME_IN_ELECTIONS = { from: 2, to: 12 } as const;

/** A lease may block its lock, and each new leader renews it. So it gets only this share of the time for recovery. */
const RECOVERY_SHARE = 1 / 6;

/** The share of the runs in which a life keeps its usual length. Short lives end often, which finds other bugs. */
const USUAL_SHARE = 1 / 3;

interface Pace {
  readonly electionMs: number;
  readonly recoveryMs: number;
}

/** The options that let the workload's watches or leases outlive faults, unless they do by default. */
export function drawLifetimes({ options }: Workload, pace: Pace, random: Random): Record<string, string> {
  if (random.chance(USUAL_SHARE)) return {};
  const leaseMs = Math.min(
    drawLogUniform(random, LIFETIME_IN_ELECTIONS) * pace.electionMs,
    RECOVERY_SHARE * pace.recoveryMs,
  );
  const lives: Record<string, string> = {};
  for (const [name, option] of Object.entries(options.shape)) {
    const of = lifeOf(option);
    const lifeMs = of === 'lease' ? leaseMs : LIFETIME_IN_ELECTIONS.to * pace.electionMs;
    if (of && lifeMs > Number(option.safeParse(undefined).data ?? 0)) lives[name] = formatMs(lifeMs);
  }
  return lives;
}
