import { z } from 'zod';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { OptionsSchema } from '../../core/contracts/options.js';
import type { System } from '../../core/contracts/system.js';

/** The option `bin` that Assay adds. It is hidden from the adapter, which may pass all its options to its server. */
const BIN = z
  .string()
  .min(1)
  .optional()
  .meta({ choosesProgram: true })
  .describe("the program to run on the nodes instead of the adapter's default: a path, or a command in PATH");

/** Adds the option `bin` if the nodes have a `program`, unless the adapter has an option of that name. */
export function withBinOption(system: System): System {
  const { guest, program } = nodeTraitsOf(system);
  const { options } = system;
  if (!(guest ?? program) || 'bin' in options.shape) return system;
  // The schema may come from the user's own zod. Before 4.1, that lacks `safeExtend`, and `extend` drops refinements.
  const extended = options.clone?.({ ...options.def, shape: { ...options.shape, bin: BIN } });
  return extended ? { ...system, options: extended } : system;
}

export function hasAddedBin({ shape }: OptionsSchema): boolean {
  return shape.bin === BIN;
}

/** The file that these unparsed options put in the place of the adapter's program. */
export function givenBin({ options }: System, given: Readonly<Record<string, unknown>> = {}): string | undefined {
  return hasAddedBin(options) && typeof given.bin === 'string' ? given.bin : undefined;
}

/** The system whose nodes run this file, with the same arguments. */
export function withProgram(system: System, file: string): System {
  const { guest, program } = nodeTraitsOf(system);
  if (guest) return { ...system, node: { ...system.node, program: file } as System['node'] };
  if (!program) return system;
  return {
    ...system,
    node: { ...program, program: (options) => ({ ...program.program(options), file, library: undefined }) },
  };
}
