import { describe, expect, it } from 'vitest';
import {
  type AnomalyKind,
  type CheckTransactionsOptions,
  checkTransactions,
  type IsolationLevel,
  type Transaction,
} from '../../../../../src/checkers/history/transactions/index.js';
import { execute } from './executions.js';
import { append, fail, get, info, ok, read, write } from './histories.js';

interface Case {
  readonly kind: AnomalyKind;
  /** The weakest level that the history violates. {@link ABOVE} lists the levels that it then violates too. */
  readonly excludes: keyof typeof ABOVE;
  readonly shows: readonly Transaction[];
  /** A similar history without the anomaly. */
  readonly miss: readonly Transaction[];
  readonly options?: Partial<CheckTransactionsOptions>;
}

const STRICT: IsolationLevel[] = ['strict-serializable'];
const SESSION: IsolationLevel[] = ['strong-session-serializable', ...STRICT];
const ABOVE = {
  everything: [
    'read-uncommitted',
    'read-committed',
    'repeatable-read',
    'snapshot-isolation',
    'serializable',
    ...SESSION,
  ],
  committed: ['read-committed', 'repeatable-read', 'snapshot-isolation', 'serializable', ...SESSION],
  snapshot: ['repeatable-read', 'snapshot-isolation', 'serializable', ...SESSION],
  atomic: ['snapshot-isolation', 'serializable', ...SESSION],
  serializable: ['repeatable-read', 'serializable', ...SESSION],
  session: SESSION,
  strict: STRICT,
} as const;

/** All transactions run at the same time, so only reads show their order. */
const at = (process: number, ...operations: Parameters<typeof ok>[3][]) => ok(process, 0, 100, ...operations);

const LISTS: Case[] = [
  {
    kind: 'G0',
    excludes: 'everything',
    shows: [
      at(1, append('x', 1), append('y', 1)),
      at(2, append('x', 2), append('y', 2)),
      at(3, read('x', 1, 2)),
      at(4, read('y', 2, 1)),
    ],
    miss: [
      at(1, append('x', 1), append('y', 1)),
      at(2, append('x', 2), append('y', 2)),
      at(3, read('x', 1, 2)),
      at(4, read('y', 1, 2)),
    ],
  },
  {
    kind: 'G1a',
    excludes: 'committed',
    shows: [fail(1, 0, 10, append('x', 1)), at(2, read('x', 1))],
    miss: [info(1, 0, append('x', 1)), at(2, read('x', 1))],
  },
  {
    kind: 'G1b',
    excludes: 'committed',
    shows: [at(1, append('x', 1), append('x', 2)), at(2, read('x', 1))],
    miss: [at(1, append('x', 1), append('x', 2)), at(2, read('x', 1, 2))],
  },
  {
    kind: 'G1c',
    excludes: 'committed',
    shows: [at(1, append('x', 1), read('y', 1)), at(2, append('y', 1), read('x', 1))],
    miss: [at(1, append('x', 1), read('y', 1)), at(2, append('y', 1), read('x'))],
  },
  {
    kind: 'G-single',
    excludes: 'snapshot',
    shows: [at(1, append('x', 1), append('y', 1)), at(2, read('x', 1), read('y'))],
    miss: [at(1, append('x', 1), append('y', 1)), at(2, read('x'), read('y'))],
  },
  {
    kind: 'G-nonadjacent',
    excludes: 'snapshot',
    shows: [
      at(1, append('x', 1)),
      at(2, append('y', 1)),
      at(3, read('x', 1), read('y')),
      at(4, read('x'), read('y', 1)),
    ],
    miss: [
      at(1, append('x', 1)),
      at(2, append('y', 1)),
      at(3, read('x', 1), read('y')),
      at(4, read('x', 1), read('y', 1)),
    ],
  },
  {
    kind: 'G2-item',
    excludes: 'serializable',
    shows: [at(1, read('x'), append('y', 1)), at(2, read('y'), append('x', 1))],
    miss: [at(1, read('x'), append('y', 1)), at(2, read('y', 1), append('x', 1))],
  },
  {
    kind: 'lost-update',
    excludes: 'snapshot',
    shows: [at(1, read('x'), append('x', 1)), at(2, read('x'), append('x', 2))],
    miss: [at(1, read('x'), append('x', 1)), at(2, read('x', 1), append('x', 2))],
  },
  {
    kind: 'dirty-update',
    excludes: 'committed',
    shows: [fail(1, 0, 10, append('x', 1)), at(2, append('x', 2)), at(3, read('x', 1, 2))],
    miss: [info(1, 0, append('x', 1)), at(2, append('x', 2)), at(3, read('x', 1, 2))],
  },
  {
    kind: 'internal',
    excludes: 'atomic',
    shows: [at(1, append('x', 1)), at(2, read('x', 1), append('x', 2), read('x', 1))],
    miss: [at(1, append('x', 1)), at(2, read('x', 1), append('x', 2), read('x', 1, 2))],
  },
  {
    kind: 'future-read',
    excludes: 'committed',
    shows: [at(1, read('x', 1), append('x', 1))],
    miss: [at(1, append('x', 1), read('x', 1))],
  },
  {
    kind: 'incompatible-order',
    excludes: 'committed',
    shows: [at(1, append('x', 1)), at(2, append('x', 2)), at(3, read('x', 1)), at(4, read('x', 2, 1))],
    miss: [at(1, append('x', 1)), at(2, append('x', 2)), at(3, read('x', 1)), at(4, read('x', 1, 2))],
  },
  {
    kind: 'duplicate-elements',
    excludes: 'everything',
    shows: [at(1, append('x', 1)), at(2, append('x', 2)), at(3, read('x', 1, 2, 1))],
    miss: [at(1, append('x', 1)), at(2, append('x', 2)), at(3, read('x', 1, 2))],
  },
  {
    kind: 'garbage-read',
    excludes: 'everything',
    shows: [at(1, append('x', 1)), at(2, read('x', 1, 9))],
    miss: [at(1, append('x', 1)), info(3, 0, append('x', 9)), at(2, read('x', 1, 9))],
  },
  {
    kind: 'G0-process',
    excludes: 'session',
    shows: [ok(1, 0, 10, append('x', 1)), ok(1, 10, 20, append('x', 2)), at(2, read('x', 2, 1))],
    miss: [ok(1, 0, 10, append('x', 1)), ok(3, 10, 20, append('x', 2)), at(2, read('x', 2, 1))],
  },
  {
    kind: 'G1c-process',
    excludes: 'session',
    shows: [ok(1, 0, 10, read('x', 1)), ok(1, 10, 20, append('x', 1))],
    miss: [ok(1, 0, 10, read('x', 1)), ok(2, 10, 20, append('x', 1))],
  },
  {
    kind: 'G-single-process',
    excludes: 'session',
    shows: [ok(1, 0, 10, append('x', 1)), ok(1, 10, 20, read('x'))],
    miss: [info(1, 0, append('x', 1)), ok(1, 10, 20, read('x'))],
  },
  {
    kind: 'G-nonadjacent-process',
    excludes: 'session',
    shows: [
      ok(1, 0, 10, append('x', 1)),
      ok(2, 0, 10, append('y', 1)),
      ok(1, 10, 20, read('y')),
      ok(2, 10, 20, read('x')),
    ],
    miss: [
      ok(1, 0, 10, append('x', 1)),
      ok(2, 0, 10, append('y', 1)),
      ok(1, 10, 20, read('y')),
      ok(2, 10, 20, read('x', 1)),
    ],
  },
  {
    kind: 'G2-item-process',
    excludes: 'session',
    shows: [ok(1, 0, 10, append('y', 1)), ok(1, 10, 20, read('x')), at(2, append('x', 1), read('y'))],
    miss: [ok(1, 0, 10, append('y', 1)), ok(1, 10, 20, read('x', 1)), at(2, append('x', 1), read('y'))],
  },
  {
    kind: 'G0-realtime',
    excludes: 'strict',
    shows: [ok(1, 0, 10, append('x', 1)), ok(2, 11, 20, append('x', 2)), at(3, read('x', 2, 1))],
    miss: [ok(1, 0, 10, append('x', 1)), ok(2, 10, 20, append('x', 2)), at(3, read('x', 2, 1))],
  },
  {
    kind: 'G1c-realtime',
    excludes: 'strict',
    shows: [ok(1, 0, 10, read('x', 1)), ok(2, 11, 20, append('x', 1))],
    miss: [ok(1, 0, 11, read('x', 1)), ok(2, 11, 20, append('x', 1))],
  },
  {
    kind: 'G-single-realtime',
    excludes: 'strict',
    shows: [ok(1, 0, 10, append('x', 1)), ok(2, 11, 20, read('x'))],
    miss: [ok(1, 0, 10, append('x', 1)), ok(2, 9, 20, read('x'))],
  },
  {
    kind: 'G-nonadjacent-realtime',
    excludes: 'strict',
    shows: [
      ok(1, 0, 12, append('x', 1)),
      ok(2, 0, 10, append('y', 1)),
      ok(3, 10, 20, read('x', 1), read('y')),
      ok(4, 11, 20, read('x')),
    ],
    miss: [
      ok(1, 0, 12, append('x', 1)),
      ok(2, 0, 11, append('y', 1)),
      ok(3, 10, 20, read('x', 1), read('y')),
      ok(4, 11, 20, read('x')),
    ],
  },
  {
    kind: 'G2-item-realtime',
    excludes: 'strict',
    shows: [ok(1, 0, 10, append('y', 1)), ok(3, 11, 20, read('x')), at(2, append('x', 1), read('y'))],
    miss: [info(1, 0, append('y', 1)), ok(3, 11, 20, read('x')), at(2, append('x', 1), read('y'))],
  },
];

const REGISTERS: Case[] = [
  {
    kind: 'G1a',
    excludes: 'committed',
    shows: [fail(1, 0, 10, write('x', 1)), at(2, get('x', 1))],
    miss: [info(1, 0, write('x', 1)), at(2, get('x', 1))],
  },
  {
    kind: 'dirty-update',
    excludes: 'committed',
    shows: [fail(1, 0, 10, write('x', 1)), at(2, get('x', 1), write('x', 2))],
    miss: [info(1, 0, write('x', 1)), at(2, get('x', 1), write('x', 2))],
  },
  {
    kind: 'G1b',
    excludes: 'committed',
    shows: [at(1, write('x', 1), write('x', 2)), at(2, get('x', 1))],
    miss: [at(1, write('x', 1), write('x', 2)), at(2, get('x', 2))],
  },
  {
    kind: 'G1c',
    excludes: 'committed',
    shows: [at(1, write('x', 1), get('y', 1)), at(2, write('y', 1), get('x', 1))],
    miss: [at(1, write('x', 1), get('y', 1)), at(2, write('y', 1), get('x', null))],
  },
  {
    kind: 'G-single',
    excludes: 'snapshot',
    shows: [at(1, write('x', 1), write('y', 1)), at(2, get('x', 1), get('y', null))],
    miss: [at(1, write('x', 1), write('y', 1)), at(2, get('x', null), get('y', null))],
  },
  {
    kind: 'G2-item',
    excludes: 'serializable',
    shows: [at(1, get('x', null), write('y', 1)), at(2, get('y', null), write('x', 1))],
    miss: [at(1, get('x', null), write('y', 1)), at(2, get('y', 1), write('x', 1))],
  },
  {
    // Because writes follow reads, x held 1 before 2.
    kind: 'G-single',
    excludes: 'snapshot',
    shows: [at(1, write('x', 1)), at(2, get('x', 1), write('x', 2), write('y', 1)), at(3, get('y', 1), get('x', 1))],
    miss: [at(1, write('x', 1)), at(2, get('x', 1), write('x', 2), write('y', 1)), at(3, get('y', 1), get('x', 2))],
  },
  {
    kind: 'lost-update',
    excludes: 'snapshot',
    shows: [at(1, get('x', null), write('x', 1)), at(2, get('x', null), write('x', 2))],
    miss: [at(1, get('x', null), write('x', 1)), at(2, get('x', 1), write('x', 2))],
  },
  {
    kind: 'internal',
    excludes: 'atomic',
    shows: [at(1, write('x', 1)), at(2, write('x', 2), get('x', 1))],
    miss: [at(1, write('x', 1)), at(2, write('x', 2), get('x', 2))],
  },
  {
    kind: 'future-read',
    excludes: 'committed',
    shows: [at(1, get('x', 1), write('x', 1))],
    miss: [at(1, write('x', 1), get('x', 1))],
  },
  {
    kind: 'garbage-read',
    excludes: 'everything',
    shows: [at(1, write('x', 1)), at(2, get('x', 9))],
    miss: [at(1, write('x', 1)), at(2, get('x', 1))],
  },
  {
    kind: 'G-single-realtime',
    excludes: 'strict',
    shows: [ok(1, 0, 10, write('x', 1)), ok(2, 11, 20, get('x', null))],
    miss: [ok(1, 0, 10, write('x', 1)), ok(2, 10, 20, get('x', null))],
  },
  {
    // The last read is stale in real time.
    kind: 'G-single-realtime',
    excludes: 'strict',
    shows: [ok(1, 0, 10, write('x', 1)), ok(2, 11, 20, write('x', 2)), ok(3, 21, 30, get('x', 1))],
    miss: [ok(1, 0, 11, write('x', 1)), ok(2, 11, 20, write('x', 2)), ok(3, 21, 30, get('x', 1))],
  },
  {
    kind: 'G-single-process',
    excludes: 'session',
    shows: [ok(1, 0, 10, write('x', 1)), ok(1, 10, 20, write('x', 2)), ok(1, 20, 30, get('x', 1))],
    miss: [ok(1, 0, 10, write('x', 1)), ok(2, 10, 20, write('x', 2)), ok(1, 20, 30, get('x', 1))],
  },
  // No read shows the order of the two writes, and either order closes a cycle.
  {
    kind: 'no-order-nonadjacent',
    excludes: 'snapshot',
    shows: [at(1, get('x', null), write('x', 1)), at(2, write('y', 1), write('x', 2)), at(3, get('y', 1), get('x', 1))],
    miss: [at(1, get('x', null), write('x', 1)), at(2, write('y', 1), write('x', 2)), at(3, get('y', 1), get('x', 2))],
  },
  {
    kind: 'no-order',
    excludes: 'serializable',
    shows: [at(1, write('x', 1), write('y', 1)), at(2, get('y', 1), write('x', 2)), at(3, write('y', 2), get('x', 1))],
    miss: [at(1, write('x', 1), write('y', 1)), at(2, get('y', 1), write('x', 2)), at(3, write('y', 2), get('x', 2))],
  },
  {
    kind: 'no-order-process',
    excludes: 'session',
    shows: [
      ok(1, 0, 10, write('x', 1)),
      ok(1, 10, 20, write('y', 1)),
      at(2, write('y', 2), write('x', 2)),
      ok(1, 20, 30, get('y', 2), get('x', 1)),
    ],
    miss: [
      ok(1, 0, 10, write('x', 1)),
      ok(1, 10, 20, write('y', 1)),
      at(2, write('y', 2), write('x', 2)),
      ok(1, 20, 30, get('y', 2), get('x', 2)),
    ],
  },
  {
    kind: 'no-order-realtime',
    excludes: 'strict',
    shows: [
      ok(1, 0, 10, write('x', 1)),
      ok(3, 11, 20, write('y', 1)),
      at(2, write('y', 2), write('x', 2)),
      ok(4, 21, 30, get('y', 2), get('x', 1)),
    ],
    miss: [
      ok(1, 0, 10, write('x', 1)),
      ok(3, 10, 20, write('y', 1)),
      at(2, write('y', 2), write('x', 2)),
      ok(4, 21, 30, get('y', 2), get('x', 1)),
    ],
  },
  {
    // If the register is linearizable, it held 1 before 2.
    kind: 'G-single',
    excludes: 'snapshot',
    options: { linearizableKeys: true },
    shows: [ok(1, 0, 10, write('x', 1)), ok(2, 11, 90, write('x', 2), write('y', 1)), at(3, get('y', 1), get('x', 1))],
    miss: [ok(1, 0, 11, write('x', 1)), ok(2, 11, 90, write('x', 2), write('y', 1)), at(3, get('y', 1), get('x', 1))],
  },
  {
    kind: 'G-single',
    excludes: 'snapshot',
    options: { sequentialKeys: true },
    shows: [ok(1, 0, 10, write('x', 1)), ok(1, 10, 90, write('x', 2), write('y', 1)), at(3, get('y', 1), get('x', 1))],
    miss: [ok(1, 0, 10, write('x', 1)), ok(2, 10, 90, write('x', 2), write('y', 1)), at(3, get('y', 1), get('x', 1))],
  },
  {
    kind: 'cyclic-versions',
    excludes: 'strict',
    options: { linearizableKeys: true },
    shows: [ok(1, 0, 10, write('x', 1)), ok(2, 11, 20, get('x', null))],
    miss: [ok(1, 0, 10, write('x', 1)), ok(2, 10, 20, get('x', null))],
  },
];

describe.each([
  ['list-append', LISTS],
  ['rw-register', REGISTERS],
] as const)('%s', (model, cases) => {
  it.each(cases)('$kind is found and violates $excludes', ({ kind, excludes, shows, options }) => {
    const result = checkTransactions(shows, { model, ...options });
    expect(Object.keys(result.found)).toContain(kind);
    const anomaly = result.anomalies.find((each) => each.kind === kind);
    expect(anomaly?.excludes).toEqual(ABOVE[excludes]);
    expect(result.excluded).toEqual(expect.arrayContaining([...ABOVE[excludes]]));
    expect(result.verdict).toBe('invalid');
    expect(anomaly?.story.join('\n')).toMatch(/^T\d+ \(p\d+, .*\): (append|write|read) /m);
  });

  it.each(cases)('a history with one change is not $kind', ({ miss, options }) => {
    const result = checkTransactions(miss, { model, ...options });
    expect(result.found).toEqual({});
    expect(result.verdict).toBe('valid');
  });
});

describe('the requested level', () => {
  const skew = [at(1, read('x'), append('y', 1)), at(2, read('y'), append('x', 1))];

  it('decides the verdict: write skew violates serializability, but not snapshot isolation', () => {
    const snapshot = checkTransactions(skew, { model: 'list-append', isolation: 'snapshot-isolation' });
    expect(snapshot.verdict).toBe('valid');
    expect(snapshot.notExcluded).toEqual(['read-uncommitted', 'read-committed', 'snapshot-isolation']);
    expect(checkTransactions(skew, { model: 'list-append', isolation: 'serializable' }).verdict).toBe('invalid');
  });

  it('is unknown without a read, a commit, unique values or enough time', () => {
    const judge = (...transactions: Transaction[]) => checkTransactions(transactions, { model: 'rw-register' });
    expect(judge(at(1, write('x', 1)))).toMatchObject({
      verdict: 'unknown',
      because: expect.stringMatching(/read anything/),
    });
    expect(judge(info(1, 0, get('x', null)))).toMatchObject({
      verdict: 'unknown',
      because: expect.stringMatching(/no transaction committed/),
    });
    const twice = judge(at(1, write('x', 1)), at(2, write('x', 1)), at(3, get('x', 1)));
    expect(twice).toMatchObject({ verdict: 'unknown', because: expect.stringMatching(/more than once/) });
    const late = checkTransactions(skew, { model: 'list-append', timeoutMs: 0 });
    expect(late).toMatchObject({ verdict: 'unknown', because: expect.stringMatching(/time ran out/) });
  });
});

describe('writes whose order no read shows', () => {
  const many = execute(1, {
    model: 'rw-register',
    level: 'strict-serializable',
    transactions: 150,
    clients: 10,
    keys: 5,
    steps: 4,
    aborts: 0.1,
    crashes: 0.02,
  });

  it('get an order that explains all reads, even among hundreds', () => {
    expect(checkTransactions(many, { model: 'rw-register' })).toMatchObject({ verdict: 'valid', untried: [] });
  });

  it('are reported if no order explains all reads', () => {
    const start = 1000;
    const impossible = [
      at(start, write('x', 1), write('y', 1)),
      at(start + 1, get('y', 1), write('x', 2)),
      at(start + 2, write('y', 2), get('x', 1)),
    ];
    const { anomalies, verdict } = checkTransactions([...many, ...impossible], { model: 'rw-register' });
    expect(verdict).toBe('invalid');
    expect(anomalies[0]).toMatchObject({ kind: 'no-order', transactions: [0, 1, 2].map((each) => many.length + each) });
    const [first, second] = [1, 2].map((each) => `T${many.length + each}`);
    expect(anomalies[0]?.story).toContain(
      `If x held 2 before 1, there is a cycle: ${second} before ${first} before ${second}.`,
    );
  });
});

describe('the story', () => {
  it('names a cycle step by step', () => {
    const stale = [
      ok(3, 1200, 1310, append('x', 4)),
      ok(5, 1320, 1400, append('x', 5), append('y', 1)),
      ok(7, 1250, 1500, read('y', 1), read('x', 4)),
      ok(8, 1600, 1700, read('x', 4, 5)),
    ];
    const [anomaly] = checkTransactions(stale, { model: 'list-append' }).anomalies;
    expect(anomaly?.kind).toBe('G-single');
    expect(anomaly?.transactions).toEqual([2, 1]);
    expect(anomaly?.story).toEqual([
      'T3 (p7, 1.250–1.500 s): read y = [1]; read x = [4].',
      'T2 (p5, 1.320–1.400 s): append 5 to x; append 1 to y.',
      "T3 read x = [4], without T2's 5: T3 must come before T2.",
      "T3 read y = [1], which contains T2's 1: T2 must come before T3.",
      'No order of these transactions satisfies all of these constraints.',
    ]);
    expect(anomaly?.title).toBe(
      'no order of T3 (p7, 1.250–1.500 s) and T2 (p5, 1.320–1.400 s) is possible: T3 must come before T2, and T2 before T3',
    );
  });
});

describe('uncertain facts lead to no anomaly', () => {
  const lists = (...transactions: Transaction[]) => checkTransactions(transactions, { model: 'list-append' });

  it('lists in contradictory orders violate read committed, but show no order of the writes', () => {
    const { excluded, found } = lists(
      at(1, append('x', 1), append('y', 1)),
      at(2, append('x', 2), append('y', 2)),
      at(3, read('x', 1, 2)),
      at(4, read('x', 2)),
      at(5, read('y', 2, 1)),
      at(6, read('y', 1)),
    );
    expect(found['incompatible-order']).toBe(2);
    expect(excluded).toEqual(ABOVE.committed);
  });

  it('a read of a part of a transaction is only an intermediate read, even if another read returned the rest', () => {
    const { found } = lists(at(1, append('x', 1), append('x', 2)), at(2, read('x', 1)), at(3, read('x', 1, 2)));
    expect(found).toEqual({ G1b: 1 });
  });

  it('a process that continues after an unknown outcome keeps the order of its other transactions', () => {
    const { excluded } = lists(ok(1, 0, 10, append('x', 1)), info(1, 10, append('y', 1)), ok(1, 11, 20, read('x')));
    expect(excluded).toEqual(ABOVE.session);
  });

  it('a transaction never comes before itself, however many transactions read and overwrite the same state', () => {
    const updates = Array.from({ length: 12 }, (_, process) => at(process, read('x'), append('x', process)));
    const { anomalies, found, effort } = lists(...updates);
    expect(found['lost-update']).toBe(1);
    expect(found['G2-item']).toBeGreaterThan(0);
    // Readers and writers are connected through a hub vertex. Connecting all pairs would take 132 edges.
    expect(effort.edges).toBeLessThan(60);
    for (const { kind, transactions } of anomalies) {
      if (kind !== 'lost-update') expect(new Set(transactions).size, kind).toBeGreaterThan(1);
    }
  });
});

it('a cycle of two writes leads with the late read that it rests on, and calls no write a read', () => {
  const history = [
    ok(0, 0, 1, write('k', 1)),
    ok(0, 1000, 1001, write('k', 2)),
    ok(1, 2000, 2001, get('k', 2)),
    ok(1, 60_000, 60_001, get('k', 1)),
  ];
  const [anomaly] = checkTransactions(history, { model: 'rw-register' }).anomalies;
  expect(anomaly?.title).toMatch(
    /^T4 \(p1, 60.000–60.001 s\) read k = 1 after T3 .* had read 2, so no order .*: T1 must come before T2, and T2 before T1$/,
  );
  expect(anomaly?.story).toContain(
    'T2 wrote k = 2, and T3 had read k = 2 before T4 read 1, which T1 had written: T2 must come before T1.',
  );
});
