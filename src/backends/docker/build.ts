import { text } from 'node:stream/consumers';
import { imageOf } from '../../core/contracts/system.js';
import { type CodeHashes, scriptsAmong } from '../build/build.js';
import { buildOfImage, DPKG_STATUS_FILE } from '../build/images.js';
import { defaultMachinesOf } from '../build/machines.js';
import type { BuildRequest } from '../cluster.js';
import { optionSetsOf } from '../upgrades.js';
import { companionImages } from './companion-image.js';
import { digestOfImage } from './containers/image-digest.js';
import { exportImage } from './containers/image-export.js';
import { serverImageOf } from './containers/images.js';
import type { Engine } from './engine/engine.js';
import { serverTraitsOf } from './server.js';

/** The code of a cluster's containers. Missing images are built or pulled. */
export async function buildInDocker(engine: Engine, wanted: BuildRequest): Promise<CodeHashes> {
  const { system, systemOptions, onProgress } = wanted;
  const build: CodeHashes = {};
  const met = new Set<string>();
  for (const { id, companion, command } of defaultMachinesOf(system, systemOptions)) {
    Object.assign(build, scriptsAmong(command?.files));
    const own = companion && (await companionImages(engine, { system: system.name, id, companion }, onProgress));
    const image = own?.described ?? imageOf(serverTraitsOf(system, id), optionSetsOf(wanted));
    if (met.has(JSON.stringify(image))) continue;
    met.add(JSON.stringify(image));
    const { tag } = own?.server ?? (await serverImageOf(engine, system.name, image, onProgress));
    const digest = digestOfImage(
      await engine.ask(`inspect the image ${tag}`, (docker) => docker.getImage(tag).inspect()),
    );
    // The archive of one file is its text between a header and padding.
    const packageList = async (): Promise<string> =>
      (await exportImage(engine, tag, text, DPKG_STATUS_FILE)).replace(/^.*\0(?=Package)|\0+$/g, '');
    Object.assign(build, await buildOfImage(image, { digest, packageList }));
  }
  return build;
}
