import { describe, expect, it } from 'vitest';
import { reportedStatusChecker } from '../../../../../src/checkers/nodes/status/reported-status.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { FaultEvent, NodeStatus, RunEvent } from '../../../../../src/core/history/events.js';

const at = (seconds: number) => seconds * 1_000_000;

const status = (seconds: number, node: string, more: Partial<NodeStatus>): RunEvent => ({
  kind: 'status',
  timeUs: at(seconds),
  node,
  status: { up: true, ...more },
});

function fault(seconds: number, phase: 'inject' | 'heal', kind: 'kill' | 'byzantine', id = 1): FaultEvent {
  const fault = kind === 'kill' ? { kind, nodes: ['n1'] } : { kind, nodes: ['n1'], behaviour: 'silent', against: [] };
  const probe = { confirmed: true, detail: '' };
  return { kind: 'fault', timeUs: at(seconds), id, nemesis: 'kill', phase, fault: fault as never, probe };
}

/** The kinds of violations in these events. */
function violations(...events: readonly RunEvent[]): string[] {
  const checker = reportedStatusChecker();
  for (const event of events) checker.observe(event);
  const result = checker.conclude(1000) as Awaited<ReturnType<typeof checker.conclude>>;
  expect(result.verdict).toBe(result.anomalies.length === 0 ? 'valid' : 'invalid');
  return result.anomalies.map(({ kind }) => kind);
}

const killed = [fault(5, 'inject', 'kill'), fault(6, 'heal', 'kill')];

describe('reportedStatusChecker', () => {
  it('dates a fall by its first report, and does not give that time to the restart', async () => {
    const checker = reportedStatusChecker();
    const after = [7, 8].map((seconds) => status(seconds, 'n1', { term: 1, role: 'follower' }));
    for (const event of [status(1, 'n1', { term: 2, role: 'leader' }), ...killed, ...after]) checker.observe(event);
    expect((await checker.conclude(1000)).anomalies).toMatchObject([
      { title: 'n1 went back from term 2 to 1 at 7.000 s, after a restart', fromUs: at(7) },
    ]);
  });

  it('allows for a removal from its request on, also if the run ends before it is confirmed', async () => {
    const fall = [status(1, 'n1', { commitIndex: 9 }), status(3, 'n1', { commitIndex: 0 })];
    const removal = (began: number): FaultEvent => ({
      ...fault(4, 'inject', 'kill'),
      beganUs: at(began),
      fault: { kind: 'remove-member', nodes: ['n1'], wipe: true },
    });
    expect(violations(...fall, removal(2))).toEqual([]);
    expect(violations(...fall, removal(3.5))).toEqual(['commit-index-fell']);

    const cutOff = async (node: string) => {
      const changes = { firstUs: at(2), fewestVoters: 2, wipes: [{ node, timeUs: at(2) }] };
      const checker = reportedStatusChecker(undefined, 'current', () => changes);
      for (const event of fall) checker.observe(event);
      return (await checker.conclude(1000)).verdict;
    };
    expect([await cutOff('n1'), await cutOff('n2')]).toEqual(['valid', 'invalid']);
  });

  it('finds a term that falls, with and without a restart', () => {
    const before = [status(1, 'n1', { term: 5 }), status(3, 'n1', { term: 5 })];
    const twice = (term: number) => [status(7, 'n1', { term }), status(7.3, 'n1', { term })];
    expect(violations(...before, ...twice(4))).toEqual(['term-fell']);
    expect(violations(...before, ...killed, ...twice(0))).toEqual(['term-fell']);
    expect(violations(...before, ...killed, ...twice(5))).toEqual([]);
  });

  it('excuses the loss of a term that was too new to be stored, but not of the terms before it', () => {
    const returnsIn = (term: number, earlier: RunEvent) =>
      violations(
        earlier,
        status(4.9, 'n1', { term: 16 }),
        ...killed,
        ...[7, 8].map((second) => status(second, 'n1', { term })),
      );
    expect(returnsIn(15, status(1, 'n1', { term: 15 }))).toEqual([]);
    expect(returnsIn(1, status(1, 'n1', { term: 15 }))).toEqual(['term-fell']);
    expect(returnsIn(1, status(4.8, 'n1', { term: 15 }))).toEqual([]);
    expect(returnsIn(1, status(4.8, 'n1', { term: 15, role: 'leader' }))).toEqual(['term-fell']);
  });

  it('waits for a second report of a lower term: a server may not have read its disk before the first', () => {
    const before = [status(1, 'n1', { term: 5 }), status(3, 'n1', { term: 5 })];
    expect(violations(...before, ...killed, status(7, 'n1', { term: 0 }), status(7.3, 'n1', { term: 6 }))).toEqual([]);
  });

  it('does not check the term of the last applied entry, which etcd reports', () => {
    const checker = reportedStatusChecker(undefined, 'applied');
    const leads = [1, 2, 3, 4].flatMap((second) =>
      ['n1', 'n2'].map((node) => status(second, node, { role: 'leader', term: 6 })),
    );
    for (const event of [...leads, status(5, 'n3', { term: 7 })]) checker.observe(event);
    const summary = expect.not.stringContaining('both claimed');
    expect(checker.conclude(1000)).toMatchObject({ verdict: 'valid', summary });
  });

  it('allows a restarted node to forget a term that may not have reached its disk, unless it led in it', () => {
    const after = [...killed, status(7, 'n1', { term: 4 }), status(7.3, 'n1', { term: 4 })];
    expect(violations(status(4.9, 'n1', { term: 5, role: 'candidate' }), ...after)).toEqual([]);
    expect(violations(status(4.9, 'n1', { term: 5, role: 'leader' }), ...after)).toEqual(['term-fell']);
  });

  it.for<FaultEvent['fault']>([
    { kind: 'disk-slow', nodes: ['n1'], byMs: 500 },
    { kind: 'pause', nodes: ['n1'] },
  ])('allows a restarted node to forget a term whose write a fault delayed: $kind', (delay) => {
    const event = (seconds: number, phase: 'inject' | 'heal') => ({
      ...fault(seconds, phase, 'kill', 2),
      beganUs: 0,
      fault: delay,
    });
    const before = [status(1, 'n1', { term: 5 }), status(3, 'n1', { term: 5 })];
    const after = [status(7, 'n1', { term: 4 }), status(7.3, 'n1', { term: 4 })];
    expect(violations(...before, ...killed, ...after, event(8, 'inject'))).toEqual([]);
    expect(violations(event(0, 'inject'), ...before, ...after)).toEqual(['term-fell']);
    expect(violations(event(0, 'inject'), event(1, 'heal'), ...before, ...killed, ...after)).toEqual(['term-fell']);
  });

  it('finds a commit index that falls within one process, and allows it after a restart', () => {
    const before = status(1, 'n1', { commitIndex: 9 });
    expect(violations(before, status(2, 'n1', { commitIndex: 8 }))).toEqual(['commit-index-fell']);
    expect(violations(before, ...killed, status(7, 'n1', { commitIndex: 0 }))).toEqual([]);
  });

  it('accepts a last report of a killed process that arrives late', () => {
    const late = status(5.5, 'n1', { commitIndex: 9 });
    expect(
      violations(fault(5, 'inject', 'kill'), late, fault(6, 'heal', 'kill'), status(7, 'n1', { commitIndex: 0 })),
    ).toEqual([]);
  });

  it('finds two leaders of one term, at whatever times they led', () => {
    const leads = (node: string, term: number, from: number, to: number) =>
      [from, to].map((second) => status(second, node, { role: 'leader', term }));
    const other = status(12, 'n3', { term: 3 });
    expect(violations(...leads('n1', 2, 1, 3.5), ...leads('n2', 2, 8, 10.5), other)).toEqual(['two-leaders']);
    expect(violations(...leads('n1', 2, 1, 3.5), ...leads('n2', 3, 2, 4.5))).toEqual([]);
    // A deposed leader may briefly report its old role together with its successor's term.
    expect(violations(...leads('n1', 2, 1, 1.5), ...leads('n2', 2, 1, 4.5), other)).toEqual([]);
  });

  it('only mentions how long two nodes led at the same time if the system has no terms', () => {
    const both = [0, 1, 2, 3].flatMap((second) => ['n1', 'n2'].map((node) => status(second, node, { role: 'leader' })));
    const checker = reportedStatusChecker();
    for (const event of both) checker.observe(event);
    expect(checker.conclude(1000)).toMatchObject({
      verdict: 'valid',
      caveat: 'warning',
      summary:
        'n1 and n2 both claimed to be leader for 3.00 s, and the nodes report no terms that would show which claim is newer.',
      facts: { mostLeadersAtOnce: 2, leadersAtOnceMs: 3000 },
    });
    // A term that never changes is ignored, because a system without terms may report a constant.
    expect(
      violations(...both.map((event) => ({ ...event, status: { up: true, role: 'leader', term: 1 } }) as RunEvent)),
    ).toEqual([]);
  });

  it('mentions three nodes that led at the same time, even if two of them did so for longer', () => {
    const checker = reportedStatusChecker();
    const leads: Readonly<Record<string, readonly [from: number, to: number]>> = { n1: [0, 9], n2: [2, 9], n3: [4, 7] };
    for (let second = 0; second <= 9; second++) {
      for (const [node, [from, to]] of Object.entries(leads)) {
        checker.observe(status(second, node, { role: second >= from && second <= to ? 'leader' : 'follower' }));
      }
    }
    expect(checker.conclude(1000)).toMatchObject({
      summary:
        'n1, n2 and n3 all claimed to be leader for 3.00 s, and the nodes report no terms that would show which claim is newer.',
      facts: { mostLeadersAtOnce: 3, leadersAtOnceMs: 7000 },
    });
  });

  it('allows the fall of a restart also if the first report after it has no commit index', () => {
    const after = [status(7, 'n1', {}), status(8, 'n1', { commitIndex: 0 })];
    expect(violations(status(1, 'n1', { commitIndex: 9 }), ...killed, ...after)).toEqual([]);
  });

  it('finds a commit index that falls soon after a restart', () => {
    const reports = (from: number, ...indexes: number[]) =>
      indexes.map((commitIndex, poll) => status(from + poll / 4, 'n1', { term: 3, commitIndex }));
    expect(violations(...reports(1, 80, 90), ...killed, ...reports(7, 0, 95, 2))).toEqual(['commit-index-fell']);
  });

  it('claims only what the reports show', () => {
    const said = (...events: RunEvent[]) => {
      const checker = reportedStatusChecker();
      for (const event of events) checker.observe(event);
      const { caveat = 'tick', summary } = checker.conclude(0) as CheckResult;
      return `${caveat}: ${summary.replace("By the nodes' own reports, ", '')}`;
    };
    const twice = (more: Partial<NodeStatus>) => [status(1, 'n1', more), status(2, 'n1', more)];
    const nothing = 'not-judged: Not checked: the nodes report no terms and no rising commit index.';
    expect(said(...twice({ role: 'leader' }))).toBe(nothing);
    expect(said(...twice({ commitIndex: 0 }))).toBe(nothing);
    expect(said(...twice({ term: 1 }))).toBe('tick: no term decreased. They report no rising commit index to check.');
    const rises = [status(1, 'n1', { commitIndex: 1 }), status(2, 'n1', { commitIndex: 2 })];
    expect(said(...rises)).toBe('tick: no commit index decreased. They report no terms to check.');
    expect(said(...rises, ...killed, status(7, 'n1', { commitIndex: 0 }))).toContain('except as a restart allows');
    const leads = twice({ term: 1, role: 'leader' });
    expect(said(...leads)).toContain('no term had two leaders');
    expect(said(...leads, status(3, 'n2', { term: 1, role: 'leader' }))).not.toContain('no term had two leaders');
  });

  it('ignores the reports of a traitor, unless they are known to be older than its lies', () => {
    const falls = [5, 5, 1, 1].map((term, index) => status(index / 2, 'n1', { term }));
    expect(violations(...falls)).toEqual(['term-fell']);
    expect(violations(...falls, fault(3, 'inject', 'byzantine'))).toEqual([]);
    expect(violations(...falls, { ...fault(3, 'inject', 'byzantine'), beganUs: at(2) })).toEqual(['term-fell']);
    expect(violations(fault(0, 'inject', 'byzantine'), ...falls)).toEqual([]);
  });
});
