import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { sized } from '../support/nightly.js';
import { MAIN, temporaryFolder } from '../support/program.js';

/** Starts the program without the tests' compiler flags, with which a nearly full heap takes several times as long. */
function withHeap(megabytes: number, folder: string, line: string) {
  const env = { NODE_OPTIONS: `--max-old-space-size=${megabytes}` };
  return execa(process.execPath, [MAIN, ...line.split(' ')], { cwd: folder, env, reject: false });
}

/** Concurrent enqueues of repeated, long values, and one dequeue too many: only a search through all orders refutes it. */
function hardQueue(key: string, firstProcess: number): object[] {
  const value = (number: number) => `${'v'.repeat(200)}${number % 13}`;
  const enqueues = (type: string) =>
    Array.from({ length: 26 }, (_, at) => ({ process: firstProcess + at, type, f: 'enqueue', key, value: value(at) }));
  const dequeues = Array.from({ length: 27 }, (_, at) => [
    { process: firstProcess, type: 'invoke', f: 'dequeue', key, value: null },
    { process: firstProcess, type: 'ok', f: 'dequeue', key, value: value(5 * at) },
  ]);
  return [...enqueues('invoke'), ...enqueues('ok'), ...dequeues.flat()];
}

/**
 * The case with several threads runs only at night: how near the heap comes to its limit depends on when V8 collects
 * garbage.
 */
const CASES = [
  ['one thread', hardQueue('a', 0)],
  ['several threads', [...hardQueue('a', 0), ...hardQueue('b', 100)]],
] as const;

describe('assay check with a small heap', () => {
  it.each(CASES.slice(0, sized(1, undefined)))(
    'says unknown on %s, and names the limit and the way out',
    async (_, records) => {
      const folder = temporaryFolder();
      writeFileSync(join(folder, 'queue.json'), records.map((record) => JSON.stringify(record)).join('\n'));
      const { exitCode, stdout } = await withHeap(64, folder, 'check queue.json --model fifo-queue --timeout 10m');
      expect(stdout).toMatch(/within the memory limit: .* Node may use 64 MB\. .*--max-old-space-size=128/);
      expect(exitCode).toBe(2);
    },
  );
});

describe('assay spec trace with a small heap', () => {
  it('refuses a trace that does not fit, and names the way out', async () => {
    const folder = temporaryFolder();
    // Many applied entries fill the heap, because the checker remembers the term and the digest of each.
    const entries = Array.from({ length: 1000 }, () => ({ term: 1, digest: 7 }));
    const lines = Array.from({ length: 600 }, (_, at) =>
      JSON.stringify({ kind: 'trace', node: 'a', name: 'Apply', from: 1000 * at + 1, entries }),
    );
    writeFileSync(join(folder, 'trace.ndjson'), lines.join('\n'));
    const { exitCode, stderr } = await withHeap(64, folder, 'spec trace trace.ndjson');
    expect(stderr).toContain('trace.ndjson is too large for the 64 MB of memory that Node may use');
    expect(exitCode).toBe(254);
  });
});
