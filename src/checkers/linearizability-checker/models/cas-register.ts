import type { Model } from '../model.js';
import type { Scalar } from './operations.js';

export type RegisterInput =
  | { readonly f: 'read'; readonly key?: string }
  | { readonly f: 'write'; readonly key?: string; readonly value: Scalar }
  /** Compare-and-set. With the output `false` it is an observation: the register did not hold `expected`. */
  | { readonly f: 'cas'; readonly key?: string; readonly expected: Scalar; readonly value: Scalar };

/** A read returns the value, a compare-and-set whether it took place. The output of a write is ignored. */
export type RegisterOutput = Scalar;

/** One register for each key, with read, write and compare-and-set. Each holds `initial` at first. */
export function casRegister(initial: Scalar = null): Model<Scalar, RegisterInput, RegisterOutput> {
  return {
    name: 'cas-register',
    init: initial,
    finite: true,
    step(state, input, output) {
      switch (input.f) {
        case 'read':
          return output === undefined || output === state ? state : undefined;
        case 'write':
          return input.value;
        case 'cas': {
          const matches = state === input.expected;
          if (output !== undefined && output !== matches) return undefined;
          return matches ? input.value : state;
        }
      }
    },
    hash: (state) => (typeof state === 'number' ? state : `${typeof state} ${state}`),
    partition: (input) => input.key ?? '',
    readOnly(input, output) {
      if (input.f === 'read') return true;
      return input.f === 'cas' && (output === false || input.expected === input.value);
    },
    blind: (input) => input.f === 'write',
    describe(input, output) {
      switch (input.f) {
        case 'read':
          return `read() = ${JSON.stringify(output)}`;
        case 'write':
          return `write(${JSON.stringify(input.value)})`;
        case 'cas':
          return `cas(${JSON.stringify(input.expected)}, ${JSON.stringify(input.value)}) = ${output ?? '?'}`;
      }
    },
    register: {
      valueOf: (state) => state,
      stateOf: (value) => value,
      action(input, output) {
        switch (input.f) {
          case 'read':
            return { kind: 'read', value: output as Scalar };
          case 'write':
            return { kind: 'write', value: input.value };
          case 'cas':
            return output === false
              ? { kind: 'not', value: input.expected }
              : { kind: 'cas', expected: input.expected, value: input.value };
        }
      },
    },
  };
}
