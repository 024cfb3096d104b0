import { expect, it } from 'vitest';
import { checkQuintTrace } from '../../../../src/conformance/quint/check-quint-trace.js';
import { check, specified, written } from './support.js';

/** Each case has a name, a type, a value in Quint, JSON forms of that value, and JSON that is not of that type. */
const CASES: readonly [string, string, string, readonly unknown[], readonly unknown[]][] = [
  ['number', 'int', '-12', [-12, '-12', { '#bigint': '-12' }], [1.5, 'twelve', true, null, 2 ** 60]],
  ['text', 'str', '"12"', ['12'], [12]],
  ['list', 'List[int]', '[2, 1]', [[2, 1]], [{ '#set': [2, 1] }, ['a']]],
  ['numbers', 'Set[int]', '1.to(2)', [[2, 1, 2], { '#set': [1, { '#bigint': '2' }] }], [1, { 1: 2 }]],
  ['tuple', '(int, str)', '(1, "a")', [[1, 'a'], { '#tup': [1, 'a'] }], [[1], [1, 'a', 2], ['a', 1]]],
  [
    'byNumber',
    'int -> str',
    'Map(1 -> "a")',
    [{ 1: 'a' }, [[1, 'a']], { '#map': [[1, 'a']] }],
    [
      { a: 'a' },
      [1],
      [
        [1, 'a'],
        [1, 'b'],
      ],
    ],
  ],
  ['byPair', '(int, int) -> bool', 'Map((1, 2) -> true)', [{ '[1,2]': true }, [[[1, 2], true]]], [{ 1: true }]],
  ['byLabel', 'Kind -> int', 'Map(Stop -> 1)', [{ Stop: 1 }], [{ Halt: 1 }]],
  [
    'record',
    '{ tag: str, value: int }',
    '{ value: 1, tag: "a" }',
    [{ tag: 'a', value: 1 }],
    [{ tag: 'a' }, { tag: 'a', value: 1, more: 1 }],
  ],
  [
    'label',
    'Kind',
    'Stop',
    ['Stop', { tag: 'Stop' }, { Stop: null }, { tag: 'Stop', value: { '#tup': [] } }],
    ['Go', 'stop', { Stop: 1 }],
  ],
  ['going', 'Kind', 'Go(3)', [{ Go: 3 }, { tag: 'Go', value: 3 }], [{ Go: 'far' }, 3]],
  ['some', 'Option[Set[int]]', 'Some(Set(1))', [[1], { Some: [1] }, { tag: 'Some', value: { '#set': [1] } }], [1]],
  ['none', 'Option[int]', 'None', [null, 'None', { tag: 'None', value: { '#tup': [] } }], ['nothing']],
  ['nested', 'Set[Option[Set[int]]]', 'Set(Some(1.to(9)))', [[[1, 2, 3, 4, 5, 6, 7, 8, 9]]], []],
];

it('JSON is read by the types of the specification, as arguments and as values of variables', () => {
  const specification = specified(`
    type Option[a] = Some(a) | None
    type Kind = Stop | Go(int)
    ${CASES.map(([name, type]) => `var ${name}: ${type}`).join('\n')}
    action init = all { ${CASES.map(([name, , value]) => `${name}' = ${value}`).join(', ')} }
    ${CASES.map(([name, type]) => `action ${name}Is(given: ${type}): bool = ${name}' = given`).join('\n')}`);
  for (const [name, , , good, bad] of CASES) {
    const events = (json: unknown) => [
      { action: 'init', state: { [name]: json } },
      { action: `${name}Is`, args: [json], state: { [name]: good[0] } },
    ];
    for (const json of good) expect(check(specification, events(json)).verdict, JSON.stringify(json)).toBe('valid');
    for (const json of bad) expect(() => check(specification, events(json)), JSON.stringify(json)).toThrow('must be');
  }
  const parts = { 'list[1]': 1, 'tuple[1]': 'a', 'byNumber[1]': 'a', 'record.value': 1, 'byLabel["Stop"]': 1 };
  const event = (state: object) => [{ action: 'numberIs', args: [0], state }];
  expect(check(specification, event(parts))).toMatchObject({ verdict: 'valid', facts: { comparedValues: 5 } });
  for (const state of [{ list: [1, 2] }, { 'list[2]': 1 }, { numbers: [1] }, { none: 0 }, { going: { Go: 4 } }]) {
    expect(check(specification, event(state)).verdict, JSON.stringify(state)).toBe('invalid');
  }
});

it('a number of any size keeps all its digits', async () => {
  const line = (sum: string) => `{"action": "add", "args": [9007199254740993], "state": {"x": ${sum}}}`;
  const [spec = '', right = '', wrong = ''] = written({
    'my.qnt': "module my { var x: int action init = x' = 0 action add(n) = x' = x + n }",
    right: line('9007199254740993'),
    wrong: line('9007199254740992'),
  });
  expect((await checkQuintTrace([right], { spec })).verdict).toBe('valid');
  expect((await checkQuintTrace([wrong], { spec })).verdict).toBe('invalid');
});

it('large sets and maps have the values that Quint computes', () => {
  const specification = specified(`
    var seen: Set[int]
    action init = seen' = Set()
    action add(n) = all { not(seen.mapBy(x => x).keys().contains(n)), seen' = Set(n).union(seen).union(Set(-n)) }
    action drop(n) = all { n.in(seen.mapBy(x => x).keys()), seen' = seen.exclude(Set(n)) }
    val AsCopied = seen == seen.map(x => x) and Set(seen).contains(seen.filter(_ => true))`);
  const numbers = Array.from({ length: 40 }, (_, index) => index + 1);
  const events = [
    ...numbers.map((number) => ({ action: 'add', args: [number] })),
    { action: 'drop', args: [1], state: { seen: [...numbers.slice(1), ...numbers.map((number) => -number)] } },
  ];
  expect(check(specification, events, { invariants: ['AsCopied'] }).verdict).toBe('valid');
  for (const last of [
    { action: 'drop', args: [1] },
    { action: 'add', args: [2] },
  ]) {
    expect(check(specification, [...events, last])).toMatchObject({ verdict: 'invalid', facts: { taken: 41 } });
  }
});
