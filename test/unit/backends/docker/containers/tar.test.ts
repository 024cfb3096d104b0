import { spawnSync } from 'node:child_process';
import { setImmediate } from 'node:timers/promises';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { firstFileOfTar, packTar } from '../../../../../src/backends/docker/containers/tar.js';

const name = fc.stringMatching(/^[a-z][a-z0-9.-]{0,40}$/);
const content = fc.uint8Array({ maxLength: 3000 });

async function* inPieces(bytes: Uint8Array, cuts: readonly number[]): AsyncGenerator<Uint8Array> {
  const sorted = [...cuts.map((cut) => cut % (bytes.length + 1)), 0, bytes.length].sort((a, b) => a - b);
  for (const [index, from] of sorted.entries()) yield bytes.subarray(from, sorted[index + 1] ?? bytes.length);
}

async function read(pieces: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  for await (const part of firstFileOfTar(pieces)) parts.push(part);
  return Buffer.concat(parts);
}

describe('tar archives', () => {
  it('return their first file, however the stream is divided into chunks', () =>
    fc.assert(
      fc.asyncProperty(
        name,
        content,
        content,
        fc.array(fc.nat(), { maxLength: 8 }),
        async (file, bytes, other, cuts) => {
          const archive = packTar([
            { name: file, content: bytes },
            { name: 'other', content: other },
          ]);
          expect(await read(inPieces(archive, cuts))).toEqual(Buffer.from(bytes));
        },
      ),
    ));

  it('may have a folder and extended headers before the file', async () => {
    const archive = packTar([
      { name: 'logs/', content: '' },
      { name: `logs/${'long'.repeat(100)}`, content: 'kept' },
    ]);
    expect(archive.toString('latin1')).toContain('PaxHeader');
    expect((await read(inPieces(archive, [100, 700]))).toString()).toBe('kept');
  });

  it('that end within their file are an error, not a shorter file', async () => {
    const archive = packTar([{ name: 'trace.ndjson', content: Buffer.alloc(100_000, 'x') }]);
    await expect(read(inPieces(archive.subarray(0, 50_000), []))).rejects.toThrow('Unexpected end of data');
  });

  it('are read no faster than their file is, and then to their end', async () => {
    const archive = packTar([
      { name: 'large', content: Buffer.alloc(4_000_000) },
      { name: 'other', content: Buffer.alloc(100_000) },
    ]);
    let sent = 0;
    let received = 0;
    async function* source() {
      for (; sent < archive.length; sent += 10_000) yield archive.subarray(sent, sent + 10_000);
    }
    for await (const piece of firstFileOfTar(source())) {
      received += piece.length;
      await setImmediate();
      expect(sent - received).toBeLessThan(1_000_000);
    }
    expect(received).toBe(4_000_000);
    expect(sent).toBeGreaterThanOrEqual(archive.length);
  });

  it('without a file return nothing', async () => {
    expect(await read(inPieces(Buffer.alloc(1024), []))).toHaveLength(0);
  });

  it.skipIf(spawnSync('tar', ['--version']).status !== 0)('can be unpacked by tar, with owner and content', () => {
    const archive = packTar([
      { name: 'a.txt', content: 'first', owner: 10001 },
      { name: 'b/c.json', content: Buffer.alloc(1000, 'x') },
    ]);
    const listed = spawnSync('tar', ['--numeric-owner', '-tvf', '-'], { input: archive, encoding: 'utf8' }).stdout;
    expect(listed).toMatch(/-rw-r--r-- 10001\/10001 +5 .*a\.txt\n.* 0\/0 +1000 .*b\/c\.json/);
    const extracted = spawnSync('tar', ['-xOf', '-', 'a.txt'], { input: archive, encoding: 'utf8' });
    expect(extracted.stdout).toBe('first');
  });
});
