import type { NodeId } from '../../kernel/ids.js';
import type { NodeStateChange, ProtocolTraceFormat } from '../protocol-trace.js';
import { compactMessage } from './compact-message.js';

/** PBFT's trace. It leaves out signatures, operations and the bytes of states. */
export const pbftTraceFormat: ProtocolTraceFormat = {
  shorten(step) {
    if (step.name !== 'Send' && step.name !== 'Receive') return undefined;
    const message = typeof step.message === 'object' && step.message !== null && compactMessage(step.message);
    return message ? { ...step, message } : undefined;
  },
  nodeChanges: {
    InitReplica: ({ view, active }, node, nodes) => inView(view, active, node, nodes),
    StartViewChange: ({ view }, node, nodes) => inView(view, false, node, nodes),
    EnterView: ({ view }, node, nodes) => inView(view, true, node, nodes),
    Execute: ({ sequence }) => ({ progress: sequence }),
    InstallState: ({ sequence }) => ({ progress: sequence }),
  },
};

/** The replicas take turns as primary (PBFT §4.1). */
export function primaryOf(view: number, nodes: readonly NodeId[]): NodeId {
  return nodes[view % nodes.length] ?? '';
}

/** The replica's role and term in a view. While it waits for the view to begin, it counts as a candidate. */
function inView(view: number, active: boolean, node: NodeId, nodes: readonly NodeId[]): NodeStateChange {
  if (!active) return { role: 'candidate', term: view };
  return { role: node === primaryOf(view, nodes) ? 'leader' : 'follower', term: view };
}
