import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import { nodeIds } from '../../../src/core/kernel/ids.js';
import { raft, runWith } from './operators.setup.js';

describe('a leader that adds no member while a node is down', () => {
  const STEPS =
    'membership:change=remove,after=calm,interval=10ms,duration=2s,kill:target=one,after=fault,until=end,interval=10ms,duration=10ms';

  it.each([
    ['is wrong if a quorum would remain', 5, true, '', ['change-refused']],
    ['may have that policy', 5, false, '', []],
    ['is right if the new member would be needed for a quorum', 4, true, '', []],
    ['is excused by a bad network', 5, true, ',packet:kind=delay,delay=5ms,after=fault,until=end,interval=10ms', []],
  ] as const)('%s', async (_, nodes, needsOnlyQuorum, further, expected) => {
    const changeMembership: System['changeMembership'] = async (requests, leader, change, address) => {
      const all = nodeIds(nodes);
      const statuses = await Promise.all(all.map((node) => raft.status(requests, node, all, address)));
      if (statuses.some(({ up }) => !up)) return { confirmed: false, needsOnlyQuorum, detail: 'unhealthy' };
      return raft.changeMembership(requests, leader, change, address);
    };
    const { check, faults } = await runWith(STEPS + further, { changeMembership }, nodes);
    expect(faults.some(({ probe }) => probe.refusals)).toBe(needsOnlyQuorum);
    expect(faults.every(({ probe }) => probe.confirmed)).toBe(true);
    expect(check('membership')?.anomalies.map(({ kind }) => kind)).toEqual(expected);
  });
});
