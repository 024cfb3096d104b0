import { readFileSync } from 'node:fs';
import { etcd } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import { checkServerLogs } from '../../../src/conformance/server-logs.js';
import { WalSteps } from '../../../src/systems/etcd/wal-steps.js';
import { readWriteAheadLog, type WalRecord } from '../../../src/systems/etcd/write-ahead-log.js';

const NODES = ['n1', 'n2', 'n3'];
const PATH = '/assay/data/etcd/member/wal/0000000000000000-0000000000000000.wal';

/** What etcd 3.4.23 logged and wrote in 14 s under kills and pauses. n2 starts three times, and terms 2 to 4 have leaders. */
const read = (name: string) => readFileSync(new URL(`etcd-wal/${name}`, import.meta.url));

interface Edit {
  readonly node: string;
  readonly log?: (text: string) => string;
  readonly wal?: (bytes: Buffer) => Uint8Array;
  readonly isCutOff?: boolean;
}

function check(...edits: readonly Edit[]) {
  const logs = NODES.map((node) => {
    const text = read(`${node}.ndjson`).toString();
    const { log, isCutOff = false } = edits.find((edit) => edit.node === node) ?? {};
    const edited = log?.(text) ?? text;
    const lines = edited.trimEnd().split('\n');
    return [node, { lines: lines.map((line) => ({ text: line })), isCutOff }] as const;
  });
  const files = NODES.map((node) => {
    const bytes = read(`${node}.wal`);
    return [node, [{ path: PATH, bytes: edits.find((edit) => edit.node === node)?.wal?.(bytes) ?? bytes }]] as const;
  });
  const result = checkServerLogs({
    system: etcd,
    systemOptions: {},
    nodes: NODES,
    logs: new Map(logs),
    files: new Map(files),
  });
  if (result === undefined) throw new Error('nothing was checked');
  return { ...result, kinds: [...new Set(result.anomalies.map(({ kind }) => kind))] };
}

describe("a member's write-ahead log", () => {
  it('has the entries, terms and votes that the member wrote', () => {
    const records = readWriteAheadLog([read('n1.wal')]);
    const entries = records.filter((record) => record.is === 'entry');
    expect(entries.slice(0, 4)).toMatchObject([1, 2, 3, 4].map((index) => ({ index, term: index < 4 ? 1 : 2 })));
    expect(records.filter(({ is }) => is === 'state')[0]).toMatchObject({ term: 1, vote: '0', commitIndex: 3 });
    expect(records.at(-1)?.term).toBe(4);
  });

  it('ends at a record that was cut off or altered, and at the zeros after the last one', () => {
    const whole = read('n1.wal');
    const all = readWriteAheadLog([whole]).length;
    expect(readWriteAheadLog([Buffer.concat([whole, Buffer.alloc(4096)])])).toHaveLength(all);
    expect(readWriteAheadLog([whole.subarray(0, -9)])).toHaveLength(all - 1);
    const altered = Buffer.from(whole);
    altered[3000] = (altered[3000] ?? 0) ^ 1;
    const left = readWriteAheadLog([altered]).length;
    expect(left).toBeGreaterThan(5);
    expect(left).toBeLessThan(all / 2);
    expect(readWriteAheadLog([])).toEqual([]);
    expect(readWriteAheadLog([Buffer.from('this is no write-ahead log, but text')])).toEqual([]);
  });
});

describe('the logs and write-ahead logs of etcd as a trace of Raft', () => {
  it('accepts what a real cluster wrote, and checks more rules than its logs alone allow', () => {
    const { verdict, summary, facts } = check();
    expect(verdict, summary).toBe('valid');
    for (const rule of ['LogMatching', 'LeaderCompleteness', 'StateMachineSafety', 'CommitMonotonic']) {
      expect(facts[`checked ${rule}`] ?? facts[`in part: ${rule}`], rule).toBeGreaterThan(0);
    }
  });

  it('finds a command that differs on one member', () => {
    const { kinds, anomalies } = check({ node: 'n3', wal: (bytes) => withOtherCommand(bytes) });
    expect(kinds).toContain('LogMatching');
    expect(anomalies[0]?.story.join(' ')).toContain(`nodes/n3${PATH}`);
  });

  it('finds a member that starts without entries that it had written', () => {
    const cut = (text: string) =>
      text.replace(/(newRaft .*term: [3-9].*lastindex: )(\d+)/, (_, before, last) => `${before}${Number(last) - 9}`);
    expect(check({ node: 'n2', log: cut }).kinds).toContain('DurableSurvivesRestart');
  });

  it('accepts logs that begin at any line', () => {
    for (let from = 1; from < 40; from += 3) {
      const later = (text: string) => text.split('\n').slice(from).join('\n');
      const { verdict, summary } = check(...NODES.map((node) => ({ node, log: later, isCutOff: true })));
      expect(verdict, `from line ${from + 1}: ${summary}`).toBe('valid');
    }
  });

  it('does without the write-ahead logs if one has lost its beginning', () => {
    const { verdict, facts } = check({ node: 'n1', wal: () => Buffer.alloc(0) });
    expect(verdict).toBe('valid');
    expect(facts).not.toHaveProperty('checked LogMatching');
    expect(facts).toHaveProperty('checked ElectionSafety');
  });
});

/** A copy of the file in which the last command that mentions k1 is changed, with its checksums recomputed. */
function withOtherCommand(bytes: Buffer): Uint8Array {
  const altered = Buffer.from(bytes);
  altered[altered.lastIndexOf('k1') + 1] = '7'.charCodeAt(0);
  const frames: Buffer[] = [];
  let crc = 0;
  for (let at = 0; at + 8 <= altered.length; ) {
    const length = altered.readUInt32LE(at);
    const padding = (altered[at + 7] ?? 0) & 7;
    const [type = 0, data] = partsOf(altered.subarray(at + 8, at + 8 + length));
    crc = type === 4 ? crc : crc32c(data, crc);
    const record = Buffer.concat([
      Buffer.from([8, type, 16, ...varint(crc)]),
      data.length ? Buffer.from([26, ...varint(data.length)]) : data,
      data,
    ]);
    const size = Buffer.alloc(8);
    size.writeUInt32LE(record.length);
    frames.push(size, record);
    at += 8 + length + padding;
  }
  return Buffer.concat(frames);
}

/** The type and the data of a record: `08 TYPE 10 CRC [1a LENGTH DATA]`. */
function partsOf(record: Buffer): [type: number | undefined, data: Buffer] {
  let at = 3;
  const skipVarint = () => {
    while ((record[at++] ?? 0) >= 0x80);
  };
  skipVarint();
  if (at >= record.length) return [record[1], Buffer.alloc(0)];
  at++;
  skipVarint();
  return [record[1], record.subarray(at)];
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value % 0x80) | 0x80, ...varint(Math.floor(value / 0x80))];
}

function crc32c(bytes: Uint8Array, before: number): number {
  let crc = ~before;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  }
  return ~crc >>> 0;
}

describe('a snapshot in a write-ahead log whose entries end with index 3 of term 1', () => {
  const entry = (index: number, term: number): WalRecord => ({ number: 0, is: 'entry', index, term, digest: 0 });
  const snapshot = (index: number, term: number): WalRecord => ({ number: 0, is: 'snapshot', index, term });
  const commit = (commitIndex: number): WalRecord => ({ number: 0, is: 'state', term: 2, vote: '0', commitIndex });

  it.each([
    ['is its own if the log has that entry', [snapshot(2, 1)], ['TakeSnapshot']],
    ["is a leader's if it goes further", [snapshot(9, 2), entry(10, 2), commit(9)], ['InstallSnapshot']],
    ["is a leader's if that entry has another term", [snapshot(2, 2), commit(2)], ['InstallSnapshot']],
    ['is no step if a crash came before its commit index', [snapshot(9, 2), entry(4, 2), commit(9)], []],
    ["is no step if a leader's has overtaken it", [snapshot(9, 2), snapshot(3, 1), commit(9)], ['InstallSnapshot']],
  ])('%s', (_, later, expected) => {
    const records = [snapshot(0, 0), entry(1, 1), entry(2, 1), entry(3, 1), ...later];
    const steps = new WalSteps({ node: 'n1', file: 'wal' }, records, new Map(), []).rest();
    expect(steps.map(({ name }) => name).filter((name) => name.endsWith('Snapshot'))).toEqual(expected);
  });
});
