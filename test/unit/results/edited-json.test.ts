import { expect, it } from 'vitest';
import { z } from 'zod';
import { parseEditedJson } from '../../../src/results/store/edited-json.js';

const schema = z.strictObject({
  all: z.array(z.strictObject({ rule: z.string(), at: z.array(z.number()).optional() })),
});

it.each([
  ['{ "rule": 1 }', 'f is not a list: all.1.rule, in line 3: '],
  ['{ "rule": "a", "at": [1,\n"2"] }', 'all.1.at.1, in line 4: '],
  ['{ "rul": "a" }', 'all.1.rul, in line 3: there is no such key'],
  ['{}', 'all.1.rule, in line 3: '],
  ['{ "rule": a }', 'f is not JSON, in line 3: '],
  ['{ "rule": "a" "at": [] }', 'f is not JSON, in line 3: '],
  ['{ "rule": "a", }', 'f is not JSON, in line 3: '],
  ['{ "rule": "a" } // why', 'f is not JSON, in line 3: '],
  ['{ "rule": "a }', 'f is not JSON, in line 3: '],
])('an error in the entry %j names its line and key', (entry, message) => {
  const text = `{ "all": [\n{ "rule": "a", "at": [] },\n${entry}\n] }`;
  expect(() => parseEditedJson('f', text, schema, { what: 'a list', wayOut: '' })).toThrow(message);
});

it('very deep nesting is an error that says so', () => {
  const parse = () => parseEditedJson('f', '['.repeat(100_000), schema, { what: 'a list', wayOut: '' });
  expect(parse).toThrow('nested more than 100 levels deep');
});
