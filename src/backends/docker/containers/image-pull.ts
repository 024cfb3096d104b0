import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { announcingBuild } from '../../../core/modules/builds.js';
import { credentialsFor } from '../engine/credentials.js';
import { type Engine, undefinedIfNotFound } from '../engine/engine.js';
import { followProgress } from '../engine/progress.js';
import { traitsOfEngine } from '../engine/traits.js';

/** What Docker and Podman say if none of an image's variants is for the engine's platform. */
const NOT_FOR_PLATFORM = /no matching manifest for|no image found in (manifest list|image index) for architecture/;

export async function imageId(engine: Engine, name: string): Promise<string | undefined> {
  const image = engine.ask(`inspect the image ${name}`, (docker) => docker.getImage(name).inspect());
  return (await undefinedIfNotFound(image))?.Id;
}

/**
 * Pulls an image unless the engine has it. Every pull goes through here, including those that a build needs, so this is
 * the only place that sends credentials.
 *
 * @param wayOut how else the user can get the image
 * @returns its id
 * @throws AssayError `image-build`
 */
export async function ensurePulled(
  engine: Engine,
  { name, wayOut }: { readonly name: string; readonly wayOut: string },
  onProgress: (text: string) => void,
): Promise<string> {
  const present = await imageId(engine, name);
  if (present !== undefined) return present;
  onProgress(`pulling the image ${name}`);
  const { registry, auth, source } = await credentialsFor(name);
  try {
    await announcingBuild(`pulling the Docker image ${name}`, async () =>
      followProgress(await engine.docker.pull(name, { ...(auth && { authconfig: auth }) })),
    );
    const id = await imageId(engine, name);
    if (id === undefined) throw new Error('the pull ended before the image was complete');
    return id;
  } catch (error) {
    if (NOT_FOR_PLATFORM.test(messageOf(error))) {
      const { platform } = await traitsOfEngine(engine);
      throw new AssayError(
        'image-build',
        `The registry has the image ${name}, but not for ${platform}, the platform of the Docker engine`,
        `Choose another tag, or build it: \`docker build --platform ${platform} -t ${name} .\`.`,
        { cause: error },
      );
    }
    throw new AssayError(
      'image-build',
      `The image ${name} is not on this engine and cannot be pulled: ${messageOf(error).trim()}\nAssay sent ${source}`,
      `If the image is private, run \`docker login ${registry}\`. ${wayOut}`,
      { cause: error },
    );
  }
}
