import type { Model } from '../model.js';
import { mutexMonitor } from '../monitors/mutex.js';
import type { MutexInput, MutexOutput } from './operations.js';

/** One mutex for each key, free at first. Any client may release it. The state is whether it is held. */
export function mutex(): Model<boolean, MutexInput, MutexOutput> {
  return {
    name: 'mutex',
    init: false,
    finite: true,
    step(held, { f }, output) {
      const possible = held === (f === 'release');
      if (output === false) return possible ? undefined : held;
      return possible ? !held : undefined;
    },
    hash: (held) => Number(held),
    partition: (input) => input.key ?? '',
    readOnly: (_, output) => output === false,
    describe: ({ f }, output) => (output === false ? `${f}() refused` : `${f}()`),
    describeState: (held) => (held ? 'held' : 'free'),
    monitor: mutexMonitor,
    register: {
      valueOf: (held) => held,
      stateOf: (value) => value === true,
      action({ f }, output) {
        const expected = f === 'release';
        return output === false ? { kind: 'not', value: expected } : { kind: 'cas', expected, value: !expected };
      },
    },
  };
}
