import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { SearchOptions } from '../../../src/campaign/loop/search.js';
import type { CampaignEnvironment } from '../../../src/campaign/runs/environment.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { countEpisodes, episodeOf } from '../../../src/results/store/run-record.js';
import { describeTimeSpent } from '../../../src/results/store/time-spent.js';
import { type Catalogue, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { imaginaryPool, withImaginaryServers } from '../../support/campaign-runs.js';
import { emptyCache } from '../../support/empty-cache.js';
import { lacksSupervisor } from '../../support/native.js';
import { nightly } from '../../support/nightly.js';
import { temporaryFolder } from '../../support/program.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const FORGETFUL = { system: 'forgetful', systemOptions: {}, backend: 'sim' };
// Without these runs, each has episodes.
const ETCD = { ...FORGETFUL, without: ['lasting-faults'], system: 'etcd', workload: { name: 'register', options: {} } };

const CRASH = { rule: 'panic', checker: 'crashes' };

const PACE = { answerMs: 7, electionMs: 400 };

type Server = readonly [Omit<SearchOptions, 'seed'>, Catalogue];

const IMAGINARY: Server = [ETCD, withImaginaryServers(await loadCatalogue('.'))];

/** Hunts with fake runs on four threads. */
async function hunted([givenOptions, catalogue]: Server, seed: number, more: Partial<CampaignEnvironment> = {}) {
  const requests: RunRequest[] = [];
  const real = imaginaryPool(
    4,
    () => 'valid',
    (_, { measures, observes }) => (measures || observes === 'calibration' ? { calibration: PACE } : {}),
  );
  const perform: typeof real.perform = (request, given) => {
    requests.push(request);
    return real.perform(request, given);
  };
  const { record } = await hunt(
    { ...givenOptions, nodes: 3, seed },
    await smallEnvironment({ catalogue, pool: { ...real, perform }, runs: 4, ...more }),
  );
  return { record, requests, runs: requests.flatMap(({ number, options }) => (number ? [options] : [])) };
}

afterEach(() => void vi.unstubAllEnvs());

async function expectMeasuredPace(server: Server): Promise<void> {
  const cold = await hunted(server, 1, { runs: 5 });
  expect(cold.record.hunt?.timing).toEqual(PACE);
  // A second thread measures, so that the others need not wait for the first run.
  const titles = ['run 1', 'measuring the nodes', 'run 2', 'run 3', 'run 4', 'run 5'];
  expect(cold.requests.map(({ title }) => title)).toEqual(titles);
  expect(Math.min(...cold.runs.map(countEpisodes))).toBeGreaterThan(0);
  expect(cold.runs.map(countEpisodes)[2]).toBeGreaterThan(5);
  expect((await hunted(server, 1, { runs: 5 })).runs).toEqual(cold.runs);

  const shard = await hunted(server, 1, { shard: { index: 2, of: 2 } });
  // After the opening, each shard chooses by what it has tried itself.
  expect(shard.runs[0]).toEqual(cold.runs[1]);
}

describe('a hunt of a server in the simulator', () => {
  it('measures beside its first run, and makes the same runs each time', () => expectMeasuredPace(IMAGINARY));

  it('avoids only the place of a failure that has one', async () => {
    const place = 'undone:rename:/db';
    const counts = { times: 3, triggers: [{ name: 'restart', near: 3, closest: 3 }], places: [place] };
    const failureOccurrences = [{ ...CRASH, ...counts, headline: '', runs: 1, beside: [], behind: [], atOnce: [] }];
    const fails = ({ options }: RunRequest) => !options.avoids?.includes(place);
    const pool = imaginaryPool(
      1,
      (_, request) => (fails(request) ? CRASH : 'valid'),
      (_, request) => ({ calibration: PACE, ...(fails(request) && { failureOccurrences }) }),
    );
    const { record } = await hunted(IMAGINARY, 1, { pool, runs: 8 });
    expect(Object.keys(record.hunt?.avoided ?? {})).toEqual([place]);
  });

  /** The numbers of the runs that restart a node. Each of them has a crash. */
  async function runsWithRestarts(more: Partial<CampaignEnvironment>): Promise<number[]> {
    const numbers: number[] = [];
    const restarts = ({ options }: RunRequest) =>
      options.nemeses.some(({ name }) => name === 'kill' || name === 'power');
    const counts = { times: 1, triggers: [{ name: 'restart', near: 1, closest: 1 }] };
    const failureOccurrences = [{ ...CRASH, ...counts, headline: '', runs: 1, beside: [], behind: [], atOnce: [] }];
    const pool = imaginaryPool(
      1,
      (_, request) => (restarts(request) ? CRASH : 'valid'),
      (_, request) => {
        expect(countEpisodes(request.options)).toBeGreaterThan(0);
        if (restarts(request)) numbers.push(request.number ?? 0);
        const seen = request.known ? { known: [0], knownCounts: [counts] } : { failureOccurrences };
        return { calibration: PACE, ...(restarts(request) && seen) };
      },
    );
    const { record } = await hunted(IMAGINARY, 1, { pool, ...more });
    expect(record.hunt?.avoided).toEqual({ restart: (more.runs ?? 0) - numbers.length });
    return numbers;
  }

  it('keeps the trigger of a known failure in the runs of the standard scenarios, and then in every second run', async () => {
    const failures = [{ ...CRASH, with: ['restart' as const], reason: 'old' }];
    const numbers = await runsWithRestarts({ runs: 6, known: { file: 'known.json', failures } });
    expect(numbers).toEqual([1, 2, 4, 6]);
  });

  it('does the same once three runs have shown what triggers a failure', async () => {
    const numbers = await runsWithRestarts({ runs: 15 });
    expect(numbers.slice(0, 3)).toEqual([1, 2, 3]);
    expect(numbers.length).toBeLessThan(3 + 6);
  });

  it('measures by itself in a shard without the first run, with the faults that every seed begins with', async () => {
    const shard = await hunted(IMAGINARY, 1, { shard: { index: 2, of: 2 } });
    const [measuring] = shard.requests;
    expect(shard.requests.map(({ title }) => title)).toEqual(['measuring the nodes', 'run 2', 'run 4']);
    const [first] = (await hunted(IMAGINARY, 2, { runs: 1 })).runs;
    const beginning = { ...first, nemeses: first?.nemeses.filter((nemesis) => episodeOf(nemesis) <= 2) };
    expect(beginning).toEqual(measuring?.options);
  });
});

describe.skipIf(await lacksSupervisor())('a hunt of an image in the simulator', () => {
  beforeEach(async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'greeting'), 'hello');
    vi.stubEnv('SETTINGS', folder);
    vi.stubEnv('TMPDIR', await emptyCache());
  });

  it('is measured like any other server', async () => {
    await expectMeasuredPace([FORGETFUL, await loadCatalogue('test/guests/image')]);
  });

  nightly(it)('finds the writes that a restart loses, tells a short story, and says where its time went', async () => {
    const catalogue = await loadCatalogue('test/guests/image');
    const environment = await smallEnvironment({ catalogue, runs: 3, failFast: true, shrinks: true, jobs: 2 });
    const { record } = await hunt({ ...FORGETFUL, seed: 1 }, environment);
    const [failure] = record.failures ?? [];
    expect(failure).toMatchObject({ checker: 'linearizability', reproduced: true });
    expect(failure?.story?.replay).toContain('schedule.json');
    expect(failure?.story?.events.filter((event) => /restarts/.test(event)).length).toBeLessThanOrEqual(3);
    expect(describeTimeSpent(record.search?.spentMs)).toMatch(/starts [1-9].* load [1-9].* shrinking [1-9]/);
  });
});
