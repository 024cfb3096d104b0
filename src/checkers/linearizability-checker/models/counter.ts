import type { Model } from '../model.js';
import { counterMonitor } from '../monitors/counter.js';
import type { CounterInput, CounterOutput } from './operations.js';

/** One counter for each key, with add and read. Each holds `initial` at first. */
export function counter(initial = 0): Model<number, CounterInput, CounterOutput> {
  return {
    name: 'counter',
    init: initial,
    step(state, input, output) {
      const next = input.f === 'add' ? state + input.value : state;
      return output === undefined || output === null || output === next ? next : undefined;
    },
    hash: (state) => state,
    partition: (input) => input.key ?? '',
    readOnly: (input) => input.f === 'read' || input.value === 0,
    describe(input, output) {
      const call = input.f === 'add' ? `add(${input.value})` : 'read()';
      return (output ?? undefined) === undefined ? call : `${call} = ${output}`;
    },
    monitor: (history) => counterMonitor(history, initial),
  };
}
