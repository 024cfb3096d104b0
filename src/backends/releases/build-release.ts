import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { ImageRecipe, ProgramOverRelease, ServerImage } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import { announcingBuild, type BuildStepListener } from '../../core/modules/builds.js';
import { lastingCacheFolder } from '../../core/modules/cache-folder.js';
import { makeFolder } from '../../core/reading/files.js';
import { localPath } from '../../core/reading/local-path.js';
import { hashOfInputs } from './hashes.js';
import { withLock } from './lock.js';
import { copyForBuild, type Sources, sourcesOf } from './sources.js';
import type { BuildTool } from './tool.js';
import { TOOLS, toolIn } from './tools.js';

/** What is safe in a path and a manifest. It need not be a version with three numbers: Maven also has `0.7`. */
const RELEASE_NAME = /^\d[\w.+-]*$/;

/** Builds a recipe's `programs`, and returns a recipe that copies them. Any other image stays as it is. */
export async function withBuiltPrograms<Image extends ServerImage>(image: Image): Promise<Image | ImageRecipe> {
  if (!('programs' in image)) return image;
  const { programs = {}, ...recipe }: ImageRecipe = image;
  const copy = { ...recipe.copy };
  for (const [path, program] of Object.entries(programs)) copy[path] = await buildRelease(program);
  return { ...recipe, copy };
}

/**
 * Builds the program for Linux, unless the cache has it.
 *
 * @returns the path of its binary, or of the folder with its jars
 * @throws AssayError `unsupported` if the toolchain or the release is missing, or the program does not compile
 */
export async function buildRelease(program: ProgramOverRelease): Promise<string> {
  const tool = toolFor(program);
  const folder = localPath(program.folder);
  const sources = sourcesOf(folder, tool);
  const inputs = hashOfInputs(program, tool, sources).slice(0, 16);
  const built = lastingCacheFolder(
    'releases',
    `${basename(folder)}-${program.release}-${process.arch}-${inputs}`,
    'server',
  );
  if (existsSync(built)) return built;
  tool.requirePlatform?.({ ...program, folder });
  await announcingBuild(`building ${program.package} ${program.release} with ${tool.command}`, (onStep) =>
    withLock(
      lastingCacheFolder(tool.command),
      () => onStep('waiting for another build'),
      async () => {
        if (!existsSync(built)) await buildInto(built, program, sources, tool, onStep);
      },
    ),
  );
  return built;
}

async function buildInto(
  built: string,
  program: ProgramOverRelease,
  { root, copied }: Sources,
  tool: BuildTool,
  onStep: BuildStepListener,
): Promise<void> {
  const copy = claimSourceFolder(dirname(built));
  try {
    copyForBuild(copied, { from: root, to: copy });
    const folder = join(copy, relative(root, localPath(program.folder)));
    const result = await tool.build({ ...program, folder, onStep });
    // A build that the lock did not exclude may have finished first, and its program may be running.
    if (!existsSync(built)) renameSync(result, built);
  } catch (error) {
    rmSync(copy, { recursive: true, force: true });
    if (!existsSync(built)) throw error;
  }
}

/** Creates a folder that no other build uses. Its name is not random, because debug information contains it. */
function claimSourceFolder(parent: string): string {
  makeFolder(parent);
  for (let number = 1; ; number++) {
    const folder = join(parent, number === 1 ? 'source' : `source-${number}`);
    try {
      mkdirSync(folder);
      return folder;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

function toolFor({ folder, package: name, release }: ProgramOverRelease): BuildTool {
  if (!folder || !name || !RELEASE_NAME.test(release)) {
    const wayOut = "For example: { folder: './node', package: 'openraft', release: '0.9.25' }.";
    throw new AssayError('plugin', "each of an image's `programs` needs a folder, a package and a version", wayOut);
  }
  const tool = toolIn(localPath(folder));
  if (tool) return tool;
  const manifests = TOOLS.map(({ manifest }) => manifest).join(', ');
  throw new AssayError('not-found', `${localPath(folder)} has none of ${manifests}`, 'Correct the path.');
}
