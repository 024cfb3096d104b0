import { expect, it } from 'vitest';
import { sampled, seeds } from '../../support/samples.js';

type Body = () => unknown;

/** The sample that is defined beside a test with this body. */
function sampleOf(body: Body, takesTurns = true): Body | undefined {
  const tests = new Map<string, Body>();
  const add = (title: string, defined: Body) => void tests.set(title, defined);
  const plain = Object.assign(add, { each: () => add, for: () => add });
  sampled(Object.assign(plain, { skip: plain }), takesTurns)('holds', body);
  return tests.get('holds [a sample]');
}

it('a sample ends after a fifth of the seeds, and the next test has all of them', async () => {
  const seen: number[] = [];
  await sampleOf(() => {
    for (const seed of seeds(20)) seen.push(seed);
    expect.unreachable();
  })?.();
  expect(seen).toEqual([1, 2, 3, 4]);
  expect([...seeds(9, 0)]).toHaveLength(10);
});

it('a sample fails if one of its cases does', async () => {
  const sample = sampleOf(() => {
    for (const seed of seeds(20)) expect(seed).not.toBe(4);
  });
  await expect(sample?.()).rejects.toThrow('expected 4');
});

it('there is no sample if all turns run', () => {
  expect(sampleOf(() => {}, false)).toBeUndefined();
});
