import { describe, expect, it } from 'vitest';
import type { RunEvent } from '../../../../../src/core/history/events.js';
import type { ReportedMembers } from '../../../../../src/core/history/reported-members.js';
import { fault, judged, killed, markAfter, status } from './reports.js';

const ALL = { voters: ['n1', 'n2', 'n3'], sinceIndex: 1, asOfIndex: 50 };
const ABANDONED = { voters: ['n1', 'n2'], oldVoters: ALL.voters, sinceIndex: 20, asOfIndex: 41 };

function twice(seconds: number, node: string, members: ReportedMembers): RunEvent[] {
  return [seconds, seconds + 0.25].map((each) => status(each, node, { term: 1, members }));
}

const LEADER = twice(1, 'n1', ALL);
const FOLLOWER = twice(2, 'n2', ABANDONED);

describe('the members that the nodes report', () => {
  it('are a violation if a follower keeps an abandoned change, although no two reports have the same index', () => {
    const [anomaly] = judged([LEADER, FOLLOWER]).conclude().anomalies;
    expect(anomaly).toMatchObject({ kind: 'members-differ', title: 'n1 and n2 had different members at index 20' });
    expect(anomaly?.story[1]).toContain(
      'n2 had the voters {n1, n2} and the old voters {n1, n2, n3} from index 20 to 41',
    );
  });

  it('agree in any order, and whichever snapshot brought them', () => {
    const same = twice(2, 'n2', { voters: ['n3', 'n1', 'n2'], learners: [], sinceIndex: 30, asOfIndex: 60 });
    expect(judged([LEADER, same]).conclude().summary).toContain('The nodes agreed on the members.');
  });

  it.each<[string, RunEvent[][]]>([
    ['a change is not committed', [twice(2, 'n2', { ...ABANDONED, asOfIndex: 19 })]],
    ['one node is further', [twice(2, 'n2', { ...ABANDONED, sinceIndex: 51, asOfIndex: 52 })]],
    ['only one report says so', [FOLLOWER.slice(1)]],
    ['the process soon corrects itself', [FOLLOWER, twice(3, 'n2', ALL)]],
    ['the node is stalled', [FOLLOWER, fault(2.2, 3, { kind: 'pause', nodes: ['n2'] })]],
    ['the node is removed', [FOLLOWER, fault(1.5, 3, { kind: 'remove-member', nodes: ['n2'], wipe: true })]],
    ['a new node has no voters', [twice(2, 'n2', { voters: [], asOfIndex: 3 })]],
  ])('may differ if %s', (_, events) => {
    expect(markAfter([LEADER, ...events])).toBe('valid');
  });

  it('stay a violation after a restart or a late correction, and in a long run', () => {
    expect(markAfter([LEADER, FOLLOWER, killed(2.5, 'n2'), twice(4, 'n2', ALL)])).toBe('members-differ');
    const later = Array.from({ length: 1100 }, (_, step) => twice(9 + step, 'n2', { ...ALL, sinceIndex: step }));
    expect(markAfter([LEADER, FOLLOWER, ...later])).toBe('members-differ');
  });

  it('stay a violation if the node is removed later', () => {
    const removed = fault(10, 20, { kind: 'remove-member', nodes: ['n2'], wipe: true });
    expect(markAfter([LEADER, FOLLOWER, removed, twice(11, 'n2', ABANDONED)])).toBe('members-differ');
  });

  it('are compared only at the same index without `sinceIndex`', () => {
    const first = twice(1, 'n1', { voters: [1, 2], learners: [3], asOfIndex: 7 });
    expect(markAfter([first, twice(1, 'n2', { voters: [1, 2], asOfIndex: 7 })])).toBe('members-differ');
    expect(markAfter([first, twice(1, 'n2', { voters: [1, 2], asOfIndex: 8 })])).toBe('valid');
  });

  it.each([[3], [null], [['n1']], [{ voters: ['n1'], index: 5 }]])('are ignored in the shape %j', (members) => {
    const { verdict, summary } = judged([twice(1, 'n2', members as never)]).conclude();
    expect([verdict, summary]).toEqual(['valid', expect.not.stringContaining('members')]);
  });
});
