import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { earlierCampaign } from '../../../src/campaign/loop/earlier-campaign.js';
import { certify, resumeCampaign } from '../../../src/campaign/strategies/certify/certify.js';
import { mergeShards } from '../../../src/campaign/strategies/merge-shards.js';
import { simBackend } from '../../../src/guests/sim-backend.js';
import { deleteWithRuns } from '../../../src/results/store/clean-results.js';
import { causesOf } from '../../../src/results/verdict/causes.js';
import { outcomeOf, SMALL, smallEnvironment } from '../../support/small-campaign.js';

const VARIED = { ...SMALL, rate: 3, variedRuns: 3 };

describe('a campaign in parts', () => {
  it('has the same outcome in one piece, continued after an interruption, and merged from shards', async () => {
    const whole = await certify(VARIED, await smallEnvironment());
    expect(whole.record.runs).toHaveLength(4);
    expect(whole.record.finished).toBe(true);

    const stop = new AbortController();
    const first = await smallEnvironment({ signal: stop.signal, onRun: () => stop.abort() });
    const stopped = await certify(VARIED, first);
    expect(stopped.record).toMatchObject({ finished: false, verdict: 'unknown', progress: { done: 4, of: 7 } });
    const rest: string[] = [];
    // Resume the campaign by the path of its folder, from an environment with a different results folder.
    const elsewhere = await smallEnvironment({ onRun: (_, title) => rest.push(title) });
    const resumed = await resumeCampaign(stopped.folder, elsewhere);
    expect(rest).toHaveLength(3);
    for (const { runId } of resumed.record.runs)
      await expect(first.store.open(runId).readRecord()).resolves.toBeDefined();
    await expect(resumeCampaign('latest', first)).rejects.toThrow(/is complete/);
    expect(outcomeOf(resumed.record)).toEqual(outcomeOf(whole.record));

    const shards = await Promise.all(
      [2, 1].map(async (index) => {
        const environment = await smallEnvironment({ shard: { index, of: 2 } });
        await certify(VARIED, environment);
        return environment.store.path;
      }),
    );
    const { store } = await smallEnvironment();
    const merged = await mergeShards(shards, store);
    expect(outcomeOf(merged.record)).toEqual(outcomeOf(whole.record));
    for (const { runId } of merged.record.runs) await expect(store.open(runId).readRecord()).resolves.toBeDefined();

    const half = await mergeShards(shards.slice(0, 1), (await smallEnvironment()).store);
    expect(half.missing).toEqual([1]);
    expect(half.record).toMatchObject({ finished: false, verdict: 'unknown' });
    const copy = (await smallEnvironment()).store.path;
    cpSync(shards[0] ?? '', copy, { recursive: true });
    await expect(mergeShards([...shards, copy], store)).rejects.toThrow(/shard 2 appears twice/);
  });

  it('of an earlier version continues without varied runs', async () => {
    const stopped = await certify(
      SMALL,
      await smallEnvironment({ signal: AbortSignal.abort(), shard: { index: 1, of: 4 } }),
    );
    const older = JSON.stringify({ ...stopped.record, format: 1 }, (name, value) =>
      ['plugins', 'variedRuns'].includes(name) ? undefined : value,
    );
    writeFileSync(`${stopped.folder}/campaign.json`, older);
    const { record } = await resumeCampaign(stopped.folder, await smallEnvironment());
    expect(record).toMatchObject({ finished: true, progress: { done: 1, of: 1 } });
  });

  it('is unknown if the budget leaves out a combination, and says which', async () => {
    let runs = 0;
    const environment = await smallEnvironment({ budgetMs: 60_000, nowMs: () => 60_000 * runs, onRun: () => runs++ });
    const { record } = await certify(SMALL, environment);
    expect(record.runs).toHaveLength(1);
    expect(record).toMatchObject({ finished: true, verdict: 'unknown' });
    expect(record.budget?.leftOut).toHaveLength(3);
    expect(record.evidence?.summary).toMatch(/left out 3 of 4 runs\. Nothing was tested with register × /);
  });

  it('that had used up its budget cannot be deleted while it continues', async () => {
    const environment = await smallEnvironment({ budgetMs: 0 });
    const { record } = await certify(SMALL, environment);
    expect(record.finished).toBe(true);
    const remove = () => deleteWithRuns(environment.store, record.id, Date.now());
    const resumed = resumeCampaign(record.id, environment);
    // Yield once, so that the resumed campaign reads its record.
    await Promise.resolve();
    expect.soft(remove).toThrow('may still be running');
    await resumed;
    expect(remove()).toContain(record.id);
  });
});

it('a campaign is compared with one of an earlier version, whose command spelled out the defaults', async () => {
  const environment = await smallEnvironment({ budgetMs: 0 });
  const { record, folder } = await certify(SMALL, environment);
  const command = (load: string, seed: number) =>
    `npx --no assay certify raft --profile quick --backend sim ${load}--check-budget 60000ms --seed ${seed}`;
  const older = command('--concurrency 10 --rate 200 --recovery 15000ms --operation-timeout 5000ms ', 1);
  writeFileSync(`${folder}/campaign.json`, JSON.stringify({ ...record, command: older }));
  expect(earlierCampaign(environment.store, 'later', command('', 2))?.id).toBe(record.id);
  expect(earlierCampaign(environment.store, 'later', command('--rate 2000 ', 2))).toBeUndefined();
});

it('a campaign whose clusters cannot start blames no checker', async () => {
  const small = await smallEnvironment();
  const backends = new Map([['sim', { ...simBackend, start: () => Promise.reject(new Error('no image')) }]]);
  const { record } = await certify(SMALL, { ...small, catalogue: { ...small.catalogue, backends } });
  expect(causesOf(record.runs).map(({ name }) => name)).toEqual(['an early stop']);
});

it('a campaign whose varied runs another version drew continues, keeps its plan, and says so', async () => {
  const environment = await smallEnvironment({ signal: AbortSignal.abort(), shard: { index: 5, of: 5 } });
  const { record, folder } = await certify({ ...SMALL, variedRuns: 1 }, environment);
  const runs = record.plan?.runs.map((run) => (run.varied ? { ...run, nemesis: 'pause:duration=1ms' } : run));
  writeFileSync(join(folder, 'campaign.json'), JSON.stringify({ ...record, plan: { ...record.plan, runs } }));
  const resumed = (await resumeCampaign(folder, await smallEnvironment())).record;
  expect(resumed).toMatchObject({ finished: true, plan: { runs } });
  expect(resumed.leftOut.join()).toContain('randomized runs that were first planned');
});
