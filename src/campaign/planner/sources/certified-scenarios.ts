import type { Steps } from '../../../core/contracts/scenario-steps.js';
import { Random } from '../../../core/kernel/random.js';
import { variantsOf } from '../../drawing/scenario-table.js';
import type { HuntContext, Source } from '../source.js';

/** Plays each variant of the scenarios that are marked `isCertified`, if the nodes are TypeScript state machines. */
export async function certifiedScenarios({ drawer, options: { seed } }: HuntContext): Promise<Source> {
  const cluster = await drawer.clusterOf(drawer.target.plain(seed));
  const variants: Steps[] = drawer.table
    .filter(({ isCertified }) => isCertified && cluster.has('reference'))
    .flatMap((scenario) => variantsOf(scenario, cluster, new Random(seed)));
  return { prefix: async () => variants.map((steps) => ({ steps })) };
}
