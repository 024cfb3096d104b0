import { getHeapStatistics } from 'node:v8';
import { collectGarbage } from '../../core/modules/v8-flags.js';
import { oldSpaceMebibytes } from '../../core/reading/memory-limit.js';
import { type HostMemory, hostMemory, useHostMemory } from '../linearizability-checker/budget/host-memory.js';

const MEBIBYTE = 2 ** 20;
/** The heap counts as full if this share is still in use after a garbage collection. */
const FULL = 0.75;
/** Heap usage at which a garbage collection is forced. The margin above {@link FULL} keeps forced collections rare. */
const COLLECT = 0.8;

/**
 * Lets the checkers of this thread see how full Node's heap is, so that they can stop in time: an exhausted heap kills
 * the process at once.
 */
export function watchNodeMemory(): HostMemory {
  if (Number.isFinite(hostMemory().limitBytes)) return hostMemory();
  const limitBytes = oldSpaceMebibytes() * MEBIBYTE;
  useHostMemory({
    limitBytes,
    isFull() {
      if (usedBytes() < COLLECT * limitBytes) return false;
      // Collect before deciding: most of the heap may be garbage, for example from the previous check.
      collectGarbage();
      return usedBytes() >= FULL * limitBytes;
    },
  });
  return hostMemory();
}

/**
 * The used heap, including the young generation. That matters because one collection may promote 16 MB to the old
 * space, which is a quarter of a small heap.
 */
function usedBytes(): number {
  return getHeapStatistics().used_heap_size;
}
