import { expect, it } from 'vitest';
import { GroupWire } from '../../../../src/run/context/trackers/cluster-view.js';

it.each([
  ['one log', [undefined, undefined], [1, 2], false],
  ['two groups', ['a', 'b', 'a'], [1, 1, 2], false],
  ['an instance for each slot', ['1', '2'], [1, 2], true],
  ['an instance for each value', [1, 2], [0, 0], true],
])('the steps can tell whether a server with %s has epochs for each slot', (_, instances, slots, wanted) => {
  const wire = new GroupWire('paxos');
  for (const [at, instance] of instances.entries()) {
    const facts = { instance, epoch: 1, proposed: { slot: slots[at], values: [7] } };
    wire.note({ type: 'Accept', facts });
  }
  expect(wire.hasEpochsPerSlot).toBe(wanted);
});
