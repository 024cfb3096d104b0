import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Client, System } from '../../../src/core/contracts/system.js';
import { encodeEvent } from '../../../src/core/history/codec.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import type { RepeatExecution } from '../../../src/run/execution/trial.js';
import { tryRun, tryRunOnce } from '../../../src/run/execution/try-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { EventBuffer } from '../../../src/run/record/event-buffer.js';
import { checkFile } from '../../../src/run/recordings/check-history.js';

const all = await loadCatalogue(process.cwd());
const raft = findPlugin('system', 'raft', all.systems);
const options = runOptions({ system: 'raft', nodes: 3, timeLimitMs: 1000, rate: 30 });

function newStore(): ResultsStore {
  const folder = mkdtempSync(join(tmpdir(), 'assay-try-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return new ResultsStore(folder);
}

const lying = (client: Client): Client => ({
  async invoke(operation) {
    const answer = await client.invoke(operation);
    return operation.f === 'read' && answer.type === 'ok' ? { ...answer, value: -1 } : answer;
  },
});

const throwing = (): Client => {
  throw new Error('no client today');
};

/**
 * Calls `tryRun` for Raft, which may perform the run several times. `change` wraps the clients in the performances with
 * these numbers.
 */
async function tried(
  performances: readonly number[],
  change: (client: Client) => Client,
  environment: Partial<Parameters<typeof tryRun>[1]> = {},
  perform = tryRun,
) {
  let performed = 0;
  const system: System = {
    ...raft,
    traceCheckers(context) {
      performed++;
      return raft.traceCheckers(context);
    },
    client: (context) => (performances.includes(performed) ? change(raft.client(context)) : raft.client(context)),
  };
  const store = newStore();
  const heard: RunEvent[] = [];
  const result = await perform(options, {
    catalogue: { ...all, systems: new Map([['raft', system]]) },
    store,
    signal: new AbortController().signal,
    keeps: ({ verdict }) => verdict !== 'valid',
    ...environment,
    onEvent: (event) => {
      heard.push(event);
      environment.onEvent?.(event);
    },
  });
  const file = (name: string) => join(store.path, result.record.id, name);
  const lines = (name: string) =>
    gunzipSync(readFileSync(file(name)))
      .toString()
      .split('\n')
      .slice(0, -1);
  const expectStoredAsHeard = async () => {
    expect(store.names()).toEqual([result.record.id]);
    expect(await store.open(result.record.id).readRecord()).toEqual(result.record);
    expect(lines('history.ndjson.gz')).toEqual(heard.filter(({ kind }) => kind !== 'trace').map(encodeEvent));
    expect(lines('trace.ndjson.gz')).toEqual(heard.filter(({ kind }) => kind === 'trace').map(encodeEvent));
  };
  return { ...result, performed, store, file, expectStoredAsHeard };
}

it('a run that writes its folder at once is performed once, and has a folder only if it is kept', async () => {
  const valid = await tried([], lying, {}, tryRunOnce);
  expect([valid.isStored, valid.store.names()]).toEqual([false, []]);
  const { record, performed, expectStoredAsHeard } = await tried([1], lying, {}, tryRunOnce);
  expect([record.verdict, record.streamHash, performed]).toEqual(['invalid', expect.any(String), 1]);
  await expectStoredAsHeard();
});

describe('a run that is tried in memory', () => {
  it('leaves no folder unless it is kept', async () => {
    const { isStored, performed, store } = await tried([], lying);
    expect([isStored, performed, store.names()]).toEqual([false, 1, []]);
  });

  it('says that its violation occurred again, and has the hash of its replay', async () => {
    const { record, expectStoredAsHeard } = await tried([1, 2], lying);
    expect(record).toMatchObject({ verdict: 'invalid', reproduced: true, streamHash: expect.any(String) });
    await expectStoredAsHeard();
  });

  it('stays invalid if its violation does not occur again, and keeps the history and the trace that show it', async () => {
    const { record, file, expectStoredAsHeard } = await tried([1], lying, { dropReplayableTrace: () => true });
    expect(record).toMatchObject({ verdict: 'invalid', reproduced: false });
    expect(record.streamHash).toBeUndefined();
    await expectStoredAsHeard();
    for (const text of [record.narrative.join(' '), readFileSync(file('report.html'), 'utf8')]) {
      expect(text).toContain('only one of two runs with the same seed');
    }
    expect((await checkFile(file(''), { catalogue: all, budgetMs: 60_000 })).verdict).toBe('invalid');
  });

  it('is invalid if only its second performance has a violation', async () => {
    const { record, file } = await tried([2], lying, { keeps: () => true, dropReplayableTrace: () => true });
    expect(record).toMatchObject({ verdict: 'invalid', reproduced: false });
    expect(existsSync(file('trace.ndjson.gz'))).toBe(true);
  });

  it('loses a trace that a replay restores', async () => {
    const { record, file } = await tried([], lying, { keeps: () => true, dropReplayableTrace: true });
    expect([record.verdict, record.reproduced]).toEqual(['valid', undefined]);
    expect(existsSync(file('trace.ndjson.gz'))).toBe(false);
  });

  it.for([[1], [1, 2]])('keeps a failure of the harness, and says whether it occurred again (%$)', async (failing) => {
    const { record, expectStoredAsHeard } = await tried(failing, throwing);
    expect(record).toMatchObject({ error: { message: 'no client today' }, reproduced: failing.includes(2) });
    await expectStoredAsHeard();
  });

  it('keeps what it found before the user interrupted it, and is not performed again', async () => {
    const stop = new AbortController();
    const onEvent = (event: RunEvent) => event.kind === 'phase' && event.phase === 'heal' && stop.abort();
    const { record, performed, expectStoredAsHeard } = await tried([1], lying, { signal: stop.signal, onEvent });
    expect([record.verdict, record.reproduced, performed]).toEqual(['invalid', undefined, 1]);
    await expectStoredAsHeard();
  });

  it('keeps its first execution, and does not doubt it, if the user interrupts the second', async () => {
    const stop = new AbortController();
    const repeating: RepeatExecution = (work) => {
      stop.abort();
      return work();
    };
    const { record, expectStoredAsHeard } = await tried([1, 2], lying, { signal: stop.signal, repeating });
    expect([record.verdict, record.reproduced, record.error]).toEqual(['invalid', undefined, undefined]);
    await expectStoredAsHeard();
  });
});

it('events that do not fit into memory are stored too, in their order', () => {
  const held = new EventBuffer(3);
  onTestFinished(() => held[Symbol.dispose]());
  const events = Array.from({ length: 8 }, (_, timeUs): RunEvent => ({ kind: 'note', timeUs, text: '' }));
  for (const event of events) held.add(event);
  const folder = newStore().create('run');
  held.moveTo(folder);
  expect(readFileSync(folder.file('history.ndjson'), 'utf8').trim().split('\n')).toEqual(events.map(encodeEvent));
});
