import { AssayError } from '../kernel/errors.js';
import type { ProgramNode } from './program.js';
import type { GuestServer, HostedNode, System } from './system.js';
import { traitsByName } from './traits.js';

type WithNode = Pick<System, 'name' | 'node'>;

/** What shared code needs to know about a system's nodes. It asks for one of these, never for their `kind`. */
export interface NodeTraits {
  /** The backends that can run such nodes. The first is the default. */
  readonly backends: readonly [string, ...string[]];
  /**
   * Present if Assay's own host runs the node. The host records its trace, reports its options, sets the rate of its clock
   * and drops its unsynced writes.
   */
  readonly hosted?: HostedNode;
  /** Present if the node is a program that reads and writes lines. */
  readonly program?: ProgramNode;
  /** Present if the node is a server that the simulator can run. */
  readonly guest?: GuestServer;
  /** Whether commands can run beside the node, as those of `setUp` do. */
  readonly runsCommands: boolean;
}

/** @throws AssayError `plugin` if an adapter without types names another kind of node */
export function nodeTraitsOf({ name, node }: WithNode): NodeTraits {
  switch (node.kind) {
    case 'hosted':
      return { backends: ['sim', 'docker'], hosted: node, runsCommands: false };
    case 'container':
      if (node.program === undefined) return { backends: ['docker'], runsCommands: true };
      return { backends: ['sim', 'docker'], guest: node as GuestServer, runsCommands: true };
    case 'guest':
      return { backends: ['sim'], guest: node, runsCommands: false };
    case 'program':
      return { backends: ['process'], program: node, runsCommands: false };
    default:
      throw new AssayError(
        'plugin',
        `the system ${name} has a node of the kind ${JSON.stringify((node satisfies never as { kind: unknown }).kind)}`,
        "Give `node` the kind 'hosted', 'container', 'guest' or 'program'.",
      );
  }
}

/** Where the system runs unless the user names a backend. */
export function defaultBackendOf(system: WithNode): string {
  return nodeTraitsOf(system).backends[0];
}

/** The backend in which a seed repeats a run of this system exactly. Undefined if there is none. */
export function replayableBackendOf(system: WithNode): string | undefined {
  return nodeTraitsOf(system).backends.find((backend) => traitsByName(backend).replayable);
}
