import { expect, it } from 'vitest';
import { BLOCK_BYTES, FileContent } from '../../../../src/backends/sim/files/bytes.js';
import {
  applyChange,
  endOffsetOf,
  type FileChange,
  sizeAfter,
} from '../../../../src/backends/sim/files/file-change.js';
import { Random } from '../../../../src/core/kernel/random.js';

function drawChange(random: Random): FileChange {
  const amount = () => BLOCK_BYTES * random.int(0, 3) + random.pick([0, 1, BLOCK_BYTES - 1]);
  const [offset, length] = [amount(), amount() + 1];
  const bytes = new Uint8Array(length).fill(random.int(0, 3));
  return { number: 0, offset, ...random.pick([{ bytes }, { holeEnd: offset + length }, {}]) };
}

it('sparse content equals a plain buffer, a copy keeps its bytes, and a change can be undone', () => {
  const random = new Random(1);
  const [content, plain] = [new FileContent(), Buffer.alloc(8 * BLOCK_BYTES)];
  let size = 0;
  const expectPlain = (bytes: FileContent) => {
    const joined = Buffer.alloc(plain.length);
    for (const extent of bytes.extents()) joined.set(extent.bytes, extent.offset);
    expect(joined.equals(plain) && plain.subarray(1, size).equals(bytes.read(1, plain.length))).toBe(true);
  };
  for (let step = 0; step < 500; step++) {
    const [change, copy] = [drawChange(random), content.copy()];
    const undo = content.save(change.offset, endOffsetOf(change));
    applyChange(content, change);
    expectPlain(copy);
    if (random.chance(0.3)) {
      undo();
      expect([content.equals(copy), content.usedBytes]).toEqual([true, copy.usedBytes]);
    } else {
      plain.subarray(change.offset, endOffsetOf(change)).fill(change.bytes ?? 0);
      size = sizeAfter(change, size);
    }
    expectPlain(content);
  }
});
