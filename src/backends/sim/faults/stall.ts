import type { NodeId } from '../../../core/kernel/ids.js';
import { sleep } from '../../../core/ports/clock.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { ActiveFault } from '../../active-fault.js';
import type { NodesWithFaults, NodeWithFaults } from './machines.js';

const LOOK_AGAIN_US = 1000;

/** If no thread is busy after this many polls, a waiting thread is stalled instead. */
const LOOKS = 500;

/** Stalls one thread of each node, preferably one that is in the middle of its work. */
export function stallThreads(machines: NodesWithFaults, ids: readonly NodeId[]): ActiveFault {
  const hold = async ({ node }: NodeWithFaults): Promise<ProbeResult> => {
    for (const which of ['busy', 'any'] as const) {
      node.stall(which);
      for (let looks = 0; looks < LOOKS; looks++) {
        if (!node.alive) return { confirmed: true, detail: 'its process has ended' };
        if (node.heldThread !== undefined) return { confirmed: true, detail: `thread ${node.heldThread} is held back` };
        await sleep(machines.clock, LOOK_AGAIN_US);
      }
    }
    return { confirmed: false, detail: 'no thread is held back' };
  };
  return {
    confirm: () => machines.probe(ids, hold),
    undo: () =>
      machines.probe(ids, async ({ node }) => {
        node.stall('none');
        return { confirmed: node.heldThread === undefined, detail: 'all threads may run' };
      }),
  };
}
