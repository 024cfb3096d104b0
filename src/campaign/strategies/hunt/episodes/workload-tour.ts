import { variedAmong } from '../../../../core/contracts/system-groups.js';
import type { Workload } from '../../../../core/contracts/workload.js';
import { Random } from '../../../../core/kernel/random.js';
import type { RunOptions } from '../../../../results/store/run-record.js';
import { offeredOptions } from '../../../../run/plan/offers.js';
import { longEnough } from '../../../calibration/calibrate.js';
import { withFewKeys } from '../../../drawing/draw-episodes.js';
import { hasLives, LIFE_ELECTIONS, livesOf } from '../../../drawing/lives.js';
import { acceptedBy, asMs, drawOptions, NEAR_DEFAULT } from '../../../drawing/option-space.js';
import type { PossibleRuns } from '../../../drawing/possible-runs.js';
import { electionMsOf } from '../../../drawing/scales.js';
import type { Target } from '../../../drawing/target.js';
import type { SourceContext, WholeRun } from './source.js';

const SHORT = { timeLimitMs: 4000, concurrency: 10 } as const;

/** Operations a second: for a workload that says how it races, and for the others. */
const RATES = { racing: 150, usual: 30 } as const;

/** Long enough for the others to take over, and for what the leader has promised its clients to expire. */
const PAUSED_ELECTIONS = 3;

/** So many clients that each node has some with long watches, and others are free meanwhile. */
const LASTING = { concurrency: 24, rate: 20 } as const;

/** A compaction would end the watches of a node that lags, before they show what its snapshot does to them. */
const WHOLE_HISTORY = { compactions: '0' } as const;

const TINY_LIMITS = { share: 0, isTiny: true, durations: NEAR_DEFAULT, numbers: NEAR_DEFAULT } as const;

type Visit = (workload: Workload, target: Target, seed: number) => Partial<RunOptions>;

/**
 * The runs of the workloads without keys. Watches, leases and locks use other code than registers do, and a server's hunt
 * makes too few runs to draw each of them by chance. Each meets a snapshot and restarts. If it has watches or leases, it
 * gets another run in which their lives are short.
 */
export async function tourOfWorkloads({
  possible,
  seed,
}: Pick<SourceContext, 'possible' | 'seed'>): Promise<WholeRun[]> {
  const { target } = possible;
  if (target.quarry.workload || target.quarry.nemeses) return [];
  const runs: WholeRun[] = [];
  for (const workload of target.workloads.filter(
    (each) => each.onlyTogether && !withFewKeys(target.plain(seed), each),
  )) {
    runs.push({
      name: `${workload.name} through a snapshot and restarts`,
      run: await runOf(workload, outlivingFaults, possible, seed),
    });
    if (hasLives(workload) || workload.atHighestRate)
      runs.push({ name: `${workload.name} with a paused leader`, run: await runOf(workload, busy, possible, seed) });
  }
  return runs;
}

async function runOf(
  workload: Workload,
  visit: Visit,
  possible: PossibleRuns,
  seed: number,
): Promise<RunOptions | undefined> {
  const { target } = possible;
  const plain = target.plain(seed);
  const { recoveryMs, checkBudgetMs } = target.scale;
  const own = {
    ...plain,
    ...SHORT,
    workload: workload.name,
    recoveryMs,
    checkBudgetMs,
    ...visit(workload, target, seed),
  };
  const workloadOptions = { ...offeredOptions(workload, target.system), ...own.workloadOptions };
  const run = longEnough({ ...own, workloadOptions }, target.catalogue);
  // The system may refuse tiny limits.
  const tolerable =
    (await possible.tolerable(run)) ?? (await possible.tolerable({ ...run, systemOptions: plain.systemOptions }));
  return tolerable && possible.withEvidence(tolerable);
}

/** A short and busy run, in which the leader is paused once. */
const busy: Visit = ({ atHighestRate }, { timing = {} }) => {
  const duration = asMs(PAUSED_ELECTIONS * electionMsOf(timing));
  return {
    workloadOptions: { ...atHighestRate },
    rate: atHighestRate ? RATES.racing : RATES.usual,
    nemeses: [step('pause', { target: 'leader', after: 'calm', interval: '2000ms', duration })],
  };
};

/**
 * A run whose watches and leases live through a snapshot and through restarts. The leader is paused, and so keeps its
 * clients. The others go on and restart, after which they have no log from before their snapshot. Then all restart.
 */
const outlivingFaults: Visit = (workload, { system, quarry, scale, isVariable, timing = {} }, seed) => {
  const electionMs = electionMsOf(timing);
  const elections = (count: number) => asMs(count * electionMs);
  const tiny = isVariable ? drawOptions(system.options, new Random(seed).fork('tiny limits'), TINY_LIMITS) : {};
  return {
    ...LASTING,
    systemOptions: { ...variedAmong(system, tiny), ...quarry.systemOptions },
    workloadOptions: {
      ...acceptedBy(workload.options, WHOLE_HISTORY),
      ...livesOf(workload, { electionMs, recoveryMs: scale.recoveryMs }, LIFE_ELECTIONS.to),
    },
    nemeses: [
      step('pause', { target: 'leader', after: 'calm', until: 'end', interval: '2000ms', duration: elections(1.5) }),
      step('kill', { target: 'all', after: 'election', interval: '2500ms', duration: '50ms' }),
      step('kill', { target: 'all', after: 'calm', interval: '3000ms', duration: '50ms' }),
    ],
  };
};

function step(name: string, options: Record<string, string>): RunOptions['nemeses'][number] {
  return { name, options, ifPossible: true };
}
