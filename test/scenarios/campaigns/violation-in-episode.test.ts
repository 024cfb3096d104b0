import { expect, it } from 'vitest';
import { performRequest, withoutTraceCheckers } from '../../../src/campaign/perform-request.js';
import { episodesIn } from '../../../src/results/store/run-record.js';
import type { Failure } from '../../../src/results/verdict/failure.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = withoutTraceCheckers(await loadCatalogue('.'));

/** Only the power failure in the second episode loses anything. */
const OPTIONS = runOptions({
  system: 'maelstrom',
  backend: 'sim',
  workload: 'lin-kv',
  systemOptions: { bin: DURABLE_RAFT, args: '--bug no-fsync' },
  nodes: 3,
  audits: true,
  rate: 2,
  seed: 1,
  timeLimitMs: 1000,
  operationTimeoutMs: 500,
  nemeses: [
    { name: 'kill', options: { after: 'episode', episode: '1' } },
    { name: 'power', options: { after: 'episode', damage: 'unsynced', episode: '2' } },
    { name: 'kill', options: { after: 'episode', episode: '3' } },
  ],
});

async function performed(told: readonly Failure[]) {
  const request = { title: 'run', options: OPTIONS, endsEarly: true, playsAllEpisodes: true } as const;
  const { store, signal } = await smallEnvironment({});
  return performRequest(
    { ...request, keeps: { unless: told }, goesOn: 'as-it-is' },
    { catalogue, store, signal, onProgress() {} },
  );
}

it('a new violation makes its episode the last, and one that has been told does not', async () => {
  const first = await performed([]);
  expect([first.verdict, episodesIn(first.options)]).toEqual(['invalid', 2]);
  expect(first.record).toMatchObject({ reproduced: true });
  const told = await performed([...first.failures, ...(first.later ?? []).map(({ failure }) => failure)]);
  expect([told.verdict, episodesIn(told.options)]).toEqual(['invalid', 3]);
});
