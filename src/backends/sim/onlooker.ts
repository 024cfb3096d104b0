import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { Functions } from '../../core/ports/functions.js';
import type { SimDisk } from './disk.js';
import type { Losses } from './files/file-system.js';
import type { SimNode } from './node.js';
import type { World } from './world.js';

/** The inside of a simulated cluster. */
export interface Inside {
  readonly world: World;
  readonly nodes: ReadonlyMap<NodeId, SimNode>;
  readonly functions: Functions | undefined;
}

/**
 * Looks into a simulation, for `assay debug`. The whole cluster and its time stand still during each call, however long
 * that takes. An onlooker schedules no event and draws no random number, so the run stays the same.
 */
export interface Onlooker {
  onStart(inside: Inside): void;
  /** Called with the time of the next event. If it throws, the simulation ends. */
  beforeEvent(timeUs: Micros): void;
  /** Called when a guest has a new process, before its first turn. */
  onProcess(node: NodeId): void;
  /** Called in place of a power failure, after the process has died. It must call `losePower`, once. */
  onPowerFailure(disk: SimDisk, losePower: () => Losses): Losses;
  /** Called before the nodes are stopped at the end of the run. */
  onEnd(): void;
}
