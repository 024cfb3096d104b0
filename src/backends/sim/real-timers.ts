import type { CheckResult } from '../../core/contracts/checker.js';
import { REAL_TIMERS } from '../../core/contracts/protocol.js';
import type { NodeId } from '../../core/kernel/ids.js';

/** Warns of hosted protocols that set Node's timers, most often in a library that they wrap. */
export function realTimersCheck(nodes: ReadonlySet<NodeId>): CheckResult[] {
  if (nodes.size === 0) return [];
  const summary =
    `The protocol of ${[...nodes].sort().join(', ')} called setTimeout or setInterval. These wait in real time, so in the ` +
    'simulator they fire too late or never. Run such code as a program in the simulator, where ' +
    "timers are simulated: a node of kind 'guest', or `assay run maelstrom --bin node.js --backend " +
    'sim` (`assay docs javascript`).';
  return [{ checker: REAL_TIMERS, verdict: 'valid', caveat: 'warning', summary, anomalies: [], facts: {} }];
}
