import { Readable } from 'node:stream';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decoded } from '../../../../src/core/reading/read-bytes.js';

it('bytes in pieces give the text of the whole, wherever they are cut', async () => {
  const bytes = Buffer.concat([Buffer.from('\uFEFFa→\uFEFF😀'), Buffer.from([0xff, 0x62, 0xe2, 0x86])]);
  for (let cut = 0; cut <= bytes.length; cut++) {
    expect(await textOf([bytes.subarray(0, cut), bytes.subarray(cut)])).toBe(new TextDecoder().decode(bytes));
  }
});

it('a piece of ASCII after half a character keeps the order of the text', async () => {
  const piece = fc
    .array(fc.constantFrom(0x61, 0x62, 0xe2, 0x86, 0x92), { maxLength: 3 })
    .map((all) => Buffer.from(all));
  await fc.assert(
    fc.asyncProperty(fc.array(piece), async (pieces) => {
      expect(await textOf(pieces)).toBe(new TextDecoder().decode(Buffer.concat(pieces)));
    }),
  );
});

it('a large piece gives its whole text', async () => {
  const text = `${'a'.repeat(65_535)}→${'b'.repeat(200_000)}`;
  expect(await textOf([Buffer.from(text)])).toBe(text);
});

async function textOf(pieces: readonly Uint8Array[]): Promise<string> {
  let text = '';
  for await (const piece of decoded(Readable.from(pieces))) text += piece;
  return text;
}
