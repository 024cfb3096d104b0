import { thisArchitecture } from '../../backends/architecture.js';
import { digestOfImage } from '../../backends/docker/containers/image-digest.js';
import { adviceOnPlatform } from '../../backends/docker/containers/image-platform.js';
import { serverImageOf } from '../../backends/docker/containers/images.js';
import type { ImageSettings as ImageConfig } from '../../backends/docker/containers/launch.js';
import type { Engine } from '../../backends/docker/engine/engine.js';
import { healthCheckIn } from '../../backends/start-and-volumes/health-check.js';
import type { ServerImage } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { ImageSettings } from './cache.js';

/** What the engine says about an image. */
export type ImageDescription = Omit<ImageSettings, 'openFolders' | 'openFiles'>;

/**
 * Builds or pulls the image, and reads its settings.
 *
 * @throws AssayError `unsupported` for an image of another platform
 */
export async function describeImage(
  engine: Engine,
  system: string,
  image: ServerImage,
  onProgress: (text: string) => void,
): Promise<ImageDescription> {
  const { tag } = await serverImageOf(engine, system, image, onProgress);
  const inspected = await engine.ask('describe an image', (docker) => docker.getImage(tag).inspect());
  const { Config, Os, Architecture } = inspected;
  const wanted = `linux/${thisArchitecture()?.go}`;
  if (`${Os}/${Architecture}` !== wanted) {
    throw new AssayError(
      'unsupported',
      `the simulator cannot run the image ${tag}, which is for ${Os}/${Architecture}, on this ${process.arch} machine`,
      `${adviceOnPlatform(image, tag, wanted)} Or try --backend docker.`,
    );
  }
  return {
    name: tag,
    digest: digestOfImage(inspected),
    entrypoint: [Config.Entrypoint ?? []].flat(),
    command: Config.Cmd ?? [],
    env: Object.fromEntries((Config.Env ?? []).map((pair) => pair.split(/=(.*)/s, 2))),
    user: Config.User ?? '',
    workingFolder: Config.WorkingDir || '/',
    volumes: Object.keys(Config.Volumes ?? {}).sort(),
    healthCheck: healthCheckIn(Config),
    stopSignal: (Config as ImageConfig).StopSignal || undefined,
  };
}
