import { expect, it } from 'vitest';
import { comparePrograms, differsAtAll } from '../../../../src/core/kernel/program-hash.js';

it.each([
  ['another jar under the same java', 'changed', 'a, files:1', 'a, files:2'],
  ['an image that was built again from the same sources', 'same', 'a, sources:1', 'b, sources:1'],
  ['another program in real time', 'changed', 'code:1', 'code:2'],
  ['a program in another backend', 'unknown', 'a, code:1', 'files:2'],
  ['the first program of an upgrade', 'same', 'a, b, versions:1', 'a, code:2'],
  ['the binary of an older hash', 'same', 'a', 'a, code:1'],
  ['another binary than that of an older hash', 'changed', 'a', 'b, code:1'],
  ['a jar that an older hash did not cover', 'unknown', 'a', 'a, files:1'],
  ['a built image with another digest than in an older hash', 'unknown', 'a', 'b, sources:1'],
  ['a program without a stored hash', 'unknown', undefined, 'code:1'],
])('%s is "%s"', (_, change, stored, today) => {
  expect(comparePrograms(stored, today)).toBe(change);
});

it('a changed compose file is a difference, but no change of the program', () => {
  const hashes = ['a, compose file 1', 'a, compose file 2, code:1'] as const;
  expect([comparePrograms(...hashes), differsAtAll(...hashes)]).toEqual(['same', true]);
});
