import { describe, expect, it } from 'vitest';
import type { Fault } from '../../../../../src/core/ports/faults.js';
import { fault, judged, killed, markAfter, status } from './reports.js';

const log = (seconds: number, node: string, commitIndex: number, lastIndex: number) =>
  status(seconds, node, { role: 'follower', leader: 'n1', commitIndex, lastIndex });

const RETURN = [log(1, 'n2', 216, 216), ...killed(2, 'n2'), log(3, 'n2', 0, 121)];

/** n3 is behind, by a status that it was asked for after the commit. */
const BEHIND = [log(1.5, 'n3', 100, 100), log(3.5, 'n3', 100, 100)];

describe('a node that returns with less', () => {
  it('gets a warning that a hunt can follow up, also once the leader has repaired it', () => {
    const judge = judged([RETURN, log(4, 'n2', 216, 216)]);
    expect(judge.conclude()).toMatchObject({
      verdict: 'valid',
      summary: expect.stringContaining(
        'n2 had reported the commit index 216, and restarted with a log that ended at index 121',
      ),
      suspect: { node: 'n2', timeUs: 3e6, lacksEntries: true },
    });
    expect(judge.returnedWithLess()).toEqual(['n2']);
  });

  it('is a violation if a quorum lacks the entry', () => {
    expect(judged([RETURN, BEHIND]).conclude().anomalies).toMatchObject([
      { kind: 'committed-entries-lost', nodes: ['n2', 'n3'] },
    ]);
    expect(markAfter([RETURN], { nodes: ['n1'], quorum: 1 })).toBe('committed-entries-lost');
    expect(markAfter([RETURN, BEHIND], { nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], quorum: 3 })).toBe('warning');
  });

  it('is no violation if the nodes that lack the entry cannot serve alone', () => {
    // Only n1 may have a vote.
    expect(markAfter([RETURN, BEHIND], { quorum: 3 })).toBe('warning');
    // Two of four nodes may commit, if three must elect.
    expect(markAfter([RETURN, BEHIND], { nodes: ['n1', 'n2', 'n3', 'n4'], quorum: 3 })).toBe('warning');
  });

  it('is a violation under an assumed majority only if enough of the nodes that lack the entry have a vote', () => {
    const assumed = { mayHaveNonVoters: true };
    expect(markAfter([RETURN, BEHIND], assumed)).toBe('warning');
    expect(markAfter([status(0.5, 'n3', { role: 'candidate' }), RETURN, BEHIND], assumed)).toBe(
      'committed-entries-lost',
    );
    expect(markAfter([RETURN, BEHIND, status(5, 'n1', { leader: 'n2' })], assumed)).toBe('committed-entries-lost');
  });

  it('is not proven by a `lastIndex` that may be the applied index', () => {
    expect(markAfter([log(1, 'n2', 216, 216), killed(2, 'n2'), log(3, 'n2', 121, 121), BEHIND])).toBe('warning');
  });

  it('is not proven by an answer that may be older than the commit, or by a server that is starting', () => {
    expect(markAfter([RETURN, log(0.5, 'n3', 100, 100), log(3.5, 'n3', 100, 100)])).toBe('warning');
    const [before, inject, heal] = RETURN as [never, never, never];
    expect(markAfter([before, inject, heal, status(3, 'n2', { lastIndex: 121 }), BEHIND])).toBe('warning');
    expect(markAfter([before, inject, heal, status(3, 'n2', { lastIndex: 0 }), BEHIND])).not.toBe('warning');
  });

  it('may lose its commit index, and entries above it', () => {
    const judge = judged([log(1, 'n2', 121, 216), killed(2, 'n2'), log(3, 'n2', 0, 121), BEHIND]);
    expect([judge.conclude().caveat, judge.returnedWithLess()]).toEqual([undefined, []]);
  });

  it('gets no warning if it was ended just after its report', () => {
    const late = judged([log(1.95, 'n2', 216, 216), killed(2, 'n2'), log(3, 'n2', 0, 121)]);
    expect([late.conclude().caveat, late.returnedWithLess()]).toEqual([undefined, ['n2']]);
    expect(markAfter([RETURN, fault(0.5, 2.5, { kind: 'disk-slow', nodes: ['n2'], byMs: 900 })])).toBe('valid');
  });

  it.each([
    { kind: 'remove-member', nodes: ['n2'], wipe: true },
    { kind: 'bit-flip', nodes: ['n2'] },
    { kind: 'disk-unreadable', nodes: ['n2'] },
  ] as Fault[])('is excused by $kind, and proves nothing after that on another node', (given) => {
    expect(['valid', 'not-judged']).toContain(markAfter([RETURN, BEHIND, fault(2.95, 4, given)]));
    expect(markAfter([RETURN, BEHIND, fault(0.1, 0.2, { ...given, nodes: ['n1'] } as Fault)])).toBe('warning');
  });

  it('is proven despite a fault of a disk that cannot have taken the entry', () => {
    const error = { kind: 'disk-error', call: 'sync', nth: 1, error: 'EIO' } as const;
    const after = (from: number, given: Fault) =>
      markAfter([log(0.5, 'n1', 90, 90), log(0.6, 'n1', 95, 95), RETURN, BEHIND, fault(from, from + 0.1, given)]);
    expect(after(1.2, { ...error, nodes: ['n1'] })).toBe('committed-entries-lost');
    expect(after(0.1, { ...error, nodes: ['n3'] })).toBe('committed-entries-lost');
    expect(after(0.1, { kind: 'bit-flip', nodes: ['n1'] })).toBe('committed-entries-lost');
    expect(after(1.2, { ...error, nodes: ['n3'] })).toBe('warning');
    expect(after(0.1, { ...error, nodes: ['n3'], dropsPages: true })).toBe('warning');
  });

  it('is told once for each loss, however many nodes share it', () => {
    const loss = (at: number) => [
      ...killed(at + 1, 'n2', 'n3'),
      ...['n2', 'n3'].flatMap((node) => [log(at, node, 100 * at, 100 * at), log(at + 2, node, 0, 50)]),
    ];
    expect(judged([loss(1), loss(5)]).conclude().anomalies).toMatchObject([{ fromUs: 3e6 }, { fromUs: 7e6 }]);
  });

  it('is excused by a fault that the system is not designed for', () => {
    expect(markAfter([RETURN, BEHIND], { losses: ['kill'] })).toBe('valid');
  });

  it('is not judged by a `lastIndex` that counts the entries since the last snapshot, and says so', () => {
    const events = [log(0.1, 'n1', 50, 50), log(0.2, 'n1', 60, 10), RETURN, BEHIND];
    expect(markAfter(events)).toBe('not-judged');
    expect(judged(events).conclude().summary).toContain('The logs were not checked');
  });

  it('gets a warning for a term that it reported too briefly for a violation', () => {
    const term = (seconds: number, value: number) => status(seconds, 'n2', { role: 'follower', term: value });
    const after = [killed(2, 'n2'), term(3, 4), term(3.2, 4)];
    const judge = judged([term(1.5, 5), ...after]);
    expect(judge.conclude().summary).toContain('n2 had reported term 5, and restarted in term 4');
    expect(judge.returnedWithLess()).toEqual(['n2']);
    expect(markAfter([term(1.95, 5), ...after])).toBe('valid');
  });
});
