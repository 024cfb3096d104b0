import { findPlugin } from '../../../run/catalogue/catalogue.js';
import { planRun } from '../../../run/plan/plan-run.js';
import type { ClusterKind } from '../../drawing/cluster-kinds.js';
import { overlapForFewRuns, overlapForManyRuns, REAL_TIME_OVERLAP } from '../run-overlap.js';
import type { HuntContext } from '../source.js';
import { type HuntedCluster, recordProgramHash } from './cluster.js';
import { guestCluster } from './guests.js';
import { processCluster } from './processes.js';
import { realServerCluster } from './real-servers.js';
import { simulatedServerCluster } from './simulated-servers.js';

const CLUSTERS: Readonly<Record<ClusterKind, (hunt: HuntContext) => HuntedCluster | Promise<HuntedCluster>>> = {
  references: referenceCluster,
  untraced: referenceCluster,
  processes: processCluster,
  guests: guestCluster,
  simulatedServers: simulatedServerCluster,
  realServers: realServerCluster,
  simulatedCommands: testCommandCluster,
  realCommands: testCommandCluster,
};

/** Some kinds load or measure their program here, before the first run. */
export async function clusterOf(hunt: HuntContext): Promise<HuntedCluster> {
  return await CLUSTERS[hunt.drawer.kind](hunt);
}

/** There is nothing to measure, and runs are too cheap to need fitting. */
function referenceCluster({ shards }: HuntContext): HuntedCluster {
  return { overlap: overlapForManyRuns(shards) };
}

/** Without clients, nothing tells when the cluster serves again, so its pace cannot be measured. */
async function testCommandCluster(hunt: HuntContext): Promise<HuntedCluster> {
  const { target } = hunt.drawer;
  const { system, backend, catalogue, traits } = target;
  const { systemOptions } = await planRun(target.plain(hunt.options.seed), catalogue);
  const ofProgram = { system, systemOptions, onProgress: () => {} };
  recordProgramHash(hunt, await findPlugin('backend', backend, catalogue.backends).programHash?.(ofProgram));
  hunt.state.commands ??= { counts: {}, closed: 0 };
  const overlap = traits.replayable ? overlapForFewRuns(hunt.shards) : REAL_TIME_OVERLAP;
  return { overlap, strategy: { runsPerTurn: 2 } };
}
