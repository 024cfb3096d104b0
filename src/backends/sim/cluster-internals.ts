import type { NodeId } from '../../core/kernel/ids.js';
import type { FunctionTracer } from '../../core/ports/functions.js';
import type { MachineId } from '../../core/ports/programs.js';
import type { SimNode } from './node.js';
import type { EventObserver, World } from './world.js';

/** The inside of a simulated cluster. */
export interface ClusterInternals {
  readonly world: World;
  readonly nodes: ReadonlyMap<NodeId, SimNode>;
  readonly companions: readonly MachineId[];
  /** Those of all machines, if some are fixed. */
  readonly addresses?: ReadonlyMap<MachineId, string> | undefined;
  readonly functions: FunctionTracer | undefined;
}

/**
 * Looks into a simulation, for `assay debug`. The whole cluster and its time stand still during each call, however long
 * that takes. An observer schedules no event and draws no random number, so the run stays the same.
 */
export interface DebugObserver extends EventObserver {
  onStart(inside: ClusterInternals): void;
  /** Called when a node gets its first twin, before that starts. Later twins of the node are the same machine. */
  onTwin?(twin: SimNode): void;
  /** Called before the nodes are stopped at the end of the run. */
  onEnd(): void;
}
