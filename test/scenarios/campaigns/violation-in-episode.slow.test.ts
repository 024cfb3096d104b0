import { expect, it } from 'vitest';
import { performRequest, withoutTraceCheckers } from '../../../src/campaign/runs/perform-request.js';
import { countEpisodes } from '../../../src/results/store/run-record.js';
import { type FailureId, nameOf } from '../../../src/results/verdict/failure.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = withoutTraceCheckers(await loadCatalogue('.'));

/** Only the crash in the second episode loses anything. */
const OPTIONS = runOptions({
  system: 'raft',
  systemOptions: { mutant: 'persist-nothing' },
  nodes: 3,
  audits: true,
  rate: 2,
  seed: 1,
  timeLimitMs: 1000,
  nemeses: [
    { name: 'clock', options: { duration: '100ms', interval: '100ms', episode: '1' } },
    { name: 'kill', options: { after: 'episode', episode: '2' } },
    { name: 'clock', options: { duration: '100ms', interval: '100ms', episode: '3' } },
  ],
});

async function performed(told: readonly FailureId[]) {
  const request = { title: 'run', options: OPTIONS, endsEarly: true, tellsYields: true } as const;
  const { store, signal } = await smallEnvironment({});
  return performRequest(
    { ...request, keeps: { unless: told }, goesOn: 'as-it-is' },
    { catalogue, store, signal, onProgress() {} },
  );
}

it('a new violation makes its episode the last, and one that has been told does not', async () => {
  const first = await performed([]);
  expect([first.verdict, countEpisodes(first.options)]).toEqual(['invalid', 2]);
  expect(first.record).toMatchObject({ reproduced: true });
  const told = await performed([...first.failures, ...(first.later ?? []).map(({ failure }) => failure)]);
  expect([told.verdict, countEpisodes(told.options)]).toEqual(['invalid', 3]);
});

it("a run's cost is divided among its episodes, and a failure counts for the one that showed it", async () => {
  const { yields, wallMs, failures } = await performed([]);
  const [calm, crash] = yields?.episodes ?? [];
  expect(calm?.failures).toEqual([]);
  expect(crash?.failures).toContain(failures.map(nameOf)[0]);
  expect(Math.min(Number(calm?.work), Number(crash?.work))).toBeGreaterThan(0);
  expect(Number(calm?.wallMs) + Number(crash?.wallMs)).toBeGreaterThan(wallMs - 1);
});
