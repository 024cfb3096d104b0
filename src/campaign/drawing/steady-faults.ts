import { progressLimitsOf } from '../../checkers/liveness/limits.js';
import { longestOutageMs } from '../../checkers/liveness/steady-service.js';
import { namesNoLeader, type System } from '../../core/contracts/system.js';
import type { FaultKind } from '../../core/ports/faults.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { type Catalogue, isBuiltInNemesis } from '../../run/catalogue/catalogue.js';
import { withFallbackFault } from './fit-nemeses.js';
import { formatMs } from './option-space.js';

/** To its peers, a node that is cut off is silent, a dead one refuses connections, and a paused one stops reading. */
// biome-ignore format: a table
const LASTING = [
  { label: 'the leader stays cut off',            kind: 'cut',   name: 'partition', options: { shape: 'isolate-leader' } },
  { label: 'a minority stays paused',             kind: 'pause', name: 'pause',     options: { target: 'minority' } },
  { label: 'the leader stays down',               kind: 'kill',  name: 'kill',      options: { target: 'leader' } },
  { label: 'one node stays cut off',              kind: 'cut',   name: 'partition', options: { shape: 'isolate-one' } },
  { label: 'the leader stays paused',             kind: 'pause', name: 'pause',     options: { target: 'leader' } },
  { label: 'a minority stays down',               kind: 'kill',  name: 'kill',      options: { target: 'minority' } },
  { label: "the leader's minority stays cut off", kind: 'cut',   name: 'partition', options: { shape: 'leader-minority' } },
] as const;

/**
 * `beforeMs` is the fault-free time before the fault. `beyond` is the fault's duration, as a multiple of the longest
 * allowed outage.
 */
const TIMES = { beforeMs: 2000, beyond: 1.25 } as const;

interface Cluster {
  readonly system: System;
  readonly systemOptions: Record<string, unknown>;
  readonly catalogue: Catalogue;
  readonly nodes: number;
  /** The faults that are possible. */
  readonly kinds: readonly FaultKind[];
  readonly isReal: boolean;
}

/** A fault that lasts until an outage would be a violation. */
export interface SteadyFault {
  readonly label: string;
  /** As the only fault of a run. */
  run(operationTimeoutMs: number): Pick<RunOptions, 'nemeses' | 'timeLimitMs'>;
  /** As one episode. */
  episode(operationTimeoutMs: number): RunOptions['nemeses'];
}

/**
 * The faults under which `steady-service` can judge a run, the most telling first. Other faults change before an outage
 * could become a violation. Empty if the system promises no steady service in this setup.
 */
export function steadyFaults({ system, systemOptions, catalogue, nodes, kinds, isReal }: Cluster): SteadyFault[] {
  const { steadiness } = progressLimitsOf(system, systemOptions, nodes);
  if (!steadiness || nodes <= steadiness.quorum || namesNoLeader(system)) return [];
  if (system.guessesRoles?.(systemOptions) || (isReal && steadiness.toleratedStallMs === undefined)) return [];
  // A partition completes the evidence of the other faults.
  if (!kinds.includes('cut') || !isBuiltInNemesis('partition', catalogue)) return [];
  const lastsMs = (operationTimeoutMs: number): number => {
    const limits = { ...steadiness, operationTimeoutMs, isReal, clientsBackOff: system.programOfClient !== undefined };
    return Math.ceil((steadiness.settlesMs ?? 0) + TIMES.beyond * longestOutageMs(limits, nodes));
  };
  const possible = LASTING.filter(({ kind, name }) => kinds.includes(kind) && isBuiltInNemesis(name, catalogue));
  return possible.map(({ label, name, options }) => ({
    label,
    run(operationTimeoutMs) {
      // The fault's duration equals the time limit, so it lasts until the load ends.
      const timeLimitMs = 1000 * Math.ceil((2 * TIMES.beforeMs + lastsMs(operationTimeoutMs)) / 1000);
      const pace = { interval: formatMs(TIMES.beforeMs), duration: formatMs(timeLimitMs) };
      const run = { nodes, nemeses: [{ name, options: { ...options, ...pace } }] };
      // The run's evidence needs a change of the leader.
      const hitsLeader = Object.values(options).some((victim) => victim.includes('leader'));
      return { nemeses: (hitsLeader ? run : withFallbackFault(run, false)).nemeses, timeLimitMs };
    },
    episode: (operationTimeoutMs) => [
      {
        name,
        options: { ...options, rounds: '1', interval: '200ms', duration: formatMs(lastsMs(operationTimeoutMs)) },
      },
    ],
  }));
}
