import { join } from 'node:path';
import { go, LOCKED, OWN_MODULE, refuseRaisedRelease, requireRelease } from '../../backends/releases/go.js';
import { runTool } from '../../backends/releases/tool.js';
import type { LibraryRelease } from '../../core/contracts/program.js';
import { AssayError } from '../../core/kernel/errors.js';
import { adapt, copyProgram, oldestManifest, type Staged, textOfPackage } from './staged.js';

/**
 * Sets up a copy of the program for a published version of its library, and loads that version's modules.
 *
 * @throws AssayError `unsupported` if Go or the version is missing
 */
export async function stageOverRelease(program: string, library: LibraryRelease, scratch: string): Promise<Staged> {
  const { module, release, imported, layouts, isDebians } = library;
  const { folder } = copyProgram(program, isDebians ? oldestManifest(program) : join(program, 'go.mod'), scratch);
  if (isDebians) return { folder, flags: adapt(folder, library, { path: imported, sources: '' }) };
  const job = { folder, package: module, release };
  const mode = requireRelease(job);
  const sources = textOfPackage(await runTool(go, job, ['list', mode, '-f', '{{.Dir}}', module], OWN_MODULE));
  if (!layouts.some(({ has }) => sources.includes(has)))
    throw new AssayError(
      'unsupported',
      `Assay's node does not support ${module} ${release}`,
      'Choose a newer --release.',
    );
  const flags = adapt(folder, library, { path: module, sources });
  // This completes go.mod, which later commands only read.
  if (mode !== LOCKED) await runTool(go, job, ['list', mode, ...flags, '.'], OWN_MODULE);
  refuseRaisedRelease(job);
  return { folder, flags, lookup: { env: OWN_MODULE, args: [LOCKED, '.'], missing: [] } };
}
