import type { Model } from '../model.js';
import { setMonitor } from '../monitors/set.js';
import { NumberSet } from './number-set.js';
import type { Scalar, SetInput, SetOutput } from './operations.js';

/** One set for each key, empty at first, with add, remove, contains and a read of the whole set. */
export function set(): Model<NumberSet, SetInput, SetOutput> {
  // Values are numbered in the order of their first use, which keeps states small.
  const numbers = new Map<Scalar, number>();
  /**
   * Detects duplicates in the list that a read returned. For each value's number, it holds the serial number of the
   * latest list that contained the value.
   */
  const met: number[] = [];
  let lists = 0;
  const numberOf = (value: Scalar) => {
    let number = numbers.get(value);
    if (number === undefined) {
      number = numbers.size;
      numbers.set(value, number);
      met.push(0);
    }
    return number;
  };
  /** Whether the list has each member exactly once and nothing else. */
  const holds = (state: NumberSet, list: readonly Scalar[]) => {
    if (list.length !== state.size) return false;
    lists++;
    for (const value of list) {
      const number = numberOf(value);
      if (met[number] === lists || !state.has(number)) return false;
      met[number] = lists;
    }
    return true;
  };
  return {
    name: 'set',
    init: NumberSet.NONE,
    finite: true,
    step(state, input, output) {
      if (input.f === 'read') {
        if (output === undefined || output === null) return state;
        return Array.isArray(output) && holds(state, output) ? state : undefined;
      }
      const number = numberOf(input.value);
      const answer = output ?? undefined;
      switch (input.f) {
        case 'contains':
          return answer === undefined || answer === state.has(number) ? state : undefined;
        case 'add':
          return answer === undefined || answer === !state.has(number) ? state.with(number) : undefined;
        case 'remove':
          return answer === undefined || answer === state.has(number) ? state.without(number) : undefined;
      }
    },
    hash: (state) => state.hash,
    equals: (left, right) => left.equals(right),
    partition: (input) => input.key ?? '',
    readOnly: (input, output) => input.f === 'contains' || input.f === 'read' || output === false,
    blind: (input, output) => (input.f === 'add' || input.f === 'remove') && (output ?? undefined) === undefined,
    describe(input, output) {
      const call = input.f === 'read' ? 'read()' : `${input.f}(${JSON.stringify(input.value)})`;
      return (output ?? undefined) === undefined ? call : `${call} = ${JSON.stringify(output)}`;
    },
    describeState: (state) =>
      JSON.stringify([...numbers].filter(([, number]) => state.has(number)).map(([value]) => value)),
    monitor: setMonitor,
  };
}
