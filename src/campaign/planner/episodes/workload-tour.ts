import { variedAmong } from '../../../core/contracts/system-groups.js';
import type { Workload } from '../../../core/contracts/workload.js';
import { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { offeredOptions } from '../../../run/plan/offers.js';
import { withSufficientTimeLimit } from '../../calibration/calibrate.js';
import { withFewKeys } from '../../drawing/draw-episodes.js';
import { electionMsOf } from '../../drawing/draw-ranges.js';
import { hasLifetimes, LIFETIME_IN_ELECTIONS, lifetimeOptionsOf } from '../../drawing/lifetimes.js';
import { drawOptions, formatMs, NARROW_SPREAD, onlyKnownOptions } from '../../drawing/option-space.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import type { TargetSystem } from '../../drawing/target.js';
import type { ProposedRun, SourceContext } from './episode-source.js';

/** So many clients that each node has some with long watches, and others are free meanwhile. */
const SHORT = { timeLimitMs: 4000, concurrency: 24 } as const;

/** Operations a second: for a workload that says how it races, and for the others. */
const RATES = { racing: 150, usual: 20 } as const;

/** Long enough for the others to take over. The usual time is also enough for what the leader has promised its clients to expire. */
const PAUSED_ELECTIONS = { racing: 1.5, usual: 3 } as const;

/** A compaction would end the watches of a node that lags, before they show what its snapshot does to them. */
const WHOLE_HISTORY = { compactions: '0' } as const;

const TINY_LIMITS = { share: 0, isTiny: true, durations: NARROW_SPREAD, numbers: NARROW_SPREAD } as const;

type Visit = (workload: Workload, target: TargetSystem, seed: number) => Partial<RunOptions>;

/**
 * The runs of the workloads without keys. Watches, leases and locks use other code than registers do, and a server's hunt
 * makes too few runs to draw each of them by chance. Each meets a snapshot and restarts. If it has watches or leases, it
 * gets another run in which their lives are short.
 */
export async function tourOfWorkloads({
  possible,
  seed,
}: Pick<SourceContext, 'possible' | 'seed'>): Promise<ProposedRun[]> {
  const { target } = possible;
  if (target.givenOptions.workload || target.givenOptions.nemeses) return [];
  const runs: ProposedRun[] = [];
  const workloads = target.workloads.filter((each) => each.onlyTogether && !withFewKeys(target.plain(seed), each));
  // What clients keep open has the most code of its own.
  for (const workload of [...workloads.filter(hasLifetimes), ...workloads.filter((each) => !hasLifetimes(each))]) {
    const add = async (name: string, visit: Visit) =>
      runs.push({ name: `${workload.name} ${name}`, run: await runOf(workload, visit, possible, seed) });
    await add('through a snapshot and restarts', outlivingFaults);
    if (hasLifetimes(workload) || workload.atHighestRate) await add('with a lagging node and a paused leader', busy);
  }
  return runs;
}

async function runOf(
  workload: Workload,
  visit: Visit,
  possible: RunFeasibility,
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
  const run = withSufficientTimeLimit({ ...own, workloadOptions }, target.catalogue);
  // The system may refuse tiny limits.
  const tolerable =
    (await possible.tolerable(run)) ?? (await possible.tolerable({ ...run, systemOptions: plain.systemOptions }));
  return tolerable && possible.withEvidence(tolerable);
}

/**
 * A short and busy run. A follower lags, and then the leader is paused. At the usual rate the run can afford more time, so
 * the leader also hangs in its syncs, and long enough for leases to expire.
 */
const busy: Visit = ({ atHighestRate }, target, seed) => {
  const duration = formatMs(PAUSED_ELECTIONS[atHighestRate ? 'racing' : 'usual'] * electionMsOf(target.timing ?? {}));
  const lag = { kind: 'delay', links: 'one-node', victim: '2', after: 'calm', interval: '300ms', duration: '2500ms' };
  const atLeader = { target: 'leader', after: 'calm', interval: '1000ms' };
  return {
    workloadOptions: { ...atHighestRate },
    rate: atHighestRate ? RATES.racing : RATES.usual,
    nemeses: [
      ...(target.plain(seed).nodes > 1 ? [step('packet', lag)] : []),
      ...(atHighestRate ? [] : [step('disk', { ...atLeader, kind: 'slow', delay: duration, duration: '1ms' })]),
      step('pause', { ...atLeader, duration }),
    ],
  };
};

/**
 * A run whose watches and leases live through a snapshot and through restarts. The leader is paused, and so keeps its
 * clients. The others go on and restart, after which they have no log from before their snapshot. Then all restart.
 */
const outlivingFaults: Visit = (workload, { system, givenOptions, scale, isVariable, timing = {} }, seed) => {
  const electionMs = electionMsOf(timing);
  const elections = (count: number) => formatMs(count * electionMs);
  const tiny = isVariable ? drawOptions(system.options, new Random(seed).fork('tiny limits'), TINY_LIMITS) : {};
  return {
    rate: RATES.usual,
    systemOptions: { ...variedAmong(system, tiny), ...givenOptions.systemOptions },
    workloadOptions: {
      ...onlyKnownOptions(workload.options, WHOLE_HISTORY),
      ...lifetimeOptionsOf(workload, { electionMs, recoveryMs: scale.recoveryMs }, LIFETIME_IN_ELECTIONS.to),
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
