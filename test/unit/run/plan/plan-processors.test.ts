import { expect, it } from 'vitest';
import type { Abilities } from '../../../../src/core/contracts/system.js';
import { runOptionsSchema } from '../../../../src/results/store/run-record.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { planProcessors } from '../../../../src/run/plan/plan-processors.js';

const PAUSE = {
  fromUs: 0,
  untilUs: 1000,
  nemesis: 'stall',
  fault: { kind: 'pause', nodes: ['n1'], oneThread: true },
  at: { node: 'n1', function: 'save' },
};

it.each([
  ['was written by hand', {}, { processors: 2 }],
  ['Assay wrote for one processor', { holdsThreads: true }, {}],
])('a schedule with a paused thread that %s gets its processors', (_, more, planned) => {
  const options = runOptionsSchema.parse({ ...runOptions({ system: 'mine' }), schedule: { faults: [PAUSE] }, ...more });
  expect(planProcessors(options, [], {} as Abilities)).toEqual(planned);
});
