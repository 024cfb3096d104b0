import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { check, ResultsStore, run } from 'assay';
import { describe, expect, it, onTestFinished } from 'vitest';
import { encodeTraceEvent } from '../../../src/core/history/trace-codec.js';
import { allLinks } from '../../../src/core/ports/faults.js';

async function storedRun(options: Parameters<typeof run>[0]): Promise<{ folder: string; verdict: string }> {
  const store = new ResultsStore(mkdtempSync(join(tmpdir(), 'assay-again-')));
  onTestFinished(() => rmSync(store.path, { recursive: true, force: true }));
  const { id, verdict } = await run({ nodes: 3, seed: 1, ...options }, { store });
  return { folder: join(store.path, id), verdict };
}

/** A run in which a node misses so much that it needs a snapshot. */
async function withSnapshots(system: string) {
  const faults = [{ fromUs: 1e6, untilUs: 3e6, nemesis: 'schedule', fault: { kind: 'kill', nodes: ['n3'] } } as const];
  const systemOptions = { snapshotEntries: 10, ...(system === 'raft' && { trailingEntries: 1 }) };
  const { folder } = await storedRun({ system, systemOptions, timeLimitMs: 4000, rate: 200, schedule: { faults } });
  const file = join(folder, 'trace.ndjson.gz');
  const trace = gunzipSync(readFileSync(file)).toString();
  expect(trace).toMatch(/"data":"\d{2,} characters"/);
  return { folder, trace, rewrite: (text: string) => writeFileSync(file, gzipSync(text)) };
}

describe('a trace that is written twice, as one from Docker is,', () => {
  it.each(['raft', 'parallel-raft', 'multiraft'])('keeps the sizes of the snapshots of %s', async (system) => {
    const lines = (await withSnapshots(system)).trace.trimEnd().split('\n');
    expect(lines.filter((line) => encodeTraceEvent(JSON.parse(line)) !== line)).toEqual([]);
  });

  it('is valid as format 1 stored it, with the size of the size, but not with any other size', async () => {
    const { folder, trace, rewrite } = await withSnapshots('raft');
    const sized = (size: (text: string) => number) =>
      trace.replace(/(?<="data":")\d+ characters/g, (text) => `${size(text)} characters`);
    rewrite(sized((text) => text.length));
    expect((await check(folder)).verdict).toBe('invalid');
    const record = join(folder, 'run.json');
    writeFileSync(record, JSON.stringify({ ...JSON.parse(readFileSync(record, 'utf8')), format: 1 }));
    expect((await check(folder)).verdict).toBe('valid');
    rewrite(sized((text) => Number.parseInt(text, 10) + 1));
    expect((await check(folder)).verdict).toBe('invalid');
  });
});

it('a cluster that the harness left without a quorum is not blamed when its run is judged again', async () => {
  const fault = { kind: 'cut', links: allLinks(['n1', 'n2', 'n3']) } as const;
  const schedule = { faults: [{ fromUs: 2e6, untilUs: null, nemesis: 'schedule', fault }] };
  const { folder, verdict } = await storedRun({ system: 'raft', timeLimitMs: 3000, rate: 5, schedule });
  expect([verdict, (await check(folder)).verdict]).toEqual(['unknown', 'unknown']);
});
