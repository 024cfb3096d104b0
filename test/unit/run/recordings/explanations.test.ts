import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Value } from '../../../../src/core/history/events.js';
import { matches } from '../../../../src/results/verdict/matching.js';
import { checkFile } from '../../../../src/run/recordings/check-history.js';
import type { CheckOptions } from '../../../../src/run/recordings/check-options.js';

const folder = mkdtempSync(join(tmpdir(), 'assay-explanations-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const catalogue = () => Promise.reject(new Error('a history needs no plugins'));

async function check(records: readonly object[], options: Partial<CheckOptions> = {}) {
  const file = join(folder, 'history.json');
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
  const { verdict, checks, notes } = await checkFile(file, { catalogue, budgetMs: 60_000, ...options });
  const { summary = '', anomalies = [] } = checks[0] ?? {};
  const { kind, title, story = [] } = anomalies[0] ?? {};
  return { verdict, summary, anomalies, kind, title, story: story.join('\n'), notes: notes.join('\n') };
}

const record = (type: string, f: string, value: Value = null, process = 1) => ({ process, type, f, value });
const done = (f: string, asked: Value, answer = asked) => [record('invoke', f, asked), record('ok', f, answer)];
const read = (answer: Value) => done('read', null, answer);

describe('a second execution of one update', () => {
  const overwritten = [...read(1), ...done('write', 2), ...read(2)];

  it.each(['ok', 'info'])('is named, and no initial value, if a retry can have caused it (%s)', async (type) => {
    const history = [record('invoke', 'write', 1, 0), ...overwritten, record(type, 'write', 1, 0), ...read(1)];
    const { verdict, kind, summary, notes } = await check(history);
    expect([verdict, kind]).toEqual(['invalid', 'stale-read']);
    expect(summary).toContain("A second execution of process 0's write(1) from 0.001 s would explain the history");
    expect(summary + notes).not.toContain('--initial');
  });

  it('is only a remark in the story of a stale read if it must have come after the answer', async () => {
    const { kind, summary, story } = await check([...done('write', 1), ...overwritten, ...read(1)]);
    expect(kind).toBe('stale-read');
    expect(summary).not.toContain('second execution');
    expect(story).toContain("A second execution of process 1's write(1) from 0.001 s, after its answer, would explain");
  });

  it.each([
    ['counter', [...done('add', 3), ...done('add', 5), ...read(11)], 'add(3)'],
    ['bounded-counter', [...done('add', 3), ...done('add', 5), ...read(11)], 'add(3)'],
    ['final-reads', [...done('add', 3), ...done('add', 5), ...done('final-read', null, 11)], 'add(3)'],
    ['append-list', [...done('append', 1), ...done('append', 2), ...read([1, 2, 1])], 'append(1)'],
    ['key-value', [...done('append', 'a'), ...done('append', 'b'), ...read('abb')], '"b")'],
    ['fifo-queue', [...done('enqueue', 1), ...done('dequeue', null, 1), ...done('dequeue', null, 1)], 'enqueue(1)'],
  ] as const)('explains a history of %s', async (model, history, update) => {
    const { verdict, summary } = await check(history, { model });
    expect(verdict).toBe('invalid');
    expect(/A second execution of (.*?) from/.exec(summary)?.[1]).toContain(update);
  });

  it('explains a compare-and-set that took effect, but reported a mismatch', async () => {
    const history = [...done('write', 1), record('invoke', 'cas', [1, 2]), record('fail', 'cas', [1, 2]), ...read(2)];
    const { summary } = await check(history, { dialect: { failedCas: 'mismatch' } });
    expect(summary).toContain("A second execution of process 1's cas(1, 2)");
  });

  it.each([
    ['cas-register', [...done('write', 1), ...overwritten, ...read(1), ...read(2), ...read(1)]],
    ['counter', [...done('add', 3), ...read(9)]],
    ['bounded-counter', [...done('add', 3), ...read(9)]],
    ['append-list', [...done('append', 1), ...done('append', 2), ...read([1])]],
  ] as const)('is not named if the history of %s stays wrong with it', async (model, history) => {
    const { verdict, summary, story } = await check(history, { model });
    expect(verdict).toBe('invalid');
    expect(summary + story).not.toContain('second execution');
  });
});

describe('an outdated answer of a set names the element', () => {
  const added = [...done('add', 1), ...done('add', 2)];

  it.each([
    ['stale-read', [...added, ...read([1]), ...read([1, 2])], 'without 2, which had been added and acknowledged'],
    ['lost-write', [...added, ...read([1]), ...read([1])], 'without 2, which had been added and acknowledged'],
    ['not-linearizable', [...added, ...read([1, 2, 2])], 'which contains 2 twice'],
    ['stale-read', [...added, ...done('contains', 2, false)], 'without 2, which had been added'],
    ['stale-read', [...added, ...done('remove', 1), ...read([1, 2])], 'with 1, which had been removed'],
    [
      'stale-read',
      [record('invoke', 'add', 7, 0), ...read([7]), ...read([])],
      'without 7, which process 1 had already read',
    ],
  ])('%s %#', async (expected, history, words) => {
    const { kind, title, anomalies } = await check(history, { model: 'set' });
    expect(kind).toBe(expected);
    expect(title).toContain(words);
    const stored = { checker: 'linearizability', rule: 'not-linearizable' };
    expect(anomalies.map((anomaly) => matches(stored, { checker: stored.checker, anomaly }, 'exact'))).toEqual([true]);
  });
});

it('a transaction has the same name in every anomaly, and no other has that name', async () => {
  const aborted = (key: string) => [
    record('invoke', 'txn', [['append', key, 1]]),
    record('fail', 'txn', [['append', key, 1]]),
    ...done('txn', [['r', key, null]], [['r', key, [1]]]),
  ];
  const { anomalies } = await check([...aborted('x'), ...aborted('y')]);
  expect(anomalies.map(({ title }) => [...new Set(title.match(/T\d+/g))].sort().join())).toEqual(['T1,T2', 'T3,T4']);
});

it('a read without a key, among requests with keys, is said to have none', async () => {
  const keyed = [...done('write', 1), ...read(1)].map((each) => ({ ...each, key: 'k' }));
  const { story, notes } = await check([...keyed, ...read(1)]);
  expect(story).toContain('These requests have no key');
  expect(notes).toContain('the request in line 5 has no key');
});

describe('a history of completions alone', () => {
  const ok = (f: string, value: Value) => record('ok', f, value, 0);
  // In the order of these lines, the first read would be from the future, and the last one stale.
  const serializable = [ok('txn', [['r', 'x', [1]]]), ok('txn', [['append', 'x', 1]]), ok('txn', [['r', 'x', []]])];

  it.each([
    [undefined, 'unknown'],
    ['strong-session-serializable', 'unknown'],
    ['serializable', 'valid'],
    ['read-committed', 'valid'],
  ] as const)('is not judged by the order of its lines: %s is %s', async (isolation, expected) => {
    const { verdict, summary } = await check(serializable, isolation ? { isolation } : {});
    expect(verdict).toBe(expected);
    expect(summary).toContain('only what needs no order in time was checked');
  });

  it.each([
    ['cas-register', [ok('read', 2), ok('write', 1), ok('cas', [1, 2]), ok('read', 1)], ok('read', 3)],
    ['cas-register', [ok('read', ['k', null]), ok('write', ['k', 1]), ok('read', ['k', 1])], ok('read', ['j', 1])],
    ['set', [ok('read', [1, 2]), ok('add', 1), ok('add', 2), ok('read', [])], ok('read', [3])],
    ['counter', [ok('read', 5), ok('add', 2), ok('add', 3), ok('read', 0)], ok('read', 6)],
    ['append-list', [ok('read', [2, 1]), ok('append', 1), ok('append', 2), ok('read', [])], ok('read', [1])],
    ['fifo-queue', [ok('dequeue', 2), ok('enqueue', 1), ok('enqueue', 2)], ok('dequeue', 3)],
  ] as const)('of %s is unknown, unless no order at all explains it %#', async (model, history, impossible) => {
    for (const options of [{ model }, {}]) {
      expect((await check(history, options)).verdict).toBe('unknown');
      expect((await check(history.toReversed(), options)).verdict).toBe('unknown');
    }
    expect((await check([...history, impossible], { model })).verdict).toBe('invalid');
  });

  it.each<[Value, Value]>([
    [1, ':timed-out'],
    [1, 'no leader'],
    [1, { error: 'timeout' }],
    [1, ['net-timeout', 'n1']],
    ['a', 'timeout'],
  ])('is unknown if a write of values such as %j ends with the reason %j instead', async (usual, reason) => {
    const { verdict, summary } = await check([ok('write', usual), record('info', 'write', reason), ok('read', 2)]);
    expect(verdict).toBe('unknown');
    expect(summary).toContain('line 2 does not say what was requested');
  });

  it('takes the value of a write with an unknown outcome if it is like the other values', async () => {
    const history = [ok('write', 'a'), record('info', 'write', 'b'), ok('read', 'b'), ok('read', 'a')];
    expect((await check([...history, ok('read', 'c'), ok('read', 'd')])).verdict).toBe('invalid');
  });

  it.each([
    ['a read omits its key', [ok('add', [0, 1]), ok('add', [0, 2]), ok('add', [0, 3]), ok('read', [1, 2, 3])]],
    [
      'the elements are pairs',
      [
        ok('add', [0, 1]),
        ok('add', [0, 2]),
        ok('read', [
          [0, 1],
          [0, 2],
        ]),
      ],
    ],
  ])('of a correct set is unknown if %s', async (_, history) => {
    expect((await check(history, { model: 'set' })).verdict).toBe('unknown');
  });

  it('is refused for a lock', async () => {
    await expect(check([ok('acquire', null), ok('release', null)])).rejects.toThrow(/needs the invocations too/);
  });

  it('may be long, and is refused with its line if an invocation follows', async () => {
    const many = Array.from({ length: 2500 }, (_, key) => ok('txn', [['append', key, 1]]));
    expect((await check([...many, ok('txn', [['r', 0, [2]]])])).kind).toBe('garbage-read');
    await expect(check([...many, record('invoke', 'txn', [])])).rejects.toThrow(/line 1.*has no open operation/);
  });
});
