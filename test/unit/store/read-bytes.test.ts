import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { decoded } from '../../../src/store/read-bytes.js';

it('bytes in pieces give the text of the whole, wherever they are cut', async () => {
  const bytes = Buffer.concat([Buffer.from('\uFEFFa→\uFEFF😀'), Buffer.from([0xff, 0x62, 0xe2, 0x86])]);
  for (let cut = 0; cut <= bytes.length; cut++) {
    let text = '';
    for await (const piece of decoded(Readable.from([bytes.subarray(0, cut), bytes.subarray(cut)]))) text += piece;
    expect(text).toBe(new TextDecoder().decode(bytes));
  }
});
