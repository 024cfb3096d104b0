import type { NodeId } from '../../../core/kernel/ids.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { sleep } from '../../../core/ports/clock.js';
import type { TargetLosses } from '../../../core/ports/disk-loss.js';
import type { PowerDamage } from '../../../core/ports/faults.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { ActiveFault } from '../../active-fault.js';
import { exitsWithin, withForcedKills, withStopSignals } from '../../graceful-stop.js';
import type { SimNode } from '../node.js';
import { describeReply, type NodesWithFaults, type NodeWithFaults } from './machines.js';

/** Time from the decision to restart a node to the first instruction of its process. */
export const RESTART_DELAY_US = 50_000;
/**
 * The interval at which a restarted or resumed node is polled, and how long to keep polling a node that has no process.
 */
const ASK_AGAIN_US = 10_000;
const ASK_DEAD_US = 2_000_000;

export function killNodes(machines: NodesWithFaults, ids: readonly NodeId[]): ActiveFault {
  return takeDown(machines, ids, (node) => {
    node.kill();
    return '';
  });
}

/** Sends each node its stop signal, and kills the processes that are left after `graceMs`. */
export function stopNodes(machines: NodesWithFaults, ids: readonly NodeId[], graceMs: number): ActiveFault {
  const down = takeDown(machines, ids, (node) => {
    node.terminate();
    return '';
  });
  const confirm = async (): Promise<ProbeResult> => {
    const running = () => machines.of(ids).flatMap(({ node }) => (node.alive ? node : []));
    await exitsWithin(machines.clock, graceMs, () => running().length > 0);
    const forced = running();
    for (const node of forced) node.kill();
    const signals = machines.of(ids).map(({ node }) => [node.id, node.stopSignal] as const);
    return withForcedKills(
      withStopSignals(await down.confirm(), signals),
      forced.map(({ id }) => id),
    );
  };
  return { ...down, confirm };
}

export function losePower(
  machines: NodesWithFaults,
  ids: readonly NodeId[],
  damage?: readonly PowerDamage[],
  losses?: TargetLosses,
): ActiveFault {
  return takeDown(machines, ids, (node) => `, ${node.losePower(damage, losses?.get(node.id))} unsynced bytes lost`);
}

/** @param kill ends the process, and returns what to add to the probe's detail */
function takeDown(machines: NodesWithFaults, ids: readonly NodeId[], kill: (node: SimNode) => string): ActiveFault {
  const remarks = new Map<NodeId, string>();
  for (const { node, faults } of machines.of(ids)) {
    faults.down++;
    faults.takedowns++;
    remarks.set(node.id, kill(node));
  }
  return {
    confirm: () =>
      machines.probe(ids, async ({ node }) => {
        const reply = await machines.askStatus(node);
        return { confirmed: reply.kind === 'refused', detail: `${describeReply(reply)}${remarks.get(node.id) ?? ''}` };
      }),
    undo: () => {
      for (const machine of machines.of(ids)) {
        machine.faults.down--;
        machine.faults.restart = true;
        resumeOrRestart(machines, machine);
      }
      return probeServing(machines, ids);
    },
  };
}

export function pauseNodes(machines: NodesWithFaults, ids: readonly NodeId[], requestsFirst: boolean): ActiveFault {
  for (const { node, faults } of machines.of(ids)) {
    faults.paused++;
    node.pause();
  }
  return {
    confirm: () =>
      machines.probe(ids, async ({ node }) => {
        const reply = await machines.askStatus(node);
        // Any missing answer confirms the pause: another fault may have killed the node in the meantime.
        return { confirmed: reply.kind !== 'answered', detail: describeReply(reply) };
      }),
    undo: () => {
      for (const machine of machines.of(ids)) {
        machine.faults.paused--;
        if (requestsFirst) machine.node.putRequestsFirst();
        resumeOrRestart(machines, machine);
      }
      return machines.probe(ids, async (machine) => {
        const { node, faults } = machine;
        if (faults.down === 0 && !node.alive && !faults.restart) {
          return { confirmed: true, detail: 'stays down: its process had crashed before' };
        }
        return servesAgain(machines, machine);
      });
    },
  };
}

/** Resumes or restarts a node, unless another fault still keeps it paused or down. */
export function resumeOrRestart({ world }: NodesWithFaults, { node, faults }: NodeWithFaults): void {
  if (faults.paused > 0) return;
  node.resume();
  // A node that stays silent after its pause is a violation, so the simulator must not be the cause.
  if (node.isPaused && faults.paused === 0) throw new Error(`The simulator did not resume ${node.id}.`);
  if (faults.down > 0 || !faults.restart) return;
  world.at(world.nowUs + RESTART_DELAY_US, {
    happen: () => {
      if (!faults.restart || faults.down > 0 || faults.paused > 0) return;
      faults.restart = false;
      node.boot();
    },
  });
}

/** Waits until these nodes answer, unless another fault keeps them down or paused. */
export function probeServing(machines: NodesWithFaults, ids: readonly NodeId[]): Promise<ProbeResult> {
  return machines.probe(ids, (machine) => servesAgain(machines, machine));
}

export async function servesAgain(machines: NodesWithFaults, { node, faults }: NodeWithFaults): Promise<ProbeResult> {
  const { clock } = machines;
  const startUs = clock.nowUs();
  const { takedowns } = faults;
  for (;;) {
    const reply = await machines.askStatus(node);
    const elapsedUs = clock.nowUs() - startUs;
    if (reply.kind === 'answered' && reply.status === 200) {
      return { confirmed: true, detail: `answered after ${formatDuration(elapsedUs)}` };
    }
    // A fault that has hit the node during this start will probe the next one.
    const isHitAgain = faults.takedowns > takedowns;
    if (faults.down > 0)
      return { confirmed: isHitAgain || reply.kind === 'refused', detail: 'another fault keeps it down' };
    if (faults.paused > 0) return { confirmed: true, detail: 'still paused by another fault' };
    if (faults.spoilt > 0 || node.disk.faults.full > 0 || node.disk.failingCall?.hasStoppedNode) {
      return { confirmed: true, detail: `${describeReply(reply)}: another fault spoils its disk` };
    }
    if (elapsedUs > (node.alive ? node.servesWithinUs : ASK_DEAD_US)) {
      if (isHitAgain) return { confirmed: true, detail: 'another fault has ended its start' };
      return { confirmed: false, detail: `${describeReply(reply)} for ${formatDuration(elapsedUs)}` };
    }
    await sleep(clock, ASK_AGAIN_US);
  }
}
