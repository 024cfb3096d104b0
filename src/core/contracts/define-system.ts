import { AssayError } from '../kernel/errors.js';
import { flatSystem } from './flat-system.js';
import { nodeTraitsOf } from './node-traits.js';
import type { OptionsSchema } from './options.js';
import type { System, SystemDefinition } from './system.js';

/**
 * Defines a system that brings its own trace checkers. `assay/plugin` exports a wider form, which can name a specification.
 *
 * @throws AssayError `plugin` if a group has a field that does not belong in it, or that is also given outside it
 */
export function defineSystem<Schema extends OptionsSchema>(definition: SystemDefinition<Schema>): System<Schema> {
  const system = flatSystem(definition);
  if (system.setUp && !nodeTraitsOf(system).runsCommands && !nodeTraitsOf(system).guest) {
    throw new AssayError(
      'plugin',
      `The system ${system.name} has \`setUp\`, but its nodes do not run in containers`,
      'Let the nodes prepare themselves when they start.',
    );
  }
  return system;
}
