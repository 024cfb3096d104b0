import { usFromMs } from '../../../core/kernel/units.js';
import { partsOf } from '../../catalogue/combined/combined-workload.js';
import { lastingIn } from '../../catalogue/combined/lasting.js';
import type { Testbed } from '../../cluster/testbed.js';
import { RECOVERY_WAIT_SHARE } from '../../faults/episodes.js';
import type { Clients } from '../../load/clients.js';
import { EpisodeLoad } from '../../load/episode-load.js';

/** For a run in which a nemesis has the option `load`. */
export function addEpisodeLoad({ run, clock }: Testbed, clients: Clients): EpisodeLoad | undefined {
  const { plan, hooks, workload, random, note } = run;
  if (!plan.nemeses.some(({ load }) => load)) return undefined;
  const episodeLoad = new EpisodeLoad({
    clock,
    note,
    random: random.fork('episode load'),
    load: clients.load,
    workloadsWith: (lasting) =>
      partsOf(plan.workload).flatMap((part) => (lastingIn(part).includes(lasting) ? part.name : [])),
    maySkip: workload.readsOf !== undefined,
    probes: clients.readProbes,
    patienceUs: RECOVERY_WAIT_SHARE * usFromMs(plan.options.recoveryMs),
  });
  hooks.add({
    onPhase: (phase) => phase === 'recovery' && episodeLoad.lift(),
    waitedUs: () => episodeLoad.restrictedUs,
  });
  return episodeLoad;
}
