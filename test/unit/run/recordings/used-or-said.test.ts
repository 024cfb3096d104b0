import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { checkFile } from '../../../../src/run/recordings/check-history.js';
import type { CheckOptions } from '../../../../src/run/recordings/check-options.js';

const folder = mkdtempSync(join(tmpdir(), 'assay-used-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** An operation of one client: function, request and answer, in EDN. Further fields may follow a value. */
type Step = readonly [f: string, asked: string, answer?: string];

const catalogue = () => Promise.reject(new Error('a history needs no plugins'));

async function check(steps: readonly Step[], options: Partial<CheckOptions> = {}) {
  const file = join(folder, 'history.edn');
  const lines = steps.flatMap(([f, asked, answer = asked], index) => [
    `{:process 0, :time ${2 * index}000000, :type :invoke, :f :${f}, :value ${asked}}\n`,
    `{:process 0, :time ${2 * index + 1}000000, :type :ok, :f :${f}, :value ${answer}}\n`,
  ]);
  writeFileSync(file, lines.join(''));
  const { verdict, checks, notes } = await checkFile(file, { catalogue, budgetMs: 60_000, ...options });
  return { verdict, checks, notes: notes.join('\n'), says: checks.map(({ summary }) => summary).join('\n') };
}

const txn = (asked: string, answer = asked): Step => ['txn', asked, answer];

describe.each([
  ['list-append', 'append', '[1]'],
  ['rw-register', 'w', '1'],
  ['long-fork', 'w', '1'],
] as const)('the answer of a transaction of %s', (model, write, held) => {
  const before = [txn(`[[:${write} :x 1]]`), txn('[[:r :x nil]]', `[[:r :x ${held}]]`)];
  const asked = `[[:${write} :y 2] [:r :z nil]]`;

  it.each([
    ['lacks a write', '[[:r :z nil]]'],
    ['lacks a read', `[[:${write} :y 2]]`],
    ['has no step', '[]'],
    ['has one more step', `[[:${write} :y 2] [:r :z nil] [:r :z nil]]`],
    ['has another order', `[[:r :z nil] [:${write} :y 2]]`],
    ['reads another key', `[[:${write} :y 2] [:r :u nil]]`],
    ['writes another value', `[[:${write} :y 3] [:r :z nil]]`],
    ['reads instead of writing', '[[:r :y nil] [:r :z nil]]'],
  ])('is a violation at every level if it %s', async (_, answer) => {
    const { verdict, checks } = await check([...before, txn(asked, answer)], { model, isolation: 'read-uncommitted' });
    expect([verdict, checks[0]?.anomalies[0]?.kind]).toEqual(['invalid', 'wrong-answer']);
  });

  it("may follow the habits of Jepsen's clients", async () => {
    const habits = [
      txn(`[[:${write} :a nil]]`, `[[:${write} :a 1]]`),
      txn('[]', `[[:${write} :d 1]]`),
      txn(`[[:${write} :b 1]]`, 'nil'),
      txn(`[[:${write} :c 1]]`, `[[:${write} :c nil]]`),
      txn('[[:r :a nil] [:r :b nil] [:r :c nil]]', `[[:r :c ${held}] [:r :b ${held}] [:r :a ${held}]]`),
    ];
    expect(await check(habits, { model })).toMatchObject({
      verdict: 'valid',
      says: expect.stringMatching(/1 answer had .* another order/),
    });
  });

  it('that is missing does not count as a read of nothing', async () => {
    const { verdict, says } = await check([...before, txn('[[:r :x nil]]', 'nil')], { model });
    expect([verdict, says]).toEqual(['unknown', expect.stringContaining('were not checked')]);
  });
});

describe('the answer of another operation', () => {
  it('makes the verdict unknown if it has another value than the request', async () => {
    const { verdict, says } = await check([
      ['write', '3', '4'],
      ['read', 'nil', '3'],
    ]);
    expect([verdict, says]).toEqual(['unknown', expect.stringContaining('asked for write(3), and write(4) was')]);
    expect(
      (
        await check([
          ['add', '1'],
          ['add', '2', '7'],
          ['read', 'nil', '[1 2]'],
        ])
      ).verdict,
    ).toBe('unknown');
    expect(
      (
        await check([
          ['write', '[0 1]'],
          ['cas', '[0 [1 2]]', '[0 [1 3]]'],
        ])
      ).verdict,
    ).toBe('unknown');
  });

  it('may be a revision, a sum or an acknowledgement', async () => {
    const revisions = await check([
      ['write', '3', '101'],
      ['write', '4', '102'],
      ['read', 'nil', '4'],
    ]);
    expect([revisions.verdict, revisions.notes]).toEqual(['valid', expect.stringContaining('2 answers to "write"')]);
    expect(
      (
        await check([
          ['add', '1'],
          ['add', '1', '2'],
          ['read', 'nil', '2'],
        ])
      ).verdict,
    ).toBe('valid');
    expect(
      (
        await check([
          ['write', '"a"', '"OK"'],
          ['read', 'nil', '"a"'],
        ])
      ).verdict,
    ).toBe('valid');
  });

  it('gives the value that the request left open, and says if a compare-and-set did not swap', async () => {
    expect(
      (
        await check([
          ['write', 'nil', '5'],
          ['read', 'nil', '5'],
        ])
      ).verdict,
    ).toBe('valid');
    expect(
      (
        await check(
          [
            ['add', 'nil', '5'],
            ['read', 'nil', '[5]'],
          ],
          { model: 'set-full' },
        )
      ).verdict,
    ).toBe('valid');
    expect(
      (
        await check([
          ['write', '1'],
          ['cas', '[2 3]', 'false'],
          ['read', 'nil', '1'],
        ])
      ).verdict,
    ).toBe('valid');
    expect(
      (
        await check([
          ['write', '1'],
          ['cas', '[1 3]', 'false'],
        ])
      ).verdict,
    ).toBe('invalid');
  });

  it('is refused with its line if it is about another key', async () => {
    const refusal = /line 2, .* on the key 1 in line 1, but the answer is about the key 2/;
    await expect(check([['write', '3 :key 1', '3 :key 2']])).rejects.toThrow(refusal);
    await expect(
      check([
        ['write', '[1 3]', '[2 3]'],
        ['read', '[1 nil]', '[1 3]'],
      ]),
    ).rejects.toThrow(refusal);
  });

  it.each<[string, Step[]]>([
    ['is always the number of changed rows', ['1', '2', '1'].map((value) => ['write', value, '1'])],
    [
      'is the whole text after an append',
      [
        ['append', '"x"'],
        ['append', '"y"', '"xy"'],
        ['get', 'nil', '"xy"'],
      ],
    ],
    [
      'is a set of two without its key, although the adds repeat theirs',
      [
        ['add', '[1 5]'],
        ['add', '[1 6]'],
        ['read', '[1 nil]', '[5 6]'],
      ],
    ],
    ['has an empty key', [['write', '3 :key "a"', '3 :key ""']]],
  ])('casts no doubt if it %s', async (_, steps) => {
    expect((await check(steps)).verdict).toBe('valid');
  });

  it('is not blamed for what a request without a value may have written', async () => {
    const file = join(folder, 'history.txt');
    const ending = async (type: string) => {
      const lines = [':invoke :add nil', ':ok :add 1', ':invoke :add nil', `:${type} :add nil`];
      writeFileSync(file, `${lines.map((line) => `0 ${line}\n`).join('')}1 :invoke :read nil\n1 :ok :read [1 2]\n`);
      return (await checkFile(file, { catalogue, budgetMs: 60_000 })).verdict;
    };
    expect([await ending('info'), await ending('fail')]).toEqual(['unknown', 'invalid']);
    const revisions: Step[] = [
      ['write', '1', '7'],
      ['write', 'nil', '8'],
      ['cas', '[nil 3]', '9'],
    ];
    expect((await check(revisions)).verdict).toBe('unknown');
  });

  it('may be :exhausted for a drain that recorded its dequeues', async () => {
    const drained = async (...values: number[]) => {
      const file = join(folder, 'history.txt');
      const enqueues = [1, 2].flatMap((value) => [`:invoke :enqueue ${value}`, `:ok :enqueue ${value}`]);
      const dequeues = values.flatMap((value) => [':invoke :dequeue nil', `:ok :dequeue ${value}`]);
      const lines = [...enqueues, ':invoke :drain nil', ...dequeues, ':ok :drain :exhausted'];
      writeFileSync(file, lines.map((line) => `0 ${line}\n`).join(''));
      return (await checkFile(file, { catalogue, budgetMs: 60_000 })).verdict;
    };
    expect([await drained(2, 1), await drained(2)]).toEqual(['valid', 'invalid']);
  });

  it('is refused if its model cannot use it', async () => {
    const reads: Step[] = [
      ['add', '1'],
      ['read', 'nil', '"one"'],
    ];
    await expect(check(reads, { model: 'set-full' })).rejects.toThrow(/line 3, .* must return a list/);
    await expect(check(reads, { model: 'bounded-counter' })).rejects.toThrow(/line 3, .* must return a number/);
  });
});

describe('the initial value', () => {
  it('is what the registers of transactions hold at first', async () => {
    const first = txn('[[:r :x nil] [:w :x 1]]', '[[:r :x 0] [:w :x 1]]');
    const then = (found: string) => [first, txn('[[:r :x nil]]', `[[:r :x ${found}]]`)];
    expect(await check(then('1'))).toMatchObject({
      verdict: 'unknown',
      says: expect.stringContaining('valid if they hold 0 (--initial 0)'),
    });
    expect((await check(then('1'), { initial: 0 })).verdict).toBe('valid');
    expect((await check(then('1'), { initial: { x: 0 } })).verdict).toBe('valid');
    expect((await check(then('nil'), { initial: 0, isolation: 'read-committed' })).verdict).toBe('invalid');
    const stale = await check(then('0'), { initial: 0 });
    expect([stale.verdict, stale.checks[0]?.anomalies[0]?.story.join()]).toEqual([
      'invalid',
      expect.stringContaining('read :x = 0'),
    ]);
    expect((await check(then('0'), { initial: 0, isolation: 'serializable' })).verdict).toBe('valid');
  });

  it('is what long-fork takes for a key that is not written yet', async () => {
    const read = (x: number, y: number) => txn('[[:r :x nil] [:r :y nil]]', `[[:r :x ${x}] [:r :y ${y}]]`);
    const then = (last: Step) =>
      check([txn('[[:w :x 1]]'), txn('[[:w :y 1]]'), read(1, 0), last], { model: 'long-fork', initial: 0 });
    expect(await then(read(1, 1))).toMatchObject({ verdict: 'valid', notes: '' });
    expect((await then(read(0, 1))).checks[0]?.anomalies[0]?.kind).toBe('long-fork');
  });

  it('is what the lists of transactions begin with', async () => {
    const then = (found: string) => [txn('[[:append :x 1]]'), txn('[[:r :x nil]]', `[[:r :x ${found}]]`)];
    expect((await check(then('[7 1]'), { initial: [7] })).verdict).toBe('valid');
    expect((await check(then('[7]'), { initial: [7] })).verdict).toBe('invalid');
    expect((await check(then('[1]'), { initial: [7], isolation: 'read-committed' })).says).toContain(
      'does not begin with',
    );
  });

  it('is what a set or a queue of a weaker guarantee holds at first', async () => {
    const set = (found: string) =>
      check(
        [
          ['add', '1'],
          ['read', 'nil', found],
        ],
        { model: 'set-full', initial: [7] },
      );
    expect([(await set('[1 7]')).verdict, (await set('[1]')).verdict]).toEqual(['valid', 'invalid']);
    const drained: Step[] = [
      ['enqueue', '1'],
      ['drain', 'nil', '[7 1]'],
    ];
    expect((await check(drained, { model: 'total-queue', initial: [7] })).verdict).toBe('valid');
  });

  it('may be null, although reads suggest the empty text', async () => {
    expect((await check([['get', 'nil', '""']], { initial: null })).verdict).toBe('invalid');
  });
});

describe('what is not used', () => {
  const register: Step[] = [
    ['write', '1'],
    ['read', 'nil', '1'],
  ];
  const lists = [txn('[[:append :x 1] [:r :x nil]]', '[[:append :x 1] [:r :x [1]]]')];

  it.each<[string, readonly Step[], object]>([
    ['Not used: --isolation, because', register, { isolation: 'serializable' }],
    ['Not used: --initial, because', lists, { initial: 0 }],
    ['Not used: --initial, because', register, { model: 'monotonic', initial: 0 }],
    ['Not used: --nil-read, because', lists, { dialect: { nilRead: 'anything' } }],
    ['Not used: --failed-cas, because', register, { dialect: { failedCas: 'mismatch' } }],
    ['Not used: --independent, because', [['write', '1 :key 1']], { dialect: { independent: true } }],
    ['Not used: the option "timeout", because', register, { timeout: 5 }],
    ['Not used: the option "dialect.independent", because', register, { dialect: { independent: 'no' } }],
    ['did not check 1 operation (scan)', [...lists, ['scan', 'nil']], { model: 'list-append' }],
    ['ignored the fields "node", "version"', [['write', '1 :node "n1"', '1 :version 2']], {}],
  ])('is named: %s', async (note, steps, options) => {
    const { verdict, notes } = await check(steps, options);
    expect([verdict, notes]).toEqual(['valid', expect.stringContaining(note)]);
  });

  it('is nothing in a plain history', async () => {
    expect((await check(register, { initial: 0, model: 'kv' as never })).notes).toBe('');
  });

  it('is refused if it is a level that does not exist, which no history would violate', async () => {
    await expect(check(lists, { isolation: 'serialisable' as never })).rejects.toThrow(/cannot be "serialisable"/);
  });
});

describe('transactions of independent keys', () => {
  it('each begin with the initial values', async () => {
    const steps = [1, 2].map((key) => txn(`[${key} [[:r :x nil]]]`, `[${key} [[:r :x 5]]]`));
    expect((await check(steps, { model: 'rw-register', initial: { x: 5 } })).verdict).toBe('valid');
    expect((await check(steps, { model: 'rw-register', initial: { x: 4 } })).verdict).toBe('invalid');
  });

  it('do not share their registers', async () => {
    const steps = [txn('[1 [[:w :x 1]]]'), txn('[2 [[:r :x nil]]]'), txn('[1 [[:r :x nil]]]', '[1 [[:r :x 1]]]')];
    expect((await check(steps)).verdict).toBe('valid');
    expect((await check([...steps, txn('[1 [[:r :x nil]]]')])).verdict).toBe('invalid');
  });
});

describe('a key about which there is nothing to judge', () => {
  const keyed = (key: number, ...steps: Step[]) =>
    steps.map(([f, asked, answer = asked]): Step => [f, `${asked} :key ${key}`, `${answer} :key ${key}`]);
  const set = keyed(1, ['add', '1'], ['read', 'nil', '[1]']);
  const sum = keyed(1, ['add', '1'], ['read', 'nil', '1']);

  it.each<[NonNullable<CheckOptions['model']>, Step[], Step]>([
    ['set-full', set, ['read', 'nil', '[]']],
    ['total-queue', keyed(1, ['enqueue', '1'], ['drain', 'nil', '[1]']), ['drain', 'nil', '[]']],
    ['bounded-counter', sum, ['add', '1']],
    ['monotonic', sum, ['add', '1']],
    ['final-reads', sum, ['read', 'nil']],
    ['bank-totals', keyed(1, ['read', 'nil', '{0 5}']), ['transfer', '{:from 0, :to 1, :amount 1}']],
  ])('is counted, and leaves the verdict of %s to the other keys', async (model, judged, idle) => {
    const options = { model, dialect: { nilRead: 'anything' } } as const;
    const { verdict, says } = await check([...judged, ...keyed(2, idle)], options);
    expect([verdict, says]).toEqual(['valid', expect.stringContaining('1 key of 2 had nothing to check: 2.')]);
    expect((await check(keyed(2, idle), options)).verdict).toBe('unknown');
  });

  it('is not one whose acknowledged elements were never read: they may be lost', async () => {
    const { verdict, says } = await check([...set, ...keyed(2, ['add', '1'])], { model: 'set-full' });
    expect([verdict, says]).toEqual(['unknown', expect.stringMatching(/^Key 2: /)]);
  });
});
