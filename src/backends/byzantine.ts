import { nodeTraitsOf } from '../core/contracts/node-traits.js';
import type { System } from '../core/contracts/system.js';
import { AssayError } from '../core/kernel/errors.js';
import type { FaultSupport } from '../core/ports/faults.js';
import type { ProbeResult } from '../core/ports/probe.js';
import type { Reply } from '../core/ports/requests.js';
import type { Behaviour, ByzantineFault, TraitorPlan } from '../core/ports/traitors.js';
import { CAN_INJECT, cannotInject } from './ability.js';

/** Whether this system's nodes can follow a traitor's script, on a backend that can run the system. */
export function byzantineAbility(system: System): FaultSupport {
  const { name } = system;
  const { hosted } = nodeTraitsOf(system);
  if (!hosted) {
    return cannotInject(
      `to turn a node of ${name} into a traitor, Assay must clone the node or its disk, which only the simulator can do. Try --backend sim`,
    );
  }
  if (hosted.corruptible) return CAN_INJECT;
  return cannotInject(
    `the nodes of ${name} cannot become traitors: its protocol tolerates crashes, not Byzantine faults`,
  );
}

/** @throws AssayError `unsupported` if a hosted node has no script for the behaviour */
export function requireTraitorPlan({ behaviour, against }: TraitorPlan<ByzantineFault>): TraitorPlan {
  if (behaviour !== 'amnesia') return { behaviour, against };
  throw new AssayError('unsupported', 'amnesia works only for programs in the simulator', 'Use behaviour=twin.');
}

/** Compares the behaviour in a node's status with the wanted one. Undefined means honest. */
export function checkBehaviour(status: Reply, wanted: Behaviour | undefined): ProbeResult {
  if (status.kind !== 'answered') return { confirmed: false, detail: status.error };
  const { body } = status;
  const behaviour = typeof body === 'object' && body !== null && 'behaviour' in body ? body.behaviour : undefined;
  return { confirmed: behaviour === wanted, detail: behaviour === undefined ? 'is honest' : `lies: ${behaviour}` };
}
