import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { packagesImportedBy } from '../../core/modules/specifiers.js';
import type { GuestProgram } from '../guest.js';
import { type Limits, TURN_LIMITS } from '../limits.js';
import type { CodeFile } from './code.js';
import { ScriptProcess } from './process.js';
import { readCode } from './read-code.js';

/** The memory limit applies to the heap and to buffers separately. */
const LIMITS: Limits = { ...TURN_LIMITS, memoryMiB: 256 };

/**
 * Prepares a program for Node, in JavaScript or TypeScript, for the simulator.
 *
 * @throws AssayError `bad-file` if one of its files cannot be read, or if its main module imports a package that is missing
 */
export async function loadScript(file: string, limits: Partial<Limits> = {}): Promise<GuestProgram> {
  const { code, sources } = await readCode(file).catch((error: unknown) => {
    throw new AssayError(
      'bad-file',
      `cannot read ${file}: ${messageOf(error)}`,
      'Name the main module of the program.',
    );
  });
  checkPackages(code.files[0] as CodeFile);
  const { length } = code.files;
  return {
    hash: code.hash,
    sources,
    way: `JavaScript, ${length} ${length === 1 ? 'file' : 'files'}`,
    start: (machine) => new ScriptProcess(machine, code, { ...LIMITS, ...limits }, sources),
  };
}

function checkPackages({ name, text, format, links }: CodeFile): void {
  const imported = format === 'module' ? packagesImportedBy(text) : [];
  const missing = imported.filter((each) => links.import.get(each) === null);
  if (missing.length === 0) return;
  const packages = new Set(missing.map((each) => /^(@[^/]+\/)?[^/]+/.exec(each)?.[0]));
  const wayOut = `Install what is missing: npm install ${[...packages].join(' ')}`;
  throw new AssayError('bad-file', `${name} imports modules that cannot be found: ${missing.join(', ')}`, wayOut);
}
