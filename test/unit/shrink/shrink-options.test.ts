import { expect, it } from 'vitest';
import { runOptions } from '../../../src/run/defaults.js';
import { shrink } from '../../../src/shrink/shrink-options.js';

it('drops needless options that follow a needed one, and keeps those of the user', async () => {
  const found = runOptions({
    system: 'raft',
    systemOptions: { reads: 'lease', preVote: false, mutant: 'm', retries: false },
  });
  const smallest = await shrink(
    { options: found },
    {
      attempt: async (options) => (options.systemOptions.reads === 'lease' ? { options } : undefined),
      keptOptions: ['mutant'],
      leastNodes: 1,
      mayContinue: () => true,
    },
  );
  expect(smallest.options.systemOptions).toEqual({ reads: 'lease', mutant: 'm' });
});
