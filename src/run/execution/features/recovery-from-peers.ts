import type { NodeId } from '../../../core/kernel/ids.js';
import { nodesOf } from '../../../core/ports/faults.js';
import type { RunContext } from '../../context/run-context.js';

/**
 * Tells the faults and the checks when a node without a disk has its state again. It has once it takes part in the protocol:
 * a node that does so any sooner has the very bug that the next crash should show.
 */
export function addRecoveryFromPeers(run: RunContext): void {
  const { plan, hooks, faulty } = run;
  if (!plan.system.recoversFromPeers) return;
  /** By id, the faults in force that may still end a process. */
  const striking = new Map<number, readonly NodeId[]>();
  hooks.add({
    onFaultBegun(id, fault) {
      if (faulty.limits(fault.kind)) striking.set(id, nodesOf(fault));
    },
    onFault({ id, phase }) {
      if (phase === 'heal') striking.delete(id);
    },
    onPeerMessage({ from: node, sentUs: timeUs, facts = {} }, protocol) {
      // A follower of Raft acknowledges each part of the log while it catches up.
      if (protocol === 'raft') return;
      const { promised, accepted, led, proposed, isGuess } = facts;
      if (isGuess || !(promised || accepted || (led ?? proposed))) return;
      if ([...striking.values()].some((nodes) => nodes.includes(node)) || !faulty.release(node)) return;
      const text = `${node} has recovered from its peers`;
      run.recorder.record({ kind: 'note', timeUs: run.cluster?.clock.nowUs() ?? timeUs, text, recovered: node });
    },
  });
}
