import { AssayError, messageOf } from '../../kernel/errors.js';
import type { GuestProgram } from '../guest.js';
import { LIMITS, type Limits } from './limits.js';
import { ScriptProcess } from './process.js';
import { readCode } from './read-code.js';

/**
 * Prepares a program for Node, in JavaScript or TypeScript, for the simulator.
 *
 * @throws AssayError `bad-file` if one of its files cannot be read
 */
export async function loadScript(file: string, limits: Partial<Limits> = {}): Promise<GuestProgram> {
  const code = await readCode(file).catch((error: unknown) => {
    throw new AssayError(
      'bad-file',
      `cannot read ${file}: ${messageOf(error)}`,
      'Name the main module of the program.',
    );
  });
  const { length } = code.files;
  return {
    hash: code.hash,
    way: `JavaScript, ${length} ${length === 1 ? 'file' : 'files'}`,
    start: (machine) => new ScriptProcess(machine, code, { ...LIMITS, ...limits }),
  };
}
