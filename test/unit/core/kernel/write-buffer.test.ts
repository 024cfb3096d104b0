import fc from 'fast-check';
import { expect, it } from 'vitest';
import { WriteBuffer } from '../../../../src/core/kernel/write-buffer.js';

it('passes on every byte once and in order, though the pieces are overwritten later', () => {
  const lengths = fc.array(fc.oneof(fc.nat(3), fc.nat(70_000), fc.integer({ min: 65_534, max: 65_538 })));
  fc.assert(
    fc.property(lengths, (all) => {
      const consumed: Buffer[] = [];
      const batch = new WriteBuffer((bytes) => consumed.push(Buffer.from(bytes)));
      const pieces = all.map((length, index) => Buffer.alloc(length, index + 1));
      const whole = Buffer.concat(pieces);
      for (const piece of pieces) {
        batch.add(piece);
        piece.fill(0);
      }
      batch.flush();
      return Buffer.concat(consumed).equals(whole);
    }),
  );
});

it('calls its consumer once for many small pieces, and never for nothing', () => {
  const lengths: number[] = [];
  const batch = new WriteBuffer((bytes) => lengths.push(bytes.length));
  for (let piece = 0; piece < 100; piece++) batch.add(Uint8Array.of(1, 2));
  batch.flush();
  batch.flush();
  expect(lengths).toEqual([200]);
});
