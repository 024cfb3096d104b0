import { sleep } from '../../../core/ports/clock.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { ActiveFault } from '../../active-fault.js';
import { SHUTDOWN_GRACE_US } from '../../crashes/rule.js';
import { type DiskErrorFault, FailingCall } from '../files/failing-call.js';
import type { NodesWithFaults, NodeWithFaults } from './machines.js';
import { resumeOrRestart, servesAgain } from './process-faults.js';

const LOOK_AGAIN_US = 10_000;

/** Makes one write or sync of each node fail. A node that goes on is not restarted, because that would hide its bugs. */
export function failOneCall(machines: NodesWithFaults, fault: DiskErrorFault): ActiveFault {
  const { nodes, call, nth, error } = fault;
  for (const { node } of machines.of(nodes)) node.disk.failingCall = new FailingCall(fault, node);
  return {
    confirm: () =>
      machines.probe(nodes, async () => ({
        confirmed: true,
        detail: `${call} ${nth} from now will fail with ${error}`,
      })),
    undo: () => machines.probe(nodes, (machine) => end(machines, machine)),
  };
}

async function end(machines: NodesWithFaults, machine: NodeWithFaults): Promise<ProbeResult> {
  const { clock } = machines;
  const { node, faults } = machine;
  const { failingCall } = node.disk;
  if (!failingCall) return { confirmed: true, detail: 'another fault has taken its place' };
  const { call, error } = failingCall.fault;
  failingCall.disarm();
  // The call may be under way, and the node may be shutting down.
  const mayStop = () =>
    node.incarnation === failingCall.incarnation &&
    clock.nowUs() < (failingCall.hit?.timeUs ?? Number.POSITIVE_INFINITY) + SHUTDOWN_GRACE_US;
  while (mayStop()) await sleep(clock, LOOK_AGAIN_US);
  node.disk.failingCall = undefined;

  const { hit, hasStoppedNode } = failingCall;
  if (!hit) return { confirmed: true, detail: `no ${call} has failed, because it made too few`, hits: [] };
  const failed = `a ${call} of ${hit.path}`;
  const hits = [
    { timeUs: hit.timeUs, text: `${node.id} gets ${error} from ${failed}${hasStoppedNode ? ', and stops' : ''}` },
  ];
  if (!hasStoppedNode) return { confirmed: true, detail: `${failed} has failed`, hits };
  hits.push({ timeUs: clock.nowUs(), text: `${node.id} restarts` });
  node.kill();
  faults.restart = true;
  resumeOrRestart(machines, machine);
  const { confirmed, detail } = await servesAgain(machines, machine);
  return { confirmed, detail: `stopped when ${failed} failed; ${detail}`, hits };
}
