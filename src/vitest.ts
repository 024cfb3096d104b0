/**
 * Adds `toBeLinearizable` to vitest's `expect`:
 *
 * ```ts
 * import 'assay/vitest';
 * import { casRegister } from 'assay/linearizability-checker';
 * import { expect, test } from 'vitest';
 *
 * test('a read finds the write before it', () => {
 *   const history = [
 *     { input: { f: 'write', value: 1 }, call: 0, return: 10 },
 *     { input: { f: 'read' }, output: 1, call: 20, return: 30 },
 *   ];
 *   expect(history).toBeLinearizable(casRegister());
 * });
 * ```
 */
import { expect } from 'vitest';
import { type CheckOptions, check, type Model, type Operation } from './checkers/linearizability-checker/index.js';

declare module 'vitest' {
  // The parameter must be there, because vitest declares it.
  // biome-ignore lint/suspicious/noExplicitAny: vitest's own declaration says any.
  interface Matchers<T = any> {
    /**
     * Passes if the operations are linearizable for the model. Fails if they are not, and also if the checker reached a
     * limit of `options` before it could decide.
     */
    toBeLinearizable<State, Input, Output>(model: Model<State, Input, Output>, options?: CheckOptions): void;
  }
}

expect.extend({
  toBeLinearizable(
    history: readonly Operation<unknown, unknown>[],
    model: Model<unknown, unknown, unknown>,
    options?: CheckOptions,
  ) {
    const { verdict, partitions } = check(model, history, options);
    // An undecided history fails `not.toBeLinearizable` as well.
    if (verdict === 'unknown') {
      return {
        pass: this.isNot === true,
        message: () => 'The checker reached its limit before it could decide whether the history is linearizable.',
      };
    }
    const lines = partitions.flatMap(({ violation }) =>
      (violation?.operations ?? []).map((index) => `  ${index}: ${JSON.stringify(history[index])}`),
    );
    return {
      pass: verdict === 'legal',
      message: () =>
        verdict === 'legal'
          ? `The history is linearizable for ${model.name}.`
          : `The history is not linearizable for ${model.name}. These operations contradict each other:\n${lines.join('\n')}`,
    };
  },
});
