import type { Model } from '../model.js';
import { appendOnlyMonitor } from '../monitors/append-list.js';
import type { ListInput, ListOutput, Scalar } from './operations.js';

/** One list for each key, empty at first, with append and a read of the whole list. */
export function appendList(): Model<readonly Scalar[], ListInput, ListOutput> {
  return {
    name: 'append-list',
    init: [],
    step(state, input, output) {
      if (input.f === 'append') return [...state, input.value];
      if (output === undefined) return state;
      return output.length === state.length && output.every((value, index) => value === state[index])
        ? state
        : undefined;
    },
    partition: (input) => input.key ?? '',
    readOnly: (input) => input.f === 'read',
    describe: (input, output) =>
      input.f === 'append' ? `append(${JSON.stringify(input.value)})` : `read() = ${JSON.stringify(output)}`,
    monitor: appendOnlyMonitor,
  };
}
