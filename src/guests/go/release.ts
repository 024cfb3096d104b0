import { join } from 'node:path';
import {
  go,
  ISOLATED_MODULE_ENV,
  pinReleaseInGoMod,
  READONLY_MOD_FLAG,
  refuseRaisedRelease,
} from '../../backends/releases/go.js';
import { runTool } from '../../backends/releases/tool.js';
import type { LibraryRelease } from '../../core/contracts/program.js';
import { AssayError } from '../../core/kernel/errors.js';
import { copyProgram, oldestGoMod, rewriteImports, type StagedProgram, textOfPackage } from './staged.js';

/**
 * Sets up a copy of the program for a published version of its library, and loads that version's modules.
 *
 * @throws AssayError `unsupported` if Go or the version is missing
 */
export async function stageWithRelease(
  program: string,
  library: LibraryRelease,
  scratch: string,
): Promise<StagedProgram> {
  const { module, release, imported, layouts, isDebians } = library;
  const { folder } = copyProgram(program, isDebians ? oldestGoMod(program) : join(program, 'go.mod'), scratch);
  if (isDebians) return { folder, flags: rewriteImports(folder, library, { path: imported, sources: '' }) };
  const job = { folder, package: module, release };
  const mode = await pinReleaseInGoMod(job, true);
  const sources = textOfPackage(await runTool(go, job, ['list', mode, '-f', '{{.Dir}}', module], ISOLATED_MODULE_ENV));
  if (!layouts.some(({ has }) => sources.includes(has)))
    throw new AssayError(
      'unsupported',
      `Assay's node does not support ${module} ${release}`,
      'Choose a newer --release.',
    );
  const flags = rewriteImports(folder, library, { path: module, sources });
  // This completes go.mod, which later commands only read.
  if (mode !== READONLY_MOD_FLAG) await runTool(go, job, ['list', mode, ...flags, '.'], ISOLATED_MODULE_ENV);
  refuseRaisedRelease(job);
  return { folder, flags, lookup: { env: ISOLATED_MODULE_ENV, args: [READONLY_MOD_FLAG, '.'], missing: [] } };
}
