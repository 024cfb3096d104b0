import type { ServerImage } from '../../../core/contracts/system.js';
import type { Engine } from '../engine/engine.js';

/** Of an image for several platforms, the engine describes the variant that it would run. */
export async function platformOfImage(engine: Engine, name: string): Promise<string> {
  const { Os, Architecture } = await engine.ask('describe an image', (docker) => docker.getImage(name).inspect());
  return `${Os}/${Architecture}`;
}

/** The commands that replace an adapter's image, which has this tag, by one for the platform. */
export function adviceOnPlatform(image: ServerImage, tag: string, platform: string): string {
  const pull = (name: string) => `\`docker pull --platform ${platform} ${name}\``;
  if ('name' in image && !image.build) {
    return `Get the image for this platform: ${pull(tag)}, or \`docker build --platform ${platform} -t ${tag} .\`.`;
  }
  if (!('name' in image)) return `Assay builds this image for the engine's platform, so use an engine on ${platform}.`;
  return `Remove any other \`--platform\` from the image's Dockerfile. Then run ${pull('BASE')} for its base image, followed by \`docker image rm ${tag}\`.`;
}
