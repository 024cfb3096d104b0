import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';

/**
 * The system `src/systems/NAME.ts`.
 *
 * @throws AssayError `unknown-name` if there is none, or if its nodes are standalone servers
 */
export async function hostedSystem(name: string): Promise<System> {
  const system = /^[a-z][a-z0-9-]*$/.test(name) ? await load(name) : undefined;
  if (system && nodeTraitsOf(system).hosted) return system;
  throw new AssayError(
    'unknown-name',
    `there is no TypeScript state machine named "${name}"`,
    'Name raft, pbft or another system in src/systems.',
  );
}

async function load(name: string): Promise<System | undefined> {
  try {
    // When compiled, import the system's own file. The path is computed, so that the bundler leaves this import alone.
    const compiled = new URL(`../../systems/${name}.js`, import.meta.url).href;
    if (import.meta.url.endsWith('.js')) return (await import(compiled)).default;
    // Otherwise import the source. For this template, the bundler includes every system that matches it.
    return (await import(`../../systems/${name}.ts`)).default;
  } catch (error) {
    const isMissing = error instanceof Error && /^(Module not found in bundle|Cannot find module)/.test(error.message);
    if (isMissing) return undefined;
    throw error;
  }
}
