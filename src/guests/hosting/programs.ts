import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Program } from '../../core/contracts/program.js';
import type { GuestServer, System } from '../../core/contracts/system.js';
import { AssayError, invariant } from '../../core/kernel/errors.js';
import type { GuestProgram } from '../guest.js';
import { goLibraryKeyOf, isForLinux, loadGuest } from '../load.js';

interface Loaded {
  readonly program: GuestProgram;
  /** The program's file name. The folder is left out, so that a seed gives the same events on every machine. */
  readonly name: string;
}

/** The programs of one run: one, or several if nodes are upgraded. */
export class GuestPrograms {
  private constructor(private readonly loaded: ReadonlyMap<string, Loaded>) {}

  /**
   * @param versions the system's options with which nodes may start
   * @throws AssayError if a program is missing, cannot be built or cannot run in the simulator
   */
  static async load(system: System, versions: readonly unknown[]): Promise<GuestPrograms> {
    const { guest } = nodeTraitsOf(system);
    const loaded = new Map<string, Loaded>();
    for (const options of versions) {
      const wanted = programOf(system, options);
      const program = await loadGuest(wanted);
      if (guest && program.lacksStreams) {
        const { why, wayOut } = program.lacksStreams;
        throw new AssayError('unsupported', `${wanted.file} cannot listen in the simulator: ${why}`, wayOut);
      }
      loaded.set(keyOf(wanted), { program, name: basename(wanted.file) });
    }
    return new GuestPrograms(loaded);
  }

  of(wanted: Program): Loaded {
    const found = this.loaded.get(keyOf(wanted));
    invariant(found, () => `the program ${wanted.file} was not loaded`);
    return found;
  }

  /** Facts for the report, which also let a replay detect that the program has changed. */
  facts(): Record<string, string> {
    const all = [...new Map([...this.loaded.values()].map((each) => [each.program, each])).values()];
    return {
      program: all.map(({ name, program }) => `${name} (${program.way})`).join(', '),
      programHash: all.map(({ program }) => program.hash).join(', '),
      ...all[0]?.program.facts,
    };
  }
}

/** True if the nodes are Linux programs, or if the options do not show what they are. */
export function mayHaveThreads(system: System, options: unknown): boolean {
  try {
    return isForLinux(programOf(system, options));
  } catch {
    // The options are invalid, so assume threads. The error is reported when the nodes start.
    return true;
  }
}

/** The program of nodes that are guests, and do not come from an image. */
export function programOf(system: System, options: unknown): Program {
  const { program, guest } = nodeTraitsOf(system);
  return program?.program(options) ?? programOfServer(guest as GuestServer, options);
}

export function programOfServer(
  { program, native }: Pick<GuestServer, 'program' | 'native'>,
  options: unknown,
): Program {
  const file = typeof program === 'function' ? program(options) : program;
  return { file: file instanceof URL ? fileURLToPath(file) : file, args: [], native };
}

/** The key includes the arguments, because the program may be an interpreter whose arguments name the code. */
function keyOf(program: Program): string {
  return JSON.stringify([program.file, program.args, goLibraryKeyOf(program)]);
}

/** Whether the nodes are known to talk only in lines. Without options, or with wrong ones, that is not known. */
export function lacksTcp(system: System, options: unknown): boolean {
  const { program } = nodeTraitsOf(system);
  try {
    return program !== undefined && options !== undefined && program.program(options).hasConnections !== true;
  } catch {
    return false;
  }
}
