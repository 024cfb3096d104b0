import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkFile } from '../../../../src/run/recordings/check-history.js';
import type { CheckOptions } from '../../../../src/run/recordings/check-options.js';
import { temporaryFolder } from '../../../support/program.js';

type Fields = Record<string, unknown>;
type Options = Partial<CheckOptions>;

const catalogue = () => Promise.reject(new Error('a history needs no plugins'));

async function check(text: string, options: Options = {}) {
  const file = join(temporaryFolder(), 'history');
  writeFileSync(file, text);
  const { verdict, checks } = await checkFile(file, { catalogue, budgetMs: 60_000, ...options });
  return { verdict, summary: checks[0]?.summary ?? '', anomalies: checks.flatMap((each) => each.anomalies) };
}

const json = (...records: Fields[][]): string =>
  records
    .flat()
    .map((record) => `${JSON.stringify(record)}\n`)
    .join('');
const edn = (...records: Fields[][]): string =>
  json(...records)
    .replace(/"(\w+)":/g, ':$1 ')
    .replace(/(:type|:f) "(\w+)"/g, '$1 :$2')
    .replaceAll('null', 'nil');

const operation = (f: string, request: Fields, answer: Fields): Fields[] => [
  { process: 0, type: 'invoke', f, ...request },
  { process: 0, type: 'ok', f, ...answer },
];
const write = (value: unknown, more: Fields = {}) => operation('write', { value, ...more }, { value, ...more });
const read = (value: unknown, more: Fields = {}) => operation('read', more, { value, ...more });
const failedCas = (value: unknown, more: Fields = {}) => operation('cas', { value }, { type: 'fail', value, ...more });
const add = (value: number) => operation('add', { value }, { value });

describe('a history that allows two readings', () => {
  const NIL: [Options, Options] = [{ dialect: { nilRead: 'nothing' } }, { dialect: { nilRead: 'anything' } }];
  const CAS: [Options, Options] = [{ dialect: { failedCas: 'mismatch' } }, { dialect: { failedCas: 'nothing' } }];
  const QUOTED: [Options, Options] = [
    { dialect: { quotedNumbers: 'different' } },
    { dialect: { quotedNumbers: 'same' } },
  ];
  const skewed = [
    { process: 0, type: 'invoke', f: 'write', value: 2, time: 10 },
    { process: 1, type: 'invoke', f: 'read', time: 40 },
    { process: 0, type: 'ok', f: 'write', value: 2, time: 20 },
    { process: 1, type: 'ok', f: 'read', value: 1, time: 50 },
  ];

  it.each<[string, string, string, Options, Options]>([
    ["Jepsen's read of nil", edn(write(1), read(null)), '--nil-read', ...NIL],
    ['a read without a value', json(write(1), read(undefined)), '--nil-read', ...NIL],
    [
      "Jepsen's index and time in JSON",
      json(...[...write(1), ...read(null)].map((each, index) => [{ ...each, index, time: index }])),
      '--nil-read',
      ...NIL,
    ],
    ['a nemesis in JSON', json(write(1), read(null), [{ process: 'nemesis', type: 'info' }]), '--nil-read', ...NIL],
    ['a null beside a result', json(write(1), read(null, { result: 1 })), '--nil-read', ...NIL],
    [
      'a read that omits the value which others have',
      json(write(1), read(1), read(undefined, { v: 1 })),
      '--nil-read',
      ...NIL,
    ],
    ...['mismatch', 'value mismatch', 'mismatch: expected 1, found 3'].map(
      (error): [string, string, string, Options, Options] => [
        `the error "${error}"`,
        json(write(1), failedCas([1, 2], { error })),
        '--failed-cas',
        ...CAS,
      ],
    ),
    [
      'a read that fails for a missing key',
      json(write(1), read(1), operation('read', {}, { type: 'fail', error: 'key-does-not-exist' })),
      '--nil-read',
      ...NIL,
    ],
    ['a compare-and-set that fails without a reason', edn(write(1), failedCas([1, 2])), '--failed-cas', ...CAS],
    [
      'one that fails for its precondition',
      json(write(1), failedCas([1, 2], { error: 'precondition failed' })),
      '--failed-cas',
      ...CAS,
    ],
    [
      'times that contradict the lines',
      json(write(1, { time: 0 }), skewed),
      '--order-by',
      { dialect: { orderBy: 'time' } },
      { dialect: { orderBy: 'lines' } },
    ],
    [
      'pairs that may have keys',
      json(write(['a', 1]), write(['b', 2]), read(['a', 1])),
      '--independent',
      { dialect: { independent: false } },
      { dialect: { independent: true } },
    ],
    ['a value in quotes', json(write(1), read('1')), '--quoted-numbers', ...QUOTED],
    [
      'a key in quotes',
      json(write('x', { key: 1 }), read(null, { key: '1' })),
      '--quoted-numbers',
      QUOTED[1],
      QUOTED[0],
    ],
    ['a zero that nobody wrote', json(read(0), write(1)), '--initial', { initial: null }, { initial: 0 }],
    [
      'such a zero in a transaction',
      json(
        operation(
          'txn',
          {
            value: [
              ['r', 'x', null],
              ['w', 'x', 1],
            ],
          },
          {
            value: [
              ['r', 'x', 0],
              ['w', 'x', 1],
            ],
          },
        ),
      ),
      '--initial',
      { initial: null },
      { initial: 0 },
    ],
  ])('is unknown with %s, until the flag that it names chooses', async (_, text, flag, strict, lenient) => {
    const { verdict, summary, anomalies } = await check(text);
    expect([verdict, anomalies]).toEqual(['unknown', []]);
    expect(summary).toMatch(new RegExp(`does not say .* if .*\\(${flag} \\w+\\), and \\w+ if .*\\(${flag} \\w+\\)`));
    expect([(await check(text, strict)).verdict, (await check(text, lenient)).verdict]).toEqual(['invalid', 'valid']);
  });

  it('has the verdict on which all readings agree', async () => {
    const open = [read(null), write(1), failedCas([2, 3]), write(2)];
    expect((await check(edn(...open, read(2)))).verdict).toBe('valid');
    const stale = await check(edn(...open, read(null), read(1)));
    expect([stale.verdict, stale.anomalies[0]?.kind]).toEqual(['invalid', 'lost-write']);
  });

  it('may have nil for the given initial value, which hides no lost write', async () => {
    expect((await check(edn(read(null), write(1), read(1)), { initial: 0 })).verdict).toBe('valid');
    expect((await check(edn(write(1), read(null)), { initial: 0 })).verdict).toBe('unknown');
    expect((await check(edn(write(1), write(0), read(null)), { initial: 0 })).verdict).toBe('unknown');
    expect((await check(edn(write(1, { key: 1 }), read(null, { key: 2 })), { initial: 0 })).verdict).toBe('valid');
    const during = read(null, { process: 1 }).toSpliced(1, 0, ...write(1));
    expect((await check(edn(during), { initial: 0 })).verdict).toBe('valid');
  });

  it('names only the conventions that decide, with their lines', async () => {
    const one = await check(edn(read(null), write(1), failedCas([1, 2])));
    expect(one.summary).toContain('does not say why a compare-and-set failed (line 6).');
    const both = await check(edn(write(1), read(null), failedCas([1, 2])));
    expect(both.summary).toMatch(/--nil-read anything.*--failed-cas nothing/);
  });

  it('is unknown if only two other readings together explain it', async () => {
    expect((await check(edn(write(1), read(null), read('1')))).verdict).toBe('unknown');
  });
});

describe('a history that says what it means', () => {
  const other = { process: ':checker' };

  it.each<[string, string, Options?]>([
    ['a read of null in JSON', json(write(1), read(1), read(null))],
    ['a null beside a field that could stand in for it', json(write(1), read(null, { v: 1 }))],
    [
      'the same with a key in each pair',
      json(write(['a', 1]), operation('read', { value: ['a', null] }, { value: ['a', null] })),
    ],
    ['a counter that is null again', json(add(1), read(1), read(null)), { model: 'counter' }],
    ['a growing number that is null again', json(add(1), read(1), read(null)), { model: 'monotonic' }],
    ['a set that is null again', json(add(1), read([1]), read(null)), { model: 'set' }],
    [
      'a key that only the completion has',
      json(write(1, { key: 'a' }), operation('write', { value: 2 }, { key: 'a' }), read(1, { key: 'a' })),
    ],
    [
      'values under other names',
      json(
        operation('write', { arg: 1 }, {}),
        operation('write', { arg: 2 }, {}),
        operation('read', {}, { result: 1 }),
      ),
    ],
    ['a client whose name is a keyword', json(write(1), write(2), read(1, other))],
    ['a client whose name is a list', json(write(1), write(2), read(1, { process: ['n1', 2] }))],
  ])('is invalid with %s', async (_, text, options) => {
    expect((await check(text, options)).verdict).toBe('invalid');
  });

  it.each<[string, string]>([
    ['a compare-and-set that fails for another reason', json(write(1), failedCas([1, 2], { error: 'not leader' }))],
    ['a mismatch of something else', json(write(1), failedCas([1, 2], { error: 'term mismatch' }))],
    ['a key of null beside another field', json(write(1, { key: null, k: 1 }), read(1, { key: null, k: 2 }))],
    ['results beside the values of writes', json(write(1), operation('read', {}, { result: 1 }))],
    [
      'a client that gives no reason for any failure',
      edn(write(1), read(1), operation('read', {}, { type: 'fail' }), failedCas([1, 2])),
    ],
    ['keys under another name', json(write(1, { k: 'a' }), write(2, { k: 'b' }), read(1, { k: 'a' }))],
    [
      'two lines for each operation, written at its end',
      json(
        operation('read', { time: 20 }, { value: 1, time: 30 }),
        operation('write', { process: 1, value: 1, time: 10 }, { process: 1, time: 40 }),
        operation('read', { time: 50 }, { value: 1, time: 60 }),
      ),
    ],
  ])('is valid with %s', async (_, text) => {
    expect((await check(text)).verdict).toBe('valid');
  });
});
