import { describe, expect, it } from 'vitest';
import { inferModel } from '../../../../src/checkers/history/infer-model.js';
import { linearizability } from '../../../../src/checkers/history/linearizability/checker.js';
import { objectNamed, type withObjectModel } from '../../../../src/checkers/models/linearizable-objects.js';
import type { RunEvent, Value } from '../../../../src/core/history/events.js';
import { done, fail, info, invoke, ok } from '../events.js';
import { imported } from '../importers/import.js';

/** Builds a sequential history. `['read', null, 3]` is a read that returned 3, and `['write', 3]` a write of 3. */
function history(...operations: readonly (readonly [f: string, asked?: Value, answered?: Value])[]): RunEvent[] {
  return operations.flatMap(([f, asked, answered], index) => [
    invoke(10 * index, index, f, { ...(asked !== undefined && asked !== null && { value: asked }) }),
    ok(10 * index + 5, index, f, { value: answered ?? asked ?? null }),
  ]);
}

describe('the model of a history', () => {
  it.each([
    [
      'cas-register',
      [
        ['write', 1],
        ['read', null, 1],
        ['cas', [1, 2]],
      ],
    ],
    [
      'key-value',
      [
        ['put', 'a'],
        ['get', null, 'a'],
        ['append', 'b'],
      ],
    ],
    [
      'key-value',
      [
        ['append', 'x 0 0 y'],
        ['get', null, 'x 0 0 y'],
      ],
    ],
    [
      'append-list',
      [
        ['append', 1],
        ['read', null, [1]],
      ],
    ],
    [
      'set',
      [
        ['add', 1],
        ['read', null, [1]],
      ],
    ],
    [
      'set',
      [
        ['add', 1],
        ['remove', 1],
      ],
    ],
    [
      'counter',
      [
        ['add', 1],
        ['read', null, 1],
      ],
    ],
    [
      'counter',
      [
        ['add', 1],
        ['add', 1],
      ],
    ],
    [
      'bank',
      [
        ['open', { a: 1, b: 0 }],
        ['transfer', { from: 'a', to: 'b', amount: 1 }, { a: 0, b: 1 }],
        ['read', null, { a: 0, b: 1 }],
      ],
    ],
    ['counter', [['increment'], ['read', null, 1]]],
    [
      'set',
      [
        ['broadcast', 4],
        ['read', null, [4]],
      ],
    ],
    [
      'bank-totals',
      [
        ['transfer', { from: 1, to: 2, amount: 3 }],
        ['read', null, { 1: 10 }],
      ],
    ],
    ['bank-totals', [['read', null, { 1: 10 }]]],
    [
      'monotonic',
      [
        ['inc', 'x'],
        ['read', null, { x: 1 }],
      ],
    ],
    [
      'fifo-queue',
      [
        ['enqueue', 1],
        ['dequeue', null, 1],
      ],
    ],
    [
      'stack',
      [
        ['push', 1],
        ['pop', null, 1],
      ],
    ],
    ['mutex', [['acquire'], ['release']]],
    ['fenced-lock', [['acquire', null, 7], ['release']]],
    ['list-append', [['txn', [['append', 'x', 1]]]]],
    [
      'rw-register',
      [
        [
          'txn',
          [
            ['w', 'x', 1],
            ['r', 'x', null],
          ],
        ],
      ],
    ],
    [
      'etcd',
      [
        ['range', { Type: 'range' }],
        ['leaseGrant', { Type: 'leaseGrant' }],
      ],
    ],
    ['etcd', [['txn', { Type: 'txn', Txn: { OperationsOnSuccess: [] } }]]],
  ] as const)('is %s for %j', (model, operations) => {
    expect(inferModel(history(...(operations as unknown as [string, Value?, Value?][]))).model).toBe(model);
  });

  it.each([
    [
      [
        ['add', 1],
        ['add', 2],
      ],
      /set or to a counter/,
    ],
    [[['elect', null, 4]], /no model has/],
    [
      [
        ['write', 4],
        ['push', 3],
      ],
      /no model has all these/,
    ],
    [[['txn', [['r', 'x', null]]]], /only read/],
  ] as const)('is not inferred for %j', (operations, because) => {
    const evidence = inferModel(history(...(operations as unknown as [string, Value?, Value?][])));
    expect(evidence.model).toBeUndefined();
    expect(evidence.because).toMatch(because);
  });

  it('can be selected by names of other tools', () => {
    expect(['register', 'kv-append', 'lin-kv', 'queue', 'nothing'].map(objectNamed)).toEqual([
      'cas-register',
      'key-value',
      'key-value',
      'fifo-queue',
      undefined,
    ]);
  });
});

const refused = (wayOut: RegExp) =>
  expect.objectContaining({ code: 'bad-argument', wayOut: expect.stringMatching(wayOut) });

describe('the operations of every model', () => {
  const verdict = (
    model: Parameters<typeof withObjectModel>[0],
    initial: Value | undefined,
    events: readonly RunEvent[],
  ) => {
    const checker = linearizability({ model, ...(initial !== undefined && { initial }) });
    for (const event of events) checker.observe(event);
    return Promise.resolve(checker.conclude(5000)).then((result) => result.verdict);
  };

  it.each([
    [
      'cas-register',
      5,
      [
        ['read', null, 5],
        ['cas', [5, 6], true],
        ['get', null, 6],
      ],
      [['read', null, 4]],
    ],
    [
      'key-value',
      '',
      [
        ['get', null, ''],
        ['append', 'a'],
        ['put', 'b'],
        ['append', 'c'],
        ['get', null, 'bc'],
      ],
      [['get', null, 'a']],
    ],
    [
      'key-value',
      undefined,
      [
        ['put', 1],
        ['cas', [1, 2]],
        ['delete', null, true],
        ['get', null, null],
      ],
      [['get', null, 2]],
    ],
    [
      'append-list',
      undefined,
      [
        ['append', 1],
        ['append', 2],
        ['read', null, [1, 2]],
      ],
      [['read', null, [2, 1]]],
    ],
    [
      'set',
      undefined,
      [
        ['add', 1],
        ['add', 2],
        ['contains', 1, true],
        ['remove', 1],
        ['read', null, [2]],
      ],
      [['read', null, [1]]],
    ],
    [
      'fifo-queue',
      undefined,
      [
        ['enqueue', 1],
        ['enqueue', 2],
        ['dequeue', null, 1],
        ['drain', null, [2]],
      ],
      [['dequeue', null, 2]],
    ],
    [
      'stack',
      undefined,
      [
        ['push', 1],
        ['push', 2],
        ['pop', null, 2],
      ],
      [['pop', null, 2]],
    ],
    [
      'counter',
      3,
      [
        ['add', 2],
        ['increment', 2],
        ['decrement', 1],
        ['read', null, 6],
      ],
      [['read', null, 7]],
    ],
    [
      'bank',
      { 1: 10, 2: 0 },
      [
        // As in Jepsen: accounts are numbers, and the result repeats the transfer.
        ['transfer', { from: 1, to: 2, amount: 3 }],
        ['read', null, { 1: 7, 2: 3 }],
        ['transfer', { from: 1, to: 2, amount: 3 }, { 1: 4, 2: 6 }],
      ],
      [['transfer', { from: 1, to: 2, amount: 1 }, { 1: 4, 2: 6 }]],
    ],
    ['mutex', false, [['acquire'], ['release'], ['lock']], [['acquire']]],
    [
      'reentrant-lock',
      undefined,
      [
        ['acquire', 'a'],
        ['acquire', 'a'],
        ['release', 'a'],
      ],
      [['acquire', 'b']],
    ],
    [
      'fenced-lock',
      undefined,
      [
        ['acquire', null, 3],
        ['release', { owner: 0, token: 3 }],
        ['acquire', null, { fence: 4 }],
      ],
      [['release', 3]],
    ],
  ] as const)('%s with the initial value %j', async (model, initial, legal, surplus) => {
    const events = (operations: unknown) => history(...(operations as [string, Value?, Value?][]));
    expect(await verdict(model, initial, events(legal))).toBe('valid');
    expect(await verdict(model, initial, events([...legal, ...surplus]))).toBe('invalid');
  });

  it('a compare-and-set may be a map with the expected and the new value', async () => {
    const changed = (value: Value) => verdict('cas-register', 1, history(['cas', value], ['read', null, 2]));
    expect(await changed({ old: 1, new: 2 })).toBe('valid');
    expect(await changed({ from: 3, to: 2 })).toBe('invalid');
    await expect(async () => changed({ new: 2 })).rejects.toThrow(
      /a cas needs the value \[expected, new\], not \{"new":2/,
    );
  });

  it('a final read is a read', async () => {
    const counted = (sum: number) => history(['add', 3], ['final-read', null, sum]);
    expect(await verdict('counter', undefined, counted(3))).toBe('valid');
    expect(await verdict('counter', undefined, counted(2))).toBe('invalid');
  });

  it.each(['cas-register', 'append-list', 'set', 'fifo-queue', 'counter', 'mutex', 'bank', 'etcd'] as const)(
    '%s: the output of a failed or unanswered operation is unknown',
    async (model) => {
      const [f, value] = {
        'cas-register': ['write', 1] as const,
        'append-list': ['append', 1] as const,
        set: ['add', 1] as const,
        'fifo-queue': ['enqueue', 1] as const,
        counter: ['add', 1] as const,
        mutex: ['acquire', 1] as const,
        bank: ['open', { a: 1 }] as const,
        etcd: ['compact', { Type: 'compact', Compact: { Revision: 1 } }] as const,
      }[model];
      const refusals = [invoke(1, 0, f, { value }), fail(2, 0, f, { error: 'no-leader' })];
      expect(await verdict(model, undefined, refusals)).toBe('unknown');
      expect(await verdict(model, undefined, [invoke(1, 0, f, { value }), info(2, 0, f)])).toBe('unknown');
    },
  );

  it('a transfer that failed because of the balance or a missing account has an output, and any other failed one has none', async () => {
    const failed = (error: string) =>
      verdict('bank', { a: 10, b: 0 }, [
        invoke(1, 0, 'transfer', { value: { from: 'a', to: 'b', amount: 3 } }),
        fail(2, 0, 'transfer', { error }),
        ...done(3, 4, 1, 'read', { value: { a: 10, b: 0 } }),
      ]);
    expect(await failed('insufficient-funds')).toBe('invalid');
    expect(await failed('no-such-account')).toBe('invalid');
    expect(await failed('no-leader')).toBe('valid');
  });

  it.each([
    ['open', { value: [1] }, /the operation open needs a balance for each account/],
    ['read', { value: { a: 'all' } }, /must return a balance for each account/],
    ['transfer', { value: { from: 'a', to: 'b' } }, /needs the value \{from, to, amount\}/],
    ['transfer', {}, /needs the value \{from, to, amount\}/],
    ['deposit', { value: 1 }, /a bank has no operation "deposit"/],
  ] as const)("a bank's %s with %j is rejected", async (f, given, message) => {
    await expect(async () => verdict('bank', undefined, done(1, 2, 0, f, given))).rejects.toThrow(message);
  });

  it('a drain with an unknown outcome, an impossible initial value and an operation of another model are rejected', async () => {
    const drained = [invoke(1, 0, 'drain'), info(2, 0, 'drain')];
    await expect(async () => verdict('fifo-queue', undefined, drained)).rejects.toThrow(/any number of values/);
    expect(() => linearizability({ model: 'set', initial: [1] })).toThrow(refused(/every object starts empty/));
    expect(() => linearizability({ model: 'counter', initial: 'x' })).toThrow(
      refused(/The initial value must be a number/),
    );
    expect(() => linearizability({ model: 'bank', initial: { a: 'x' } })).toThrow(
      refused(/a balance for each account/),
    );
    expect(() => linearizability({ model: 'cas-register', initial: [1] })).toThrow(
      refused(/The initial value must be a single value/),
    );
    await expect(async () => verdict('stack', undefined, done(1, 2, 0, 'write', { value: 1 }))).rejects.toThrow(
      /a stack has no operation "write"/,
    );
  });
});

describe("etcd's store", () => {
  interface Given {
    readonly then: readonly object[];
    readonly otherwise?: readonly object[];
    readonly conditions?: readonly object[];
  }
  const put = (Key: string, text: string) => ({ Type: 'put-operation', Put: { Key, Value: { Value: text } } });
  const remove = (Key: string) => ({ Type: 'delete-operation', Delete: { Key } });
  const get = (Start: string) => ({ Type: 'range-operation', Range: { Start, End: '' } });
  const txn = ({ then, otherwise = [], conditions = [] }: Given) => ({
    Type: 'txn',
    Txn: { Conditions: conditions, OperationsOnSuccess: then, OperationsOnFailure: otherwise },
  });
  const range = (Start: string, End = '') => ({ Type: 'range', Range: { Start, End, Limit: 0, Revision: 0 } });
  const found = (Revision: number, ...pairs: readonly (readonly [key: string, text: string, revision: number])[]) => ({
    Range: {
      KVs: pairs.map(([Key, text, ModRevision]) => ({ Key, Value: { Value: text }, ModRevision })),
      Count: pairs.length,
    },
    Revision,
  });
  const wrote = (Revision: number, results: readonly object[] = [{}], Failure = false) => ({
    Txn: { Failure, Results: results },
    Revision,
  });

  /**
   * Checks operations that run one after another, each by its own client. Without an output, the outcome is unknown.
   */
  const judge = async (...operations: readonly (readonly [input: object, output?: object])[]) => {
    const text = operations.map(([Input, Output], index) =>
      JSON.stringify({
        ClientId: index,
        Input,
        Call: 10_000 * index,
        Output: Output ?? { Error: 'timeout' },
        Return: Output ? 10_000 * index + 5000 : 0,
      }),
    );
    const checker = linearizability({ model: 'etcd' });
    for (const event of imported(text.join('\n')).events) checker.observe(event);
    const { verdict, summary } = await checker.conclude(5000);
    return { verdict, summary };
  };

  it('answers ranges, puts, deletes and transactions with the revision of the store', async () => {
    const legal = [
      [range('a'), found(1)],
      [txn({ then: [put('a', '1')] }), wrote(2)],
      [txn({ then: [put('b', '2'), get('a')] }), wrote(3, [{}, found(0, ['a', '1', 2]).Range])],
      [range('a', 'c'), found(3, ['a', '1', 2], ['b', '2', 3])],
      [txn({ conditions: [{ Key: 'a', ExpectedRevision: 2 }], then: [remove('a')] }), wrote(4, [{ Deleted: 1 }])],
      [
        txn({ conditions: [{ Key: 'a', ExpectedRevision: 2 }], then: [put('a', '3')], otherwise: [get('a')] }),
        wrote(4, [found(0).Range], true),
      ],
      [range('a'), found(4)],
    ] as const;
    expect((await judge(...legal)).verdict).toBe('valid');
    // Each of these contradicts what was acknowledged before.
    for (const wrong of [
      [range('b'), found(4, ['b', '1', 3])],
      [range('b'), found(4)],
      [range('b'), found(3, ['b', '2', 3])],
      [range('b'), found(4, ['b', '2', 2])],
      [range('a', 'c'), found(4, ['a', '1', 2], ['b', '2', 3])],
      [txn({ then: [put('a', '4')] }), wrote(4)],
      [txn({ then: [remove('a')] }), wrote(4, [{ Deleted: 1 }])],
    ] as const) {
      expect((await judge(...legal, wrong)).verdict, JSON.stringify(wrong)).toBe('invalid');
    }
  });

  it('may or may not have executed a request that returned an error', async () => {
    const lost = [txn({ then: [put('a', '1')] })] as const;
    expect((await judge(lost, [range('a'), found(1)])).verdict).toBe('valid');
    expect((await judge(lost, [range('a'), found(2, ['a', '1', 2])])).verdict).toBe('valid');
    expect((await judge(lost, [range('a'), found(2, ['a', '1', 2])], [range('a'), found(1)])).verdict).toBe('invalid');
  });

  it('deletes the keys of a revoked lease', async () => {
    const leased = { Type: 'put-operation', Put: { Key: 'a', Value: { Value: '1' }, LeaseID: 7 } };
    const granted = [
      [
        { Type: 'leaseGrant', LeaseGrant: { LeaseID: 7 } },
        { LeaseGrant: {}, Revision: 1 },
      ],
      [txn({ then: [leased] }), wrote(2)],
      [
        { Type: 'leaseRevoke', LeaseRevoke: { LeaseID: 7 } },
        { LeaseRevoke: {}, Revision: 3 },
      ],
    ] as const;
    expect((await judge(...granted, [range('a'), found(3)])).verdict).toBe('valid');
    expect((await judge(...granted, [range('a'), found(3, ['a', '1', 2])])).verdict).toBe('invalid');
  });

  it("checks what it can if other clients' operations are missing, and says so", async () => {
    const gap = [
      [range('a'), found(1)],
      [txn({ then: [put('a', '20')] }), wrote(21)],
    ] as const;
    const judged = await judge(...gap, [range('a'), found(30, ['a', '9', 25])]);
    expect(judged.verdict).toBe('valid');
    expect(judged.summary).toContain("other clients' operations are missing");
    expect((await judge(...gap, [range('a'), found(21, ['a', '9', 20])])).verdict).toBe('invalid');
    expect((await judge(...gap, [range('a'), found(20)])).verdict).toBe('invalid');
  });

  it('accepts responses without the parts that the request did not ask for', async () => {
    const asked = (options: object, Start = 'a', End = 'c') => ({
      Type: 'range',
      Range: { Start, End, Limit: 0, ...options },
    });
    const keys = (Revision: number, ...pairs: readonly (readonly [key: string, revision: number])[]) => ({
      Range: { KVs: pairs.map(([Key, ModRevision]) => ({ Key, Value: {}, ModRevision })), Count: pairs.length },
      Revision,
    });
    const counted = (Count: number) => ({ Range: { KVs: null, Count }, Revision: 3 });
    const stored = [
      [txn({ then: [put('a', '1')] }), wrote(2)],
      [txn({ then: [put('b', '2')] }), wrote(3)],
    ] as const;
    const of = async (...last: readonly [object, object]) => (await judge(...stored, last)).verdict;
    expect(await of(asked({ KeysOnly: true }), keys(3, ['a', 2], ['b', 3]))).toBe('valid');
    expect(await of(asked({ KeysOnly: true }), keys(3, ['a', 2]))).toBe('invalid');
    expect(await of(asked({ KeysOnly: true }), keys(3, ['a', 2], ['b', 2]))).toBe('invalid');
    expect(await of(asked({ CountOnly: true }), counted(2))).toBe('valid');
    expect(await of(asked({ CountOnly: true }), counted(1))).toBe('invalid');
    expect(await of(asked({ CountOnly: true }, 'a', ''), counted(1))).toBe('valid');
    expect(await of(asked({ Revision: 2 }), found(3, ['a', '1', 2]))).toBe('valid');
    expect(await of(asked({ Revision: 3 }), found(3, ['a', '1', 2], ['b', '2', 3]))).toBe('valid');
    expect(await of(asked({ Revision: 3 }), found(3, ['a', '1', 2]))).toBe('invalid');
  });

  it('reports unsupported fields: it ignores the result of such a range, and rejects such a change', async () => {
    const strange = { Type: 'range', Range: { Start: 'a', End: 'c', SortOrder: 'DESCEND', MinCreateRevision: 0 } };
    const judged = await judge([txn({ then: [put('a', '1')] }), wrote(2)], [strange, found(1)]);
    expect(judged.verdict).toBe('valid');
    expect(judged.summary).toContain('Results of ranges with Range.SortOrder were not checked');
    const removal = { Type: 'delete-operation', Delete: { Key: 'a', End: 'c' } };
    await expect(judge([txn({ then: [removal] }), wrote(2)])).rejects.toThrow(
      /"delete-operation" has the field End, which is not supported/,
    );
    await expect(judge([{ ...txn({ then: [] }), Alarm: { Type: 1 } }, wrote(2)])).rejects.toThrow(/the field Alarm/);
  });

  it('compares long values by their hash', async () => {
    const text = 'x'.repeat(20);
    const hashed = {
      Range: { KVs: [{ Key: 'a', Value: { Hash: 2364203069 }, ModRevision: 2 }], Count: 1 },
      Revision: 2,
    };
    const plain = found(2, ['a', text, 2]);
    expect((await judge([txn({ then: [put('a', text)] }), wrote(2)], [range('a'), plain])).verdict).toBe('valid');
    expect((await judge([txn({ then: [put('a', text)] }), wrote(2)], [range('a'), hashed])).verdict).toBe('invalid');
  });
});
