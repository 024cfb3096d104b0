import { expect, it } from 'vitest';
import { everyKindSucceeds } from '../../../../src/checkers/liveness/rest/service-goals.js';
import { LargeValues, withLargeValues } from '../../../../src/core/generator/large-values.js';
import { Random } from '../../../../src/core/kernel/random.js';

const LABEL = '7 (9000 bytes)';

it.each<[string, (text: string) => string, string]>([
  ['is intact', (text) => text, LABEL],
  ['has a wrong last byte', (text) => `${text.slice(0, -1)}!`, '7 (9000 bytes, damaged after 8999)'],
  ['has grown', (text) => text + text, '7 (9000 bytes, damaged after 9000)'],
  ['repeats a chunk', (text) => text.slice(0, 6000) + text.slice(3000, 6000), '7 (9000 bytes, damaged after 6000)'],
  ['is broken JSON', (text) => `"${text.slice(0, 100)}`, '7 (9000 bytes, cut off after 100)'],
  ['has lost its header', () => '0'.repeat(9000), `${'0'.repeat(64)}… (9000 bytes)`],
])('a large value that %s gets a short label that says so', async (_, change, label) => {
  const client = withLargeValues({ invoke: async ({ value }) => ({ type: 'ok', value: change(String(value)) }) });
  expect(await client.invoke({ f: 'write', value: LABEL })).toEqual({ type: 'ok', value: label });
});

it('an error that quotes a large value is shortened', async () => {
  const client = withLargeValues({ invoke: async ({ value }) => ({ type: 'info', error: `cannot store ${value}` }) });
  expect(JSON.stringify(await client.invoke({ f: 'write', value: LABEL })).length).toBeLessThan(600);
});

it('a long run writes ever fewer large values', () => {
  const values = new LargeValues(new Random(1), 1000);
  const writes = Array.from({ length: 100_000 }, () => values.next(0.08)).filter((each) => each?.f === 'write');
  expect(writes.length).toBeGreaterThan(500);
  expect(writes.length).toBeLessThan(1000);
});

it('the cas that must succeed at the end of a run expects no large value', () => {
  const kinds = new Map([
    [
      'write',
      { tries: 1, served: { kind: 'ok' as const, timeUs: 0, process: 0, f: 'write', key: 'large1', value: LABEL } },
    ],
    ['cas', { tries: 1, failed: { operation: { f: 'cas', key: 'k1', value: [1, 2] }, error: 'cas-mismatch' } }],
  ]);
  const [goal] = everyKindSucceeds(kinds, { patience: () => false, electionUs: 1, knowsOperations: true });
  expect(goal?.pending()).toMatchObject({ operations: [{ value: 0 }, { f: 'cas', value: [0, 2] }] });
});
