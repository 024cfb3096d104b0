import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import { nodeIds } from '../../../src/core/kernel/ids.js';
import { readKnownFailures } from '../../../src/results/store/known-failures.js';
import { findingsOf } from '../../../src/results/verdict/findings.js';
import { matches } from '../../../src/results/verdict/matching.js';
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

describe('a leader that calls its cluster unhealthy until Assay gives up', () => {
  const { failures: accepted } = readKnownFailures('.github/etcd-known-failures.json');

  /** Like etcd, the system has no time limits for a change, for catching up or for the end of a run. */
  function refusing(refused: string, marks: object, { status = raft.status, times = Infinity } = {}) {
    let left = times;
    return runWith('membership:change=remove,rounds=1,interval=10ms,duration=500ms', {
      status,
      membershipChangeMs: () => undefined,
      catchUpMs: () => undefined,
      atRestMs: () => undefined,
      changeMembership: async (...given) =>
        given[2].change === refused && left-- > 0
          ? { confirmed: false, ...marks, detail: 'unhealthy cluster' }
          : raft.changeMembership(...given),
    });
  }

  it.each([
    ['remove', { needsOnlyQuorum: true }],
    ['add', { needsHealthyMembers: true }],
  ])('has a violation that the nightly job accepts, if it refuses to %s a node', async (refused, marks) => {
    const { record } = await refusing(refused, marks);
    const findings = findingsOf(record.checks);
    expect(findings).toMatchObject([{ checker: 'membership', anomaly: { kind: 'refused-while-healthy' } }]);
    expect(record.narrative[0]).toMatch(
      new RegExp(`kept refusing to ${refused} n., although all members were healthy`),
    );
    expect(findings.every((each) => accepted.some((entry) => matches(entry, each, 'exact')))).toBe(true);
  });

  const reporting = (more: object): System['status'] => {
    return async (...given) => {
      const status = await raft.status(...given);
      return status.role === 'leader' ? status : { ...status, ...more };
    };
  };

  it.each([
    ['may have another reason, unless the adapter marks the refusal', {}, {}],
    ['is right if its followers know no leader', undefined, { status: reporting({ leader: undefined }) }],
    ['is right if its followers lag', undefined, { status: reporting({ commitIndex: 1 }) }],
  ])('%s', async (_, marks: object = { needsHealthyMembers: true }, how) => {
    const { check, faults } = await refusing('add', marks, how);
    expect(faults.at(-1)?.probe.confirmed).toBe(false);
    expect(check('membership')).toBeUndefined();
  });

  it('may take 40 s to trust its members', async () => {
    const { record } = await refusing('add', { needsHealthyMembers: true }, { times: 500 });
    expect(record.durationUs).toBeGreaterThan(35e6);
    expect(findingsOf(record.checks)).toEqual([]);
  });
});
