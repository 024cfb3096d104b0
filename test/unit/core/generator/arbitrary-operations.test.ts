import { createRequire } from 'node:module';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { arbitraryOperations, type OperationArbitrary } from '../../../../src/core/generator/arbitrary-operations.js';
import { ArbitraryRandom } from '../../../../src/core/generator/arbitrary-random.js';
import { RotatingKeys } from '../../../../src/core/generator/rotating-keys.js';
import type { Operation } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';

const putOf = (value: fc.Arbitrary<unknown>) => fc.record({ f: fc.constant('put'), value });

function drawn(arbitrary: OperationArbitrary, length: number, seed = 1): Operation[] {
  return Array.from({ length }, arbitraryOperations(new Random(seed), arbitrary).next);
}

/** Draws until an operation fails, and then takes the first simpler one that fails as long as there is one. */
function smallest(arbitrary: OperationArbitrary, fails: (operation: Operation) => boolean, keys?: RotatingKeys) {
  const { next, simplerThan } = arbitraryOperations(new Random(1), arbitrary, keys);
  const shrunk = (operation: Operation): Operation => {
    const simpler = [...simplerThan(operation)].find(fails);
    return simpler ? shrunk(simpler) : operation;
  };
  const first = Array.from({ length: 50 }, next).find(fails) as Operation;
  return { first, last: shrunk(first) };
}

describe('operations from an arbitrary', () => {
  it('follow from the seed', () => {
    const arbitrary = putOf(fc.jsonValue());
    expect(drawn(arbitrary, 20)).toEqual(drawn(arbitrary, 20));
    expect(drawn(arbitrary, 20)).not.toEqual(drawn(arbitrary, 20, 2));
  });

  it('are what their JSON says, also with -0, undefined fields and objects without a prototype', () => {
    const odd = fc.constant({ zero: -0, none: undefined });
    const operations = drawn(putOf(fc.oneof(odd, fc.jsonValue(), fc.dictionary(fc.string(), fc.nat()))), 100);
    expect(operations).toContainEqual({ f: 'put', value: { zero: 0 } });
    expect(JSON.parse(JSON.stringify(operations))).toStrictEqual(operations);
  });

  it("shrink with the arbitrary's shrinker, and keep their key", () => {
    const keys = new RotatingKeys(new Random(1), 3, 1);
    const { first, last } = smallest(putOf(fc.maxSafeInteger()), ({ value }) => Number(value) >= 1000, keys);
    expect(first.value).toBeGreaterThan(2 ** 32);
    expect(last).toEqual({ f: 'put', key: expect.stringMatching(/^k\d/), value: 1000 });
    expect(last.key).toBe(first.key);
  });

  it('shrink through a chain, which draws again from a copy of the generator', () => {
    const lists = fc.nat(20).chain((length) => fc.array(fc.nat(), { minLength: length, maxLength: length }));
    expect(smallest(putOf(lists), ({ value }) => (value as number[]).length >= 2).last.value).toEqual([0, 0]);
  });

  it('may come from another copy of fast-check', () => {
    const other: typeof fc = createRequire(import.meta.url)('fast-check');
    expect(other.Arbitrary).not.toBe(fc.Arbitrary);
    const arbitrary = other.record({ f: other.constant('put'), value: other.string() });
    expect(smallest(arbitrary, ({ value }) => /[a-z]/.test(String(value))).last.value).toBe('a');
  });

  it('do not shrink to what JSON cannot keep', () => {
    const arbitrary = putOf(fc.noBias(fc.nat()).map((number) => (number === 0 ? Number.NaN : number)));
    expect(smallest(arbitrary, () => true).last.value).toBeGreaterThan(0);
  });

  const cycle: unknown[] = [];
  cycle.push(cycle);
  it.each([
    [[1, undefined], 'undefined as operation.value[1]'],
    [{ ratio: Number.NaN }, 'NaN as operation.value.ratio'],
    [Number.NEGATIVE_INFINITY, '-Infinity as operation.value'],
    [1n, 'a bigint as operation.value'],
    [new Map(), 'an instance of Map as operation.value'],
    [new Date(0), 'an instance of Date as operation.value'],
    [cycle, 'a cycle as operation.value[0]'],
  ])('are refused if JSON would change them (%#)', (value, message) => {
    expect(() => drawn(putOf(fc.constant(value)), 1)).toThrow(
      `a fast-check arbitrary generated ${message}, which a JSON history`,
    );
  });

  it.each([
    [7, 'generated 7, which is not an operation: its field f must be a string'],
    [{ f: 'put', item: 1 }, 'operations have no field item'],
    [{ f: 'put', key: 1 }, 'its key must be a string'],
  ])('are refused if they are none: %j', (operation, message) => {
    expect(() => drawn(fc.constant(operation) as never, 1)).toThrow(message);
  });

  it('need one arbitrary, not a list', () => {
    expect(() => drawn([putOf(fc.nat())] as never, 1)).toThrow('is not a fast-check arbitrary');
  });
});

describe('the generator of arbitraries', () => {
  const random = new ArbitraryRandom(new Random(1));
  const valuesOf = <Value>(draw: () => Value) => new Set(Array.from({ length: 200 }, draw));

  it('reaches both ends of a range, and the low bits of a wide one', () => {
    expect(valuesOf(() => random.nextBigInt(-1n, 1n))).toEqual(new Set([-1n, 0n, 1n]));
    expect(valuesOf(() => (random.nextInt(0, 2 ** 52) % 3) + (random.nextInt(0, 2 ** 52) % 2) * 3).size).toBe(6);
  });

  it('draws the long numbers of fast-check 3 in two digits', () => {
    const near = valuesOf(() =>
      JSON.stringify(random.nextArrayInt({ sign: -1, data: [1, 0] }, { sign: -1, data: [0, 0xffff_ffff] })),
    );
    expect(near).toEqual(new Set(['{"sign":-1,"data":[1,0]}', '{"sign":-1,"data":[0,4294967295]}']));
  });
});
