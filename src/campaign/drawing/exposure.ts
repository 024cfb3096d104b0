import type { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { EXPOSING_BYZANTINE_FAULTS, EXPOSING_FAULTS } from '../../scenarios/second-faults.js';
import { ENDLESS_INTERVAL } from './fit-nemeses.js';
import type { RunOutline } from './fresh-run.js';
import { onlyKnownOptions, timeoutFactorOf } from './option-space.js';
import type { RunFeasibility } from './possible-runs.js';
import type { TargetSystem } from './target.js';

// A hunt without traces changes its runs so that damage inside the nodes reaches the clients.

/** The share of runs that gets each technique. */
const SHARES = { lists: 0.25, nodeClients: 0.15, silence: 0.85 } as const;

/** The workload in which each read shows all earlier updates of a key, so that no write hides the damage. */
const LISTS = 'append';

/** Limits on the runs with silent traitors. Beyond them, showing that a cluster stays stuck costs too much. */
const SILENT = { leastTempo: 0.4, mostClients: 6 } as const;

export function exposingOutline(outline: RunOutline, { workloads }: TargetSystem, random: Random): RunOutline {
  // Treason leaves a broken cluster stuck, and proving that takes minutes however short the timeouts are.
  const keepsTempo = EXPOSING_BYZANTINE_FAULTS.includes(outline.schedule);
  const isExposing = keepsTempo || EXPOSING_FAULTS.includes(outline.schedule);
  const lists = workloads.find(({ name }) => name === LISTS);
  const hasLists = lists && (isExposing || random.fork('lists').chance(SHARES.lists));
  return { ...outline, keepsTempo, ...(hasLists && { workload: lists }) };
}

export async function withExposingFaults(
  run: RunOptions,
  possible: RunFeasibility,
  random: Random,
): Promise<RunOptions> {
  const { target } = possible;
  if (!(await possible.allows('byzantine')))
    return random.chance(SHARES.nodeClients) ? { ...run, nodeClients: 2 } : run;
  const isCheap = timeoutFactorOf(target.system.options, run.systemOptions) >= SILENT.leastTempo;
  return isCheap && random.chance(SHARES.silence) ? withSilence(run, target) : run;
}

/**
 * Makes the traitors fall silent before the final reads. Normally clients outvote an honest node whose state is wrong.
 * With the traitors silent, a read that needs a quorum succeeds only if all honest nodes agree.
 */
function withSilence(run: RunOptions, { system, givenOptions }: TargetSystem): RunOptions {
  const isTreason = ({ name }: RunOptions['nemeses'][number]) => name === 'byzantine';
  const nemeses = run.nemeses.some(isTreason)
    ? run.nemeses
    : [...run.nemeses, { name: 'byzantine', options: { interval: ENDLESS_INTERVAL }, ifPossible: true }];
  const reads = onlyKnownOptions(system.options, { reads: 'read-only' });
  return {
    ...run,
    concurrency: Math.min(run.concurrency, SILENT.mostClients),
    systemOptions: { ...run.systemOptions, ...reads, ...givenOptions.systemOptions },
    nemeses: nemeses.map((each) =>
      isTreason(each) ? { ...each, options: { ...each.options, stay: 'true', last: 'silent' } } : each,
    ),
  };
}
