import { describe, expect, it } from 'vitest';
import { digestOf } from '../../../../src/systems/decoders/digest.js';

describe('the digest of a command', () => {
  it.each([1, 7, 4099, 20_002])('depends on each of %i bytes, wherever they are stored', (length) => {
    const command = Buffer.alloc(length, 'x');
    const places = [...command.keys()].filter((at) => at < 100 || at >= length - 100 || at % 97 === 0);
    const changed = places.map((at) => digestOf(Buffer.from(command).fill('y', at, at + 1)));
    expect(changed).not.toContain(digestOf(command));
    expect(digestOf(Buffer.alloc(length + 1, 'x').subarray(1))).toBe(digestOf(command));
  });

  it('depends on the number of zeros', () => {
    expect(new Set([0, 1, 2, 3, 4, 5].map((length) => digestOf(Buffer.alloc(length)))).size).toBe(6);
  });
});
