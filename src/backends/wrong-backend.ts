import { defaultBackendOf, nodeTraitsOf } from '../core/contracts/node-traits.js';
import type { Abilities, System } from '../core/contracts/system.js';
import { FAULT_KINDS } from '../core/ports/fault-kinds.js';
import { cannotInject } from './ability.js';

/** Explains why a backend cannot run the system: what kind of nodes it has, and which backend can run them. */
export function explainWrongBackend(system: System): { readonly what: string; readonly wayOut: string } {
  const { hosted, program, runsInContainer } = nodeTraitsOf(system);
  const server = runsInContainer ? 'a server in a container' : 'a server for the simulator';
  const other = program ? 'a program that leaves its networking to Assay' : server;
  return {
    what: `${system.name} is ${hosted ? 'a TypeScript state machine' : other}`,
    wayOut: `Try --backend ${defaultBackendOf(system)}.`,
  };
}

/** {@link explainWrongBackend} as a single message. */
export function wrongBackendMessage(system: System): string {
  const { what, wayOut } = explainWrongBackend(system);
  return `${what}. ${wayOut}`;
}

/** The abilities of a backend that cannot run a system. */
export function noAbilities(reason: string): Abilities {
  return Object.fromEntries(FAULT_KINDS.map((kind) => [kind, cannotInject(reason)])) as Abilities;
}
