// Multi-Paxos with little beside the shared facts. The model shows that each safe design keeps the rules, and that each rule
// can be broken.
import { defineProtocol, defineSpecification } from '../define.js';
import type { Protocol } from '../protocol.js';
import { actionsOf } from './actions.js';
import { DEFECTS, type Defect } from './defects.js';
import { DESIGNS, type Size, Variant } from './designs.js';
import { HANDLE_HAND_OVER, handOver } from './hand-over.js';
import { handlersOf } from './handlers.js';
import { type Counts, IN_MEMORY, type QuorumMessage, type QuorumNode } from './node.js';
import { FINISH_RECOVERY, RECOVERY_HANDLERS } from './recovery.js';
import { quorumInvariants } from './rules.js';

const protocol = defineProtocol<QuorumNode, QuorumMessage, Counts, Size, Defect>({
  name: 'quorum',
  bounds: { nodes: 3, terms: 2, log: 1, restarts: 0 },
  defects: DEFECTS,
  specification(size, defect) {
    const variant = new Variant(size, defect);
    const [recovers, handsOver] = [variant.has('recovery'), variant.has('hand-over')];
    const node: QuorumNode = { promised: 0, log: [], lives: Array(size.nodes).fill(0), ...IN_MEMORY, facts: [] };
    return defineSpecification<QuorumNode, QuorumMessage, Counts>({
      name: 'quorum',
      initial: { nodes: Array(size.nodes).fill(node), shared: { campaigns: 0, restarts: 0, isRecovering: false } },
      actions: [
        ...actionsOf(variant),
        ...(recovers ? [FINISH_RECOVERY] : []),
        ...(handsOver ? [handOver(variant)] : []),
      ],
      handlers: [
        ...handlersOf(variant),
        ...(recovers ? RECOVERY_HANDLERS : []),
        ...(handsOver ? [HANDLE_HAND_OVER] : []),
      ],
      sentOnce: ({ type }) => type === 'Commit',
      invariants: quorumInvariants(variant),
    });
  },
});

export default { ...protocol, features: DESIGNS, others: ['features'] } satisfies Protocol<Size>;
