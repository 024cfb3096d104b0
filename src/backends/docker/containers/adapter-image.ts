import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ImageDockerfile, ImageRecipe, OwnBuild } from '../../../core/contracts/system.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { localPath } from '../../../core/reading/local-path.js';
import type { Engine } from '../engine/engine.js';
import { EXCLUDED_DOCKERFILE, ensureDockerfileBuilt } from './dockerfile-build.js';
import { BuildFailure, ensureBuilt } from './image-build.js';
import { finishingDockerfile, recipeBuild, TOOLS_IMAGE_ARG } from './image-recipe.js';

/**
 * Builds the image that an adapter describes on top of Assay's tools image, unless the engine already has it.
 *
 * @returns its name and tag
 * @throws AssayError `image-build`, naming the system, the step and the last lines of the build
 */
export async function ensureAdapterImage(
  engine: Engine,
  { system, image, tools }: { system: string; image: ImageRecipe | ImageDockerfile; tools: string },
  onProgress: (text: string) => void,
): Promise<string> {
  const name = repositoryOf(system);
  const on = (base: string) => ({ name, basis: [base], arguments: { [TOOLS_IMAGE_ARG]: base } });
  const explained = (source: string, steps?: readonly string[]) =>
    explainFailure(
      system,
      `Correct ${source}. To try the steps by hand: docker run --rm -it --user root ${tools} bash`,
      steps,
    );
  if (!('dockerfile' in image)) {
    const { dockerfile, steps, files } = recipeBuild(system, image);
    const build = { ...on(tools), files: [{ name: 'Dockerfile', content: dockerfile }, ...files] };
    return await ensureBuilt(engine, build, onProgress).catch(explained("`node.image` in the system's adapter", steps));
  }
  const path = dockerfileOf(system, image);
  const { tag, isExcluded } = await ensureDockerfileBuilt(engine, path, on(tools), onProgress).catch(explained(path));
  await mustExtend(engine, { system, tag, tools, source: path });
  const run = isExcluded ? [`find / -xdev -name ${EXCLUDED_DOCKERFILE} -delete`] : [];
  const last = { ...on(tag), files: [{ name: 'Dockerfile', content: finishingDockerfile(run) }] };
  return await ensureBuilt(engine, last, onProgress).catch(explained(path));
}

/**
 * Builds an ordinary Dockerfile, one that does not extend Assay's tools image, unless the engine already has the image.
 *
 * @returns its name and tag
 * @throws AssayError `image-build`
 */
export async function ensurePlainBuild(
  engine: Engine,
  { system, name, build }: { system: string; name: string; build: OwnBuild },
  onProgress: (text: string) => void,
): Promise<string> {
  const { dockerfile = 'Dockerfile', target, args = {} } = build;
  const context = localPath(build.context);
  const path = dockerfileOf(system, { dockerfile: resolve(context, dockerfile) });
  const settings = { name: repositoryOf(name), basis: [JSON.stringify([target, args])], arguments: args };
  const built = ensureDockerfileBuilt(engine, path, { ...settings, context, ...(target && { target }) }, onProgress);
  return (await built.catch(explainFailure(system, `Correct ${path}.`))).tag;
}

/** @param steps what each instruction does, if Assay wrote the Dockerfile */
function explainFailure(system: string, wayOut: string, steps?: readonly string[]): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof BuildFailure)) throw error;
    const { step, message, lines } = error;
    const where = step ? ` at the step "${steps?.[step.index ?? -1] ?? step.instruction}"` : '';
    const what = `The image of ${system} could not be built: it failed${where}: ${message}`;
    throw new AssayError('image-build', [what, ...lines].join('\n'), wayOut, { cause: error });
  };
}

function repositoryOf(name: string): string {
  return name.toLowerCase().replace(/[^a-z0-9]+/g, '-');
}

function dockerfileOf(system: string, { dockerfile }: ImageDockerfile): string {
  const path = localPath(dockerfile);
  if (existsSync(path)) return path;
  throw new AssayError(
    'image-build',
    `The Dockerfile of ${system} does not exist: ${path}`,
    "For a file beside the adapter, write: new URL('NAME/Dockerfile', import.meta.url)",
  );
}

/**
 * Rejects an image that does not extend Assay's tools image. In such an image, the server would not see clock faults
 * and would have no data folder to write to.
 */
async function mustExtend(
  engine: Engine,
  { system, tag, tools, source }: { system: string; tag: string; tools: string; source: string },
): Promise<void> {
  const layersOf = async (name: string) => {
    const { RootFS } = await engine.ask(`inspect the image ${name}`, (docker) => docker.getImage(name).inspect());
    return RootFS.Layers ?? [];
  };
  const [own, base] = await Promise.all([layersOf(tag), layersOf(tools)]);
  if (base.every((layer, index) => own[index] === layer)) return;
  throw new AssayError(
    'image-build',
    `The image of ${system} is not based on Assay's tools image`,
    `Begin ${source} with \`ARG ${TOOLS_IMAGE_ARG}\`, and begin its last stage with \`FROM $${TOOLS_IMAGE_ARG}\`. Or build the image yourself, and give its \`name\`.`,
  );
}
