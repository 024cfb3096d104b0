import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { asUtf8, textOf } from '../../../../src/core/reading/encoding.js';

/** Longer than the beginning that is read in one piece. */
const TEXT = `${'a line of text\r\n'.repeat(40)}wähle → 😀 \uFFFD\n`;

async function streamed(bytes: Buffer, size = 7): Promise<string> {
  const starts = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) => index * size);
  const pieces = starts.map((at) => bytes.subarray(at, at + size));
  return (await buffer(asUtf8(Readable.from(pieces), 'f'))).toString();
}

describe.each([
  ['a whole file', async (bytes: Buffer) => textOf(bytes, 'f')],
  ['a stream', streamed],
])('%s', (_, read) => {
  it.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a mark', Buffer.from(`\uFEFF${TEXT}`)],
    ['UTF-16, little-endian', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
    ['UTF-16, big-endian', Buffer.from(`\uFEFF${TEXT}`, 'utf16le').swap16()],
  ])('may be %s', async (_, bytes) => {
    expect(await read(bytes)).toBe(TEXT);
  });

  it.each([
    ['Latin-1', Buffer.concat([Buffer.from(TEXT), Buffer.from('a\né\nb\n', 'latin1')]), 'f, line 43 has bytes that'],
    ['UTF-16 without a mark', Buffer.from(TEXT, 'utf16le'), 'UTF-16 without a byte order mark'],
    ['big-endian UTF-16 without a mark', Buffer.from(TEXT, 'utf16le').swap16(), 'UTF-16 without a byte order mark'],
    ['UTF-16 with half a character', Buffer.from(`\uFEFF${TEXT}\ud83d\n`, 'utf16le'), 'is not valid UTF-16'],
    ['UTF-32', Buffer.from('fffe00007b000000', 'hex'), 'it is UTF-32'],
    ['big-endian UTF-32', Buffer.from('0000feff0000007b', 'hex'), 'it is UTF-32'],
  ])('in %s is an error that names the cause', async (_, bytes, cause) => {
    await expect(read(bytes)).rejects.toThrow(cause);
  });
});

it('a stream whose lines end with a carriage return alone is an error, and is not read as one line', async () => {
  await expect(streamed(Buffer.from('a\rb\r'))).rejects.toThrow('the lines of f end with a carriage return alone');
});

it('a very long line is checked between its characters', async () => {
  const text = '→'.repeat(3_000_000);
  expect((await streamed(Buffer.from(text), 65_536)) === text).toBe(true);
});
