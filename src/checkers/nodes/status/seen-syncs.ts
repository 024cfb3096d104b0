import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Micros } from '../../../core/kernel/units.js';

/** How many syncs and files of each node are remembered. A loss shows soon after the restart. */
const KEPT = 4096;

interface Sync {
  readonly timeUs: Micros;
  /** When the first change was made that it stored. Undefined if there was none. */
  readonly changedUs: Micros | undefined;
}

interface Disk {
  readonly syncs: Sync[];
  /** By file that the node has ever synced: the time of its first change since. A log of text is not among them. */
  readonly files: Map<string, Micros | undefined>;
}

/** What a node did on its disk in the last moments of a process. */
export interface LastSyncs {
  /** When it last completed a sync. Undefined if it completed none in that period. */
  readonly syncedUs: Micros | undefined;
  /** Whether it ended with a change that it had not synced yet. */
  readonly wasStoring: boolean;
}

/** The writes and syncs of the nodes, in a backend that sees them. */
export class SeenSyncs {
  private readonly disks = new Map<NodeId, Disk>();

  observe(timeUs: Micros, node: NodeId, step: string, path: string): void {
    const { syncs, files } = getOrAdd(this.disks, node, (): Disk => ({ syncs: [], files: new Map() }));
    if (step !== 'sync') return void (files.has(path) && files.set(path, files.get(path) ?? timeUs));
    if (syncs.push({ timeUs, changedUs: files.get(path) }) > 2 * KEPT) syncs.splice(0, KEPT);
    if (files.set(path, undefined).size > KEPT) files.delete(files.keys().next().value as string);
  }

  /** What the node did from `fromUs` until its process ended at `endedUs`. */
  before(node: NodeId, fromUs: Micros, endedUs: Micros): LastSyncs {
    const { syncs = [], files } = this.disks.get(node) ?? {};
    const later = syncs.filter(({ timeUs }) => timeUs > endedUs).map(({ changedUs }) => changedUs);
    const isWithin = (timeUs: Micros | undefined): boolean =>
      timeUs !== undefined && fromUs <= timeUs && timeUs <= endedUs;
    return {
      syncedUs: syncs.findLast(({ timeUs }) => isWithin(timeUs))?.timeUs,
      wasStoring: [...later, ...(files?.values() ?? [])].some(isWithin),
    };
  }
}
