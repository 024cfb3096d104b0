import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runCampaign } from '../../../src/campaign/loop/campaign.js';
import { createCampaign } from '../../../src/campaign/loop/campaign-files.js';
import { proposeOneRun, type WorkUnit } from '../../../src/campaign/loop/strategy.js';
import { type Pool, RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { type Catalogue, findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { temporaryFolder } from '../../support/program.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const KILL = new URL('../../../nemeses/kill.ts', import.meta.url).pathname;

/** A catalogue with a user's nemeses `mine` and `other`. Each file runs its statement when another thread loads it. */
function withNemeses(...onThread: string[]): Promise<Catalogue> {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'nemeses'));
  for (const [index, statement] of onThread.entries()) {
    const name = ['mine', 'other'][index];
    writeFileSync(
      join(folder, `nemeses/${name}.mjs`),
      `import { isMainThread } from 'node:worker_threads';
       import kill from '${KILL}';
       if (!isMainThread) ${statement};
       export default { ...kill, name: '${name}' };`,
    );
  }
  return loadCatalogue(folder);
}

const MINE = { nemeses: [{ name: 'mine', options: {} }] };

/** Performs short runs, and notes when each began and was counted. */
async function perform(runs: readonly Partial<RunOptions>[], catalogue: Catalogue, threads: Pool) {
  const events: string[] = [];
  const records: RunRecord[] = [];
  const pool: Pool = {
    width: (request) => threads.width(request),
    close: () => threads.close(),
    perform(request, environment) {
      events.push(`begin ${request.title}`);
      return threads.perform(request, environment);
    },
  };
  const onRun = (run: RunRecord, title: string) => {
    events.push(`end ${title}`);
    records.push({ ...run, id: '', campaign: '', startedAt: '', wallMs: 0 });
  };
  const environment = await smallEnvironment({ catalogue, pool, onRun });
  const turns = runs.map((given, seed): WorkUnit => {
    const options = runOptions({ system: 'raft', nodes: 3, rate: 20, timeLimitMs: 1000, seed, ...given });
    return { propose: proposeOneRun(() => ({ title: `${seed}`, options, keeps: 'always' })), learn() {} };
  });
  const { folder, record } = createCampaign(environment.store, {
    system: 'raft',
    backends: [],
    profile: '',
    seed: 0,
    command: '',
  });
  const strategy = { rules: { conclude: () => ({ finished: true }) }, turns: () => turns };
  const error = await runCampaign(folder, record, strategy, environment).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  return { events, records, error };
}

describe('runs side by side', () => {
  it('have the records and the order of runs one after the other, overlap no run that threads cannot perform, and name the run whose thread died', async () => {
    const loaded = await withNemeses("throw new Error('loads on the main thread only')", 'process.exit(3)');
    const catalogue: Catalogue = {
      ...loaded,
      backends: new Map(loaded.backends).set('other', Object.create(findPlugin('backend', 'sim', loaded.backends))),
      workloads: new Map(loaded.workloads).set('set', {
        ...findPlugin('workload', 'register', loaded.workloads),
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
    const threads = new RunPool(2, catalogue);
    onTestFinished(() => threads.close());
    const { events, records, error } = await perform(runs, catalogue, threads);
    expect(error).toBeUndefined();
    expect(events.slice(0, 2)).toEqual(['begin 0', 'begin 1']);
    expect(events.slice(-5)).toEqual(['end 2', 'begin 3', 'end 3', 'begin 4', 'end 4']);
    expect(records).toEqual((await perform(runs, catalogue, new RunPool(0, catalogue))).records);

    // Threads take seconds to start from the sources, so these go on.
    const fatal = await perform([{ nemeses: [{ name: 'other', options: {} }] }], catalogue, threads);
    expect(fatal.error).toMatchObject({ code: 'harness', wayOut: expect.stringContaining('--nemesis other') });
  });

  it('of a hunt go on after a thread has died, and leave it unknown', async () => {
    const loaded = await withNemeses('process.exit(3)');
    const catalogue = { ...loaded, nemeses: new Map([...loaded.nemeses].filter(([name]) => name === 'mine')) };
    const { record } = await hunt(
      { system: 'raft', systemOptions: {}, nodes: 3, seed: 1 },
      await smallEnvironment({ catalogue, runs: 2 }),
    );
    expect(record).toMatchObject({ verdict: 'unknown', finished: true, tally: [{ reason: 'harness', runs: 2 }] });
  });

  it('of a hunt that compute without end do not outlast its budget for long, and are counted', async () => {
    const loaded = await withNemeses('for (;;)');
    const catalogue = { ...loaded, nemeses: new Map([...loaded.nemeses].filter(([name]) => name === 'mine')) };
    // A fake clock: it stands still until the run has begun, and then advances 5 s at each reading.
    let nowMs = 0;
    const threads = new RunPool(1, catalogue);
    const pool: Pool = {
      width: () => 1,
      close: () => threads.close(),
      perform(request, environment) {
        nowMs = 1;
        return threads.perform(request, environment);
      },
    };
    const faster = () => {
      if (nowMs > 0) nowMs += 5000;
      return nowMs;
    };
    const environment = await smallEnvironment({ catalogue, pool, budgetMs: 1, nowMs: faster });
    const { record } = await hunt({ system: 'raft', systemOptions: {}, nodes: 3, seed: 1 }, environment);
    await pool.close();
    expect(record).toMatchObject({ verdict: 'unknown', finished: true, tally: [{ reason: 'cut-off', runs: 1 }] });
  });

  it.each([0, 1.5, Number.NaN])('cannot be %s', async (jobs) => {
    await expect(certify(SMALL, await smallEnvironment({ jobs }))).rejects.toThrow(/jobs cannot be/);
  });
});
