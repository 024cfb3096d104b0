import { imageOf } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { architectureNamed } from '../architecture.js';
import type { ClusterOptions } from '../cluster.js';
import { optionSetsOf } from '../upgrades.js';
import { adviceOnPlatform, platformOfImage } from './containers/image-platform.js';
import type { Engine } from './engine/engine.js';
import { traitsOfEngine } from './engine/traits.js';
import { serverTraitsOf } from './server.js';

/** A server's image for the other architecture. It is tried all the same, because the engine may have an emulator. */
export class OtherArchImage {
  private constructor(
    readonly note: string,
    private readonly wayOut: string,
  ) {}

  static async find(engine: Engine, options: ClusterOptions, tagOf: (id: NodeId) => string) {
    const { platform } = await traitsOfEngine(engine);
    for (const [tag, id] of new Map(options.nodes.map((id) => [tagOf(id), id]))) {
      const its = await platformOfImage(engine, tag);
      if (its === platform || !architectureNamed(its.replace('linux/', ''))) continue;
      return new OtherArchImage(
        `the image ${tag} is for ${its}, so this engine on ${platform} can run it only in an emulator`,
        adviceOnPlatform(imageOf(serverTraitsOf(options.system, id), optionSetsOf(options)), tag, platform),
      );
    }
    return undefined;
  }

  /** Names the image as the likely cause if the cluster did not come up. Returns any other error unchanged. */
  explain(error: unknown): unknown {
    if (!(error instanceof AssayError && error.code === 'not-ready')) return error;
    return new AssayError(error.code, `${error.message}\nNote that ${this.note}`, this.wayOut, { cause: error });
  }
}
