import { cpSync, existsSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { ImageRecipe, ProgramOverRelease, ServerImage } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import { announcingBuild, type OnStep } from '../../core/modules/builds.js';
import { lastingCacheFolder } from '../../core/modules/cache-folder.js';
import { localPath } from '../docker/containers/image-recipe.js';
import { cargo } from './cargo.js';
import { go } from './go.js';
import { withLock } from './lock.js';
import { maven } from './maven.js';
import { hashOfRelease, sourcesIn } from './sources.js';
import type { Tool } from './tool.js';

const TOOLS: readonly Tool[] = [go, cargo, maven];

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
  const name = `${basename(localPath(program.folder))}-${program.release}-${process.arch}`;
  const built = lastingCacheFolder('releases', `${name}-${hashOfRelease(program).slice(0, 16)}`, 'server');
  if (existsSync(built)) return built;
  await announcingBuild(`building ${program.package} ${program.release} with ${tool.command}`, (onStep) =>
    withLock(
      lastingCacheFolder(tool.command),
      () => onStep('waiting for another build'),
      async () => {
        if (!existsSync(built)) await buildInto(built, program, tool, onStep);
      },
    ),
  );
  return built;
}

async function buildInto(built: string, program: ProgramOverRelease, tool: Tool, onStep: OnStep): Promise<void> {
  const [sources, folder] = [localPath(program.folder), join(dirname(built), 'source')];
  rmSync(dirname(built), { recursive: true, force: true });
  for (const file of sourcesIn(sources)) cpSync(file, join(folder, relative(sources, file)));
  renameSync(await tool.build({ ...program, folder, onStep }), built);
}

function toolFor({ folder, package: name, release }: ProgramOverRelease): Tool {
  if (!folder || !name || !/^\d[\w.+-]*$/.test(release)) {
    const wayOut = "For example: { folder: './node', package: 'openraft', release: '0.9.25' }.";
    throw new AssayError('plugin', "each of an image's `programs` needs a folder, a package and a version", wayOut);
  }
  const tool = TOOLS.find(({ manifest }) => existsSync(join(localPath(folder), manifest)));
  if (tool) return tool;
  const manifests = TOOLS.map(({ manifest }) => manifest).join(', ');
  throw new AssayError('not-found', `${localPath(folder)} has none of ${manifests}`, 'Correct the path.');
}
