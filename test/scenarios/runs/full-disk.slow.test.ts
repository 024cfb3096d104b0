import { afterEach, describe, expect, it, vi } from 'vitest';
import { RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { AssayError } from '../../../src/core/kernel/errors.js';
import { readBugFolder } from '../../../src/results/store/bug-folder.js';
import { LineWriter, ResultsStore, RunFolder } from '../../../src/results/store/results.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { sized } from '../../support/nightly.js';
import { temporaryFolder } from '../../support/program.js';

const catalogue = await loadCatalogue('.');
const { signal } = new AbortController();

afterEach(() => void vi.restoreAllMocks());

/** Lets `room` writes of results succeed, and fails the others. Only every 500th line of a history counts as a write. */
function fillDisk(room: number): { writes: number } {
  vi.restoreAllMocks();
  const disk = { writes: 0 };
  const guard = (owner: object, method: string, every = 1) => {
    const methods = owner as Record<string, (...args: unknown[]) => unknown>;
    const real = methods[method];
    let calls = 0;
    vi.spyOn(methods, method).mockImplementation(function (this: unknown, ...args) {
      if (calls++ % every === 0) disk.writes++;
      if (disk.writes > room) throw new AssayError('no-space', 'the disk is full');
      return real?.apply(this, args);
    });
  };
  guard(ResultsStore.prototype, 'create');
  guard(RunFolder.prototype, 'write');
  guard(LineWriter.prototype, 'write', 500);
  return disk;
}

/** How `perform` ends if the disk becomes full at each of its writes, in turn. */
async function endings(perform: (store: ResultsStore) => Promise<string>, step = 1): Promise<string[]> {
  const ending = () => perform(new ResultsStore(temporaryFolder())).catch((error: AssayError) => error.code);
  const disk = fillDisk(Number.POSITIVE_INFINITY);
  await ending();
  const found: string[] = [];
  for (let room = 0; room < disk.writes; room += step) {
    fillDisk(room);
    found.push(await ending());
  }
  return found.filter((each, at) => each !== found[at - 1]);
}

describe('a disk that becomes full', () => {
  const run = (reads: string) => async (store: ResultsStore) => {
    const options = runOptions({ system: 'raft', nodes: 3, timeLimitMs: 1000, systemOptions: { reads } });
    const { verdict, error } = await executeRun(options, { catalogue, store, signal, onProgress: () => {} });
    return `${verdict} ${error?.code}`;
  };

  it('makes a run of a correct system unknown', async () => {
    expect(await endings(run('log'), sized(3, 1))).toEqual(['no-space', 'unknown no-space']);
  });

  it('hides no violation of a run that has begun', async () => {
    expect(await endings(run('follower'), sized(3, 1))).toEqual(['no-space', 'invalid no-space']);
  });

  it('hides no violation of a hunt that has begun', async () => {
    const found = await endings(
      async (store) => {
        const environment = { catalogue, store, signal, pool: new RunPool(0, catalogue), runs: 2, failFast: true };
        const { record, error } = await hunt(
          { system: 'raft', systemOptions: { reads: 'follower' }, seed: 1 },
          environment,
        );
        return `${record.verdict} ${(error as AssayError | undefined)?.code}`;
      },
      sized(5, 1),
    );
    expect(found).toEqual(['no-space', 'invalid no-space']);
  });
});

it('a bug enters its folder although the full disk has room for no run', async () => {
  const path = temporaryFolder();
  const bugs = await readBugFolder(path);
  const store = new ResultsStore(temporaryFolder());
  const pool = new RunPool(0, catalogue);
  const environment = { catalogue, store, signal, pool, bugs, runs: 20, onBegun: () => void fillDisk(0) };
  const options = { system: 'raft', systemOptions: { reads: 'follower' }, nodes: 3, seed: 1 };
  const { record, error } = await hunt(options, environment);
  expect([record.bugs?.verdict, error]).toMatchObject(['invalid', { code: 'no-space' }]);
  expect((await readBugFolder(path)).bugs).toMatchObject([{ state: 'new', schedules: [{ isUnshrunk: true }] }]);
});
