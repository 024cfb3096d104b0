import type { Workload } from '../../core/contracts/workload.js';
import type { Random } from '../../core/kernel/random.js';
import { asMs, between } from './option-space.js';

/** The life of a watch or a lease, in elections. An episode takes two to four. */
export const LIFE_ELECTIONS = { from: 2, to: 12 } as const;

/** A lease may block its lock, and each new leader renews it. So it gets only this share of the time for recovery. */
const RECOVERY_SHARE = 1 / 6;

/** The share of the runs in which a life keeps its usual length. Short lives end often, which finds other bugs. */
const USUAL_SHARE = 1 / 3;

interface Pace {
  readonly electionMs: number;
  readonly recoveryMs: number;
}

/** Gives the workload's options with `.meta({ isLife: true })` a length of so many elections. */
export function livesOf(
  { options }: Workload,
  { electionMs, recoveryMs }: Pace,
  elections: number,
): Record<string, string> {
  const lifeMs = Math.min(elections * electionMs, RECOVERY_SHARE * recoveryMs);
  const lives = Object.entries(options.shape).filter(
    ([, option]) => option.meta()?.isLife === true && lifeMs > Number(option.safeParse(undefined).data ?? 0),
  );
  return Object.fromEntries(lives.map(([name]) => [name, asMs(lifeMs)]));
}

/** Lets the workload's watches or leases outlive faults. */
export function drawLives(workload: Workload, pace: Pace, random: Random): Record<string, string> {
  return random.chance(USUAL_SHARE) ? {} : livesOf(workload, pace, between(random, LIFE_ELECTIONS));
}
