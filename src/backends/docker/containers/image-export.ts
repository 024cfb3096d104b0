import type { Readable } from 'node:stream';
import type { Engine } from '../engine/engine.js';
import { labelsOf, thisProcess } from './labels.js';

/** Gives `take` the files of an image as one archive, without its layers. */
export async function exportImage(
  engine: Engine,
  image: string,
  take: (archive: Readable) => Promise<void>,
): Promise<void> {
  const name = `assay-export-${crypto.randomUUID().slice(0, 8)}`;
  // It never starts, but the engine wants a command.
  const settings = { name, Image: image, Entrypoint: ['none'], Labels: labelsOf(name, thisProcess(), new Date()) };
  const container = await engine.ask(`create ${name}`, (docker) => docker.createContainer(settings));
  try {
    await take((await engine.ask(`export the image ${image}`, () => container.export())) as Readable);
  } finally {
    await engine.ask(`remove ${name}`, () => container.remove({ v: true }));
  }
}
