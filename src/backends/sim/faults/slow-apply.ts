import type { SlowApplyReply } from '../../../core/contracts/system-groups.js';
import { count } from '../../../core/kernel/count.js';
import { invariant } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { sleep } from '../../../core/ports/clock.js';
import type { Fault } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { ActiveFault } from '../../active-fault.js';
import type { AskLeaderContext } from '../../ask-leader.js';
import { FAULT_TIMEOUTS_MS, FaultAwareTimeout } from '../../patience.js';
import type { NodesWithFaults, NodeWithFaults } from './machines.js';

const ASK_AGAIN_US = 50_000;

/** Asks the nodes, through the adapter, to slow their state machines. A restart ends that. */
export function slowStateMachines(
  machines: NodesWithFaults,
  ports: AskLeaderContext,
  { nodes, byMs }: Extract<Fault, { readonly kind: 'slow-apply' }>,
): ActiveFault {
  const { system, requests, address, clock } = ports;
  const began = new Map<NodeId, { incarnation: number; reply: SlowApplyReply }>();
  const ask = ({ node, faults }: NodeWithFaults): Promise<SlowApplyReply> => {
    invariant(system.slowApply, () => `${system.name} cannot slow its state machine`);
    return system.slowApply(requests, node.id, faults.applyMs, address);
  };

  async function begin(machine: NodeWithFaults): Promise<ProbeResult> {
    const { id, incarnation } = machine.node;
    machine.faults.applyMs += byMs;
    const reply = await ask(machine);
    began.set(id, { incarnation, reply });
    return reply;
  }

  async function end(machine: NodeWithFaults): Promise<ProbeResult> {
    const { node, faults } = machine;
    faults.applyMs -= byMs;
    const first = began.get(node.id);
    // A node with one thread answers only after its backlog of slow calls.
    const patience = new FaultAwareTimeout(ports, FAULT_TIMEOUTS_MS.restart);
    // Ask even if the first request had no answer: the node may have handled it late, even in its next process.
    while (node.alive && !(first?.reply.confirmed && first.incarnation !== node.incarnation)) {
      const { confirmed, detail, delayed } = await ask(machine);
      if (confirmed) return { confirmed, detail, ...hitsOf(node.id, first?.reply, delayed) };
      if (patience.isOver()) return { confirmed: false, detail: patience.gaveUp(detail) };
      await sleep(clock, ASK_AGAIN_US);
    }
    return { confirmed: true, detail: 'its process has ended' };
  }

  function hitsOf(node: NodeId, first: SlowApplyReply | undefined, delayed: number | undefined) {
    if (first?.delayed === undefined || delayed === undefined) return {};
    const text = `${count(delayed - first.delayed, 'call')} of the state machine of ${node} took longer`;
    return { detail: text, hits: delayed > first.delayed ? [{ timeUs: clock.nowUs(), text }] : [] };
  }

  return {
    async confirm() {
      const probe = await machines.probe(nodes, begin);
      // Another fault may have stopped a node meanwhile.
      return probe.confirmed ? probe : { ...probe, accepted: true };
    },
    async undo() {
      const { hits, ...probe } = await machines.probe(nodes, end);
      return [...began.values()].every(({ reply }) => reply.confirmed) && hits ? { ...probe, hits } : probe;
    },
  };
}
