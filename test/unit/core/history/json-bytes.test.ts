import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { jsonBytes } from '../../../../src/core/history/json-bytes.js';
import { sized } from '../../../support/nightly.js';

function expectAsStringify(value: unknown): void {
  expect(Buffer.from(jsonBytes({ value })).toString('latin1')).toBe(
    Buffer.from(JSON.stringify({ value })).toString('latin1'),
  );
}

describe('jsonBytes writes the bytes of JSON.stringify', () => {
  // This test must run first, because the cache of field names has a limited size.
  it('for a field whose name is at the end of the buffer', () => {
    for (let length = 65_490; length <= 65_536; length++) expectAsStringify({ value: 'a'.repeat(length), é: 1 });
  });

  it('for any JSON', () => {
    fc.assert(fc.property(fc.jsonValue({ stringUnit: 'binary' }), expectAsStringify), { numRuns: sized(200, 500) });
    fc.assert(fc.property(fc.jsonValue(), expectAsStringify), { numRuns: sized(200, 500) });
  });

  it('for every character, also half a surrogate pair', () => {
    for (const code of [...Array(0x100).keys(), 0x2028, 0xd800, 0xdfff]) {
      const text = `a${String.fromCharCode(code)}b`;
      expectAsStringify({ [text]: text });
    }
  });

  it('for numbers of every length', () => {
    for (let power = 1; power < 1e22; power *= 10) expectAsStringify([power - 1, power, power + 1, -power, 1 / power]);
    expectAsStringify([-0, 2 ** 31, 2 ** 32, 2 ** 53 - 1, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY]);
    fc.assert(fc.property(fc.maxSafeNat(), expectAsStringify), { numRuns: 1000 });
  });

  it('for what a plugin may put into an event besides JSON', () => {
    const anything = fc.anything({
      withBoxedValues: true,
      withDate: true,
      withMap: true,
      withNullPrototype: true,
      withSparseArray: true,
      withTypedArray: true,
    });
    fc.assert(fc.property(anything, expectAsStringify), { numRuns: sized(200, 500) });
    expectAsStringify({ first: undefined, second: 2, third: undefined });
    expectAsStringify({ act: () => 1, name: Symbol('s') });
    expectAsStringify(Object.defineProperty({}, 'toJSON', { value: () => 'hidden' }));
    expectAsStringify(Object.create({ inherited: 1 }));
  });

  it.each(['a', 'é'])('for lines of %s around the sizes of its buffers', (letter) => {
    for (const size of [256, 512, 32_768, 65_536]) {
      for (let length = size - 30; length <= size; length++) expectAsStringify([letter.repeat(length), '😀', 7]);
    }
  });

  it('and throws its errors', () => {
    const cycle: unknown[] = [];
    cycle.push(cycle);
    expect(() => jsonBytes(cycle)).toThrow(/circular/);
    expect(() => jsonBytes({ value: 1n })).toThrow(/BigInt/);
  });
});
