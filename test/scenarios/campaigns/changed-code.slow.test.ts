import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOptions } from 'assay';
import { createPatch } from 'diff';
import { beforeAll, describe, expect, it } from 'vitest';
import { performRequest } from '../../../src/campaign/runs/perform-request.js';
import { changedFilesIn } from '../../../src/campaign/strategies/hunt/change/parse-diff.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { ON_THIS_THREAD } from '../../support/campaign-runs.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../support/native.js';
import { buildRaces, NATIVE_GUESTS } from '../../support/native-systems.js';
import { PACKAGE_ROOT } from '../../support/program.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await loadCatalogue(NATIVE_GUESTS);
const folder = buildFolder();
const source = readFileSync(join(PACKAGE_ROOT, 'test/guests/native/races/go/main.go'), 'utf8');
const before = source
  .replace('get(key) != from', 'values[key] != from')
  .replace('"null"', '"nil"')
  .replace('Sprint(', 'Sprintln(');
const files = await changedFilesIn(createPatch('server/main.go', before, source));

describe.skipIf((await lacksSupervisor()) || lacksTool('go'))('a change to a stripped server in Go', () => {
  let bin = '';
  beforeAll(async () => {
    bin = await buildRaces('go', folder);
  });

  it('is watched without changing the events of a run', async () => {
    const nemeses = [{ name: 'pause', options: { interval: '100ms', duration: '50ms' } }];
    const run = { system: 'races', backend: 'sim', nodes: 1, seed: 1, timeLimitMs: 1000, rate: 50, processors: 2 };
    const request = {
      title: 'run',
      options: runOptions({ ...run, systemOptions: { bin }, nemeses }),
      keeps: 'always',
    } as const;
    const environment = { ...(await smallEnvironment({ catalogue })), onProgress: () => {} };
    const watched = await performRequest({ ...request, changedFiles: files }, environment);
    expect(watched.changed?.functions.map(({ episodes }) => episodes)).toEqual([1, 1, 0]);
    expect(watched.record?.streamHash).toMatch(/^\w{64}$/);
    expect((await performRequest(request, environment)).record?.streamHash).toBe(watched.record?.streamHash);
  });

  it('has its functions listed by a hunt, also an inlined one', async () => {
    const options = { system: 'races', systemOptions: { bin, race: 'cas' }, backend: 'sim', seed: 1 };
    const { record } = await hunt(
      { ...options, workload: { name: 'register', options: {} }, change: { since: 'pull.diff', files } },
      await smallEnvironment({ catalogue, runs: 1, pool: ON_THIS_THREAD }),
    );
    const { functions = [] } = record.hunt?.changed ?? {};
    expect(functions.map(({ name, reach }) => `${name}: ${reach}`)).toEqual([
      'main.orNull: faults',
      'main.compareAndSet: faults',
      'main.takeSnapshot: never',
    ]);
  });
});
