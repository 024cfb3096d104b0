import type { Model } from '../model.js';
import { stackMonitor } from '../monitors/stack.js';
import { hashScalar } from './hash-scalar.js';
import type { Scalar, StackInput, StackOutput } from './operations.js';

/** One last-in-first-out stack for each key, empty at first. A pop from an empty stack changes nothing. */
export function stack(): Model<Stack, StackInput, StackOutput> {
  return {
    name: 'stack',
    init: EMPTY,
    step(state, input, output) {
      if (input.f === 'push') return push(state, input.value);
      if (output === null) return state.below === undefined ? state : undefined;
      if (state.below === undefined) return output === undefined ? state : undefined;
      return output === undefined || output === state.value ? state.below : undefined;
    },
    hash: (state) => state.hash,
    equals: equalStacks,
    partition: (input) => input.key ?? '',
    readOnly: (input, output) => input.f === 'pop' && output === null,
    describe: (input, output) =>
      input.f === 'push'
        ? `push(${JSON.stringify(input.value)})`
        : `pop() = ${output === null ? 'empty' : (JSON.stringify(output) ?? '?')}`,
    describeState: (state) => JSON.stringify(valuesOf(state)),
    monitor: stackMonitor,
    answersKept: true,
  };
}

/** The top value and the stack below it, which several stacks may share. */
interface Stack {
  readonly value: Scalar;
  /** `undefined` only for the empty stack. */
  readonly below: Stack | undefined;
  readonly size: number;
  readonly hash: number;
}

const EMPTY: Stack = { value: null, below: undefined, size: 0, hash: 0 };

function push(below: Stack, value: Scalar): Stack {
  return { value, below, size: below.size + 1, hash: (Math.imul(below.hash, 0x2c1b_3c6d) + hashScalar(value)) | 0 };
}

/** From the bottom to the top. */
function valuesOf(state: Stack): Scalar[] {
  const values: Scalar[] = [];
  for (let each = state; each.below !== undefined; each = each.below) values.push(each.value);
  return values.reverse();
}

function equalStacks(left: Stack, right: Stack): boolean {
  if (left.size !== right.size) return false;
  let [one, other]: (Stack | undefined)[] = [left, right];
  while (one !== other && one !== undefined && other !== undefined) {
    if (one.value !== other.value) return false;
    one = one.below;
    other = other.below;
  }
  return true;
}
