import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { afterAll, describe, expect, it } from 'vitest';
import { readLineBatches } from '../../../../src/core/reading/line-reader.js';
import { checkNesting } from '../../../../src/core/reading/nesting-limit.js';
import { SkippedTextLimit } from '../../../../src/core/reading/skipped-text-limit.js';
import { openHistory } from '../../../../src/results/store/history-reader.js';
import { findHistory } from '../../../../src/results/store/sources/find.js';

const folder = mkdtempSync(join(tmpdir(), 'assay-limits-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const EDN = '{:process 0, :type :invoke, :f :read}\n';
const TOO_MANY = /too many blanks, comments or lines without a record/;

function fileOf(...pieces: Uint8Array[]): string {
  const file = join(folder, 'history.gz');
  writeFileSync(file, Buffer.concat(pieces));
  return file;
}

/** A gzip file that expands to `beginning`, followed by four gigabytes of `repeated`. */
function endless(beginning: string | Uint8Array, repeated: string): string {
  const megabyte = gzipSync(Buffer.alloc(2 ** 20, repeated));
  return fileOf(gzipSync(beginning), ...Array.from({ length: 4096 }, () => megabyte));
}

async function events(file: string): Promise<number> {
  let events = 0;
  for await (const batch of (await openHistory(await findHistory([file]))).batches) events += batch.length;
  return events;
}

describe('gigabytes without a record', () => {
  it.each([
    ['nothing else', '', '\n'],
    ['EDN', EDN, '\n'],
    ['JSON', '[{"process":0,"type":"invoke","f":"read"},', '\n'],
    ['a log', '0\t:invoke\t:read\tnil\n', 'started\n'],
    ["Assay's events", '{"kind":"invoke","timeUs":0,"process":0,"f":"read"}\n', '\n'],
  ])('are refused after %s', async (_, beginning, repeated) => {
    await expect(events(endless(beginning, repeated))).rejects.toThrow(TOO_MANY);
  });

  it('are refused by the reader of lines, which reads traces', async () => {
    const read = async () => {
      for await (const _ of readLineBatches(endless('{}\n', `${' '.repeat(4095)}\n`)));
    };
    await expect(read()).rejects.toThrow(TOO_MANY);
  });

  it('are refused in a tar by the size that it announces', async () => {
    const archive = pack();
    archive.entry({ name: 'history.edn', size: 2 ** 32 });
    const header = (await archive[Symbol.asyncIterator]().next()).value as Buffer;
    await expect(events(endless(header, '\n'))).rejects.toThrow(/unpacks to more than 1 GB/);
  });

  it('are allowed beside enough records', () => {
    const filler = new SkippedTextLimit('jepsen.log');
    for (let megabytes = 0; megabytes < 1000; megabytes++) {
      filler.keep(2 ** 20);
      filler.skip(10 * 2 ** 20);
    }
    expect(() => filler.skip(10 * 2 ** 30)).toThrow(TOO_MANY);
  });
});

it('reads a history after many blank lines', async () => {
  expect(await events(fileOf(Buffer.from(`${'\n'.repeat(400_000)}a title\n${EDN}`)))).toBe(1);
});

it('refuses a file that was compressed again and again', async () => {
  const thrice = gzipSync(gzipSync(gzipSync(EDN)));
  expect(await events(fileOf(thrice))).toBe(1);
  await expect(events(fileOf(gzipSync(thrice)))).rejects.toThrow(/compressed more than 3 times/);
});

it('refuses an event that JSON.parse reads, but that is too deep for the code after it', async () => {
  const write = (value: string) =>
    fileOf(Buffer.from(`{"kind":"invoke","timeUs":0,"process":0,"f":"write","value":${value}}\n`));
  const deep = `${'['.repeat(1500)}${']'.repeat(1500)}`;
  await expect(events(write(deep))).rejects.toThrow(/line 1: values are nested too deeply/);
  expect(() => checkNesting(`{"text":"\\"${deep}"}`, 'trace.ndjson', 1)).not.toThrow();
});
