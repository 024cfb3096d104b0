import type { Readable } from 'node:stream';
import type { Engine } from '../engine/engine.js';
import { labelsOf, thisProcessAsOwner } from './labels.js';

/** Passes the image's files to `take` as one flattened archive, without layers. With `path`, only that file. */
export async function exportImage<Result>(
  engine: Engine,
  image: string,
  take: (archive: Readable) => Promise<Result>,
  path?: string,
): Promise<Result> {
  const name = `assay-export-${crypto.randomUUID().slice(0, 8)}`;
  // The entry point is a dummy: the container is never started, but the engine requires a command.
  const settings = {
    name,
    Image: image,
    Entrypoint: ['none'],
    Labels: labelsOf(name, thisProcessAsOwner(), new Date()),
  };
  const container = await engine.ask(`create ${name}`, (docker) => docker.createContainer(settings));
  try {
    return await take(
      (await engine.ask(`export the image ${image}`, () =>
        path ? container.getArchive({ path }) : container.export(),
      )) as Readable,
    );
  } finally {
    await engine.ask(`remove ${name}`, () => container.remove({ v: true }));
  }
}
