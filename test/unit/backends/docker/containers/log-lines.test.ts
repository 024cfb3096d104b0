import { expect, it } from 'vitest';
import { plainText } from '../../../../../src/backends/crashes/log-line.js';
import { logLines } from '../../../../../src/backends/docker/containers/log-lines.js';

const AT = '2026-12-19T18:10:50.123456789Z';
const AT_MS = Date.parse('2026-12-19T18:10:50.123Z');

/** One frame of the engine's log stream. Stream 1 is standard output, and 2 is standard error. */
function piece(stream: 1 | 2, text: string): Buffer {
  const content = Buffer.from(`${AT} ${text}`);
  const header = Buffer.alloc(8);
  header.writeUInt8(stream, 0);
  header.writeUInt32BE(content.length, 4);
  return Buffer.concat([header, content]);
}

it('lines have their times, including long lines in several pieces and an unfinished last line', () => {
  const raw = Buffer.concat([
    piece(2, 'ready\r\n'),
    piece(1, 'a long '),
    piece(2, 'in between\n'),
    piece(1, 'line — whole\n'),
    piece(1, '\n'),
    piece(2, 'cut o'),
  ]);
  const texts = ['ready', 'in between', 'a long line — whole', '', 'cut o'];
  expect(logLines(raw)).toEqual(texts.map((text) => ({ wallMs: AT_MS, text })));
});

it('a printable line has no characters that control a terminal', () => {
  const text = '\u001b[31mred\u001b[0m\u0007 \u001b]0;title\u0007and\tplain\r';
  expect(plainText({ text })).toBe('red and\tplain');
});
