import { expect, it } from 'vitest';
import { failingReads } from '../../results/verdict/reasons/clients.js';

it.each([
  `AttributeError("'str' object has no attribute 'decode'")`,
  `'NoneType' object is not subscriptable`,
  `ValueError('invalid literal')`,
  'java.lang.NullPointerException',
  'runtime error: index out of range [1]',
  'the client threw: text.decode is not a function',
  "Cannot read properties of undefined (reading 'value')",
])('a client is suspected if each read ends with %s', async (error) => {
  expect(await failingReads([error])).toMatchObject([{ verdict: 'unknown', summary: expect.stringContaining(error) }]);
});

it.each([
  ['passes on its error', [`ResponseError('TypeError: x')`], true],
  ['cannot reach it', ['TypeError: fetch failed'], true],
  ['also has timeouts', ['timeout', 'KeyError(1)'], true],
  ['is not served at all', ['KeyError(1)'], false],
])('the cluster keeps the blame if the client %s', async (_, errors, servesWrites) => {
  expect(await failingReads(errors, servesWrites)).toMatchObject([{ verdict: 'invalid' }]);
});
