import { expect, it } from 'vitest';
import { BLOCK, Bytes } from '../../../../src/backends/sim/files/bytes.js';
import { applyChange, endOf, type FileChange, sizeAfter } from '../../../../src/backends/sim/files/file-change.js';
import { Random } from '../../../../src/core/kernel/random.js';

function drawChange(random: Random): FileChange {
  const amount = () => BLOCK * random.int(0, 3) + random.pick([0, 1, BLOCK - 1]);
  const [offset, length] = [amount(), amount() + 1];
  const bytes = new Uint8Array(length).fill(random.int(0, 3));
  return { number: 0, offset, ...random.pick([{ bytes }, { holeEnd: offset + length }, {}]) };
}

it('sparse content equals a plain buffer, a copy keeps its bytes, and a change can be undone', () => {
  const random = new Random(1);
  const [content, plain] = [new Bytes(), Buffer.alloc(8 * BLOCK)];
  let size = 0;
  const expectPlain = (bytes: Bytes) => {
    const joined = Buffer.alloc(plain.length);
    for (const extent of bytes.extents()) joined.set(extent.bytes, extent.offset);
    expect(joined.equals(plain) && plain.subarray(1, size).equals(bytes.read(1, plain.length))).toBe(true);
  };
  for (let step = 0; step < 500; step++) {
    const [change, copy] = [drawChange(random), content.copy()];
    const undo = content.save(change.offset, endOf(change));
    applyChange(content, change);
    expectPlain(copy);
    if (random.chance(0.3)) {
      undo();
      expect([content.equals(copy), content.usedBytes]).toEqual([true, copy.usedBytes]);
    } else {
      plain.subarray(change.offset, endOf(change)).fill(change.bytes ?? 0);
      size = sizeAfter(change, size);
    }
    expectPlain(content);
  }
});
