import type { ResolvedClusterOptions } from '../../backends/cluster.js';
import type { TcpNetwork } from '../../backends/sim/streams/tcp.js';
import type { World } from '../../backends/sim/world.js';
import type { StepsFileParser } from '../../core/history/written-steps.js';
import type { FunctionWatch } from '../function-watch.js';
import type { Volumes } from '../volumes/volumes.js';

/** What the machines of one simulated cluster share. */
export interface GuestWorld {
  readonly world: World;
  readonly tcp: TcpNetwork;
  readonly options: ResolvedClusterOptions;
  /** Present if the nodes have a file for their steps. */
  readonly steps?: StepsFileParser | undefined;
  readonly sight?: FunctionWatch | undefined;
  /** The adapter's choice of the code that has locations. */
  readonly packages?: readonly string[] | undefined;
  readonly volumes?: Volumes | undefined;
}

/** Hides a companion or a twin from all that watches the nodes for steps, and for moments at which to strike. */
export function hiddenFromObservers(cluster: GuestWorld, own: Partial<ResolvedClusterOptions>): GuestWorld {
  const { onLogLine, onDiskStep, onDiskLoss, onStderr, ...options } = cluster.options;
  return { ...cluster, options: { ...options, ...own, processors: 1 }, steps: undefined, sight: undefined };
}
