import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { nightly, sized } from '../support/nightly.js';
import { assay, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { compileWasi, fromFutureGo, type Language, lacksWasi } from '../support/wasm.js';

const NODES = { go: 'ids/main.go', rust: 'ids.rs', c: 'ids.c' } as const;
const LACKS = { go: await lacksWasi('go'), rust: await lacksWasi('rust'), c: await lacksWasi('c') };
const OFTEN = 'interval=400ms,duration=300ms';
const UNDER_FAULTS = `--nodes 3 --durable --nemesis kill:${OFTEN},power:${OFTEN} --time-limit 3s --rate 20`.split(' ');
const BRIEFLY = '--nodes 1 --nemesis none --time-limit 1s --recovery 1s --rate 20 --seed 1'.split(' ');

async function runNode(module: string, flags: readonly string[], start: typeof quickAssay = quickAssay) {
  const folder = temporaryFolder();
  const ended = await start(folder, ['run', 'maelstrom', '--bin', module, '--workload', 'unique-ids', ...flags]);
  const read = (file: string) => {
    const bytes = readFileSync(join(folder, 'results/latest', file));
    return String(file.endsWith('.gz') ? gunzipSync(bytes) : bytes);
  };
  const record = runRecordSchema.parse(JSON.parse(read('run.json')));
  const events = () => ({ hash: record.streamHash, messages: read('messages.ndjson') });
  return { ...ended, record, read, events };
}

for (const language of ['go', 'rust', 'c'] as const) {
  it.skipIf(LACKS[language])(
    `a node in ${language} keeps its file through crashes, and a seed gives the same events in every process`,
    async () => {
      const module = await compileWasi(language, NODES[language]);
      const first = await runNode(module, [...UNDER_FAULTS, '--seed', '1']);
      expect(first.record.verdict).toBe('valid');
      // An id has the node's name and its number of starts. So `n1-2-…` shows that the node's file survived a restart.
      expect(first.read('history.ndjson.gz')).toMatch(/"n\d-2-/);
      expect(first.events().messages).toContain('gossip');
      for (let run = 1; run < sized(2, 20); run++)
        expect((await runNode(module, [...UNDER_FAULTS, '--seed', '1'], assay)).events()).toEqual(first.events());
      expect((await runNode(module, [...UNDER_FAULTS, '--seed', '2'])).events().hash).not.toBe(first.events().hash);
    },
  );
}

it.skipIf(LACKS.go)('an unknown version of Go runs on a worker, with the same events as on the fast path', async () => {
  const module = await compileWasi('go', NODES.go);
  const future = join(temporaryFolder(), 'node.wasm');
  writeFileSync(future, fromFutureGo(readFileSync(module)));
  for (const seed of sized(['1'], ['1', '2', '3', '4', '5'])) {
    const fast = await runNode(module, [...UNDER_FAULTS, '--seed', seed]);
    const slow = await runNode(future, [...UNDER_FAULTS, '--seed', seed]);
    expect(fast.read('run.json')).toContain("by Go's own unwinding");
    expect(slow.read('run.json')).toMatch(/on a worker \(the fast path knows .*, not go1\.99/);
    expect(slow.events()).toEqual(fast.events());
  }
});

it.skipIf(LACKS.c)('files, folders, clocks, pipes, bad pointers and sockets behave as POSIX says', async () => {
  const { read } = await runNode(await compileWasi('c', 'calls.c'), BRIEFLY);
  expect(read('nodes/n0.log')).toBe('76 checks\n');
});

it.skipIf(LACKS.c)('a node that polls without a timeout does not count as spinning', async () => {
  const { record } = await runNode(await compileWasi('c', NODES.c), [...BRIEFLY, '--args', 'poll']);
  expect(record.verdict).toBe('valid');
});

describe('a node that misbehaves', () => {
  type Case = readonly [Language, string, RegExp];
  const check = ([language, how, says]: Case) =>
    it.skipIf(LACKS[language])(`in ${language} with "${how}" makes the run invalid and says why`, async () => {
      const { record, read } = await runNode(await compileWasi(language, NODES[language]), [...BRIEFLY, '--args', how]);
      expect(record.verdict).toBe('invalid');
      expect(read('history.ndjson.gz')).toMatch(says);
    });
  const quick: Case[] = [
    ['c', 'trap', /"crash".*it trapped: memory access out of bounds.*misbehave/],
    ['c', 'assert', /Assertion failed.*misbehave/],
    ['rust', 'panic', /no id for c\d+.*ids::main/],
    ['go', 'panic', /index out of range.*main\.misbehave/],
  ];
  for (const each of quick) check(each);

  const endsRun = ([language, how, frame]: Case) =>
    it.skipIf(LACKS[language])(`in ${language} with "${how}" makes the run unknown, with its stack`, async () => {
      const { record } = await runNode(await compileWasi(language, NODES[language]), [...BRIEFLY, '--args', how]);
      expect(record).toMatchObject({
        verdict: 'unknown',
        error: { code: how === 'grow' ? 'unsupported' : 'spun', message: expect.stringMatching(frame) },
      });
    });
  for (const how of ['spin', 'clock', 'yield']) nightly(endsRun)(['c', how, /misbehave/]);
  nightly(endsRun)(['c', 'grow', /outgrew its memory of 512 MiB.*malloc/s]);
  nightly(endsRun)(['go', 'grow', /outgrew its memory of 512 MiB/]);
  nightly(endsRun)(['go', 'spin', /main\./]);
  nightly(endsRun)(['go', 'yield', /runtime\./]);

  it.skipIf(LACKS.rust)('is not blamed for the threads that WASI lacks', async () => {
    const { record, stdout, stderr } = await runNode(await compileWasi('rust', NODES.rust), [
      ...BRIEFLY,
      '--args',
      'thread',
    ]);
    expect(record.verdict).toBe('unknown');
    expect(stdout + stderr).toContain('n0 needs threads');
  });
});
