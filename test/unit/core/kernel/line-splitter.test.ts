import fc from 'fast-check';
import { expect, it } from 'vitest';
import { LineSplitter } from '../../../../src/core/kernel/line-splitter.js';

function split(text: string, chunkBytes: number, mostBytes = 1000, linesPerTurn = 2) {
  const lines: string[] = [];
  const splitter = new LineSplitter(mostBytes, (line) => lines.push(line));
  const bytes = Buffer.from(text);
  for (let start = 0; start < bytes.length; start += chunkBytes) {
    let rest: Buffer = bytes.subarray(start, start + chunkBytes);
    while (rest.length > 0) rest = rest.subarray(splitter.push(rest, linesPerTurn));
  }
  return { lines, splitter };
}

it('gives the same lines however the bytes are cut, with LF or CRLF, with or without a BOM', () => {
  const line = fc.string({ unit: fc.constantFrom('a', 'é', '→', '😀', ' '), maxLength: 8 });
  const [lineEnd, mark] = [fc.constantFrom('\n', '\r\n'), fc.constantFrom('', '\uFEFF')];
  fc.assert(
    fc.property(fc.array(line), lineEnd, mark, fc.integer({ min: 1, max: 40 }), (lines, end, bom, chunkBytes) => {
      expect(split(bom + lines.map((text) => text + end).join(''), chunkBytes).lines).toEqual(lines);
    }),
  );
});

it('holds a last line without a break until it is finished', () => {
  const { lines, splitter } = split('one\ntwo', 3);
  expect([lines.length, splitter.unfinished()]).toEqual([1, 'two']);
  splitter.finish();
  expect(lines).toEqual(['one', 'two']);
});

it.each([1, 4, 100])('leaves out the lines that are too long and no others, in chunks of %i bytes', (chunkBytes) => {
  const { lines, splitter } = split('12345\nabcdefghij\nok\n123456\n', chunkBytes, 5);
  expect(lines).toEqual(['12345', 'ok']);
  expect(splitter.tooLong).toEqual({ count: 2, beginning: expect.stringMatching(/^abcdef/) });
});

it('lines of text do not depend on how the stream is divided into pieces', () => {
  fc.assert(
    fc.property(fc.array(fc.string({ maxLength: 12 })), fc.array(fc.nat(9)), (sent, cuts) => {
      let rest = sent.map((line) => `${line}\n`).join('');
      const received: string[] = [];
      const splitter = new LineSplitter<string>(12, (line) => received.push(line));
      for (const cut of cuts) rest = rest.slice(splitter.push(rest.slice(0, cut)));
      splitter.push(rest);
      expect(received).toEqual(sent);
    }),
  );
});

it('a line of too many characters is reported once, before it ends', () => {
  const seen: string[] = [];
  const splitter = new LineSplitter<string>(
    10,
    (line) => seen.push(line),
    () => seen.push('too long'),
  );
  for (const piece of ['ä2345', '67890\nabc', 'defghijk', 'lmn']) splitter.push(piece);
  expect(seen).toEqual(['ä234567890', 'too long']);
});
