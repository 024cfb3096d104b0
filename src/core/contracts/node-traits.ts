import { AssayError } from '../kernel/errors.js';
import type { ProgramNode } from './program.js';
import {
  type ContainerNode,
  type GuestServer,
  type HostedNode,
  imageOf,
  type ServerImage,
  type System,
} from './system.js';
import { type BackendTraits, traitsByName } from './traits.js';

type WithNode = Pick<System, 'name' | 'node'>;

/** What shared code needs to know about a system's nodes. Shared code tests these traits, never the nodes' `kind`. */
export interface NodeTraits {
  /** The backends that run this kind of node without the user naming them. See also {@link usualBackendsOf}. */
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
  /** Present if the simulator can run the node from its image. See {@link usualBackendsOf} for when it does. */
  readonly image?: ContainerNode;
  readonly runsInContainer: boolean;
}

/**
 * The traits of a system's nodes.
 *
 * @throws AssayError `plugin` for an unknown kind of node, which an adapter without type checking can name
 */
export function nodeTraitsOf({ name, node }: WithNode): NodeTraits {
  switch (node.kind) {
    case 'hosted':
      return { backends: ['sim', 'docker'], hosted: node, runsInContainer: true };
    case 'container':
      if (node.program === undefined) return { backends: ['docker'], image: node, runsInContainer: true };
      return { backends: ['sim', 'docker'], guest: node as GuestServer, runsInContainer: true };
    case 'guest':
      return { backends: ['sim'], guest: node, runsInContainer: false };
    case 'program':
      return { backends: ['process'], program: node, runsInContainer: false };
    default:
      throw new AssayError(
        'plugin',
        `the system ${name} has a node of the kind ${JSON.stringify((node satisfies never as { kind: unknown }).kind)}`,
        "Set `node.kind` to 'hosted', 'container', 'guest' or 'program'.",
      );
  }
}

/** The ports on which a system's servers talk to each other. Empty if its adapter names none. */
export function peerPortsOfSystem(system: WithNode): readonly number[] {
  const { guest, image } = nodeTraitsOf(system);
  return (guest ?? image)?.peerPorts ?? [];
}

/** Whether the nodes are guests: programs that the simulator runs, with its file system. */
export function areGuests(system: WithNode, { virtualTime }: Pick<BackendTraits, 'virtualTime'>): boolean {
  const { program, guest, image } = nodeTraitsOf(system);
  return virtualTime && (program ?? guest ?? image) !== undefined;
}

type WithOptions = WithNode & Pick<System, 'options' | 'lacksClient'>;
type Given = Readonly<Record<string, unknown>>;

/**
 * The backends that runs and campaigns use unless the user names one, the default first.
 *
 * @param given the system's options as the user gave them. They decide where a {@link ProgramNode} runs.
 */
export function usualBackendsOf(system: WithOptions, given: Given = {}): NodeTraits['backends'] {
  const { backends, program, image } = nodeTraitsOf(system);
  // Test commands choose what they do themselves, so only the simulator can repeat a failure of theirs.
  if (image && system.lacksClient) return ['sim', 'docker'];
  try {
    if (image && runsOnHost(imageOf(image, [system.options.parse(given)]))) return ['sim', 'docker'];
    const { file = '', lockStep, native, simulated } = program?.program(system.options.parse(given)) ?? {};
    return (simulated ?? (lockStep || native || file.endsWith('.wasm'))) ? ['sim'] : backends;
  } catch {
    // Ignore invalid options here, and use the usual backends: planning the run reports the error.
    return backends;
  }
}

/** Whether the simulator uses this machine's files in place of the image, even if there is an engine. */
export function runsOnHost(image: ServerImage): boolean {
  return 'runsOnHost' in image && image.runsOnHost === true;
}

/** Where the system runs unless the user names a backend. */
export function defaultBackendOf(system: WithOptions, given?: Given): string {
  return usualBackendsOf(system, given)[0];
}

/** The backend in which a seed repeats a run of this system exactly. Undefined if there is none. */
export function replayableBackendOf(system: WithOptions, given?: Given): string | undefined {
  return usualBackendsOf(system, given).find((backend) => traitsByName(backend).replayable);
}
