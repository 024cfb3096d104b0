import type { AddressOf } from '../../ports/requests.js';
import { PROGRAM_ANSWERS, type ProgramAnswer, type System } from '../system.js';
import { isAbsent } from './check-fields.js';

/** What a running client program does in place of the adapter's functions. */
export interface ProgramAdminCalls extends Required<Pick<System, ProgramAnswer>> {
  readonly isReady: boolean;
}

/**
 * Marks a function that asks the client program. It also keeps a cluster's {@link ProgramAdminCalls} on that cluster's `address`,
 * which every such function receives. It is found also across two copies of this package.
 */
const IN_PROGRAM = Symbol.for('assay: in the client program');

const NOT_STARTED = { confirmed: false, detail: 'the client program has not started' } as const;

const FORWARDING: Required<Pick<System, ProgramAnswer>> = {
  status: async (requests, node, nodes, address, prepared) =>
    operatorAt(address)?.status(requests, node, nodes, address, prepared) ?? { up: false },
  changeMembership: async (requests, leader, change, address, prepared) =>
    operatorAt(address)?.changeMembership(requests, leader, change, address, prepared) ?? NOT_STARTED,
  runMaintenance: async (requests, node, action, address, prepared) =>
    operatorAt(address)?.runMaintenance(requests, node, action, address, prepared) ?? NOT_STARTED,
  transferLeadership: async (requests, leader, target, address, prepared) =>
    operatorAt(address)?.transferLeadership(requests, leader, target, address, prepared) ?? NOT_STARTED,
};

/**
 * Gives the system a function for each of the `answers` of its client program.
 *
 * @param isNew whether this adapter has named the program, whose answers then replace inherited functions. An adapter that
 * has inherited the program keeps its own functions.
 * @returns the answers that the program really gives
 */
export function addProgramFunctions(
  system: Record<string, unknown>,
  answers: readonly unknown[],
  isNew: boolean,
): ProgramAnswer[] {
  const isForwarding = (name: ProgramAnswer): boolean => IN_PROGRAM in Object(system[name]);
  for (const name of PROGRAM_ANSWERS) {
    if (!answers.includes(name) && isForwarding(name)) delete system[name];
    if (answers.includes(name) && (isNew || isAbsent(system[name])))
      system[name] = Object.assign(FORWARDING[name], { [IN_PROGRAM]: true });
  }
  return PROGRAM_ANSWERS.filter(isForwarding);
}

export function isAnsweredByProgram({ programOfClient }: Pick<System, 'programOfClient'>, name: string): boolean {
  return programOfClient?.answers?.some((each) => each === name) === true;
}

export function registerAdminCalls(address: AddressOf, operator: ProgramAdminCalls): void {
  Object.assign(address, { [IN_PROGRAM]: operator });
}

/**
 * Whether `status` can be asked now. A client program starts after the cluster, and may have to start again. Meanwhile a
 * node is up if it listens, so that the program's absence is not blamed on the nodes.
 */
export function canAskStatus(system: System, address: AddressOf): boolean {
  return !system.lacksStatus && (!isAnsweredByProgram(system, 'status') || operatorAt(address)?.isReady === true);
}

function operatorAt(address: AddressOf): ProgramAdminCalls | undefined {
  return Object(address)[IN_PROGRAM];
}
