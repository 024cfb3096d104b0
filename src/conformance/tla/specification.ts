import { AssayError } from '../../core/kernel/errors.js';
import { type Bridge, NotLoaded } from './bridge.js';
import { loadError } from './load-error.js';
import type { GeneratedModel } from './model.js';
import type { ModelDescription } from './requests.js';
import { TlcOutput } from './tlc-output.js';

/** A hunt varies the number of nodes, and each number is a model. */
const MOST_LOADED = 8;

/** A model that TLC has loaded, with what it printed then. */
type Loaded = ModelDescription & { readonly output: TlcOutput };

const loaded = new WeakMap<Bridge, Map<string, Loaded>>();

/**
 * Has TLC load a model, unless it still has it.
 *
 * @throws AssayError `bad-file` with TLC's place and message, or if the constants break an assumption
 */
export async function load(bridge: Bridge, model: GeneratedModel): Promise<Loaded> {
  const models = loaded.get(bridge) ?? new Map<string, Loaded>();
  loaded.set(bridge, models);
  const description = models.get(model.name) ?? (await describe(bridge, model));
  models.set(model.name, description);
  const [oldest = ''] = models.keys();
  if (models.size > MOST_LOADED && models.delete(oldest)) await bridge.ask('unload', { module: oldest });
  if (description.falseAssumption === undefined) return description;
  const problem = `the assumption ${model.sources.quote(description.falseAssumption)} is false`;
  throw new AssayError('bad-file', problem, 'Set the constants to values that satisfy the assumption.');
}

async function describe(bridge: Bridge, model: GeneratedModel): Promise<Loaded> {
  const output = new TlcOutput();
  const folders = model.writeTo(bridge.folder, bridge.installation.libraries);
  try {
    return { ...(await bridge.ask('load', { module: model.name, folders }, output)), output };
  } catch (error) {
    throw error instanceof NotLoaded ? loadError(model, output, error.message) : error;
  }
}
