import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RunQueue } from '../../../src/campaign/run-queue.js';
import { certify } from '../../../src/campaign/strategies/matrix/certify.js';
import { type Catalogue, find, loadCatalogue } from '../../../src/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/defaults.js';
import type { RunOptions, RunRecord } from '../../../src/store/run-record.js';
import { temporaryFolder } from '../../support/program.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const KILL = new URL('../../../nemeses/kill.ts', import.meta.url).pathname;

/** A catalogue with a user's nemesis `mine`, whose file runs this statement when another thread loads it. */
function withNemesis(onThread: string): Promise<Catalogue> {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'nemeses'));
  writeFileSync(
    join(folder, 'nemeses/mine.mjs'),
    `import { isMainThread } from 'node:worker_threads';
     import kill from '${KILL}';
     if (!isMainThread) ${onThread};
     export default { ...kill, name: 'mine' };`,
  );
  return loadCatalogue(folder);
}

const MINE = { nemeses: [{ name: 'mine', options: {} }] };

/** Performs short runs, and notes when each began and was reported. */
async function perform(runs: readonly Partial<RunOptions>[], catalogue: Catalogue, jobs: number) {
  const queue = new RunQueue(await smallEnvironment({ catalogue, jobs }));
  const events: string[] = [];
  const records: RunRecord[] = [];
  for (const [seed, given] of runs.entries()) {
    await queue.add({
      options: runOptions({ system: 'raft', nodes: 3, rate: 20, timeLimitMs: 1000, seed, ...given }),
      mayBegin: () => events.push(`begin ${seed}`) > 0,
      onProgress: () => {},
      onEnd: ({ record }) => {
        events.push(`end ${seed}`);
        records.push({ ...record, id: '', startedAt: '', wallMs: 0 });
      },
    });
  }
  const error = await queue.finish().catch((thrown: unknown) => thrown);
  return { events, records, error };
}

describe('runs side by side', () => {
  it('have the records and the order of runs one after the other, and none overlaps a run that threads cannot perform', async () => {
    const loaded = await withNemesis("throw new Error('loads on the main thread only')");
    const catalogue: Catalogue = {
      ...loaded,
      backends: new Map(loaded.backends).set('other', Object.create(find('backend', 'sim', loaded.backends))),
      workloads: new Map(loaded.workloads).set('set', {
        ...find('workload', 'register', loaded.workloads),
        name: 'set',
      }),
    };
    const runs = [
      { timeLimitMs: 20_000 },
      { systemOptions: { reads: 'follower' } },
      MINE,
      { backend: 'other' },
      { workload: 'set' },
    ];
    const { events, records, error } = await perform(runs, catalogue, 2);
    expect(error).toBeUndefined();
    expect(events.slice(0, 2)).toEqual(['begin 0', 'begin 1']);
    expect(events.slice(-5)).toEqual(['end 2', 'begin 3', 'end 3', 'begin 4', 'end 4']);
    expect(records).toEqual((await perform(runs, catalogue, 1)).records);
  });

  it('end with the command of the run whose thread died', async () => {
    const { error } = await perform([MINE], await withNemesis('process.exit(3)'), 2);
    expect(error).toMatchObject({ code: 'harness', wayOut: expect.stringContaining('--nemesis mine') });
  });

  it.each([0, 1.5, Number.NaN])('cannot be %s', async (jobs) => {
    await expect(certify(SMALL, await smallEnvironment({ jobs }))).rejects.toThrow(/jobs cannot be/);
  });
});
