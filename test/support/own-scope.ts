import { afterAll, expect } from 'vitest';
import { removeLeftovers } from '../../src/backends/docker/containers/leftovers.js';
import { Engine, findEngine } from '../../src/backends/docker/engine/engine.js';
import { listOwn } from './docker.js';

// Each file has a label of its own on the containers and networks that it and its programs make, and must leave none.
process.env.ASSAY_SCOPE = expect.getState().testPath;

const engine = await findEngine();
if (engine instanceof Engine) {
  // Those of a run of this file that was killed.
  await removeLeftovers(engine);
  afterAll(async () => expect(await listOwn(engine.docker)).toEqual([]));
}
