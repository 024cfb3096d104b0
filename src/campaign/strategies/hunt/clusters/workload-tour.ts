import type { RunOptions } from '../../../../results/store/run-record.js';
import { longEnough } from '../../../calibration/calibrate.js';
import { withFewKeys } from '../../../drawing/draw-episodes.js';
import { asMs } from '../../../drawing/option-space.js';
import type { PossibleRuns } from '../../../drawing/possible-runs.js';
import { electionMsOf } from '../../../drawing/scales.js';

/** Every second run, after those of the classics, until each workload has had one. */
const EVERY = 2;
const FIRST = 6;

const SHORT = { timeLimitMs: 4000, concurrency: 10 } as const;

/** Operations a second: for a workload that says how it races, and for the others. */
const RATES = { racing: 150, usual: 30 } as const;

/** Long enough for the others to take over, and for what the leader has promised its clients to expire. */
const PAUSED_ELECTIONS = 3;

/**
 * A short and busy run of a workload without keys, in which the leader is paused once. Watches, leases and locks use
 * other code than registers do, and a server's hunt makes too few runs to draw each of them by chance.
 *
 * @returns undefined if the run with this number is not one of these
 */
export async function tourOfWorkloads(
  possible: PossibleRuns,
  number: number,
  seed: number,
): Promise<RunOptions | undefined> {
  const { target } = possible;
  if (target.quarry.workload || number % EVERY !== 0) return undefined;
  const plain = target.plain(seed);
  const workload = target.workloads
    .filter((each) => each.onlyTogether && !withFewKeys(plain, each))
    .sort((left, right) => Number(!left.atHighestRate) - Number(!right.atHighestRate))[(number - FIRST) / EVERY];
  if (!workload) return undefined;
  const { name, atHighestRate } = workload;
  const duration = asMs(PAUSED_ELECTIONS * electionMsOf(target.timing ?? {}));
  const pause = {
    name: 'pause',
    options: { target: 'leader', after: 'calm', interval: '2000ms', duration },
    ifPossible: true,
  };
  const { recoveryMs, checkBudgetMs } = target.scale;
  const load = {
    workload: name,
    workloadOptions: { ...atHighestRate },
    rate: atHighestRate ? RATES.racing : RATES.usual,
  };
  const run = { ...plain, ...SHORT, ...load, recoveryMs, checkBudgetMs, nemeses: [pause] };
  const tolerable = await possible.tolerable(longEnough(run, target.catalogue));
  return tolerable && possible.withEvidence(tolerable);
}
