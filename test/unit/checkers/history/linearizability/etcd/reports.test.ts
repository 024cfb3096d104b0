import { describe, expect, it } from 'vitest';
import { EtcdImporter } from '../../../../../../src/checkers/importers/etcd-operations.js';
import { judge } from '../../../../../support/etcd-reports/judge.js';
import {
  COMPACTED,
  FUTURE,
  type Input,
  put,
  range,
  remove,
  Store,
  txn,
} from '../../../../../support/etcd-reports/records.js';

/** A request, optionally with fields that override those of its correct answer. */
type Asked = Input | readonly [Input, object];

/** The records of these requests, executed one after another. */
function recorded(...requests: Asked[]): object[] {
  const store = new Store(true);
  return requests.map((request, index) => {
    const [Input, changed] = 'Type' in request ? [request, {}] : request;
    const Call = 10_000_000 * (index + 1);
    return { ClientId: 0, Input, Call, Output: { ...store.answer(Input), ...changed }, Return: Call + 1_000_000 };
  });
}

const write = (key: string, value: string) => txn([put(key, value)]);
const compact = (Revision: number): Input => ({ Type: 'compact', Compact: { Revision } });
const listed = (Count: number, ...found: readonly (readonly [key: string, value: string, revision: number])[]) => ({
  Range: { KVs: found.map(([Key, Value, ModRevision]) => ({ Key, Value: { Value }, ModRevision })), Count },
});
/** Writes that create revisions 2 to 5. */
const WRITES = [write('a', '1'), write('b', '2'), write('a', '3'), txn([remove('b'), put('c', '4')])];

describe('a read of an older revision', () => {
  const after = async (...requests: Asked[]) => (await judge(recorded(...WRITES, ...requests))).operations;

  it('is counted, and must find what the store held then', async () => {
    expect(await after(range('a', 'z', 3), range('a', 'z', 4, 1), range('c', '', 2))).toMatchObject({
      verdict: 'valid',
      summary: '7 operations are linearizable, 3 reads of an older revision included.',
    });
  });

  it.each([
    ['a value that nobody wrote', range('a', '', 2), listed(1, ['a', '9', 2]), 'created that revision with put(a, 1)'],
    [
      'a later value',
      range('a', '', 3),
      listed(1, ['a', '3', 4]),
      'a at revision 3, but with the later mod revision 4',
    ],
    ['an earlier value', range('a', '', 4), listed(1, ['a', '1', 2]), 'a was put again at revision 4'],
    ['a list without a key', range('a', 'z', 3), listed(1, ['a', '1', 2]), 'b'],
    ['a key missing', range('b', '', 4), listed(0), 'nothing could have deleted it since revision 3'],
    ['a wrong count', range('a', 'z', 3, 1), listed(3, ['a', '1', 2]), 'count 3'],
    [
      'more than the limit',
      range('a', 'z', 3, 1),
      listed(2, ['a', '1', 2], ['b', '2', 3]),
      'does not match the requested range',
    ],
    [
      'keys out of order',
      range('a', 'z', 3),
      listed(2, ['b', '2', 3], ['a', '1', 2]),
      'does not match the requested range',
    ],
    ['a future revision', range('a', '', 9), { ...listed(0), Revision: 5, Error: '' }, 'the store was at revision 5'],
  ])('is invalid with %s', async (_, request, answer, said) => {
    expect(await after([request, answer])).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringContaining(said),
    });
  });

  it('is refused after a compaction, and only then', async () => {
    const fine = await after(compact(4), range('a', '', 3), range('a', '', 4), range('a', '', 9), compact(4));
    expect([fine.verdict, fine.caveat]).toEqual(['valid', undefined]);
    const answered = await after(compact(4), [
      range('a', '', 3),
      { ...listed(1, ['a', '1', 2]), Revision: 5, Error: '' },
    ]);
    expect(answered.anomalies[0]?.kind).toBe('compacted-revision');
    const refused = await after(compact(3), [range('a', '', 3), { ClientError: COMPACTED }]);
    expect(refused.anomalies[0]?.kind).toBe('refused-revision');
  });

  it.each([COMPACTED, FUTURE])(
    "is only a warning if an Error, which etcd's tests ignore, wrongly says %s",
    async (error) => {
      expect(await after([range('a', '', 3), { Error: error }])).toMatchObject({ verdict: 'valid', caveat: 'warning' });
    },
  );

  it('cannot be compacted twice, or before it exists', async () => {
    const done = { Revision: -1, ClientError: '', Error: '' };
    expect((await after(compact(4), [compact(3), done])).verdict).toBe('invalid');
    expect((await after([compact(6), done], write('a', '5'))).verdict).toBe('invalid');
  });
});

describe('a watch', () => {
  const event = (Key: string, Value: string | null, Revision: number, more: object = {}) => ({
    Type: Value === null ? 'delete-operation' : 'put-operation',
    Key,
    Value: { Value: Value ?? '' },
    Revision,
    ...more,
  });
  const [a1, b2, a3, b, c4] = [
    event('a', '1', 2),
    event('b', '2', 3),
    event('a', '3', 4),
    event('b', null, 5),
    event('c', '4', 5),
  ];
  /** A number stands for a progress notification. */
  const watch = (request: object, ...responses: readonly (readonly object[] | number)[]) => ({
    Request: { Key: '', WithPrefix: true, Revision: 2, WithPrevKV: true, ...request },
    Responses: responses.map((each, index) => ({
      ...(typeof each === 'number' ? { Events: null, IsProgressNotify: true, Revision: each } : { Events: each }),
      Time: 50_000_000 + index,
    })),
  });
  const previous = (Value: string, ModRevision: number) => ({ PrevValue: { Value: { Value }, ModRevision } });
  const withWrites = (...watches: readonly object[]) => judge([...recorded(...WRITES), ...watches]);

  it('is valid if it gets every change once and in order, up to where it ends', async () => {
    const { watches } = await withWrites(
      watch({}, [{ ...a1, IsCreate: true }, b2], 3, [{ ...a3, IsCreate: false, ...previous('1', 2) }], [b, c4], 5),
      watch({ Revision: 0 }, [a3]),
      watch({ Key: 'a', WithPrefix: false }, [a1], [a3], 5),
      watch({ Revision: 9 }, 5),
      watch({}),
    );
    expect([watches?.verdict, watches?.caveat, watches?.facts.events]).toEqual(['valid', undefined, 8]);
  });

  it.each([
    ['watch-ordered', watch({}, [a1], [b2], [a3], [b2])],
    ['watch-unique', watch({}, [a1], [a1])],
    ['watch-atomic', watch({ Revision: 5 }, [b], [c4])],
    ['watch-reliable', watch({}, [a1], [a3])],
    ['watch-resumable', watch({}, [b2], [a3])],
    ['watch-resumable', watch({ Revision: 3 }, [a1], [b2])],
    ['watch-bookmarkable', watch({}, [a1], 3, [b2])],
    ['watch-bookmarkable', watch({}, [a1], 3)],
    ['watch-bookmarkable', watch({}, [a1, b2], 2)],
    ['watch-bookmarkable', watch({ Key: 'a' }, [a1], 3, [], 2)],
    ['watch-filter', watch({ Key: 'a' }, [a1], [b2])],
    ['watch-is-create', watch({}, [a1, b2, { ...a3, IsCreate: true }])],
    ['watch-prev-kv', watch({}, [a1, b2, { ...a3, ...previous('9', 2) }])],
    ['watch-event', watch({}, [event('a', '9', 2)])],
    ['watch-event', watch({ Revision: 6 }, [event('a', '9', 6)])],
  ])('breaks %s, and the operations are not blamed', async (kind, broken) => {
    const { operations, watches } = await withWrites(broken);
    expect([operations.verdict, watches?.verdict, watches?.anomalies[0]?.kind]).toEqual(['valid', 'invalid', kind]);
  });

  it('is not blamed for the writes of clients whose files may be missing', async () => {
    const { verdict, operations } = await judge([...recorded(write('a', '1')), watch({}, [a1], [b2], [a3], [b, c4])]);
    expect([verdict, operations.summary]).toEqual(['unknown', expect.stringContaining('operations are missing')]);
  });

  it('must agree with other watches, also without any operation', async () => {
    expect((await judge([watch({}, [a1], [b2]), watch({}, [a1])])).watches).toMatchObject({ caveat: 'not-judged' });
    expect((await judge([watch({}, [a1], [b2]), watch({}, [a1], [a3])])).watches?.anomalies[0]).toMatchObject({
      title: 'the watch of all keys from revision 2 (report.json:2) skipped put(b, 2) at revision 3',
    });
  });

  it('must agree with the reads about a write that timed out', async () => {
    const operations = recorded(
      [write('a', '1'), { Error: 'timeout' }],
      [write('b', '2'), { Error: 'timeout' }],
      range('a'),
    );
    expect((await judge([...operations, watch({}, [a1], [b2])])).verdict).toBe('valid');
    expect((await judge([...operations, watch({}, [event('b', '2', 2)])])).watches?.verdict).toBe('invalid');
  });

  it('is compared with the writes, and said to be judged in part, in the oldest form and with an unknown request', async () => {
    const old = (Value: string) => ({ Events: [{ Op: { Type: 'put', Key: 'a', Value: { Value } }, Revision: 4 }] });
    expect((await withWrites(old('3'))).watches).toMatchObject({ verdict: 'valid', caveat: 'not-judged' });
    expect((await withWrites(old('9'))).verdict).toBe('invalid');
    expect((await withWrites(watch({ NoPut: true }, [b]))).watches).toMatchObject({
      caveat: 'not-judged',
      summary: expect.stringContaining('Not used: Request.NoPut.'),
    });
  });
});

describe('a report', () => {
  it('names the fields of answers that were not used, and counts answers without a result', async () => {
    const { operations } = await judge(
      recorded([write('a', '1'), { 'member-id': 'f7' }], [range('a'), { Range: null }]),
    );
    expect(operations.caveat).toBe('not-judged');
    expect(operations.summary).toContain(
      '1 answer had no result that could be checked. Ignored fields of the answers: member-id.',
    );
  });

  it('may have an old revision in the answer to a defragmentation, which one member gives', async () => {
    const defragment = { ClientId: 0, Input: { Type: 'defragment' }, Call: 9e7, Output: { Revision: 2 }, Return: 10e7 };
    expect((await judge([...recorded(...WRITES), defragment])).verdict).toBe('valid');
  });

  it('is searched if its answers have no revisions', async () => {
    const bare = (answer: object) =>
      judge(recorded([write('a', '1'), { Revision: 0 }], [range('a'), { Revision: 0, ...answer }]));
    expect((await bare({})).operations).toMatchObject({
      verdict: 'valid',
      summary: expect.stringContaining('2 answers had no revision'),
    });
    expect((await bare(listed(0))).verdict).toBe('invalid');
  });

  it('is not valid if concurrent clients skip a revision that nobody can have made', async () => {
    const [first, second] = recorded(write('a', '1'), [write('a', '2'), { Revision: 2_000_000_000 }]);
    expect((await judge([{ ...first, ClientId: 1, Return: 9e7 }, second as object])).operations).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('or the store made changes that nobody asked for'),
    });
  });

  it.each([{}, { Error: 'timeout' }])('is not valid if a write may have been applied twice: %o', async (answer) => {
    const twice = recorded([write('a', '1'), answer], [range('a'), { ...listed(1, ['a', '1', 3]), Revision: 3 }]);
    expect((await judge(twice)).verdict).toBe('unknown');
  });

  it('names the revision that is left over if two need the same timed-out write', async () => {
    const records = recorded(
      [write('a', '1'), { Error: 'timeout' }],
      [txn([remove('b')]), { Revision: 1 }],
      [range('a'), { ...listed(0), Revision: 3 }],
    );
    expect((await judge(records)).operations.summary).toContain('reached revision 3, but no request could have');
  });

  it('names the line of a request that it cannot read', () => {
    const reader = new EtcdImporter('a.json', { refused: { timeUs: 10_000, what: 'no such request', wayOut: '' } });
    reader.nextFile('client-2/operations.json');
    expect(() => reader.push(`\n${JSON.stringify(recorded(range('a'))[0])}`)).toThrow(
      /client-2.operations.json, line 2/,
    );
  });
});
