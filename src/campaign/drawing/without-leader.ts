import type { RunOptions } from '../../results/store/run-record.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';

/** Maps each option value that targets the leader to the value that targets any one node. */
const AT_ONE_NODE: ReadonlyMap<unknown, string> = new Map([
  ['leader', 'one'],
  ['isolate-leader', 'isolate-one'],
  ['leader-minority', 'isolate-one'],
]);

/** The option that moves a cut to each new leader. */
const FOLLOWS_LEADER = 'follow';

/**
 * Adapts a run to a leaderless system by aiming its nemeses at any one node. A nemesis that waited for a leader would
 * inject nothing, and the run would be inconclusive.
 */
export function withoutLeader(run: RunOptions, catalogue: Catalogue): RunOptions {
  const nemeses = run.nemeses.map((nemesis) => {
    const schemas = catalogue.nemeses.get(nemesis.name)?.options.shape;
    const options = Object.entries(nemesis.options)
      .filter(([name]) => name !== FOLLOWS_LEADER)
      .map(([name, value]) => {
        const other = AT_ONE_NODE.get(value);
        return [name, other && schemas?.[name]?.safeParse(other).success ? other : value];
      });
    return { ...nemesis, options: Object.fromEntries(options) };
  });
  return { ...run, nemeses };
}
