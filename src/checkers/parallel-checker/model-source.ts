import type { Model } from '../linearizability-checker/index.js';
import * as checker from '../linearizability-checker/index.js';
import { importModule } from './import-module.js';

/**
 * Tells a worker how to construct the model. The model itself cannot be sent, because functions cannot be serialized.
 */
export interface ModelSource {
  /**
   * A module's URL, absolute path or package name. Its code then runs only in workers. Default:
   * `assay/linearizability-checker`.
   */
  readonly module?: string | URL;
  /** Name of the exported function that constructs the model. */
  readonly factory: string;
  /** The function's arguments. They must be values that a structured clone can copy. */
  readonly arguments?: readonly unknown[];
}

/** A model whose types do not matter. */
export type AnyModel = Model<unknown, unknown, unknown>;

/** Models that can be reconstructed from their name and their initial state. */
const BUILT_IN: Readonly<Record<string, (init: unknown) => ModelSource>> = {
  'append-list': () => ({ factory: 'appendList' }),
  bank: (initial) => ({ factory: 'bank', arguments: [initial] }),
  'cas-register': (initial) => ({ factory: 'casRegister', arguments: [initial] }),
  counter: (initial) => ({ factory: 'counter', arguments: [initial] }),
  'fifo-queue': () => ({ factory: 'fifoQueue' }),
  'key-value': (initial) => ({ factory: 'keyValue', arguments: [{ initial }] }),
  mutex: () => ({ factory: 'mutex' }),
  set: () => ({ factory: 'set' }),
  stack: () => ({ factory: 'stack' }),
  'unordered-queue': () => ({ factory: 'unorderedQueue' }),
};

/**
 * The source from which a worker can reconstruct a model of this package.
 *
 * @throws TypeError if the model is not from this package, or has options that cannot be derived from its name
 */
export function builtInSource<State, Input, Output>(model: Model<State, Input, Output>): ModelSource {
  const source = knownSource(model);
  if (source) return source;
  throw new TypeError(
    `workers cannot build the model "${model.name}" without its source, for example ` +
      `{ source: { module: new URL('./my-model.js', import.meta.url), factory: 'myModel' } }`,
  );
}

/** Whether {@link builtInSource} knows the model. */
export function isBuiltIn<State, Input, Output>(model: Model<State, Input, Output>): boolean {
  return knownSource(model) !== undefined;
}

function knownSource<State, Input, Output>(model: Model<State, Input, Output>): ModelSource | undefined {
  const source = Object.hasOwn(BUILT_IN, model.name) ? BUILT_IN[model.name]?.(model.init) : undefined;
  // Compares the code of `step` too, because a user's model may have the same name as a built-in one.
  return source && String(builtIn(source).step) === String(model.step) ? source : undefined;
}

/** @throws TypeError if there is no such function */
export async function modelFrom(source: ModelSource): Promise<AnyModel> {
  if (source.module === undefined) return builtIn(source);
  const exported = await importModule(String(source.module));
  return made(source, exported[source.factory]);
}

function builtIn(source: ModelSource): AnyModel {
  return made(source, (checker as Readonly<Record<string, unknown>>)[source.factory]);
}

function made({ module, factory, arguments: given = [] }: ModelSource, make: unknown): AnyModel {
  if (typeof make !== 'function') {
    throw new TypeError(`${module ?? 'assay/linearizability-checker'} exports no function "${factory}"`);
  }
  return make(...given) as AnyModel;
}
