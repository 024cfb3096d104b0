import type { Backend } from '../../src/backends/cluster.js';
import { REAL_TIME_TRAITS } from '../../src/core/contracts/traits.js';
import { simBackend } from '../../src/guests/sim-backend.js';

/** The simulator, posing as a real-time backend. Probes fail in the runs that `isSpoilt` selects. */
export function unreliable(isSpoilt: (run: number) => boolean, which: 'probe' | 'undo' = 'probe'): Backend {
  let runs = 0;
  return {
    ...simBackend,
    name: 'real',
    traits: REAL_TIME_TRAITS,
    async start(options) {
      const cluster = await simBackend.start(options);
      const inject = cluster.faults.inject.bind(cluster.faults);
      const probe = { confirmed: false, detail: 'the machine was busy' };
      if (isSpoilt(++runs))
        cluster.faults.inject = async (fault) => {
          const injected = await inject(fault);
          return which === 'probe'
            ? { ...injected, probe }
            : { ...injected, undo: () => injected.undo().then(() => probe) };
        };
      return cluster;
    },
  };
}
