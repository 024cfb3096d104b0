import { describe, expect, it } from 'vitest';
import { linearizability } from '../../../../../src/checkers/history/linearizability/checker.js';
import { type CheckResult, LIKELY_CAUSE } from '../../../../../src/core/contracts/checker.js';
import type { Value } from '../../../../../src/core/history/events.js';
import { findingOf } from '../../../../../src/results/verdict/failure.js';
import { setAsideKnownFailures } from '../../../../../src/results/verdict/known-findings.js';

/**
 * An operation: its start in milliseconds, the node that answered, its function, and the value that was written or
 * read.
 */
type Done = readonly [atMs: number, node: string, f: string, value: Value, key?: string, tookMs?: number];

function check(
  history: readonly Done[],
  model: 'cas-register' | 'append-list' = 'cas-register',
  more = {},
): CheckResult {
  const checker = linearizability({ model, ...more });
  const events = history.flatMap(([atMs, node, f, value, key = 'k1', tookMs = 0.5], process) => {
    const isRead = f === 'read';
    return [
      { kind: 'invoke', timeUs: atMs * 1000, process, f, key, ...(!isRead && { value }) },
      { kind: 'ok', timeUs: (atMs + tookMs) * 1000, process, f, key, node, ...(isRead && { value }) },
    ] as const;
  });
  for (const event of events.sort((one, other) => one.timeUs - other.timeUs)) checker.observe(event);
  return checker.conclude(5000) as CheckResult;
}

const kindOf = (...history: Done[]) => check(history).anomalies[0]?.kind;

describe('a read of an older value', () => {
  const before: Done[] = [
    [0, 'n1', 'write', 1],
    [10, 'n1', 'write', 2],
    [20, 'n1', 'read', 2],
  ];

  it('is stale if the next write hides whether the newer value was still there', () => {
    expect(kindOf(...before, [5000, 'n2', 'read', 1], [5010, 'n2', 'write', 3], [5020, 'n2', 'read', 3])).toBe(
      'stale-read',
    );
  });

  it('then still matches a stored schedule or known failure that calls it a lost write, unlike other stale reads', () => {
    const hidden = check([...before, [5000, 'n2', 'read', 1], [5010, 'n2', 'write', 3], [5020, 'n2', 'read', 3]]);
    const plain = check([...before, [5000, 'n2', 'read', 1], [5020, 'n2', 'read', 2]]);
    const stored = { rule: 'lost-write', checker: hidden.checker, reason: 'accepted' };
    expect([hidden, plain].map((each) => findingOf([each], stored) !== undefined)).toEqual([true, false]);
    expect([hidden, plain].map((each) => setAsideKnownFailures([each], [stored]).known)).toEqual([[0], []]);
    expect(setAsideKnownFailures([plain], [{ ...stored, rule: 'Stale-Read' }]).known).toEqual([0]);
  });

  it('is said to show a lost write only if one stale replica cannot explain it', () => {
    const titleWith = (last: Done) => check([...before, [5000, 'n2', 'read', 1], last]).anomalies[0]?.title;
    expect(titleWith([9000, 'n1', 'read', 1])).toMatch(/2 had been .* 0\.01\d s: that write is lost/);
    expect(titleWith([9000, 'n2', 'read', 1])).toMatch(/, and no later operation finds it/);
  });

  it('shows a lost compare-and-set, although it overlaps the write of the value that it found', () => {
    const { anomalies } = check([
      [0, 'n1', 'write', 1, 'k1', 10],
      [2, 'n1', 'cas', [1, 2]],
      [20, 'n1', 'read', 2],
      [5000, 'n2', 'read', 1],
      [9000, 'n2', 'cas', [1, 4]],
    ]);
    expect(anomalies[0]).toMatchObject({ kind: 'lost-write' });
  });

  it('shows no lost write if a concurrent write may have replaced the value', () => {
    const after = (secondWriteMs: number) =>
      check([
        [0, 'n1', 'write', 1],
        [secondWriteMs, 'n1', 'write', 2],
        [10, 'n1', 'cas', [1, 3], 'k1', 100],
        [20, 'n2', 'read', 2],
        [50, 'n1', 'read', 3],
        [9000, 'n1', 'cas', [3, 4]],
      ]).anomalies[0];
    expect(after(0)).toMatchObject({ kind: 'stale-read', formerKind: 'lost-write' });
    expect(after(5)).toMatchObject({ kind: 'lost-write' });
  });

  it('shows a lost write if a compare-and-set builds on it, or if it stays to the end', () => {
    expect(kindOf(...before, [30, 'n2', 'read', 1], [40, 'n2', 'cas', [1, 3]], [50, 'n2', 'read', 3])).toBe(
      'lost-write',
    );
    expect(kindOf(...before, [30, 'n2', 'read', 1], [9000, 'n1', 'read', 1])).toBe('lost-write');
  });

  it('is stale if the newer value is found again', () => {
    expect(kindOf(...before, [5000, 'n2', 'read', 1], [5005, 'n1', 'read', 2], [5010, 'n2', 'write', 3])).toBe(
      'stale-read',
    );
  });

  it('is stale if the node that took the write goes on, or if a replica only lags', () => {
    expect(kindOf(...before, [5000, 'n2', 'read', 1], [5010, 'n1', 'write', 3], [5020, 'n1', 'read', 3])).toBe(
      'stale-read',
    );
    expect(kindOf(...before, [30, 'n2', 'read', 1], [40, 'n2', 'write', 3], [50, 'n2', 'read', 3])).toBe('stale-read');
    expect(kindOf(...before, [5000, 'n2', 'read', 1])).toBe('stale-read');
    expect(kindOf(...before.slice(0, 2), [30, 'n2', 'read', 1])).toBe('stale-read');
  });

  const ONCE_LOST = { kind: 'stale-read', formerKind: 'lost-write' };

  it('is stale if a replica gave the newer value too early, so that the write was only replaced', () => {
    const { anomalies } = check([
      [0, 'n1', 'write', 1, 'k1', 10],
      [2, 'n1', 'write', 2, 'k1', 10],
      [20, 'n2', 'read', 1, 'k1', 2],
      [21, 'n1', 'read', 2, 'k1', 2],
      [30, 'n1', 'cas', [2, 3]],
    ]);
    expect(anomalies[0]).toMatchObject(ONCE_LOST);
  });

  it('is stale if the history ends before the replica could catch up, however often that replica answers', () => {
    const again: Done[] = [
      [500, 'n2', 'read', 1],
      [600, 'n2', 'read', 1],
    ];
    expect(check([...before, ...again]).anomalies[0]).toMatchObject(ONCE_LOST);
    expect(kindOf(...before.slice(0, 2), ...again)).toBe('lost-write');
    expect(kindOf(...before, [500, 'n1', 'read', 1], [600, 'n1', 'read', 1])).toBe('lost-write');
  });

  it('is stale if the history ends while another node has just served a newer value', () => {
    const after = (readMs: number) =>
      check([
        [0, 'n1', 'write', 1],
        [1000, 'n1', 'write', 2],
        [readMs, 'n2', 'read', null],
      ]).anomalies[0];
    expect(after(1020)).toMatchObject({ kind: 'stale-read' });
    expect(after(2000)).toMatchObject({ kind: 'lost-write' });
  });

  it('is not called lost for lack of the later operations that a long history discards', () => {
    const history: Done[] = [...before.slice(0, 2), [500, 'n2', 'read', 1], [9000, 'n2', 'read', 2]];
    expect(check(history, 'cas-register', { kept: 1 }).anomalies[0]).toMatchObject({ kind: 'stale-read' });
  });

  it('of a list is stale if the history ends a moment after the append', () => {
    const after = (readMs: number) =>
      check(
        [
          [0, 'n1', 'append', 1],
          [readMs, 'n2', 'read', []],
        ],
        'append-list',
      ).anomalies[0];
    expect(after(10)).toMatchObject(ONCE_LOST);
    expect(after(5000)).toMatchObject({ kind: 'lost-write' });
  });

  it.each([
    ['lost-write', [3]],
    ['stale-read', [1, 3]],
  ])('of a list is a %s if the next read returns %j', (kind, last) => {
    const history: Done[] = [
      [0, 'n1', 'append', 1],
      [10, 'n1', 'read', [1]],
      [20, 'n2', 'read', []],
      [30, 'n2', 'append', 3],
      [40, 'n2', 'read', last],
    ];
    expect(check(history, 'append-list').anomalies[0]?.kind).toBe(kind);
  });
});

describe('a value that nobody wrote to its key', () => {
  it('is traced to the other key', () => {
    const { anomalies, facts } = check([
      [0, 'n1', 'write', 2, 'k3'],
      [10, 'n1', 'read', 2],
    ]);
    expect(anomalies[0]?.title).toMatch(
      /but no client wrote 2 to k1; process 0 wrote it to another key, k3, at 0\.000 s$/,
    );
    expect(facts).not.toHaveProperty(LIKELY_CAUSE);
  });

  it('is taken for the initial value if all new keys read as 0, also if clients write 0 and more is wrong', () => {
    const { anomalies, summary, facts } = check([
      [0, 'n1', 'read', 0, 'k3'],
      [5, 'n1', 'write', 0, 'k3'],
      [10, 'n1', 'read', 0],
      [20, 'n1', 'write', 1],
      [30, 'n1', 'read', 0],
    ]);
    expect(summary).toContain('--initial 0');
    expect(facts[LIKELY_CAUSE]).toContain('`assay check RUN --model cas-register --initial 0`');
    expect(anomalies.map(({ title }) => title).join()).not.toContain('another key');
  });
});
