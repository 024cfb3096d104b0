import { isSweep } from '../../core/ports/functions.js';
import type { Audit } from '../audit/audit.js';
import { Aim, awaitsFunctions } from '../faults/aim.js';
import type { Clients } from '../load/clients.js';
import { ConflictingOperations } from '../load/conflicting-operations.js';
import type { FaultLoad } from '../load/fault-load.js';
import { isHolding } from '../plan/plan-nemesis.js';
import type { Testbed } from '../testbed.js';
import { maySkipDraws, newFaultLoad } from './fault-load.js';

export interface Holds {
  readonly aim: Aim;
  readonly conflicts?: ConflictingOperations;
}

/** Brings threads to the code sites that faults wait for, and races other operations against those that are held. */
export function addHolds(
  testbed: Testbed,
  clients: Clients,
  faultLoad: FaultLoad | undefined,
  audit: Audit | undefined,
): Holds {
  const { plan, hooks, workload, random } = testbed.run;
  const addsRequests = plan.nemeses.some((each) => isSweep(each.at?.name) || isHolding(each));
  const load = faultLoad ?? (addsRequests ? newFaultLoad(testbed, clients) : undefined);
  const absent = () => audit?.quorums.absent ?? [];
  const aim = new Aim({ ...testbed.faultContext, load, absent });
  if (plan.options.schedule || !awaitsFunctions(plan)) return { aim };
  const conflicts = new ConflictingOperations({
    ...testbed.faultContext,
    workload,
    random: random.fork('rivals'),
    load: clients.load,
    absent,
    maySkip: maySkipDraws(testbed.run),
  });
  hooks.add({ onOutcome: (operation, answer) => conflicts.onOutcome(operation, answer) });
  return { aim, conflicts };
}
