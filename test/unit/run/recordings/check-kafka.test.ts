import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { checkFile } from '../../../../src/run/recordings/check-history.js';

type Row = readonly [process: number, f: string, asked: string, answer?: string, type?: string];

/** Stores a run as Maelstrom does, and checks its two histories and its folder. */
async function check(rows: readonly Row[]) {
  const root = mkdtempSync(join(tmpdir(), 'assay-kafka-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const folder = join(root, 'store', 'kafka', '20240101T000000.000Z');
  mkdirSync(folder, { recursive: true });
  const records = rows.flatMap(([process, f, asked, answer = asked, type = 'ok']) => [
    { process, f, type: 'invoke', value: asked },
    { process, f, type, value: answer },
  ]);
  const maps = records.map(
    ({ process, f, type, value }, index) =>
      `{:index ${index}, :time ${index * 1e6}, :type :${type}, :process ${process}, :f :${f}, :value ${value}}\n`,
  );
  const lines = records.map(({ process, f, type, value }) => `${process}\t:${type}\t:${f}\t${value}\n`);
  writeFileSync(join(folder, 'history.edn'), maps.join(''));
  writeFileSync(join(folder, 'history.txt'), lines.join(''));
  const options = { catalogue: () => loadCatalogue(root), budgetMs: 10_000 };
  const found = [];
  for (const target of [join(folder, 'history.edn'), join(folder, 'history.txt'), folder]) {
    const { model, verdict, checks } = await checkFile(target, options);
    found.push([model, verdict, ...checks.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind))].join(' '));
  }
  return [...new Set(found)].join(' or ');
}

const send = (offset: number, message: number): Row => [
  0,
  'send',
  `[[:send "7" ${message}]]`,
  `[[:send "7" [${offset} ${message}]]]`,
];
const poll = (process: number, pairs: string): Row => [process, 'poll', '[[:poll]]', `[[:poll {"7" ${pairs}}]]`];
const assign = (process: number): Row => [process, 'assign', '["7"]'];
const crash = (process: number): Row => [process, 'crash', 'nil', 'nil', 'info'];
const SENT = [send(7000, 1), send(7001, 2), send(7005, 3)];

describe("assay check, given a stored run of Maelstrom's kafka", () => {
  it('passes a correct one', async () => {
    const timedOut: Row = [1, 'send', '[[:send "7" 4]]', '[[:send "7" 4]]', 'info'];
    const polls = [poll(0, 'nil'), assign(0), poll(0, '[[7000 1]]'), poll(0, '[]'), poll(0, '[[7001 2]]')];
    const final = [crash(0), assign(2), poll(2, '[[7000 1] [7001 2] [7005 3] [7006 4]]')];
    expect(await check([...SENT, timedOut, ...polls, ...final])).toBe('kafka valid');
  });

  it('finds a skipped and lost message', async () => {
    expect(await check([...SENT, assign(1), poll(1, '[[7000 1]]'), poll(1, '[[7005 3]]')])).toBe(
      'kafka invalid lost-write poll-skip',
    );
  });

  it('lets a client begin anywhere only in a key that is newly assigned', async () => {
    const before = [...SENT, assign(1), poll(1, '[[7000 1] [7001 2] [7005 3]]')];
    const again = [assign(1), poll(1, '[[7001 2]]')];
    expect(await check([...before, [1, 'assign', '["other"]'], ...again])).toBe('kafka valid');
    expect(await check([...before, ...again])).toBe('kafka invalid nonmonotonic-poll');
  });

  it('calls a message unseen only after the final polls', async () => {
    const polls = [poll(2, '[[7000 1] [7001 2]]'), poll(2, '[]')];
    expect(await check([...SENT, crash(1), assign(2), ...polls])).toBe('kafka invalid unseen');
    expect(await check([crash(1), assign(2), ...SENT, ...polls])).toBe('kafka valid');
    const timedOut: Row = [2, 'poll', '[[:poll]]', '[[:poll]]', 'info'];
    expect(await check([...SENT, crash(1), assign(2), poll(2, '[[7000 1]]'), timedOut])).toBe('kafka unknown');
  });

  it("reads Jepsen's transactions, with numbers as keys and subscriptions", async () => {
    const rows: Row[] = [
      [0, 'subscribe', '[7]'],
      [0, 'txn', '[[:send 7 1] [:send 7 2] [:poll]]', '[[:send 7 [0 1]] [:send 7 [nil 2]] [:poll {}]]'],
      [0, 'poll', '[[:poll]]', '[[:poll {7 [[0 1] [2 2]]}]]'],
      [0, 'poll', '[[:poll]]', '[[:poll {7 [[0 1]]}]]'],
    ];
    expect(await check(rows)).toBe('kafka valid');
  });

  it('names the line of an operation that it cannot read', async () => {
    await expect(check([...SENT, [0, 'send', '5']])).rejects.toThrow(/history\.edn.*7.*send needs steps/s);
  });
});
