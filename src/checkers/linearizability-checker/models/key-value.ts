import type { Model } from '../model.js';
import { growingStringsMonitor } from '../monitors/growing-strings.js';
import type { RegisterAction } from '../register/register-view.js';
import type { KeyValueInput, KeyValueOutput, Scalar } from './operations.js';

/** A key-value store. Each key holds `initial` at first; `null` means that the key is missing. */
export function keyValue({
  initial = null,
}: {
  readonly initial?: Scalar;
} = {}): Model<Scalar, KeyValueInput, KeyValueOutput> {
  return {
    name: 'key-value',
    init: initial,
    step(state, input, output) {
      switch (input.f) {
        case 'get':
          return output === undefined || output === state ? state : undefined;
        case 'put':
          return input.value;
        case 'append':
          return (state === null ? '' : String(state)) + input.value;
        case 'cas': {
          const matches = state === input.expected;
          if (output !== undefined && output !== matches) return undefined;
          return matches ? input.value : state;
        }
        case 'delete':
          return typeof output === 'boolean' && output !== (state !== null) ? undefined : null;
      }
    },
    hash: hashOf,
    equals: (left, right) => left === right,
    partition: (input) => input.key,
    readOnly(input, output) {
      switch (input.f) {
        case 'get':
          return true;
        case 'cas':
          return output === false || input.expected === input.value;
        case 'delete':
          return output === false;
        default:
          return false;
      }
    },
    blind: (input, output) => input.f === 'put' || (input.f === 'delete' && typeof output !== 'boolean'),
    describe,
    monitor: (history) => growingStringsMonitor(history, initial),
    register: { valueOf: (state) => state, stateOf: (value) => value, action },
  };
}

/**
 * The operation on a register that has the same effect. Undefined if there is none: for an append, and for a delete that
 * reports that the key existed.
 */
function action(input: KeyValueInput, output: KeyValueOutput | undefined): RegisterAction | undefined {
  switch (input.f) {
    case 'get':
      return { kind: 'read', value: output as Scalar };
    case 'put':
      return { kind: 'write', value: input.value };
    case 'cas':
      return output === false
        ? { kind: 'not', value: input.expected }
        : { kind: 'cas', expected: input.expected, value: input.value };
    case 'delete':
      if (output === true) return undefined;
      return { kind: output === false ? 'read' : 'write', value: null };
    case 'append':
      return undefined;
  }
}

/** Hashes a long string by its length and its end, because appends make strings differ at their ends first. */
function hashOf(state: Scalar): string | number {
  if (typeof state === 'number') return state;
  if (typeof state !== 'string') return String(state);
  return state.length <= 64 ? `"${state}` : `${state.length}"${state.slice(-48)}`;
}

function describe(input: KeyValueInput, output: KeyValueOutput | undefined): string {
  const answer = output === undefined ? '?' : JSON.stringify(output);
  const key = JSON.stringify(input.key);
  switch (input.f) {
    case 'get':
      return `get(${key}) = ${answer}`;
    case 'put':
    case 'append':
      return `${input.f}(${key}, ${JSON.stringify(input.value)})`;
    case 'cas':
      return `cas(${key}, ${JSON.stringify(input.expected)}, ${JSON.stringify(input.value)}) = ${answer}`;
    case 'delete':
      return output === null ? `delete(${key})` : `delete(${key}) = ${answer}`;
  }
}
