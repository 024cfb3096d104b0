import { progressLimitsOf } from '../../checkers/liveness/limits.js';
import { isolationOf, promiseOf, type System } from '../../core/contracts/system.js';
import { enumerated } from '../../core/kernel/count.js';

/** The checks that an adapter's promises leave off in a run, each with the field that decides it. */
export function unpromisedChecks(
  system: System,
  options: Record<string, unknown>,
  { nodes, virtualTime }: { readonly nodes: number; readonly virtualTime: boolean },
): { readonly promise: string; readonly check: string }[] {
  const { steadiness, catchUpMs, membershipChangeMs, atRestMs } = progressLimitsOf(system, options, nodes);
  const [consistency, isolation] = [promiseOf(system, options), isolationOf(system, options)];
  const isCluster = nodes > 1;
  const elects = isCluster && !system.leaderless;
  const weaknesses = Object.entries(system.mayFailUnder?.(options) ?? {});
  const unsurvived = weaknesses.filter(([, { treatment }]) => treatment === 'safety-only').map(([kind]) => kind);
  const rows: [promise: string, isOff: boolean | undefined, check: string][] = [
    ['consistency', consistency !== 'linearizable', `that reads are never stale, beyond ${consistency} consistency`],
    [
      'isolation',
      system.offers.includes('txn') && isolation !== 'strict-serializable',
      `that transactions are isolated beyond ${isolation}`,
    ],
    [
      system.steadiness ? 'steadiness' : 'electionMs',
      isCluster && !steadiness,
      'that the cluster serves within a stated time while a minority is down',
    ],
    [
      'partialPartitions',
      isCluster && !steadiness?.partialPartitions,
      'that the cluster serves during a partial or one-way partition',
    ],
    [
      'toleratedStallMs',
      isCluster && !virtualTime && steadiness && steadiness.toleratedStallMs === undefined,
      'that the cluster serves while a minority is down, outside the simulator',
    ],
    ['slowElections', elects && steadiness?.slowElections === undefined, 'that few elections are slow'],
    ['sharded', elects && steadiness?.sharded, 'that a healthy leader stays in office'],
    ['backsOff', isCluster && steadiness?.backsOff, 'that an outage ends in time after earlier elections have failed'],
    ['catchUpMs', isCluster && catchUpMs === undefined, 'that a lagging node catches up within a stated time'],
    [
      'membershipChangeMs',
      system.changeMembership && membershipChangeMs === undefined,
      'that membership changes complete',
    ],
    [
      'atRestMs',
      !system.atRestMs || atRestMs === undefined,
      'that every node of an idle cluster answers every request',
    ],
    ['mayStayDown', system.mayStayDown, 'that every node comes back after its restart'],
    ['mayFailUnder', unsurvived.length > 0, `that the cluster recovers after the faults ${enumerated(unsurvived)}`],
  ];
  return rows.filter(([, isOff]) => isOff).map(([promise, , check]) => ({ promise, check }));
}
